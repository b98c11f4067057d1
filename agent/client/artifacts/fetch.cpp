// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/fetch.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/artifacts/checksum.h"
#include "agent/client/artifacts/git.h"
#include "agent/client/artifacts/http.h"
#include "agent/client/artifacts/place.h"
#include "agent/client/artifacts/unpack.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::model::ArtifactSource;
using core::model::Getter;
using posix::Descriptor;

constexpr const char* kFile = "file";  // the downloaded file

// The region in hosts like s3-eu-west-1.amazonaws.com and s3.eu-west-1.amazonaws.com.
std::string region_of(const std::string& url) {
  const auto end = url.find(".amazonaws.com");
  const auto at = url.rfind("s3", end);  // a bucket's name may have it too
  if (end == std::string::npos || at == std::string::npos || at + 3 >= end) return "us-east-1";
  return url.substr(at + 3, end - at - 3);
}

Download download_of(const core::model::Artifact& artifact, const ArtifactSource& source,
                     const FetchLimits& limits) {
  Download out{.url = source.url,
               .headers = artifact.headers,
               .insecure = artifact.insecure.value_or(false),
               .bytes_max = limits.bytes};
  if (source.getter != Getter::s3) return out;
  if (const auto version = source.option("version"); !version.empty()) out.url += "?versionId=" + version;
  out.s3_region = source.option("region").empty() ? region_of(source.url) : source.option("region");
  out.s3_key = source.option("aws_access_key_id");
  out.s3_secret = source.option("aws_access_key_secret");
  if (const auto token = source.option("aws_access_token"); !token.empty())
    out.headers["x-amz-security-token"] = token;
  return out;
}

class Fetching {
 public:
  Fetching(const core::model::Artifact& artifact, const ArtifactSource& source, const FetchPlace& place,
           const FetchLimits& limits)
      : artifact_(artifact), source_(source), place_(place), limits_(limits) {}

  Status run() {
    if (::fchdir(place_.work) != 0) return posix::failure("chdir");
    switch (source_.getter) {
      case Getter::http:
      case Getter::s3: {
        TRY(const auto file, make_file(kFile));
        TRY(download(download_of(artifact_, source_, limits_), file.number()));
        return open_up(file.number(), source_.file_name());
      }
      case Getter::git:
        if (!source_.option("checksum").empty())
          return Error{
              Errc::invalid,
              "the option checksum cannot be used with a Git repository; set ref to a commit instead"};
        TRY(make_directory("home", 0700));
        return clone(source_, kFetchedTree, place_.work_path + "/home", artifact_.insecure.value_or(false));
      case Getter::file:
        return copy_local();
    }
    UNREACHABLE();
  }

 private:
  Result<Descriptor> make_file(const char* name) const { return paths::create_file(place_.work, name, 0644); }
  Result<Descriptor> make_directory(const char* name, unsigned mode = 0755) const {
    return paths::make_directory(place_.work, name, {.mode = mode, .uid = {}, .gid = {}});
  }

  Status copy_local() {
    struct stat info {};
    if (::fstat(place_.local, &info) != 0) return posix::failure("stat");
    CopyLimits limits{limits_.files, limits_.bytes};
    if (S_ISDIR(info.st_mode)) {
      if (!source_.option("checksum").empty())
        return Error{Errc::invalid, "the option checksum cannot be used with a directory"};
      TRY(const auto content, make_directory(kFetchedTree));
      if (::faccessat(place_.local, ".", R_OK, 0) != 0) return posix::failure("read " + source_.url);
      for (const auto& name : paths::list(place_.local))
        TRY(copy_entry(place_.local, name, content.number(), name, limits));
      return core::ok_status();
    }
    if (!S_ISREG(info.st_mode)) return Error{Errc::invalid, "the source is neither a file nor a directory"};
    if (static_cast<std::uint64_t>(info.st_size) > limits_.bytes)
      return Error{Errc::too_large,
                   "the artifact is larger than " + std::to_string(limits_.bytes) + " bytes"};
    TRY(const auto original, paths::open_found(place_.local, O_RDONLY, source_.url));
    TRY(const auto file, make_file(kFile));
    TRY(copy_content(original.number(), file.number(), source_.url, limits));
    if (::fchmod(file.number(), info.st_mode & 0777) != 0) return posix::failure("chmod");
    return open_up(file.number(), source_.file_name());
  }

  // Checks a downloaded file, and unpacks it if it is an archive.
  Status open_up(int file, const std::string& name) {
    TRY(check(file, name));
    if (name.empty() || name == "." || name == ".." || name.find('/') != std::string::npos)
      return Error{Errc::invalid, "the URL has no file name; set the option \"filename\""};
    if (!is_archive(name, source_.option("archive"))) {
      TRY(const auto single, make_directory(kFetchedFile));
      if (::renameat(place_.work, kFile, single.number(), name.c_str()) != 0)
        return posix::failure("rename " + name);
      return core::ok_status();
    }
    if (::lseek(file, 0, SEEK_SET) != 0) return posix::failure("rewind");
    TRY(const auto content, make_directory(kFetchedTree));
    if (::fchdir(content.number()) != 0) return posix::failure("chdir");
    const auto unpacked = unpack(file, name, source_.option("archive"), limits_);
    if (!unpacked.ok()) return core::within("unpacking " + name, unpacked.error());
    return core::ok_status();
  }

  Status check(int file, const std::string& name) {
    auto wanted = source_.option("checksum");
    if (wanted.empty()) return core::ok_status();
    if (wanted.starts_with("file:")) {
      TRY(wanted, look_up(wanted.substr(5), name));
    }
    const auto colon = wanted.find(':');
    if (colon == std::string::npos)
      return Error{Errc::invalid, "checksum must be given as \"type:value\"; got " + core::quoted(wanted)};
    return compare_checksum(file, wanted.substr(0, colon), std::string_view(wanted).substr(colon + 1));
  }

  Result<std::string> look_up(const std::string& url, const std::string& name) {
    TRY(const auto list, make_file("sums"));
    TRY(download({.url = url,
                  .headers = artifact_.headers,
                  .insecure = artifact_.insecure.value_or(false),
                  .bytes_max = core::limits::kChecksumListBytesMax},
                 list.number()));
    if (::lseek(list.number(), 0, SEEK_SET) != 0) return posix::failure("rewind");
    TRY(const auto text,
        paths::read_all(list.number(), core::limits::kChecksumListBytesMax, "the checksum file"));
    return find_checksum(text, name);
  }

  const core::model::Artifact& artifact_;
  const ArtifactSource& source_;
  const FetchPlace& place_;
  const FetchLimits& limits_;
};

}  // namespace

bool is_on_node(const ArtifactSource& source) {
  return source.url.starts_with('/') || source.url.starts_with("file://");
}

Status fetch(const core::model::Artifact& artifact, const ArtifactSource& source, const FetchPlace& place,
             const FetchLimits& limits) {
  return Fetching(artifact, source, place, limits).run();
}

}  // namespace agent::client
