// SPDX-License-Identifier: MPL-2.0
#include "agent/log/file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <vector>

namespace agent {
namespace {

namespace fs = std::filesystem;

// Programs that rotate logs may move the file away. This is how often that is checked.
constexpr std::int64_t kLookEveryNs = 1'000'000'000;

core::Error failed(const std::string& path, int code) {
  return core::Error{core::Errc::io, path + ": " + std::strerror(code)};
}

bool is_number(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

}  // namespace

std::string log_file_path(const std::string& setting) {
  std::error_code ignored;
  fs::path path(setting);
  if (!path.has_filename() || fs::is_directory(path, ignored)) path /= "nomad.log";
  return path.string();
}

LogFile::LogFile(Options options, core::WallTime now)
    : options_(std::move(options)), begun_(now), looked_(now) {
  options_.path = log_file_path(options_.path);
  const fs::path path(options_.path);
  directory_ = path.has_parent_path() ? path.parent_path().string() : ".";
  stem_ = path.stem().string();
  extension_ = path.has_extension() ? path.extension().string() : ".log";
}

LogFile::~LogFile() {
  if (file_ >= 0) ::close(file_);
}

core::Result<std::unique_ptr<LogFile>> LogFile::open(Options options, core::WallTime now) {
  std::unique_ptr<LogFile> file(new LogFile(std::move(options), now));
  std::error_code problem;
  fs::create_directories(file->directory_, problem);
  if (problem) return failed(file->directory_, problem.value());
  TRY(file->begin(now));
  return file;
}

core::Status LogFile::begin(core::WallTime now) {
  if (file_ >= 0) ::close(file_);
  file_ = ::open(options_.path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0640);
  if (file_ < 0) return failed(options_.path, errno);
  struct stat info {};
  size_ = ::fstat(file_, &info) == 0 ? info.st_size : 0;
  begun_ = now;
  return core::ok_status();
}

bool LogFile::is_full(std::size_t more, core::WallTime now) const {
  if (size_ == 0) return false;
  if (options_.bytes_max > 0 && size_ + static_cast<std::int64_t>(more) > options_.bytes_max) return true;
  return options_.age_max.count() > 0 && now.ns - begun_.ns >= options_.age_max.count();
}

bool LogFile::moved_away(core::WallTime now) {
  if (now.ns - looked_.ns < kLookEveryNs && now.ns >= looked_.ns) return false;
  looked_ = now;
  struct stat ours {
  }, there{};
  return ::fstat(file_, &ours) == 0 && (::stat(options_.path.c_str(), &there) != 0 ||
                                        ours.st_ino != there.st_ino || ours.st_dev != there.st_dev);
}

core::Status LogFile::rotate(core::WallTime now) {
  const auto archive = directory_ + "/" + stem_ + "-" + std::to_string(now.ns) + extension_;
  if (::rename(options_.path.c_str(), archive.c_str()) != 0) return failed(options_.path, errno);
  if (options_.archives_max != 0) remove_old_archives();
  return begin(now);
}

void LogFile::remove_old_archives() const {
  std::vector<std::string> archives;
  std::error_code problem;
  for (fs::directory_iterator it(directory_, problem), end; !problem && it != end; it.increment(problem)) {
    const auto name = it->path().filename().string();
    const auto shortest = stem_.size() + 1 + extension_.size();
    if (name.size() > shortest && name.starts_with(stem_ + "-") && name.ends_with(extension_) &&
        is_number(std::string_view(name).substr(stem_.size() + 1, name.size() - shortest)))
      archives.push_back(name);
  }
  std::sort(archives.begin(), archives.end());  // the numbers in the names have the same length for centuries
  const auto kept = static_cast<std::size_t>(std::max<std::int64_t>(options_.archives_max, 0));
  for (std::size_t i = 0; i + kept < archives.size(); ++i)
    fs::remove(directory_ + "/" + archives[i], problem);
}

core::Status LogFile::write(std::string_view line, core::WallTime now) {
  const auto put = [&]() -> core::Status {
    if (file_ < 0 || moved_away(now)) TRY(begin(now));
    if (is_full(line.size() + 1, now)) TRY(rotate(now));
    const auto text = std::string(line) + "\n";
    const auto written = ::write(file_, text.data(), text.size());
    if (written > 0) size_ += written;
    return written == static_cast<ssize_t>(text.size())
               ? core::ok_status()
               : core::Status(failed(options_.path, written < 0 ? errno : ENOSPC));
  };
  auto status = put();
  if (std::exchange(failing_, !status.ok())) return core::ok_status();
  return status;
}

}  // namespace agent
