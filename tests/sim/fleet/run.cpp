// SPDX-License-Identifier: MPL-2.0
// A history has three phases. The cluster is set up; faults and procedures follow, and no invariant may be
// violated; then everything heals, and all work must be completed.
#include "tests/sim/fleet/run.h"

#include <algorithm>

#include "tests/sim/faults.h"
#include "tests/sim/fleet/checkers.h"
#include "tests/sim/fleet/detection.h"
#include "tests/sim/fleet/groups.h"
#include "tests/sim/fleet/images.h"
#include "tests/sim/fleet/ingress.h"
#include "tests/sim/fleet/mesh.h"
#include "tests/sim/fleet/mishaps.h"
#include "tests/sim/fleet/operator.h"
#include "tests/sim/fleet/registrar.h"
#include "tests/sim/fleet/root_keys.h"
#include "tests/sim/fleet/settling.h"
#include "tests/sim/fleet/volumes/owner.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// Procedures and timeouts take longer than elections, so the faulty phase is this many times as long.
constexpr int kStretch = 3;
constexpr core::Duration kTick = 1s, kSettlePause = 1s, kSetUpMost = 2min;
// The claim of a lost allocation is released after five minutes.
constexpr core::Duration kHealingMost = 8min;
// Converged means at this many looks in a row.
constexpr int kSettledLooks = 3;

// Raft has its own simulation. Here it runs slowly and on a good network, so that a history is cheap.
Options draw_servers(core::Rng& rng, std::size_t servers) {
  const std::size_t drawn = rng.chance(600) ? 1 : 3;
  Options out;
  out.servers = out.founders = servers != 0 ? servers : drawn;
  out.timings = {.sync = 10ms, .apply = rng.chance(200) ? 200ms : 10ms, .store = 400ms, .schedule = 100ms};
  out.network.delay = 10ms;
  out.faults.partitions = out.faults.hunts = out.servers > 1;
  out.faults.pauses = true;
  out.segment_bytes = 256 * 1024;
  out.snapshot_every = 5000;
  out.election = 1500ms;
  out.spread = rng.chance(500);

  return out;
}

class History {
 public:
  History(std::uint64_t seed, const Setup& setup)
      : world_(seed),
        options_(draw_servers(world_.rng(), setup.servers)),
        pair_(seed % 2 == 0 ? std::optional(pair_of(seed / 2)) : std::nullopt) {
    world_.set_talking(setup.talk);
    fleet_.has_containers = seed % 8 == 5;
    fleet_.has_resets = seed % 8 == 7;
  }

  Outcome run(const std::vector<Strike>& strikes, core::Duration trouble) {
    set_up();
    if (pair_ && world_.broken().empty()) seek_pair();
    if (world_.broken().empty()) {
      fleet_.troubled = true;
      archive_.begin_trouble();
      archive_.save();
      for (const auto& one : strikes)
        if (const auto at = one.at.time_since_epoch(); at < trouble)
          world_.after(at * kStretch, [this, seed = one.seed] { strike(core::Rng(seed)); });
      world_.run_until(world_.now() + trouble * kStretch);
      heal();
    }
    return {world_.broken(), world_.history(), fleet_.observed.allocs(), fleet_.writes.count, strikes.size()};
  }

 private:
  void set_up() {
    if (options_.servers > 1 && !pair_ && !fleet_.has_resets && world_.rng().chance(700))
      for (const auto& server : cluster_.nodes()) server->set_level(core::kOldestLevel);
    cluster_.start();
    for (auto left = fleet_.has_resets ? 4 : 3 + world_.rng().below(2); left > 0; --left)
      fleet_.machines.push_back(std::make_unique<Machine>(fleet_, fleet_.machines.size() + 1));
    operator_.set_up();
    keys_.set_up();
    mesh_.set_up();
    archive_.set_up();
    tick();
    settle(kSetUpMost, "the cluster is not set up: ");
  }

  void seek_pair() {
    const auto end = world_.now() + kHealingMost;
    for (auto sought = volumes_.seek_pair(); !sought.empty() && world_.broken().empty();
         sought = volumes_.seek_pair()) {
      if (world_.now() >= end) world_.fail("the history does not come to its pair: " + sought);
      world_.run_until(world_.now() + kTick);
    }
  }

