// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/unpack.h"

#include <archive.h>
#include <archive_entry.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <clocale>
#include <memory>

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

constexpr std::size_t kBlockBytes = 64 << 10;
constexpr std::array<std::string_view, 12> kArchives = {".tar",  ".tar.gz", ".tgz",     ".tar.bz2",
                                                        ".tbz2", ".tar.xz", ".txz",     ".tar.zst",
                                                        ".tzst", ".zip",    ".tar.lz4", ".7z"};
constexpr std::array<std::string_view, 4> kCompressed = {".gz", ".bz2", ".xz", ".zst"};

// The longest ending that matches the name.
template <std::size_t N>
std::string_view ending(std::string_view name, const std::array<std::string_view, N>& endings) {
  std::string_view found;
  for (const auto each : endings)
    if (name.ends_with(each) && name.size() > each.size() && each.size() > found.size()) found = each;
  return found;
}

bool is_no(std::string_view word) {
  return word == "false" || word == "0" || word == "f" || word == "F" || word == "FALSE" || word == "False";
}
bool is_yes(std::string_view word) { return word.empty() || word == "true" || word == "1"; }

bool leads_out(std::string_view path) {
  return path.starts_with('/') || ("/" + std::string(path) + "/").find("/../") != std::string::npos;
}

class Unpacking {
 public:
  explicit Unpacking(const FetchLimits& limits)
      : limits_(limits),
        in_(archive_read_new(), archive_read_free),
        out_(archive_write_disk_new(), archive_write_free) {}

  // `single`: name for the content of a single compressed file; empty for archives.
  Status run(int file, const std::string& single) {
    archive_read_support_filter_all(in_.get());
    if (single.empty()) {
      archive_read_support_format_tar(in_.get());
      archive_read_support_format_zip(in_.get());
      archive_read_support_format_7zip(in_.get());
    } else {
      archive_read_support_format_raw(in_.get());
      archive_read_support_format_empty(in_.get());
    }
    archive_write_disk_set_options(
        out_.get(), ARCHIVE_EXTRACT_TIME | ARCHIVE_EXTRACT_PERM | ARCHIVE_EXTRACT_SECURE_SYMLINKS |
                        ARCHIVE_EXTRACT_SECURE_NODOTDOT | ARCHIVE_EXTRACT_SECURE_NOABSOLUTEPATHS);
    TRY(check(in_, archive_read_open_fd(in_.get(), file, kBlockBytes), "the file is not an archive"));
    for (archive_entry* entry = nullptr;;) {
      const int next = archive_read_next_header(in_.get(), &entry);
      if (next == ARCHIVE_EOF) break;
      TRY(check(in_, next, "the archive is damaged"));
      if (!single.empty()) {
        archive_entry_set_pathname(entry, single.c_str());
        archive_entry_set_perm(entry, 0644);
      }
      TRY(take(entry));
    }
    return check(out_, archive_write_close(out_.get()), "cannot write the unpacked files");
  }

 private:
  using Archive = std::unique_ptr<archive, int (*)(archive*)>;

  Status check(const Archive& side, int code, const char* what) const {
    if (code == ARCHIVE_OK || code == ARCHIVE_WARN) return core::ok_status();
    const char* words = archive_error_string(side.get());
    return Error{Errc::corrupt, std::string(what) + (words == nullptr ? "" : std::string(": ") + words)};
  }

  Status take(archive_entry* entry) {
    const char* name = archive_entry_pathname(entry);
    const std::string path = name == nullptr ? "" : name;
    if (++files_ > limits_.files)
      return Error{Errc::too_large,
                   "the archive holds more than " + std::to_string(limits_.files) + " files"};
    if (path.empty() || leads_out(path))
      return Error{Errc::denied,
                   "archive entry " + core::quoted(path) + " escapes the destination directory"};
    if (const char* link = archive_entry_hardlink(entry); link != nullptr && leads_out(link))
      return Error{Errc::denied,
                   "archive entry " + core::quoted(path) + " is a hard link to a file outside the archive"};
    const auto type = archive_entry_filetype(entry);
    if (type != 0 && !S_ISREG(type) && !S_ISDIR(type) && !S_ISLNK(type))
      return Error{Errc::denied,
                   "archive entry " + core::quoted(path) + " is neither a file, a directory nor a link"};
    archive_entry_set_perm(entry, archive_entry_perm(entry) & 0777);
    TRY(check(out_, archive_write_header(out_.get(), entry), "cannot unpack an archive entry"));
    TRY(copy());
    return check(out_, archive_write_finish_entry(out_.get()), "cannot unpack an archive entry");
  }

  Status copy() {
    for (;;) {
      const void* data = nullptr;
      std::size_t size = 0;
      la_int64_t offset = 0;
      const int next = archive_read_data_block(in_.get(), &data, &size, &offset);
      if (next == ARCHIVE_EOF) return core::ok_status();
      TRY(check(in_, next, "the archive is damaged"));
      bytes_ += size;
      if (bytes_ > limits_.unpacked_bytes)
        return Error{Errc::too_large, "the archive is larger than " + std::to_string(limits_.unpacked_bytes) +
                                          " bytes when unpacked"};
      const auto written = archive_write_data_block(out_.get(), data, size, offset);
      if (written < 0) return check(out_, static_cast<int>(written), "cannot unpack an archive entry");
    }
  }

  const FetchLimits& limits_;
  Archive in_, out_;
  std::uint64_t files_ = 0, bytes_ = 0;
};

}  // namespace

bool is_archive(std::string_view file_name, std::string_view asked) {
  if (is_no(asked)) return false;
  if (!is_yes(asked)) return true;
  return !ending(file_name, kArchives).empty() || !ending(file_name, kCompressed).empty();
}

Status unpack(int archive, std::string_view file_name, std::string_view asked, const FetchLimits& limits) {
  // libarchive converts names to the locale's encoding, and drops those that ASCII lacks.
  static const locale_t kUtf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (kUtf8 != nullptr) ::uselocale(kUtf8);
  const auto name = is_yes(asked) ? std::string(file_name) : "x." + std::string(asked);
  std::string single;
  if (ending(name, kArchives).empty())
    if (const auto compressed = ending(name, kCompressed); !compressed.empty()) {
      single = file_name;
      if (single.ends_with(compressed)) single.resize(single.size() - compressed.size());
    }
  return Unpacking(limits).run(archive, single);
}

}  // namespace agent::client
