// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/repack.h"

#include <archive.h>
#include <archive_entry.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <csignal>

#include "agent/client/artifacts/checksum.h"
#include "agent/client/artifacts/confinement.h"
#include "agent/client/executor/inherited.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/base/text/tar.h"
#include "core/oci/saved.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

constexpr int kRepackedDescriptor = 3;

// The one line that the child writes.
struct RepackReport {
  std::string name, error, code;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &RepackReport::name);
    visit("Error", &RepackReport::error);
    visit("Code", &RepackReport::code);
  }
};

class Repacker {
 public:
  Repacker(int from, int to) : from_(from), to_(to) {}

  Result<std::string> run(const ImageName& name) {
    TRY(each_member([this](const std::string& path, archive_entry& entry) { return note(path, entry); }));
    TRY(auto image, saved_image(name));
    std::map<std::size_t, std::string> copies;  // by the member's number
    const auto rename = [&](std::string& path, const char* suffix) -> Status {
      TRY(const auto* found, member(path));
      path = copies.try_emplace(found->number, std::to_string(copies.size()) + suffix).first->second;
      return core::ok_status();
    };
    TRY(rename(image.config, ".json"));
    for (auto& layer : image.layers) TRY(rename(layer, ".tar"));
    TRY(each_member([&](const std::string&, archive_entry& entry) {
      const auto copy = copies.find(number_);
      return copy == copies.end() ? core::ok_status() : copy_member(copy->second, entry);
    }));
    TRY(const auto sum, checksum_of(to_, "sha256"));
    auto title = name.repository.substr(name.repository.rfind('/') + 1, 64);
    std::erase_if(title, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); });
    image.tags = {std::string(kLoadedPrefix) + (title.empty() ? "image" : title) + ":" +
                  core::oci::hex_of(core::oci::digest_of(sum + core::to_json(image.layers)))};
    TRY(write(core::tar_file("manifest.json", core::to_json(std::vector{image}), 0644, {}) +
              core::tar_end()));
    return image.tags.front();
  }

 private:
  struct Member {
    std::size_t number = 0;
    std::string json = {};  // the content only of a small JSON document
  };

  Error unreadable() const {
    const char* why = archive_error_string(in_.get());
    return core::invalid(std::string("the image archive cannot be read: ") +
                         (why != nullptr ? why : "damaged"));
  }
  Status write(std::string_view bytes) const {
    return posix::write_all(to_, bytes, "the copy of the image archive");
  }

  Status each_member(const std::function<Status(const std::string&, archive_entry&)>& visit) {
    in_.reset(archive_read_new());
    archive_read_support_filter_gzip(in_.get());
    archive_read_support_filter_bzip2(in_.get());
    archive_read_support_filter_xz(in_.get());
    archive_read_support_filter_zstd(in_.get());
    archive_read_support_format_tar(in_.get());
    ::lseek(from_, 0, SEEK_SET);
    if (archive_read_open_fd(in_.get(), from_, buffer_.size()) != ARCHIVE_OK) return unreadable();
    for (number_ = 0;; ++number_) {
      archive_entry* entry = nullptr;
      const int next = archive_read_next_header(in_.get(), &entry);
      if (next == ARCHIVE_EOF) return core::ok_status();
      if (next != ARCHIVE_OK && next != ARCHIVE_WARN) return unreadable();
      if (const char* path = archive_entry_pathname(entry))
        TRY(visit(core::oci::MemberLinks::normal(path), *entry));
    }
  }

  Status note(const std::string& path, archive_entry& entry) {
    Member found{number_};
    const auto size = static_cast<std::size_t>(archive_entry_size(&entry));
    const char* const hard = archive_entry_hardlink(&entry);
    const char* const link = hard != nullptr ? hard : archive_entry_symlink(&entry);
    if (link != nullptr) {
      links_.add(path, link, hard == nullptr);
      noted_bytes_ += path.size() + std::string_view(link).size();
    } else if (archive_entry_filetype(&entry) != AE_IFREG) {
      return core::ok_status();
    } else if (size <= core::limits::kManifestBytesMax) {
      found.json.resize(size);
      if (archive_read_data(in_.get(), found.json.data(), size) != static_cast<ssize_t>(size))
        return unreadable();
      if (!core::json::parse(found.json).ok()) std::string().swap(found.json);
    }
    noted_bytes_ += sizeof found + path.size() + found.json.size();
    if (noted_bytes_ > core::limits::kImageLayersMax * core::limits::kMiB)
      return Error{Errc::too_large, "the image archive has too many files"};
    if (link == nullptr) members_[path] = std::move(found);
    return core::ok_status();
  }

  Result<const Member*> member(const std::string& path) const {
    const auto found = members_.find(links_.follow(path));
    if (found == members_.end()) return core::invalid("the image archive lacks " + core::quoted(path));
    return &found->second;
  }

  // Podman saves local images under "localhost/". An image without a name is named by its id.
  Result<core::oci::SavedImage> saved_image(const ImageName& name) const {
    const auto read = [this](const std::string& path) -> Result<std::string> {
      TRY(const auto* found, member(path));
      return found->json;
    };
    const auto is_wanted = [&](const std::string& tag) {
      const auto claimed = parse_image_name(tag);
      return claimed.ok() && (full_name(*claimed) == full_name(name) || tag == "localhost/" + name.text());
    };
    return core::oci::image_to_load(read, architecture(), [&](const core::oci::SavedImage& image) {
      const auto config = read(image.config);
      return std::ranges::any_of(image.tags, is_wanted) ||
             (config.ok() && core::oci::digest_of(*config).starts_with(name.text()));
    });
  }

  // A small archive may claim any size, and the client's records are on the same disk.
  Status copy_member(const std::string& path, archive_entry& entry) {
    struct statvfs disk {};
    if (::fstatvfs(to_, &disk) != 0) return posix::failure("copy the image archive");
    const auto size = static_cast<std::uint64_t>(archive_entry_size(&entry));
    const auto needed = static_cast<std::uint64_t>(::lseek(to_, 0, SEEK_CUR)) + 2 * size;
    if (std::max(size, needed) > disk.f_bavail * disk.f_frsize)
      return Error{Errc::no_space,
                   "the image would take more than half of the free space in the client's state_dir"};
    TRY(write(core::tar_header(path, size, 0644, {})));
    // Further bytes would be members of the new archive.
    for (auto left = size; left > 0;) {
      const auto most = std::min<std::size_t>(left, buffer_.size());
      const auto n = archive_read_data(in_.get(), buffer_.data(), most);
      if (n < 0) return unreadable();
      if (n == 0) std::ranges::fill(buffer_, '\0');  // a sparse file ends with a hole
      const auto got = n == 0 ? most : static_cast<std::size_t>(n);
      TRY(write({buffer_.data(), got}));
      left -= got;
    }
    return write(core::tar_padding(size));
  }

  int from_, to_;
  std::unique_ptr<archive, decltype(&archive_read_free)> in_{nullptr, archive_read_free};
  std::vector<char> buffer_ = std::vector<char>(1 << 18);
  std::size_t number_ = 0, noted_bytes_ = 0;
  std::map<std::string, Member> members_;
  core::oci::MemberLinks links_;
};

