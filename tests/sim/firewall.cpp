// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/firewall.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/base/rng.h"
#include "core/base/text/ascii.h"
#include "core/client/firewall/reconciler.h"

namespace sim {
namespace {

namespace fw = core::client::firewall;
using fw::Reconciler;

class FirewallHistory {
 public:
  explicit FirewallHistory(std::uint64_t seed) : rng_(seed) {}

  std::string run() {
    was_router_ = sight_.forwards.ipv4 = rng_.chance(300);
    sight_.chains = {
        {.family = "inet", .table = "filter", .name = "forward", .forward = true, .drops = true}};
    for (auto n = rng_.below(3); n > 0; --n) {
      auto endpoint = new_endpoint();
      endpoint.origin = fw::Endpoint::Origin::inherited;
      old_rules_.insert(endpoint.id);
      running_[endpoint.id] = endpoint;
    }
    restart();
    for (int phase = 0; phase < 4 && broken_.empty(); ++phase) {
      for (int i = 0; i < 30; ++i) {
        disturb();
        const auto pause = rng_.chance(500) ? 30 : 2500;
        pass(std::chrono::milliseconds(rng_.between(0, pause)));
      }
      if (rng_.chance(300)) check_fault_is_told();
      check_rest();
    }
    return broken_;
  }

 private:
  void expect(bool holds, const std::string& otherwise) {
    if (!holds && broken_.empty()) broken_ = "firewall: " + otherwise;
  }
  static std::string target(const fw::Endpoint& endpoint) { return "to " + endpoint.address.ipv4 + ":80\n"; }
  bool written(const std::string& part) const { return script_.find(part) != std::string::npos; }

  fw::Endpoint new_endpoint() {
    const auto n = ++made_;
    return {.id = "e" + std::to_string(n),
            .address = {"172.26.64." + std::to_string(n + 1), ""},
            .ports = {{2000 + n, 80, "udp", "10.0.0.1"}}};
  }

  void restart() {
    action_.reset();
    attaching_.clear();
    agent_.emplace(fw::Settings{}, made_ > 0);
    for (const auto& [id, endpoint] : running_) tell(Reconciler::Found{endpoint});
    tell(Reconciler::Wake{});
  }

  void tell(const Reconciler::Input& input) {
    auto out = agent_->step(input, {now_});
    if (out.action) {
      expect(!action_, "two actions at a time");
      action_ = std::move(out.action);
      action_ends_ = now_ + std::chrono::milliseconds(rng_.between(1, 40));
    }
    for (const auto& answer : out.answers) {
      const auto found = attaching_.find(answer.ticket);
      expect(found != attaching_.end(), "an answer that nobody waits for");
      if (found == attaching_.end()) return;
      const auto& endpoint = found->second;
      if (answer.status.ok()) {
        expect(written(target(endpoint)), endpoint.id + " may start before its port is published");
        running_[endpoint.id] = endpoint;
      }
      attaching_.erase(found);
    }
  }

  void pass(core::Duration time) {
    for (const auto end = now_ + time; broken_.empty();) {
      const auto next = action_ ? std::optional(action_ends_) : agent_->next_deadline();
      if (!next || *next > end) {
        now_ = end;
        return;
      }
      now_ = std::max(now_, *next);
      const auto action = std::exchange(action_, std::nullopt);
      if (!action) tell(Reconciler::Wake{});
      if (action && !std::holds_alternative<Reconciler::Look>(*action)) ++changes_;
      if (action) tell(std::visit([&](const auto& one) { return carry_out(one); }, *action));
    }
  }

  // ---- the kernel ----

  static Reconciler::Input done(bool fails = false) {
    return Reconciler::Done{fails ? core::Status(core::Error{core::Errc::io, "it fails"})
                                  : core::ok_status()};
  }
  Reconciler::Input carry_out(const Reconciler::Look&) {
    just_written_ = false;
    return Reconciler::Looked{sight_};
  }
  Reconciler::Input carry_out(const Reconciler::ReplaceTable& table) {
    if (nft_fails_) return done(true);
    script_ = table.script;
    const auto rules = std::ranges::count_if(core::ascii::fields(script_, "\n"), [](std::string_view line) {
      return line.starts_with("    ") && !line.starts_with("    type ");
    });
    sight_.table = {static_cast<std::size_t>(rules), std::hash<std::string>()(script_)};
    intact_ = just_written_ = true;
    ++sight_.generation;
    return done();
  }
  Reconciler::Input carry_out(const Reconciler::StartForwarding&) {
    expect(written("ipv4 jump no_router"), "forwarding is switched on before the rule that guards it");
    sight_.forwards.ipv4 = sight_.guarded.ipv4 = true;
    return done();
  }
  Reconciler::Input carry_out(const Reconciler::ForgetFlows&) { return done(rng_.chance(100)); }
  Reconciler::Input carry_out(const Reconciler::TrustBridge&) { return done(true); }
  Reconciler::Input carry_out(const Reconciler::TrustCluster&) { return done(true); }
  Reconciler::Input carry_out(const Reconciler::OpenChains& open) {
    if (nft_fails_) return done(true);
    for (const auto line : core::ascii::fields(open.script, "\n"))
      sight_.chains[0].commented.push_back(
          {++sight_.generation, std::string(core::ascii::fields(line, "\"").back())});
    return done();
  }
  Reconciler::Input carry_out(const Reconciler::MendIptables& mend) {
    if (iptables_fails_) return done(true);
    if (mend.passage.bridge && !std::exchange(iptables_open_, true)) ++sight_.iptables;
    for (const auto& endpoint : mend.passage.taken_over) {
      expect(!running_.contains(endpoint.id) || written(target(endpoint)),
             "the old rules of " + endpoint.id + " are removed before it has new ones");
      old_rules_.erase(endpoint.id);
    }
    return done();
  }

