// SPDX-License-Identifier: MPL-2.0
// The leader's steps of an upgrade, and of its undoing.
#include <algorithm>

#include "core/features/ingress/jobs.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/features/ingress/server/settings_trial.h"
#include "core/features/maintenance/server/conductor.h"
#include "core/features/maintenance/server/orders.h"

namespace core::maintenance {
namespace {

// After its timeout, a machine needs this long to start its old program and to say why.
constexpr Duration kRetreatTakes = 30s;
// A large fleet fetches the files from a few servers, and a package may have to wait for another
// installation.
constexpr Duration kFleetWorkTimeout = 30min;
constexpr Duration kProxiesBeginWithin = 3s, kReportsArriveWithin = 4s;
constexpr std::size_t kUsualBatches = 10;

class Upgrade final : Conductor {
 public:
  explicit Upgrade(server::Turn& turn) : Conductor(turn), machines_(machines_of(view_, servers_)) {}

  NextStep next() {
    switch (campaign_.stage) {
      case Stage::trying:
        return await_trial_runs();
      case Stage::servers:
      case Stage::clients:
        return campaign_.current.empty() ? choose_for_upgrade() : follow_upgrade();
      case Stage::undoing:
        return campaign_.current.empty() ? choose_for_undo() : follow_undo();
      case Stage::finishing:
        return await_packages();
      case Stage::proxies:
        return renew_proxies();
      default:
        return {.look_again = 1min};
    }
  }

 private:
  using Machines = std::vector<const Machine*>;

  template <class Fits>
  Machines machines_that(Fits fits) const {
    Machines out;
    std::ranges::copy_if(machines_, std::back_inserter(out),
                         [&](const Machine* one) { return fits(one->status); });
    return out;
  }
  Machines without_down(Machines machines) const {
    std::erase_if(machines, [&](const Machine* one) { return one->status.server.empty() && !is_up(one); });
    return machines;
  }
  // A server follows orders also if its node is not ready.
  bool answers(MachineStatus machine) const {
    if (!machine.server.empty()) machine.node = {};
    return maintenance::is_up(view_, servers_, machine);
  }
  bool is_changed(const MachineStatus& machine) const {
    return machine.procedure == campaign_.id && machine.has_previous;
  }

  // A machine that was told to install may have done so without having reported it.
  NextStep give_up(const std::string& why) override {
    const bool installs = !campaign_.current.empty() && campaign_.step == Step::installing;
    const bool changed = installs || !machines_that([&](const auto& one) { return is_changed(one); }).empty();
    return enter(campaign_.is_reversible() && changed ? Stage::stopped : Stage::failed, why);
  }

  std::string first_failure(Verb verb) const {
    for (const auto* machine : machines_)
      if (auto failure = campaign_.failure_of(machine->status, verb); !failure.empty()) return failure;
    return "";
  }

  NextStep await_trial_runs() {
    if (const auto failure = first_failure(Verb::prepare); !failure.empty()) return give_up(failure);
    const auto late =
        without_down(machines_that([&](const auto& one) { return needs_preparing(campaign_, one); }));
    if (!late.empty())
      return await(late.front()->status.name + " has not tried the new program", kFleetWorkTimeout);
    for (const auto& server : servers_)
      if (const auto* machine = view_.get<Machine>(MachineStatus::machine_id({}, server.id));
          machine == nullptr || machine->status.attempt != campaign_.attempt)
        return give_up("server " + server.name + " takes no part");
    for (const auto* machine :
         machines_that([&](const auto& one) { return one.attempt == campaign_.attempt; })) {
      const auto& release = machine->status.next_release;
      if (const auto other = std::exchange(campaign_.release, release); !other.empty() && other != release)
        return campaign_.release.clear(),
               give_up("the files are of two releases, " + other + " and " + release);
    }
    return enter(Stage::servers);
  }

  // The first client goes alone, so that a fault of clients stops the upgrade at one machine.
  Machines next_batch(Machines waiting) const {
    const auto clients = machines_that([](const auto& one) { return one.server.empty(); });
    const bool is_first =
        campaign_.stage == Stage::clients && std::ranges::none_of(clients, [&](const Machine* one) {
          return one->status.attempt == campaign_.attempt && one->status.phase == Phase::installed;
        });
    const std::size_t asked =
        campaign_.request.batch != 0 ? campaign_.request.batch : clients.size() / kUsualBatches;
    std::erase_if(waiting, [&, first = waiting.front()](const Machine* one) {
      return one != first && !one->status.server.empty();
    });
    const bool alone = is_first || !waiting.front()->status.server.empty();
    waiting.resize(std::min(waiting.size(), alone ? 1 : std::max<std::size_t>(asked, 1)));
    return waiting;
  }

  NextStep choose_for_upgrade() {
    const bool for_servers = campaign_.stage == Stage::servers;
    const auto waiting = without_down(machines_that([&](const MachineStatus& one) {
      return one.attempt == campaign_.attempt && one.phase == Phase::prepared &&
             one.server.empty() != for_servers;
    }));
    if (const auto amiss = check_servers(servers_); !amiss.empty()) return await(amiss);
    for (const auto* machine : machines_)
      if (is_changed(machine->status) && !is_up(machine))
        return await(machine->status.name + " has the new program, and is down");
    if (waiting.empty()) return enter(for_servers ? Stage::clients : Stage::finishing);
    if (auto leaving = hand_over_leadership(waiting.front()->status)) return std::move(*leaving);
    return begin_turn(next_batch(waiting), Step::restarting);
  }

