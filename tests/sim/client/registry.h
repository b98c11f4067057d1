// SPDX-License-Identifier: MPL-2.0
// A registry as unkind as the real ones. It limits its rate, fails with status 5xx, stalls without closing
// the connection, refuses good logins for a while, and moves its tags.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/client/images/access.h"
#include "tests/sim/client/agent_life.h"
#include "tests/sim/client/vault.h"

namespace sim::client {

inline constexpr const char* kFixedImage = "app:1";
inline constexpr const char* kMovingImage = "app:latest";
inline constexpr const char* kPrivateImage = "private:1";  // needs kRobot, or a password from Vault
inline constexpr const char* kMistypedImage = "private:typo";
inline constexpr const char* kRobot = "robot";

class Registry {
 public:
  enum class Fault { rate_limit, server_error, stall, logins_refused };
  Registry(World& world, const Vault& vault) : timers_(world), vault_(vault) {}

  // `done` gets the image's id. A refusal ends with the login. A stalled pull calls neither function again.
  void pull(const std::string& name, const std::string& login, const std::function<void()>& progress,
            const Done<std::string>& done);
  void misbehave(Fault fault, core::Duration length);
  void move_tag();
  // Whether the name meant this image at that time or later.
  bool had_since(const std::string& name, const std::string& id, core::Instant time) const;

 private:
  bool has(Fault fault) const;
  std::string id_of(const std::string& name, std::size_t moves) const;

  Timers timers_;
  const Vault& vault_;
  std::map<Fault, core::Instant> until_;
  std::vector<core::Instant> moves_;
};

// The images of one back end. One whose name has moved on stays until it is removed.
struct ImageStore {
  std::map<std::string, std::string> names;  // ids
  std::set<std::string> ids;
  std::set<std::string> owed;  // of an engine: those that this agent has pulled for a task, and must remove
  std::map<std::string, core::WallTime> used;  // by name
  core::client::images::AccessList access;
};

}  // namespace sim::client
