// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/overload/overload.h"

#include <deque>

#include "core/server/load/stuck.h"
#include "tests/sim/cluster.h"
#include "tests/sim/jobs.h"
#include "tests/sim/overload/beating_client.h"
#include "tests/sim/overload/processor.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

class Overload {
 public:
  Overload(std::uint64_t seed, bool talk) : world_(seed) { world_.set_talking(talk); }

  std::string run() {
    for (const auto phase : {&Overload::start, &Overload::flood, &Overload::stall, &Overload::take_long_turns,
                             &Overload::lose_leader})
      if (world_.broken().empty()) (this->*phase)();
    return world_.broken().empty() ? "" : "overload: " + world_.broken();
  }

 private:
  static Options calm_options() {
    Options out;
    out.servers = out.founders = 3;
    out.timings = {.sync = 2ms, .apply = 2ms, .store = 20ms, .schedule = 2ms};
    out.network.delay = 2ms;
    out.segment_bytes = 1 << 18;
    out.snapshot_every = 100'000;
    out.election = 700ms;
    return out;
  }

  void start() {
    cluster_.start();
    world_.run_until(world_.now() + 10s);
    std::vector<Node*> servers;
    for (const auto& server : cluster_.nodes()) servers.push_back(server.get());
    for (std::size_t number = 0; number < 24; ++number) {
      world_.rng().shuffle(servers);
      clients_.emplace_back(world_, servers, number, world_.rng().fork());
    }
    world_.run_until(world_.now() + 2s);
    leader_ = cluster_.leader();
    if (leader_ == nullptr) return world_.fail("nobody leads");
    term_ = leader_->server().status().term;
    // The slowest decides what the cluster can do only if it leads.
    for (auto* server : servers) {
      const core::Duration cost = server == servers.front() ? 40ms : 25ms;
      server->run_on(processors_.emplace_back(world_, cost));
      if (server == leader_) cost_ = cost;
    }
  }

  void pass(core::Duration time) {
    for (const auto until = world_.now() + time; world_.now() < until && world_.broken().empty();) {
      world_.run_until(world_.now() + 100ms);
      if (cluster_.leader() != leader_ || leader_->server().status().term != term_)
        return world_.fail("the leader has lost its leadership");
      for (const auto& client : clients_) client.check_ready(*leader_);
    }
  }

  void write() {
    core::server::RegisterJob command;
    command.job = resident_job(0);
    cluster_.any()->submit(std::move(command), [this](const core::Result<core::server::Answer>& answer) {
      if (answer.ok())
        ++accepted_;
      else if (answer.error().code != core::Errc::busy)
        world_.fail("a write has failed: " + answer.error().detail);
    });
  }

  void flood() {
    constexpr core::Duration kLasts = 12s;
    world_.say("users write three times as much as the leader can take");
    for (auto left = 3 * kLasts / cost_; left > 0; --left)
      world_.after(world_.rng().jitter(kLasts), [this] { write(); });
    pass(kLasts);
    if (cost_ * accepted_ < kLasts * 2 / 3)
      world_.fail("only " + std::to_string(accepted_) + " writes were accepted");
    pass(10s);
    accepted_ = 0;
    write();
    pass(300ms);
    if (accepted_ != 1) world_.fail("the servers have not recovered 10 s after the flood");
  }

  // As when their common host swaps. It may outlast the nodes' time to live.
  void stall() {
    world_.say("all servers stall");
    for (const auto& server : cluster_.nodes()) server->pause();
    world_.run_until(world_.now() + 2s + world_.rng().jitter(20s));
    for (const auto& server : cluster_.nodes())
      world_.after(world_.rng().jitter(50ms), [&server] { server->resume(); });
    pass(20s);
  }

  // The loop does nothing for so long, while the watchdog thread runs.
  void get_stuck(Node& stuck, core::Duration length) {
    stuck.pause();
    world_.after(length, [&stuck] { stuck.resume(); });
    for (core::Duration time{}; time < length; time += 100ms)
      if (const auto report =
              core::server::report_stuck(stuck.id(), leader_->id(), time, 2 * options_.heartbeat_interval()))
        for (const auto& server : cluster_.nodes())
          if (server.get() != &stuck)
            world_.after(time, [&server, report] {
              server->when_awake([&server, report] { server->inform(*report); });
            });
  }

  void take_long_turns() {
    world_.say("the leader takes a long turn, and then both followers do");
    for (const bool leads : {true, false}) {
      for (const auto& server : cluster_.nodes())
        if ((server.get() == leader_) == leads) get_stuck(*server, 2s + world_.rng().jitter(1s));
      world_.run_until(world_.now() + 3s);
      pass(10s);
    }
  }

  // After a split vote it is right that clients look elsewhere.
  void lose_leader() {
    world_.say("the leader hangs");
    std::vector<BeatingClient*> others;
    for (auto& client : clients_) {
      client.take_reconnects();
      if (!client.uses(*leader_)) others.push_back(&client);
    }
    leader_->pause();
    world_.run_until(world_.now() + 1500ms);
    if (cluster_.leader() == leader_) return;
    world_.run_until(world_.now() + 6s);
    for (auto* client : others)
      if (client->take_reconnects() > 0) return world_.fail("an election has made a client reconnect");
  }

  World world_;
  Ledger ledger_{world_};
  std::deque<Processor> processors_;
  Options options_ = calm_options();
  Cluster cluster_{world_, ledger_, options_};
  std::deque<BeatingClient> clients_;
  Node* leader_ = nullptr;
  core::Term term_;
  core::Duration cost_{};  // of a write on the leader
  std::int64_t accepted_ = 0;
};

}  // namespace

std::string check_overload(std::uint64_t seed, bool talk) { return Overload(seed, talk).run(); }

}  // namespace sim