  NextStep follow_upgrade() {
    const auto timeout = campaign_.request.timeout;
    const auto goal = campaign_.step == Step::installing ? Phase::installed : Phase::on_trial;
    const Current* late = nullptr;
    for (const auto& machine : campaign_.current) {
      const auto* status = status_of(machine);
      if (status == nullptr) return give_up(machine.name + " no longer takes part");
      for (const auto verb : {Verb::start, Verb::install})
        if (const auto failure = campaign_.failure_of(*status, verb); !failure.empty())
          return give_up(failure);
      if (status->phase != goal) late = &machine;
    }
    if (late != nullptr)
      return await("the new agent of " + late->name + " is not back", timeout + kRetreatTakes);
    if (campaign_.step == Step::restarting) return enter(Step::recovering);
    if (campaign_.step == Step::installing) return end_turn();
    // Half, so that the leader names what is amiss before the machine ends its trial.
    auto waiting = await_recovery(timeout / 2);
    return waiting ? std::move(*waiting) : enter(Step::installing);
  }

  // The server that has stopped the upgrade may be down, so only the majority is protected here.
  bool keeps_majority_without(const MachineStatus& machine) const {
    const auto voters = std::ranges::count(servers_, true, &ServerState::voter);
    const auto others = std::ranges::count_if(servers_, [&](const ServerState& one) {
      return one.voter && one.healthy && one.id != machine.server;
    });
    return machine.server.empty() || 2 * others > voters || others + 1 == voters;
  }

  // A server may be on trial without having reported it, until it has deleted the new program.
  bool may_be_on_trial(const MachineStatus& machine) const {
    return machine.phase == Phase::on_trial ||
           (!machine.server.empty() && machine.phase == Phase::prepared && !machine.has_previous);
  }

  NextStep choose_for_undo() {
    for (const auto* machine : machines_)
      if (may_be_on_trial(machine->status) && answers(machine->status))
        return await(machine->status.name + " has not ended its trial",
                     campaign_.request.timeout + kRetreatTakes);
    const auto waiting =
        machines_that([&](const MachineStatus& one) { return is_changed(one) && answers(one); });
    if (waiting.empty())
      return turn_.lasts("undone") < kReportsArriveWithin ? NextStep{} : enter(Stage::cancelled);
    const auto& first = waiting.front()->status;
    if (!keeps_majority_without(first)) return await(check_servers(servers_));
    // A server that has just been told to restart still counts as healthy.
    if (!first.server.empty() && turn_.lasts("steady") < kReportsArriveWithin) return {};
    if (auto leaving = hand_over_leadership(first)) return std::move(*leaving);
    return begin_turn(next_batch(waiting), Step::restarting);
  }

  NextStep follow_undo() {
    for (const auto& machine : campaign_.current) {
      const auto* status = status_of(machine);
      if (status == nullptr) continue;
      if (const auto failure = campaign_.failure_of(*status, Verb::undo); !failure.empty())
        return give_up(failure);
      if (status->has_previous || !answers(*status))
        return await("the old agent of " + machine.name + " is not back");
    }
    return end_turn();
  }

  NextStep await_packages() {
    const auto late = without_down(machines_that([&](const MachineStatus& one) {
      return one.procedure == campaign_.id && campaign_.failure_of(one, Verb::finish).empty();
    }));
    if (!late.empty())
      return await(late.front()->status.name + " has not finished its installation", kFleetWorkTimeout);
    const auto failure = first_failure(Verb::finish);
    return failure.empty() ? enter(Stage::proxies)
                           : give_up("the new program runs everywhere, but on " + failure);
  }

  // As `nomad ingress enable`. This leader has the new release, and so its version of Traefik.
  NextStep renew_proxies() {
    const auto settings = ingress::settings_of(view_);
    const auto key = ingress::job_key(ingress::kProxyJob);
    const auto job = view_.job(key);
    if (!settings.enabled || !job || job->stop) return enter(Stage::done);
    if (view_.record(ingress::kSettingsRecord)->modify_index < turn_.record.modify_index) {
      if (job->meta.contains(ingress::kDigestMeta) &&
          job->meta.at(ingress::kDigestMeta) == ingress::proxy_job(settings).meta.at(ingress::kDigestMeta))
        return enter(Stage::done);
      auto prepared = prepare(server::ConfigureIngress{settings}, turn_.s);
      return prepared.ok() ? writing(std::move(prepared)) : give_up(kProxiesStay + prepared.error().detail);
    }
    if (const auto* trial = view_.get<ingress::SettingsTrial>("");
        trial != nullptr && !trial->failure.empty())
      return give_up(kProxiesStay + trial->failure);
    const bool busy =
        server::running_settings_trial(view_) != nullptr ||
        std::ranges::any_of(view_.deployments_of(key), [](const auto& one) { return one->active(); });
    return busy || turn_.lasts("quiet") < kProxiesBeginWithin ? NextStep{} : enter(Stage::done);
  }

  static constexpr const char* kProxiesStay = "all machines are upgraded, but not the proxies: ";
  const Machines machines_;
};

}  // namespace

NextStep next_in_upgrade(server::Turn& turn) { return Upgrade(turn).next(); }

}  // namespace core::maintenance
