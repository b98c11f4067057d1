// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/alloc_file.h"

#include <pthread.h>

#include <array>
#include <mutex>
#include <optional>

#include "core/api/v0/task_event.h"
#include "core/model/cluster/alloc_disk.h"
#include "store/env_posix.h"
#include "store/state/image.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

// A fork takes them all first, so that the child finds them free, and no record half changed.
class BatchMutexes {
 public:
  static std::mutex& of(std::uint64_t batch) {
    static const int registered = ::pthread_atfork(lock_all, unlock_all, unlock_all);
    ASSERT(registered == 0);
    return all_[batch % all_.size()];
  }

 private:
  static void lock_all() {
    for (auto& one : all_) one.lock();
  }
  static void unlock_all() {
    for (auto& one : all_) one.unlock();
  }
  static inline std::array<std::mutex, 16> all_;
};

AllocFile::Parent parent_of_fork;  // set only in a fork, which has one thread

Result<model::Allocation> read_from_parent(const core::AllocId& id) {
  TRY(const auto json, parent_of_fork(id.text));
  model::Allocation out;
  TRY(read_json(json, out));
  return out;
}

}  // namespace

class AllocFile::Rows final : public model::AllocDisk {
 public:
  explicit Rows(std::string path) : path_(std::move(path)) {}

  Status connect() const {
    if (db_) return core::ok_status();
    // A reader of a write-ahead log waits only while that log is recovered.
    TRY(db_, Connection::open(
                 path_,
                 {.access = Access::read_only, .busy_timeout = std::chrono::minutes(10), .cache_kib = 2048}));
    return core::ok_status();
  }
  void close() {
    const std::lock_guard lock(mutex_);
    db_.reset();
  }

  Result<model::Allocation> read(const core::AllocId& id) const override {
    if (parent_of_fork) return read_from_parent(id);
    const std::lock_guard lock(mutex_);
    TRY(const auto row, find(whole_, id));
    TRY(auto found, reader_.read(row));
    return std::move(found.alloc);
  }

  Result<States> read_states(const core::AllocId& id) const override {
    if (parent_of_fork) {
      TRY(const auto alloc, read_from_parent(id));
      return States{model::task_states_to_api(alloc.task_states.unpack()), alloc.modify_index};
    }
    const std::lock_guard lock(mutex_);
    TRY(const auto query, find(columns_, id));
    TRY(const auto row, read_row(kAllocTable, query));
    return States{std::string(row.task_states.value_or("")), {row.modify_index}};
  }

  // The next start would not notice a damaged index, so the file is set aside, and that start rebuilds it.
  void give_up(const core::AllocId& id, const core::Error& why) const override {
    auto text = "cannot read allocation " + id.text + " from the state database: " + why.detail;
    if (parent_of_fork || (why.code != core::Errc::corrupt && why.code != core::Errc::not_found)) PANIC(text);
    const std::lock_guard lock(mutex_);
    PosixEnv env;
    PANIC(text + (set_aside(env, path_).ok() ? "; it is set aside, the next start rebuilds it"
                                             : "; remove " + path_ + " before the next start"));
  }
  std::mutex& mutex_of(std::uint64_t batch) const override { return BatchMutexes::of(batch); }

 private:
  Result<Query> find(const std::string& sql, const core::AllocId& id) const {
    TRY(connect());
    TRY(auto query, db_->query(sql, id.text));
    TRY(const bool found, query.step());
    if (!found) return core::Error{core::Errc::not_found, path_ + " has no row for it"};
    return query;
  }

  const std::string path_;
  const std::string whole_ =
      "SELECT " + alloc_columns() + " FROM alloc a LEFT JOIN alloc_doc d ON d.alloc = a.seq WHERE a.id = ?1";
  const std::string columns_ = "SELECT " + columns(kAllocTable, "a") + " FROM alloc a WHERE a.id = ?1";
  mutable std::mutex mutex_;
  mutable std::optional<Connection> db_;
  mutable AllocReader reader_;
};

// The connection is opened at once: later the process may be out of file descriptors.
Result<std::unique_ptr<AllocFile>> AllocFile::open(const std::string& path, std::size_t recent) {
  auto rows = std::make_shared<Rows>(path);
  if (const auto read = rows->read_states({}); !read.ok() && read.error().code != core::Errc::not_found)
    return read.error();
  return std::unique_ptr<AllocFile>(new AllocFile(std::move(rows), recent));
}

// The writer has to be the last to close the file, so that it removes the write-ahead log.
AllocFile::~AllocFile() { rows_->close(); }

void AllocFile::serve(model::Cluster& cluster) const { cluster.keep_on(rows_, recent_); }

void AllocFile::read_through(Parent parent) { parent_of_fork = std::move(parent); }

Result<std::string> AllocFile::answer_fork(const model::StateView& view, const std::string& request) {
  const auto alloc = view.alloc({request});
  if (!alloc) return core::Error{core::Errc::not_found, "the server has no such allocation"};
  return core::to_compact_json(*alloc);
}

}  // namespace store::state
