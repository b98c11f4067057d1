// SPDX-License-Identifier: MPL-2.0
// The root keys of the servers: runs RootKeyDuties on each, and writes the variables that it encrypts again.
// Nothing is really encrypted: a server can open a key that it has made, or fetched from another.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "core/server/duties/root_key_duties.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class RootKeys {
 public:
  explicit RootKeys(Fleet& fleet);

  // Adds the first key, which may be due for rotation, and some variables.
  void set_up();
  // An operator rotates the root key, and perhaps retires the older ones.
  void rotate(core::Rng& rng);
  // After healing: every server can open every key, the active one is not due for rotation, and no variable
  // has a retired one.
  std::string check_converged() const;

 private:
  using Duties = core::server::RootKeyDuties;
  struct Server {
    Node& node;
    std::set<std::string> readable = {};  // on its disk
    std::uint64_t life = 0;               // of `duties`
    std::unique_ptr<core::server::RootKeyDuties> duties = {};
    std::pair<std::size_t, bool> seen = {};  // the number of keys, and whether it led
  };

  void look(Server& server);
  void step(Server& server, const Duties::Input& input);
  void carry_out(Server& server, const Duties::Request& request, const Done<Answer>& done);
  core::server::AddRootKey make_key(Server& server, core::Duration age);

  Fleet& fleet_;
  std::vector<Server> servers_;
  std::uint64_t keys_ = 0;
};

}  // namespace sim::fleet
