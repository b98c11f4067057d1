// SPDX-License-Identifier: MPL-2.0
// A machine with its programs on disk. Does with events what agent/features/maintenance does.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "core/features/maintenance/client/maintainer.h"
#include "tests/sim/cluster.h"

namespace sim {

// A build is a number. The last digit says how its agent behaves on the machines whose name ends with "2".
enum class Build { good, ends, reaches_no_server };
inline Build kind_of_build(int build) { return static_cast<Build>(build % 10); }
core::maintenance::ProgramFile file_of_build(int build);

class MaintainedMachine {
 public:
  // `server`: null for a client, which is `node` then.
  MaintainedMachine(World& world, Cluster& cluster, Node* server, core::model::Node node, bool allowed);

  void tick();
  void crash_agent();
  std::string name() const { return server_ != nullptr ? server_->name() : node_.name; }
  bool is_server() const { return server_ != nullptr; }
  bool votes_beside(const MaintainedMachine& running) const {
    return running.server_->server().status().configuration.is_voter(server_->id());
  }
  const std::string& procedure() const { return journal_.procedure; }

  const bool allowed;
  int installed = 0;
  std::optional<int> next, previous;
  int before_procedure = 0;  // what was installed when the last upgrade came here
  bool on_trial = false;
  bool is_in_turn = false;  // it was told to restart or reboot, and has known no leader since
  std::function<void()> on_turn;

 private:
  using Maintainer = core::maintenance::Maintainer;
  using Answer = std::function<void(decltype(Maintainer::Replied::result))>;

  Build running_kind() const;
  void start_agent();
  void restart(core::Duration pause, bool with_next);
  void keep_registered();
  void tell(const Maintainer::Input& input);
  void carry_out(const Maintainer::Request& request, const Answer& answer);
  core::maintenance::Host observe() const;
  void ask_order(const Answer& answer);
  void report(const Maintainer::Report& report, const Answer& answer);
  void reboot();
  Node* reachable_server() const;

  World& world_;
  Cluster& cluster_;
  Node* server_;
  core::model::Node node_;
  std::optional<Maintainer> maintainer_;  // while the agent runs
  std::uint64_t agents_ = 0, boots_ = 0, server_life_ = 0;
  core::Instant starts_at_ = {};
  std::optional<core::Instant> proxy_closed_at_;
  bool starts_next_ = false, announced_ = false, shuts_down_ = false;
  core::maintenance::Journal journal_;
  std::string ordered_by_;             // the procedure of the last order
  std::set<std::string> rebooted_by_;  // procedures
};

}  // namespace sim
