// SPDX-License-Identifier: MPL-2.0
// The logs of allocations that this node has removed; docs/formats/kept-logs.md. Any thread may read; keep()
// and trim() block, and are for one worker.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "core/base/log.h"
#include "core/logs/kept.h"
#include "core/model/alloc/alloc.h"

namespace agent::client {

core::logs::AllocLogs logs_of(const core::model::Allocation& alloc);

class KeptLogs {
 public:
  using Record = std::shared_ptr<const core::logs::AllocLogs>;

  // Reads the records. Files without one are deleted, unless their allocation is among `on_node`: its removal
  // will be repeated.
  KeptLogs(std::string directory, core::logs::KeepRules rules, const std::set<core::AllocId>& on_node,
           core::Logger logger);

  // Takes the logs out of the directory of an allocation whose tasks are dead. What cannot be taken is gone.
  void keep(core::logs::AllocLogs logs, const AllocDir& from, core::WallTime now);
  void trim(core::WallTime now);

  Record find(const std::string& alloc) const;  // null if there is none
  // Of the allocations that were removed after that time, the oldest first.
  std::vector<Record> after(core::WallTime removed = {}) const;
  // Has only alloc/logs and the times of the lines.
  AllocDir directory(const std::string& alloc) const;
  const std::string& path() const { return path_; }

 private:
  core::Status take_files(core::logs::AllocLogs& logs, const AllocDir& from) const;
  std::uint64_t budget() const;
  void store(core::logs::AllocLogs logs);
  void delete_files(const std::string& alloc) const;

  std::string path_;
  core::logs::KeepRules rules_;
  core::Logger log_;
  mutable std::mutex mutex_;
  std::map<core::WallTime, Record> by_time_;
  std::map<std::string, Record> by_alloc_;
};

}  // namespace agent::client
