// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/alerts/outages.h"

#include "core/features/alerts/receiver_commands.h"
#include "tests/sim/features/alerts/alerts.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

class OutageHistory {
 public:
  explicit OutageHistory(std::uint64_t seed) : world_(seed) {}

  std::string run() {
    for (const auto& node : cluster_.nodes()) connect(*node);
    cluster_.start();
    pass(20s);
    cluster_.any()->submit(core::server::StoreReceiver{{.name = "ops", .heartbeat = true}, {"key", "bytes"}},
                           [this](const auto& answer) {
                             if (!answer.ok())
                               world_.fail("the receiver is refused: " + answer.error().detail);
                           });
    pass(30s);
    const auto first = world_.rng().below(5);
    for (std::uint64_t i = 0; i < 5 && world_.broken().empty(); ++i) episode((first + i) % 5);
    idle();
    return world_.broken().empty() ? "" : "outages: " + world_.broken();
  }

 private:
  using Input = core::server::alert::Input;

  Options outage_options() {
    Options out;
    out.servers = out.founders = 3;
    out.timings = {.sync = 10ms, .apply = 30ms, .store = 200ms, .schedule = 100ms};
    out.network.delay = 10ms;
    out.election = 1s;
    out.faults.load = world_.rng().chance(500) ? 8s : 0s;
    out.segment_bytes = 1 << 18;
    out.snapshot_every = 100'000;
    return out;
  }

  void connect(Node& node) {
    namespace alert = core::server::alert;
    const core::server::FeatureInput configured{Input{alert::Configured{}}};
    node.start_inputs = {configured};
    node.on_request<alert::Mark>([this, configured](Node& asking, const alert::Mark& mark) {
      world_.after(0s, [&asking, configured, mark] {
        asking.start_inputs = {configured};
        if (mark.at.set())
          asking.start_inputs.insert(asking.start_inputs.begin(), {Input{alert::Recalled{mark.at}}});
      });
    });
    node.on_request<alert::Ping>([this](Node& asking, const alert::Ping& ping) {
      if (!asking.server().leads()) world_.fail(asking.name() + " sends a heartbeat, and does not lead");
      ++pings_;
      answer(asking, ping.ticket);
    });
    node.on_request<alert::Post>([this](Node& asking, const alert::Post& post) {
      for (const auto& one : core::from_json<WebhookBody>(post.request.body).value().alerts) {
        if (one.name == "cluster") outages_.insert_or_assign(one.id, one);
        alone_ = alone_ || one.name == "leader";
      }
      answer(asking, post.ticket);
    });
  }

  void answer(Node& node, std::uint64_t ticket) {
    world_.after(world_.rng().jitter(2s), [&node, ticket, life = node.life()] {
      if (node.alive() && node.life() == life)
        node.inform(
            core::server::FeatureInput{Input{core::server::alert::Posted{.ticket = ticket, .status = 200}}});
    });
  }

  void pass(core::Duration time) {
    for (const auto end = world_.now() + time; world_.now() < end && world_.broken().empty();) {
      world_.run_until(world_.now() + 100ms);
      const auto* leader = cluster_.leader();
      if (leader == nullptr || !leader->server().leads()) continue;
      longest_gap_ = std::max(longest_gap_, world_.now() - led_at_);
      led_at_ = world_.now();
    }
  }

  void cut(Node& node) {
    if (node.server_up()) node.cut_power(test::Crash::kept);
  }

  void episode(std::uint64_t kind) {
    outages_.clear();
    alone_ = false;
    longest_gap_ = {};
    const auto& nodes = cluster_.nodes();
    auto& one = *nodes[world_.rng().below(nodes.size())];
    enum { brief, blackout, one_returns, one_stays, one_is_away };
    for (const auto& node : nodes)
      if (kind == one_is_away ? node.get() == &one : kind != one_stays || node.get() != &one) cut(*node);
    if (kind == one_returns || kind == brief) {
      pass(2s);
      cluster_.start(one);
    }
    pass(kind == brief ? 15s : 80s + world_.rng().jitter(60s));
    cluster_.start();
    if (kind == one_is_away) hand_over_to(one);
    pass(50s);

    if (alone_ != (kind == one_returns || kind == one_stays))
      world_.fail(alone_ ? "an ordinary restart raised an alarm" : "a server without a leader said nothing");
    const std::size_t expected = longest_gap_ > 1min ? 1 : 0;
    if (outages_.size() != expected)
      return world_.fail(std::to_string(outages_.size()) + " outages were announced after " +
                         core::format_duration(longest_gap_) + " without a leader");
    for (const auto& [id, alert] : outages_)
      if (std::chrono::abs(alert.until.at - alert.since.at - longest_gap_) > 15s)
        world_.fail(alert.summary + ", and not " + core::format_duration(longest_gap_));
  }

  // As a rolling restart does, while the server's mark is still old.
  void hand_over_to(Node& node) {
    for (const auto end = world_.now() + 30s; world_.now() < end && cluster_.leader() != &node; pass(500ms))
      if (auto* leader = cluster_.leader(); leader != nullptr && node.alive())
        leader->operate(core::raft::TransferAsked{node.id(), 0});
  }

  void idle() {
    pass(1min);
    if (!world_.broken().empty()) return;
    const auto log_end = [this] { return cluster_.any()->server().status().last; };
    const auto before = log_end();
    pings_ = 0;
    pass(3min);
    if (pings_ != 3) world_.fail(std::to_string(pings_) + " heartbeats in three minutes");
    if (log_end() != before) world_.fail("an idle cluster writes to its log");
  }

  World world_;
  Options options_ = outage_options();
  Ledger ledger_{world_};
  Cluster cluster_{world_, ledger_, options_};
  core::Instant led_at_{};
  core::Duration longest_gap_{};                        // without a leader, in this episode
  std::map<std::string, core::health::Alert> outages_;  // by id
  bool alone_ = false;                                  // a server has said that there is no leader
  int pings_ = 0;
};

}  // namespace

std::string check_outages(std::uint64_t seed) { return seed % 10 == 5 ? OutageHistory(seed).run() : ""; }

}  // namespace sim
