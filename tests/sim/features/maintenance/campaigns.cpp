// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/maintenance/campaigns.h"

#include <deque>

#include "core/features/maintenance/server/commands.h"
#include "core/model/settings/cluster_level.h"
#include "tests/sim/faults.h"
#include "tests/sim/features/maintenance/maintained.h"
#include "tests/support/builders.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::maintenance::Campaign;
using core::maintenance::Stage;

class CampaignHistory {
 public:
  explicit CampaignHistory(std::uint64_t seed) : world_(seed) {}

  std::string run() {
    set_up();
    faults_.start(plan_strikes(world_.rng().fork(), 20s, kTroubled));
    act_as_owner();
    crash_agents();
    world_.run_until(core::Instant{kTroubled});
    faults_.stop();
    cluster_.heal();
    calm_ = true;
    world_.run_until(world_.now() + 10s);
    settle();
    if (campaign() != nullptr && campaign()->stage == Stage::stopped) undo();
    upgrade_all();
    return world_.broken().empty() ? "" : "maintenance: " + world_.broken();
  }

 private:
  static constexpr core::Duration kTroubled = 150s, kStepTimeout = 30s;

  static Options campaign_options() {
    Options out;
    out.servers = out.founders = 3;
    out.timings = {.sync = 10ms, .apply = 30ms, .store = 200ms, .schedule = 100ms};
    out.network.delay = 10ms;
    out.faults.partitions = out.faults.pauses = out.faults.hunts = true;
    out.segment_bytes = 1 << 18;
    out.snapshot_every = 100'000;
    return out;
  }

  // The last client has not allowed maintenance.
  void set_up() {
    for (const auto& server : cluster_.nodes()) {
      server->follow([this](const core::server::Applied& applied) {
        if (!view_ || applied.view->index() > view_->index()) view_ = applied.view;
      });
      machines_.emplace_back(world_, cluster_, server.get(), core::model::Node{}, true);
    }
    for (int number = 1; number <= 4; ++number)
      machines_.emplace_back(world_, cluster_, nullptr,
                             test::NodeBuilder(number)
                                 .attribute(core::model::kLevelAttribute, to_string(core::kOwnLevel))
                                 .build(),
                             number < 4);
    cluster_.start();
    for (auto& machine : machines_) {
      machine.on_turn = [this, &machine] { begin_turn(machine); };
      machine.tick();
    }
  }

  // A server that an earlier attempt has lost, and that no longer votes, holds nothing up.
  void begin_turn(MaintainedMachine& machine) {
    attempts_[&machine] = campaign()->attempt;
    for (const auto& other : machines_) {
      if (&other == &machine || !other.is_server() || !machine.is_server() ||
          !(other.is_in_turn || other.on_trial))
        continue;
      if (attempts_[&other] == attempts_[&machine] || other.votes_beside(machine))
        world_.fail(machine.name() + " restarts while " + other.name() + " is not back");
    }
    machine.is_in_turn = true;
  }

  const Campaign* campaign() const { return view_ ? core::maintenance::campaign_of(*view_) : nullptr; }
  bool goes_on() const {
    return campaign() != nullptr && campaign()->active() && campaign()->stage != Stage::stopped;
  }

  void send(core::server::Command command) {
    if (auto* server = cluster_.any(); server != nullptr && !server->paused())
      server->submit(std::move(command), [](const auto&) {});
  }
  int begin_upgrade(Build kind) {
    const int build = 10 * ++builds_ + static_cast<int>(kind);
    send(core::server::StartMaintenance{
        {.files = {file_of_build(build)}, .batch = 2, .timeout = kStepTimeout}});
    return build;
  }

  // An owner who has cancelled a reboot lets its machine come back first.
  void act_as_owner() {
    if (calm_) return;
    auto& rng = world_.rng();
    world_.after(rng.jitter(4s), [this] { act_as_owner(); });
    if (campaign() != nullptr && campaign()->active() && rng.chance(goes_on() ? 20 : 300))
      return send(core::server::CancelMaintenance{campaign()->id});
    if (goes_on() || std::ranges::any_of(machines_, &MaintainedMachine::is_in_turn)) return;
    if (rng.chance(400))
      return send(core::server::StartMaintenance{{.reboots = true, .timeout = kStepTimeout}});
    begin_upgrade(static_cast<Build>(rng.below(3)));
  }

  void crash_agents() {
    if (calm_) return;
    world_.after(world_.rng().jitter(20s), [this] { crash_agents(); });
    machines_[world_.rng().below(machines_.size())].crash_agent();
  }

  void await(const std::string& what, const std::function<bool()>& reached) {
    for (const auto end = world_.now() + 5min; world_.broken().empty() && !reached();) {
      if (world_.now() > end)
        world_.fail("it does not happen that " + what + ": " +
                    (campaign() != nullptr ? core::to_json(*campaign()) : ""));
      world_.run_until(world_.now() + 1s);
    }
  }

  void settle() {
    await("the procedure ends", [this] { return !goes_on(); });
    await("the trials end", [this] {
      return std::ranges::none_of(machines_, [](const auto& one) { return one.on_trial || one.is_in_turn; });
    });
    view_->each_node([this](const core::model::NodePtr& node) {
      if (node->eligibility != core::model::Eligibility::eligible)
        world_.fail(node->name + " stays ineligible");
    });
  }

  void undo() {
    send(core::server::CancelMaintenance{campaign()->id});
    await("all machines have their old program", [this] {
      return campaign()->stage == Stage::cancelled &&
             std::ranges::all_of(machines_, [](const auto& one) { return !one.previous && !one.next; });
    });
    for (const auto& machine : machines_)
      if (machine.procedure() == campaign()->id && machine.installed != machine.before_procedure)
        world_.fail(machine.name() + " is not as before the upgrade");
  }

  void upgrade_all() {
    world_.run_until(world_.now() + 10s);
    const int build = begin_upgrade(Build::good);
    await("the last upgrade is done", [&] {
      return campaign() != nullptr && campaign()->stage == Stage::done && !campaign()->request.reboots &&
             campaign()->request.files.front().name == std::to_string(build);
    });
    for (const auto& machine : machines_)
      if (machine.installed != (machine.allowed ? build : 0) || machine.next || machine.previous)
        world_.fail(machine.name() + " has other programs than the last upgrade should leave");
  }

  World world_;
  Options options_ = campaign_options();
  Ledger ledger_{world_};
  Cluster cluster_{world_, ledger_, options_};
  Faults faults_{world_, cluster_, options_.faults};
  std::deque<MaintainedMachine> machines_;
  std::map<const MaintainedMachine*, std::string> attempts_;  // of its last turn
  std::shared_ptr<const core::model::StateView> view_;        // the newest of any server
  bool calm_ = false;
  int builds_ = 0;
};

}  // namespace

std::string check_campaigns(std::uint64_t seed) { return seed % 10 == 3 ? CampaignHistory(seed).run() : ""; }

}  // namespace sim
