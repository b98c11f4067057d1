// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/maintenance/maintained.h"

#include <format>

#include "core/features/maintenance/server/commands.h"
#include "core/features/maintenance/server/orders.h"

namespace sim {

using namespace std::chrono_literals;
namespace cm = core::maintenance;

cm::ProgramFile file_of_build(int build) {
  return {.name = std::to_string(build),
          .digest = std::format("{:064}", build),
          .bytes = 1,
          .architecture = "amd64"};
}

MaintainedMachine::MaintainedMachine(World& world, Cluster& cluster, Node* server, core::model::Node node,
                                     bool is_allowed)
    : allowed(is_allowed), world_(world), cluster_(cluster), server_(server), node_(std::move(node)) {}

Build MaintainedMachine::running_kind() const {
  return name().ends_with('2') ? kind_of_build(on_trial ? *next : installed) : Build::good;
}

// The agent of a server lives as long as the server's process, which the faults end too.
void MaintainedMachine::tick() {
  world_.after(100ms, [this] { tick(); });
  if (server_ != nullptr && maintainer_ && (!server_->alive() || server_->life() != server_life_))
    restart({}, false);
  if (!maintainer_ && world_.now() >= starts_at_) start_agent();
  if (!maintainer_ || (server_ != nullptr && server_->paused())) return;
  if (server_ == nullptr && world_.rng().chance(200)) keep_registered();
  if (maintainer_->next_deadline().value_or(core::Instant::max()) <= world_.now()) tell(Maintainer::Wake{});
}

void MaintainedMachine::crash_agent() {
  if (server_ == nullptr && maintainer_) restart(world_.rng().jitter(3s), false);
}

void MaintainedMachine::restart(core::Duration pause, bool with_next) {
  maintainer_.reset();
  ++agents_;
  on_trial = false;
  starts_next_ = with_next;
  starts_at_ = world_.now() + pause;
  if (pause > 0s && server_ != nullptr && server_->alive()) server_->cut_power(test::kCrashes[0]);
}

void MaintainedMachine::start_agent() {
  on_trial = std::exchange(starts_next_, false);
  if (running_kind() == Build::ends) return restart(2s, false);
  if (server_ != nullptr) {
    cluster_.start(*server_);
    if (!server_->alive()) return restart(1s, false);
    server_life_ = server_->life();
  }
  maintainer_.emplace();
  tell(Maintainer::Changed{});
}

Node* MaintainedMachine::reachable_server() const {
  auto* server = server_ != nullptr ? server_ : cluster_.any();
  const bool answers =
      server != nullptr && server->alive() && !server->paused() && !server->server().loading();
  return answers && running_kind() != Build::reaches_no_server ? server : nullptr;
}

void MaintainedMachine::keep_registered() {
  auto* server = reachable_server();
  if (server == nullptr) return;
  const auto known = server->server().view()->node(node_.id);
  server->submit(!known || known->away() ? core::server::Command(core::server::RegisterNode{node_})
                                         : core::server::UpdateNodeStatus{node_.id, node_.secret_id},
                 [](const auto&) {});
}

// A request is carried out after a while, unless the agent has ended. It is answered once, at worst by a
// timeout.
void MaintainedMachine::tell(const Maintainer::Input& input) {
  for (auto& call : maintainer_->step(input, {world_.now(), world_.wall()}).started) {
    const Answer answer = [this, id = call.id, agent = agents_,
                           open = std::make_shared<bool>(true)](auto result) {
      if (!std::exchange(*open, false)) return;
      world_.after(world_.rng().jitter(20ms), [=, this] {
        if (agent == agents_) tell(Maintainer::Replied{id, result});
      });
    };
    world_.after(world_.rng().jitter(20ms),
                 [this, answer, agent = agents_, request = std::move(call.request)] {
                   if (agent == agents_) carry_out(request, answer);
                 });
    world_.after(5s, [answer] { answer(core::Error{core::Errc::timeout, "no answer"}); });
  }
}

cm::Host MaintainedMachine::observe() const {
  return {.allowed = allowed,
          .announced = announced_,
          .connected = reachable_server() != nullptr,
          .facts = {.name = name(),
                    .node = server_ != nullptr ? core::NodeId{} : node_.id,
                    .server = server_ != nullptr ? server_->id() : core::ServerId{},
                    .release = std::to_string(on_trial ? *next : installed),
                    .architecture = "amd64",
                    .boot = std::to_string(boots_),
                    .has_previous = previous.has_value()},
          .journal = journal_,
          .has_next = next.has_value(),
          .runs_next = on_trial};
}

void MaintainedMachine::ask_order(const Answer& answer) {
  auto* server = reachable_server();
  if (server == nullptr) return;
  if (!shuts_down_ && server->server().status().leader) is_in_turn = false;
  server->barrier([=, this](const core::Result<core::server::Answer>& passed) {
    world_.after({}, [=, this] {
      if (!passed.ok() || !server->alive() || server->server().loading()) return;
      const auto order = cm::order_for(*server->server().view(), observe().facts.id());
      ordered_by_ = order.procedure;
      answer({order});
    });
  });
}

void MaintainedMachine::report(const Maintainer::Report& report, const Answer& answer) {
  auto* server = reachable_server();
  if (server == nullptr) return;
  server->submit(
      server_ != nullptr
          ? core::server::Command(core::server::ReportServerMachine{report.status, report.allowed})
          : core::server::ReportClientMachine{node_.id, node_.secret_id, report.status, report.allowed},
      [answer](const auto& done) { done.ok() ? answer({core::Unit{}}) : answer(done.error()); });
}

void MaintainedMachine::reboot() {
  if (std::exchange(shuts_down_, true)) return;
  if (!rebooted_by_.insert(ordered_by_).second) world_.fail(name() + " is rebooted twice");
  if (!proxy_closed_at_ || world_.now() - *proxy_closed_at_ < 1s)
    world_.fail(name() + " is rebooted while its proxy takes visitors");
  on_turn();
  world_.after(world_.rng().jitter(2s), [this] {
    ++boots_;
    proxy_closed_at_.reset();
    shuts_down_ = false;
    const auto longest = world_.rng().chance(300) ? 25s : 5s;
    restart(1s + world_.rng().jitter(longest), false);
  });
}

void MaintainedMachine::carry_out(const Maintainer::Request& request, const Answer& answer) {
  if (std::holds_alternative<Maintainer::Observe>(request)) return answer({observe()});
  if (!allowed) return world_.fail(name() + " takes part without its root's permission");
  if (std::holds_alternative<Maintainer::AskOrder>(request)) return ask_order(answer);
  if (const auto* status = std::get_if<Maintainer::Report>(&request)) return report(*status, answer);
  if (const auto* prepare = std::get_if<Maintainer::Prepare>(&request)) {
    if (on_trial) return world_.fail(name() + " replaces the program that is on trial");
    const int build = std::stoi(prepare->file.name);
    next = build == installed ? std::nullopt : std::optional(build);
    return answer({prepare->file.name});
  }
  if (const auto* again = std::get_if<Maintainer::Restart>(&request)) {
    if (again->trial > 0s) on_turn();
    return restart(100ms + world_.rng().jitter(1s), again->trial > 0s);
  }
  if (const auto* note = std::get_if<Maintainer::NoteAnnounced>(&request)) announced_ = note->announced;
  if (const auto* save = std::get_if<Maintainer::Save>(&request)) {
    if (!save->journal.procedure.empty() && save->journal.procedure != journal_.procedure)
      before_procedure = installed;
    journal_ = save->journal;
  }
  if (std::holds_alternative<Maintainer::Install>(request)) {
    if (!on_trial || running_kind() != Build::good)
      return world_.fail(name() + " installs a program that has not passed");
    previous = previous.value_or(installed);
    installed = *std::exchange(next, std::nullopt);
    on_trial = false;
  }
  if (std::holds_alternative<Maintainer::RestorePrevious>(request)) {
    if (!previous) return world_.fail(name() + " has no program to return to");
    installed = *previous;
    on_turn();
  }
  if (std::holds_alternative<Maintainer::RestorePrevious>(request) ||
      std::holds_alternative<Maintainer::DeletePrograms>(request)) {
    next = previous = std::nullopt;
    on_trial = false;
  }
  if (const auto* close = std::get_if<Maintainer::CloseProxy>(&request))
    proxy_closed_at_ = close->time > 0s ? std::optional(world_.now()) : std::nullopt;
  if (std::holds_alternative<Maintainer::Reboot>(request)) reboot();
  answer({core::Unit{}});
}

}  // namespace sim
