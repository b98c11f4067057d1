// SPDX-License-Identifier: MPL-2.0
#include "agent/client/logs/kept_logs.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <array>

#include "agent/client/alloc_dir/task_log.h"
#include "agent/client/executor/log_times.h"
#include "agent/client/paths/hard_link.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"

namespace agent::client {
namespace {

constexpr std::uint64_t kDiskBlock = 4096;

std::uint64_t in_blocks(std::uint64_t bytes) { return (bytes + kDiskBlock - 1) / kDiskBlock * kDiskBlock; }

// The old name goes with its directory. Between mounts, the file is copied.
core::Status link_or_copy(int file, const std::string& to) {
  if (paths::hard_link(file, to).ok()) return core::ok_status();
  struct stat info {};
  const posix::Descriptor copy(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (copy.number() < 0 || ::fstat(file, &info) != 0) return posix::failure("create " + to);
  for (off_t at = 0; at < info.st_size;)
    if (::sendfile(copy.number(), file, &at, static_cast<std::size_t>(info.st_size - at)) <= 0)
      return posix::failure("copy to " + to);
  ::futimens(copy.number(), std::array{info.st_atim, info.st_mtim}.data());
  return core::ok_status();
}

std::string log_file_path(const core::logs::Stream& stream, std::uint64_t number) {
  return "alloc/logs/" + stream.task + "." + stream.type() + "." + std::to_string(number);
}

// Leaves only the streams that have output, and notes their ends.
std::vector<core::logs::LogFile> survey_logs(core::logs::AllocLogs& logs, const AllocDir& dir) {
  std::vector<core::logs::LogFile> out;
  for (auto& stream : std::exchange(logs.streams, {})) {
    const auto files = TaskLog(dir, stream.task, stream.type()).files();
    if (!files.ok() || (files->back().index == 0 && files->back().size == 0)) continue;
    stream.end_file = files->back().index;
    stream.end_offset = files->back().size;
    if (const auto last = dir.stat(log_file_path(stream, stream.end_file)); last.ok())
      logs.written = std::max(logs.written, last->modified);
    for (const auto& file : *files) out.push_back({logs.streams.size(), file.index, in_blocks(file.size)});
    logs.streams.push_back(std::move(stream));
  }
  return out;
}

}  // namespace

core::logs::AllocLogs logs_of(const core::model::Allocation& alloc) {
  core::logs::AllocLogs out{alloc.id.text,
                            alloc.name,
                            alloc.ns,
                            alloc.job_id.text,
                            alloc.job ? alloc.job->parent_id : "",
                            alloc.task_group,
                            alloc.create_index.value};
  out.begun = alloc.create_time;
  if (const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr)
    for (const auto& task : group->tasks)
      for (const bool is_stderr : {false, true})
        out.streams.push_back(
            {task.name, is_stderr,
             static_cast<std::uint64_t>(task.log_config.value_or(core::model::LogConfig{}).max_file_size_mb) *
                 core::limits::kMiB});
  return out;
}

LogArchive::LogArchive(std::string directory, core::logs::KeepRules rules,
                       const std::set<core::AllocId>& on_node, core::Logger logger)
    : path_(std::move(directory)), rules_(rules), log_(std::move(logger)) {
  for (const auto& name : posix::list(path_ + "/records")) {
    const auto text = posix::read_file(path_ + "/records/" + name);
    auto logs = text.ok() ? core::from_json<core::logs::AllocLogs>(*text) : text.error();
    if (logs.ok() && logs->alloc == name && !by_time_.contains(logs->removed)) {
      const auto record = std::make_shared<const core::logs::AllocLogs>(std::move(*logs));
      by_alloc_[name] = by_time_[record->removed] = record;
    } else {
      ::unlink((path_ + "/records/" + name).c_str());
    }
  }
  for (const char* part : {"/files", "/times"})
    for (const auto& name : posix::list(path_ + part))
      if (const auto record = find(name); record ? record->gone : !on_node.contains(core::AllocId{name}))
        delete_files(name);
}

LogArchive::Record LogArchive::find(const std::string& alloc) const {
  const auto found = by_alloc_.find(alloc);
  return found == by_alloc_.end() ? nullptr : found->second;
}

std::vector<LogArchive::Record> LogArchive::after(core::WallTime removed) const {
  std::vector<Record> out;
  for (auto one = by_time_.upper_bound(removed); one != by_time_.end(); ++one) out.push_back(one->second);
  return out;
}

AllocDir LogArchive::directory(const std::string& alloc) const {
  return {path_ + "/files", path_ + "/times", core::AllocId{alloc}};
}

std::uint64_t LogArchive::budget() const {
  std::uint64_t kept = 0;
  for (const auto& record : after()) kept += record->bytes;
  struct statvfs disk {};
  if (::statvfs(path_.c_str(), &disk) != 0) return rules_.disk_budget;
  return core::logs::usable_budget(rules_, kept, std::uint64_t{disk.f_bavail} * disk.f_frsize);
}

core::Status LogArchive::take_files(core::logs::AllocLogs& logs, const AllocDir& from) const {
  const auto all = survey_logs(logs, from);
  if (all.empty()) return core::ok_status();
  TRY(posix::make_directories(path_, 0700));
  // The directories and the record take space too.
  logs.bytes = (5 + logs.streams.size()) * kDiskBlock;
  const auto room = budget();
  const auto wanted = core::logs::files_to_keep(all, room - std::min(room, logs.bytes));
  logs.shortened = wanted.size() < all.size();
  logs.gone = wanted.empty();
  if (logs.gone) return core::ok_status();
  const auto to = directory(logs.alloc);
  delete_files(logs.alloc);
  TRY(posix::make_directories(to.path() + "/alloc/logs", 0700));
  for (const auto& one : wanted) {
    const auto name = log_file_path(logs.streams[one.stream], one.number);
    TRY(const auto file, from.open(name));
    TRY(link_or_copy(file.number(), to.path() + "/" + name));
    logs.bytes += one.bytes;
  }
  for (const auto& stream : logs.streams)
    if (const auto times =
            posix::read_file(from.dirs_of(stream.task).control + "/" + log_times_name(stream.type()));
        times.ok()) {
      TRY(posix::make_directories(to.dirs_of(stream.task).control, 0700));
      TRY(posix::replace_file(to.dirs_of(stream.task).control, log_times_name(stream.type()), *times, false));
      logs.bytes += times->size() / kDiskBlock * kDiskBlock;
    }
  return core::ok_status();
}

void LogArchive::keep(core::logs::AllocLogs logs, const AllocDir& from, core::WallTime now) {
  if (find(logs.alloc)) return;
  const auto taken = take_files(logs, from);
  if (logs.streams.empty()) return;
  if (!taken.ok())
    LOG(log_, warn, "cannot keep the logs of an allocation", {"alloc_id", logs.alloc},
        {"error", taken.error()});
  if (!taken.ok() || logs.gone) {
    logs.gone = true;
    logs.bytes = 0;
    delete_files(logs.alloc);
  }
  const auto all = after();
  logs.removed = all.empty() ? now : std::max(now, all.back()->removed + std::chrono::nanoseconds(1));
  store(std::move(logs));
  trim(now);
}

// On a full disk the record is only in memory, and its files are deleted at the next start.
void LogArchive::store(core::logs::AllocLogs logs) {
  if (posix::make_directories(path_ + "/records", 0700).ok())
    (void)posix::replace_file(path_ + "/records", logs.alloc, core::to_compact_json(logs), false);
  const auto record = std::make_shared<const core::logs::AllocLogs>(std::move(logs));
  by_alloc_[record->alloc] = by_time_[record->removed] = record;
}

void LogArchive::delete_files(const std::string& alloc) const {
  for (const char* part : {"/files/", "/times/"})
    if (const auto removed = paths::remove_tree(path_ + part + alloc); !removed.ok())
      LOG(log_, warn, "cannot delete kept logs", {"error", removed.error()});
}

void LogArchive::trim(core::WallTime now) {
  const auto records = after();
  std::vector<const core::logs::AllocLogs*> kept;
  kept.reserve(records.size());
  for (const auto& record : records) kept.push_back(record.get());
  const auto deletions = core::logs::logs_to_delete(kept, budget(), rules_.max_age, now);
  for (const auto& alloc : deletions.files) {
    auto logs = *find(alloc);
    logs.gone = true;
    logs.bytes = 0;
    delete_files(alloc);
    store(std::move(logs));
  }
  for (const auto& alloc : deletions.records) {
    ::unlink((path_ + "/records/" + alloc).c_str());
    by_time_.erase(by_alloc_.at(alloc)->removed);
    by_alloc_.erase(alloc);
  }
}

}  // namespace agent::client