  // ---- users and other programs ----

  void flush() {
    sight_.table.reset();
    sight_.chains[0].commented.clear();
    intact_ = iptables_open_ = false;
    ++sight_.iptables;
    ++sight_.generation;
  }

  // An edit that keeps the number of rules goes unnoticed between writing the table and reading it back.
  void edit() {
    if (!sight_.table || sight_.table->rules == 0) return;
    sight_.table->digest = rng_.next();
    if (just_written_ || rng_.chance(500)) --sight_.table->rules;
    intact_ = false;
    ++sight_.generation;
  }

  void disturb() {
    const auto what = rng_.below(14);
    if (what < 4) {
      const auto endpoint = attaching_[++tickets_] = new_endpoint();
      tell(Reconciler::Attach{tickets_, endpoint});
    } else if (what < 7 && !running_.empty()) {
      const auto gone =
          running_.extract(std::next(running_.begin(), static_cast<int>(rng_.below(running_.size()))));
      old_rules_.erase(gone.key());  // by its plugins
      tell(Reconciler::Detach{gone.key()});
    } else if (what == 7) {
      flush();
    } else if (what == 8) {
      edit();
    } else if (what == 9) {
      nft_fails_ = rng_.chance(400);
      iptables_fails_ = rng_.chance(200);
    } else if (what == 10) {
      restart();
    } else if (what == 11 && !was_router_) {
      sight_.forwards.ipv4 = false;
    } else if (what == 12) {
      iptables_open_ = false;
      ++sight_.iptables;
    }
  }

  // ---- checks ----

  void check_fault_is_told() {
    nft_fails_ = true;
    flush();
    pass(std::chrono::seconds(20));
    expect(attaching_.empty(), "a task waits for rules that cannot be applied");
    const auto& fault = agent_->fault();
    expect(running_.empty() || (fault && fault->hits_tasks), "dead ports are not reported");
  }

  void check_rest() {
    nft_fails_ = iptables_fails_ = false;
    pass(std::chrono::seconds(12));
    expect(attaching_.empty(), "a task still waits for its rules");
    expect(!agent_->fault(), "a fault is reported after it has ended");
    expect(old_rules_.empty(), "rules of the last release remain");
    expect(!was_router_ || !written("jump no_router"), "the operator's router is closed");
    expect(intact_ || !sight_.table, "an edited table stays");
    std::size_t ports = 0;
    for (const auto line : core::ascii::fields(script_, "\n")) ports += line.ends_with(":80") ? 1 : 0;
    expect(!sight_.table || ports == running_.size(), "the table has other ports than the endpoints");
    if (!running_.empty()) {
      expect(intact_ && sight_.forwards.ipv4, "the table or forwarding is not restored");
      expect(iptables_open_ && sight_.chains[0].commented.size() == 3, "another firewall is not opened once");
    }
    const auto before = changes_;
    pass(std::chrono::seconds(10));
    expect(changes_ == before, "an idle node starts programs");
  }

  core::Rng rng_;
  core::Instant now_{}, action_ends_{};
  std::optional<Reconciler> agent_;
  std::optional<Reconciler::Action> action_;
  std::map<Reconciler::Ticket, fw::Endpoint> attaching_;
  std::map<std::string, fw::Endpoint> running_;
  std::set<std::string> old_rules_;
  Reconciler::Ticket tickets_ = 0;
  int made_ = 0, changes_ = 0;
  fw::Sight sight_;
  std::string script_;  // the last one that was applied
  bool intact_ = false, just_written_ = false, iptables_open_ = false, was_router_ = false;
  bool nft_fails_ = false, iptables_fails_ = false;
  std::string broken_;
};

}  // namespace

std::string check_firewall(std::uint64_t seed) { return FirewallHistory(seed).run(); }

}  // namespace sim
