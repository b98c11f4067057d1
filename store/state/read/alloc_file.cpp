// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/alloc_file.h"

#include <mutex>
#include <optional>

#include "core/model/cluster/alloc_disk.h"
#include "store/state/tables/rows.h"

namespace store::state {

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
    const std::lock_guard lock(mutex_);
    TRY(const auto row, find(whole_, id));
    TRY(auto found, reader_.read(row));
    return std::move(found.alloc);
  }

  Result<States> read_states(const core::AllocId& id) const override {
    const std::lock_guard lock(mutex_);
    TRY(const auto query, find(columns_, id));
    TRY(const auto row, read_row(kAllocTable, query));
    return States{std::string(row.task_states.value_or("")), {row.modify_index}};
  }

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

}  // namespace store::state