class Repacking final : public SetupStep {
 public:
  explicit Repacking(net::uv::Done<Repacked> done) : done_(std::move(done)) {}
  ~Repacking() override {
    if (process_) (void)process_->kill(SIGKILL);
  }

  Status begin(net::uv::Loop& loop, int archive, const ImageName& name, const std::string& control_dir) {
    TRY(posix::make_directories(control_dir, 0700));
    TRY(const auto directory, paths::open_root(control_dir));
    ::unlink((control_dir + "/image").c_str());
    TRY(auto file, paths::create_file(directory.number(), "image", 0600));
    ::unlink((control_dir + "/image").c_str());
    file_ = std::make_shared<net::uv::Descriptor>(std::move(file));
    TRY(auto out, net::uv::pipe_from_child(loop));
    const net::uv::ProcessOptions options{.file = "/proc/self/exe",
                                          .args = {"nomad", "repack", name.text()},
                                          .env = fetching_environment(),
                                          .cwd = "/",
                                          .stdio = {archive, out.theirs.number(), -1, file_->number()},
                                          .detached = true};
    TRY(process_, net::uv::Process::spawn(loop, options, [](net::uv::ProcessExit) {}));
    report_.emplace(std::move(out.ours))
        .read([this](core::ByteView bytes) { said_ += bytes; },
              [this](const core::Status&) { end(result()); });
    return core::ok_status();
  }
  // `done_` may destroy this object.
  void end(core::Result<Repacked> outcome) { std::exchange(done_, nullptr)(std::move(outcome)); }

 private:
  Result<Repacked> result() const {
    const auto report = core::from_json<RepackReport>(said_);
    if (!report.ok()) return Error{Errc::io, "the process that reads the image archive was killed"};
    if (report->name.empty()) return Error{core::errc_from(report->code).value_or(Errc::io), report->error};
    const auto bytes = ::lseek(file_->number(), 0, SEEK_END);
    if (bytes < 0 || ::lseek(file_->number(), 0, SEEK_SET) != 0)
      return posix::failure("read the image archive");
    return Repacked{report->name, file_, static_cast<std::size_t>(bytes)};
  }

  net::uv::Done<Repacked> done_;
  std::shared_ptr<net::uv::Descriptor> file_;
  std::string said_;
  std::optional<net::uv::Process> process_;
  std::optional<net::uv::Stream> report_;
};

Result<std::string> repack_without_rights(const char* image) {
  TRY(const auto name, parse_image_name(image));
  const auto user =
      ::geteuid() == 0 ? std::optional(Identity{kUnprivilegedId, kUnprivilegedId, {}}) : std::nullopt;
  TRY(give_up_rights(user, ::getppid(), {}));
  return Repacker(STDIN_FILENO, kRepackedDescriptor).run(name);
}

}  // namespace

std::unique_ptr<SetupStep> repack(net::uv::Loop& loop, int archive, const ImageName& name,
                                  const std::string& control_dir, net::uv::Done<Repacked> done) {
  auto work = std::make_unique<Repacking>(std::move(done));
  if (const auto begun = work->begin(loop, archive, name, control_dir); !begun.ok()) work->end(begun.error());
  return work;
}

int repack_main(const char* image) {
  shed_privileged_treatment();
  leave_keyring();
  const auto name = repack_without_rights(image);
  const auto report = name.ok()
                          ? RepackReport{*name, "", ""}
                          : RepackReport{"", name.error().detail, std::string(to_string(name.error().code))};
  return posix::write_all(STDOUT_FILENO, core::to_compact_json(report) + "\n", "a report").ok() ? 0 : 1;
}

}  // namespace agent::client::docker
