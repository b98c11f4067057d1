// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/servers.h"

#include <algorithm>
#include <utility>

#include "core/model/alloc/absence.h"
#include "tests/sim/client/allocs.h"

namespace sim::client {
namespace {

using namespace core::client;

}  // namespace

void Servers::place(core::model::Allocation alloc) {
  world_.say(alloc.id.text + " is placed");
  const auto id = alloc.id;
  changed(allocs_.emplace(id, std::move(alloc)).first->second);
}

void Servers::stop(const core::AllocId& id) {
  world_.say(id.text + " is stopped");
  stopped_at_.emplace(id, world_.now());
  allocs_.at(id).desired_status = core::model::DesiredStatus::stop;
  changed(allocs_.at(id));
}

void Servers::update(const core::AllocId& id, core::model::Job job) {
  auto& alloc = allocs_.at(id);
  job.job_modify_index = index_.next();
  world_.say(id.text + " is to prefetch version " + to_string(job.job_modify_index));
  versions_[alloc.job_id].push_back(std::make_shared<const core::model::Job>(std::move(job)));
  alloc.desired_transition.prefetch = true;
  changed(alloc);
}

void Servers::update_mount(const core::AllocId& id) {
  auto& alloc = allocs_.at(id);
  edit_mount(alloc);
  world_.say(id.text + " is to mount revision " + mounted_revision(alloc));
  changed(alloc);
}

core::Result<core::model::JobPtr> Servers::newest_job(const core::JobId& id) const {
  if (away()) return no_server();
  return versions_.at(id).back();
}

void Servers::stop_elsewhere(const std::string& name, core::Duration length) {
  elsewhere_.insert(name);
  world_.after(length, [this, name] {
    world_.say(name + " has ended on the other node");
    elsewhere_.erase(name);
    index_ = index_.next();
    if (watcher_) watcher_(answer(Watch{}));
  });
}

void Servers::changed(core::model::Allocation& alloc) {
  index_ = {index_.value + 1};
  alloc.alloc_modify_index = index_;
  if (watcher_) watcher_(answer(Watch{}));
}

void Servers::go_away(core::Duration length) {
  world_.say("the servers are away for " + core::format_duration(length));
  away_until_ = std::max(away_until_, world_.now() + length);
  if (const auto watcher = std::exchange(watcher_, nullptr)) watcher(answer(Watch{}));
}

void Servers::give_work_away() {
  if (const auto watcher = std::exchange(watcher_, nullptr)) watcher(WatchEnded{no_server()});
  for (const auto& [id, alloc] : allocs_)
    if (!alloc.terminal() && !core::model::absence(alloc).stop_after && given_away_.insert(id).second)
      stop(id);
}

void Servers::purge() {
  purged_ = true;
  index_ = index_.next();
  if (watcher_) watcher_(answer(Watch{}));
}

core::Status Servers::update_catalog(const core::client::services::CatalogSyncer::Update& update) {
  if (away()) return no_server();
  if (update.whole) catalog_.clear();
  for (const auto& service : update.services)
    if (!allocs_.at(service.alloc_id).client_terminal()) catalog_.insert(service.id);
  for (const auto& id : update.removed) catalog_.erase(id);
  return core::ok_status();
}

void Servers::take(const Request& request, const Reply& reply) {
  if (std::holds_alternative<Watch>(request) && !away()) watcher_ = reply;
  if (!away() && (std::holds_alternative<Register>(request) || std::holds_alternative<Heartbeat>(request)))
    heard_at_ = world_.now();
  reply(std::visit([this](const auto& one) { return answer(one); }, request));
}

Input Servers::answer(const Register&) const {
  return away() ? Input(RegisterFailed{no_server()}) : Registered{kTtl, "cluster"};
}

Input Servers::answer(const Heartbeat&) const {
  return away() ? Input(HeartbeatFailed{no_server()}) : HeartbeatAnswered{kTtl};
}

Input Servers::answer(const Watch&) const {
  if (away()) return WatchEnded{no_server()};
  Assigned assigned{index_, {}};
  if (purged_) return assigned;
  for (const auto& [id, alloc] : allocs_) {
    assigned.allocs[id] = alloc.alloc_modify_index;
    if (stops_elsewhere(alloc.name) && !alloc.terminal()) assigned.waits[id] = {{"elsewhere"}, "Waiting"};
  }
  return assigned;
}

Input Servers::answer(const Fetch& fetch) const {
  if (away()) return FetchFailed{no_server()};
  Fetched fetched;
  for (const auto& id : fetch.allocs)
    fetched.allocs.push_back(std::make_shared<const core::model::Allocation>(allocs_.at(id)));
  return fetched;
}

Input Servers::answer(const Report& report) {
  if (away()) return ReportFailed{no_server()};
  for (const auto& update : report.updates) {
    world_.say(update.id.text + " is reported as " + std::string(core::to_word(update.client_status)));
    world_.note(core::to_json(update));
    auto& alloc = allocs_.at(update.id);
    alloc.client_status = update.client_status;
    alloc.client_description = update.client_description;
    alloc.task_states = update.task_states;
    if (!alloc.health.healthy) alloc.health = update.health;
    if (alloc.client_terminal())  // as the state machine does
      std::erase_if(catalog_,
                    [&](const auto& id) { return id.starts_with("_nomad-task-" + alloc.id.text + "-"); });
  }
  return ReportAccepted{};
}

}  // namespace sim::client
