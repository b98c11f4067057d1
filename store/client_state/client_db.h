// SPDX-License-Identifier: MPL-2.0
// What a client must know after a restart: its node id and secret, its allocations, the state of their tasks,
// and how to reach the running processes. Stored in <directory>/state.db.
//
// Every put is durable when it returns, so a caller can store a decision before acting on it. Documents are
// JSON text that this class does not parse. One process at a time; blocking; single-threaded.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "store/env.h"

namespace store::client_state {

struct Identity {
  std::string node_id;
  std::string secret;
  friend bool operator==(const Identity&, const Identity&) = default;
};
struct StoredAlloc {
  std::string id;
  std::string job;  // the key of the job that it was placed from
  std::string doc;
  friend bool operator==(const StoredAlloc&, const StoredAlloc&) = default;
};
struct StoredJob {
  std::string key;
  std::string doc;
  friend bool operator==(const StoredJob&, const StoredJob&) = default;
};
struct StoredTask {
  std::string alloc_id;
  std::string task;
  std::string state;   // JSON; empty if none was put
  std::string handle;  // JSON: executor process and socket; empty if there is none
  friend bool operator==(const StoredTask&, const StoredTask&) = default;
};

class ClientDb {
 public:
  // Creates directory and file if missing. Errc::in_use if another process has it open. A damaged file is
  // renamed and replaced by a new one; set_aside() then returns the new name and the reason.
  static Result<ClientDb> open(Env& env, const std::string& directory);
  // Opens an existing file to read it, and changes nothing. Errc::unsupported if its schema is not this
  // build's.
  static Result<ClientDb> open_to_read(Env& env, const std::string& directory);
  ClientDb(ClientDb&&) noexcept;
  ClientDb& operator=(ClientDb&&) noexcept;
  ~ClientDb();

  const std::optional<std::string>& set_aside() const;

  Result<std::optional<Identity>> identity();
  Status put_identity(const Identity& identity);

  // The newest index of the servers' state that the client has acted on; 0 at first. Putting an older one
  // returns Errc::conflict.
  Result<std::uint64_t> last_index();
  Status put_last_index(std::uint64_t index);
  // For when the client joins other servers, whose indexes are not comparable.
  Status forget_last_index();

  // Sorted by id.
  Result<std::vector<StoredAlloc>> allocs();
  // A job is stored once for all its allocations. Put it before the first of them, under a key that changes
  // whenever the job does. It is removed with its last allocation.
  Status put_job(std::string_view key, std::string_view doc);
  Result<std::vector<StoredJob>> jobs();
  Status put_alloc(std::string_view id, std::string_view job, std::string_view doc);
  // Removes its tasks too. No error if it does not exist.
  Status remove_alloc(std::string_view id);

  // Sorted by allocation and name.
  Result<std::vector<StoredTask>> tasks();
  Status put_task_state(std::string_view alloc_id, std::string_view task, std::string_view state);
  // An empty handle means that there is no process any more.
  Status put_task_handle(std::string_view alloc_id, std::string_view task, std::string_view handle);

  // Other values to keep: dynamic node metadata, an eligibility change made while no server could be reached.
  Result<std::optional<std::string>> value(std::string_view key);
  Status put_value(std::string_view key, std::string_view text);
  Status remove_value(std::string_view key);

  // All puts inside `puts` become durable together, or none if it returns an error.
  Status together(const std::function<Status()>& puts);
  // Moves the write-ahead log into the database, so that the next puts write over it and need no new space.
  Status reuse_log();

 private:
  struct State;
  explicit ClientDb(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace store::client_state