  void tick() {
    world_.after(kTick, [this] { tick(); });
    for (const auto& server : cluster_.nodes())
      if (!server->server_up() && world_.rng().chance(150)) cluster_.start(*server);
    if (!fleet_.observed.begun()) return;
    for (const auto& machine : fleet_.machines) machine->write();
    fleet_.authority.look();
    detection_.look();
    mesh_.look();
    names_.look();
    images_.look();
    ingress_.look();
    volumes_.look();
    operator_.look();
    fleet_.require(fleet_.authority.check_servers_valid());
    fleet_.require(check_one_identity(fleet_));
  }

  void strike(core::Rng rng) {
    mesh_.strike(core::Rng(rng).fork());
    const auto kind = rng.below(100);
    images_.strike(rng.fork());
    ingress_.strike(core::Rng(rng).fork());
    volumes_.strike(rng.fork());
    if (kind < 10) return faults_.start({{world_.now(), rng.next()}});
    if (kind < 30) return mishaps_.strike_machine(rng);
    if (kind < 48) return mishaps_.strike_task(rng);
    if (kind < 51) return keys_.rotate(rng);
    if (kind < 53) return fleet_.authority.spoil(rng);
    if (kind < 60) return registrar_.enroll(rng);
    operator_.act(rng);
  }

  void heal() {
    if (!world_.broken().empty()) return;
    world_.say("all faults end");
    faults_.stop();
    cluster_.heal();
    fleet_.troubled = false;
    mishaps_.heal();
    archive_.calm();
    images_.calm();
    settle(kHealingMost, "after healing: ");
    if (world_.broken().empty()) check_settling(fleet_, world_.rng().fork());
  }

  std::string unrest() const {
    auto breach = operator_.unfinished();
    if (breach.empty()) breach = check_converged(fleet_);
    if (breach.empty()) breach = mesh_.check_converged();
    if (breach.empty()) breach = names_.check_converged();
    if (breach.empty()) breach = volumes_.check_converged();
    if (breach.empty()) breach = keys_.check_converged();
    if (breach.empty()) breach = images_.check_converged();
    if (breach.empty()) breach = ingress_.check_converged();
    return breach.empty() && registrar_.busy() ? "the registration of a volume does not end" : breach;
  }

  void settle(core::Duration most, const std::string& phase) {
    const auto end = world_.now() + most;
    for (int settled = 0; settled < kSettledLooks && world_.broken().empty();) {
      world_.run_until(world_.now() + kSettlePause);
      const auto breach = unrest();
      settled = breach.empty() ? settled + 1 : 0;
      if (settled == 0 && world_.now() >= end) world_.fail(phase + breach);
    }
  }

  World world_;
  Options options_;
  std::optional<Pair> pair_;
  Ledger ledger_{world_};
  Cluster cluster_{world_, ledger_, options_};
  Faults faults_{world_, cluster_, options_.faults};
  Fleet fleet_{world_, cluster_};
  Mishaps mishaps_{fleet_};
  Archive archive_{fleet_};
  Detection detection_{fleet_};
  Operator operator_{fleet_, archive_};
  RootKeys keys_{fleet_};
  Mesh mesh_{fleet_};
  NameChecks names_{fleet_};
  Registrar registrar_{fleet_};
  Images images_{fleet_};
  VolumeOwner volumes_{fleet_, mishaps_, operator_, archive_, pair_};
  Ingress ingress_{fleet_};
};

}  // namespace

Run::Run(std::uint64_t seed, Setup setup) : seed_(seed), setup_(std::move(setup)) {
  core::Rng rng(~seed);
  const auto pause = std::chrono::milliseconds(rng.between(1000, 4000));
  planned_ = plan_strikes(rng, pause, kTrouble);
}

Outcome Run::run() const {
  return History(seed_, setup_).run(setup_.only ? pick(planned_, *setup_.only) : planned_, setup_.trouble);
}

}  // namespace sim::fleet
