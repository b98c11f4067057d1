// SPDX-License-Identifier: MPL-2.0
#include "agent/log/audit_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "core/base/limits.h"

namespace agent {
namespace {

struct AuditWritten {
  std::size_t lost = 0;  // lines
  std::string why = {};
};

}  // namespace

struct AuditFile::Open {
  explicit Open(int opened) : descriptor(opened) {}
  Open(const Open&) = delete;
  ~Open() { ::close(descriptor); }

  AuditWritten append(std::string_view lines) {
    std::string_view newline = torn ? "\n" : "";
    if (write_all(newline) && write_all(lines)) return {};
    const auto why = std::generic_category().message(errno);
    return {.lost = static_cast<std::size_t>(std::count(lines.begin(), lines.end(), '\n')), .why = why};
  }
  // Takes what it has written off `bytes`.
  bool write_all(std::string_view& bytes) {
    while (!bytes.empty()) {
      const auto written = ::write(descriptor, bytes.data(), bytes.size());
      if (written < 0 && errno == EINTR) continue;
      if (written <= 0) return false;
      torn = bytes[static_cast<std::size_t>(written) - 1] != '\n';
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
  }

  int descriptor;
  bool torn = false;  // the file ends within a line; the next one must not be joined to that
};

AuditFile::AuditFile(net::uv::Loop& loop, std::string path, core::Logger logger)
    : path_(std::move(path)), log_(std::move(logger)), worker_(loop, {.name = "audit"}) {}

AuditFile::~AuditFile() {
  if (!gathered_.empty()) write_gathered();
}

core::Status AuditFile::open() {
  const auto failed = [&] {
    return core::Error{core::Errc::io, path_ + ": " + std::generic_category().message(errno)};
  };
  // O_NONBLOCK: a pipe without a reader must not stop the agent.
  const int opened = ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0600);
  if (opened < 0) return failed();
  auto file = std::make_shared<Open>(opened);
  struct stat about {};
  if (::fstat(opened, &about) != 0) return failed();
  if (S_ISREG(about.st_mode) && (about.st_mode & 077) != 0 && ::fchmod(opened, 0600) != 0) return failed();
  file_ = std::move(file);
  return core::ok_status();
}

void AuditFile::add(const std::string& line) {
  if (gathered_.size() + line.size() > core::limits::kAuditQueuedBytesMax)
    return lose(1, "the disk cannot keep up with the audit log");
  gathered_ += line;
  if (!writing_) write_gathered();
}

void AuditFile::write_gathered() {
  writing_ = true;
  const auto submitted = worker_.submit(
      [file = file_, lines = std::exchange(gathered_, {})] {
        return core::Result<AuditWritten>(file->append(lines));
      },
      [this](core::Result<AuditWritten> written) {
        writing_ = false;
        if (written->lost > 0) {
          lose(written->lost, written->why);
        } else if (const auto lost = std::exchange(lost_, 0); lost > 0) {
          LOG(log_, warn, "the audit log is written again", {"file", path_}, {"lost_lines", lost});
        }
        if (!gathered_.empty()) write_gathered();
      });
  ASSERT(submitted.ok());  // at most two are in the queue
}

void AuditFile::lose(std::size_t lines, const std::string& why) {
  if (lost_ == 0)
    LOG(log_, error, "requests are missing from the audit log", {"file", path_}, {"error", why});
  lost_ += lines;
}

}  // namespace agent
