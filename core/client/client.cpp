// SPDX-License-Identifier: MPL-2.0
#include "core/client/client.h"

#include <algorithm>

#include "core/base/assert.h"
#include "core/client/csi/mounts.h"
#include "core/model/alloc/hand_over.h"

namespace core::client {
namespace {

// Each measurement is an action, for which a save that has failed is tried again.
constexpr Duration kMeasureFullDisk = 1s;

bool tells_an_end(const Report& report) {
  return std::any_of(report.updates.begin(), report.updates.end(), [](const auto& update) {
    return update.client_status != model::ClientStatus::pending &&
           update.client_status != model::ClientStatus::running;
  });
}

// A restored state wants an allocation to run that was stopped. If the report of its end reaches that state,
// the servers replace it, so it must stay stopped. Likewise one that runs, and that this state has replaced.
bool would_begin_again(const AllocRunner& runner, const model::Allocation& fetched) {
  return !fetched.server_terminal() &&
         (runner.alloc()->server_terminal() || runner.removing() || runner.fresh() ||
          (!runner.done() && !fetched.next_allocation->empty()));
}

model::AllocPtr stopped(model::Allocation alloc) {
  alloc.desired_status = model::DesiredStatus::stop;
  return std::make_shared<const model::Allocation>(std::move(alloc));
}

}  // namespace

Client::Client(Config config, Restored restored, Rng rng, Logger logger, Now now)
    : config_(config),
      rng_(rng),
      log_(std::move(logger)),
      presence_(now),
      contact_(rng_.fork()),
      assignments_(rng_.fork(), restored.seen),
      reports_(rng_.fork()),
      dead_(config.collection),
      collect_at_(now.at + config.collection.interval) {
  for (auto& item : restored.allocs) {
    item.alloc = jobs_.share(item.alloc);
    const auto id = item.alloc->id;
    assignments_.restore(id, item.alloc->alloc_modify_index);
    allocs_.emplace(id, AllocRunner(std::move(item), config_.allocs, rng_.fork(), now));
  }
}

Output Client::step(const Input& input, Now now) {
  Output out;
  if (!begun_) {
    begun_ = true;
    for (const auto& [id, runner] : allocs_) begin(id, now, out);
  }
  catch_up(now, out);
  std::visit([&](const auto& in) { on(in, now, out); }, input);
  start_proxies_alone(now, out);
  follow_restore(now, out);
  follow_halt(now, out);
  look_at_touched(now, out);
  stop_plugins(now, out);
  confirm_after_pause();
  contact_.wake(now, out.send);
  if (!out.send.empty()) presence_.on_sent(now);  // so far only Contact has sent
  assignments_.wake(now, contact_.registered(), out.send);
  if (auto report = reports_.take_due(now, contact_.registered())) {
    if (tells_an_end(*report))
      out.save.then.push_back(std::move(*report));
    else
      out.send.push_back(std::move(*report));
  }
  save_seen(out);
  presence_.end_step(next_deadline(), now);
  return out;
}

// The index of the newest assignments must be on disk before they are acted on. While the allocations are
// being fetched it can wait, so that a placement takes one sync.
void Client::save_seen(Output& out) {
  if (!seen_unsaved_ || (out.save.empty() && assignments_.fetching())) return;
  seen_unsaved_ = false;
  out.save.records.push_back(assignments_.seen());
}

std::optional<Instant> Client::next_deadline() const {
  auto next = earlier(contact_.next_deadline(), assignments_.next_deadline(contact_.registered()));
  next = earlier(next, earlier(reports_.next_deadline(contact_.registered()), restore_at_));
  next = earlier(next, earlier(deadlines_.next(), disconnects_.next()));
  next = earlier(next, presence_.next_deadline());
  return earlier(next, begun_ ? collect_at_ : Instant::min());
}

const AllocRunner* Client::alloc(const AllocId& id) const {
  const auto it = allocs_.find(id);
  return it == allocs_.end() ? nullptr : &it->second;
}

AllocRunner* Client::find(const AllocId& id) {
  const auto it = allocs_.find(id);
  return it == allocs_.end() ? nullptr : &it->second;
}

// Once per step, for every allocation that it touched: saves and reports changes and sets the next
// deadline.
void Client::look_at_touched(Now now, Output& out) {
  begin_released(now, out);
  while (!touched_.empty()) {
    look_at(touched_.extract(touched_.begin()).value(), now, out);
    if (touched_.empty()) begin_released(now, out);
  }
}

void Client::look_at(const AllocId& id, Now now, Output& out) {
  out.looked_at.push_back(id);
  auto* runner = find(id);
  if (runner == nullptr) return;
  runner->take_transitions(out.transitions);
  if (runner->done() || (runner->stopping() && order_.holds(id))) order_.on_change();
  const bool over = runner->removing() ? runner->gone() : runner->done();
  if (over && runner->wanted_again() && !leaving_) {
    begin_again(id, now, out);
    runner = find(id);
  } else if (runner->gone()) {
    return forget(id, out);
  }
  if (runner->stop_deferred()) ending_plugins_.insert(id);
  for (auto& record : runner->take_changed()) out.save.records.push_back(std::move(record));
  const bool between_lives = runner->wanted_again() && runner->done() && !leaving_;
  if (!between_lives && (!runner->removing() || assignments_.listed(id))) reports_.put(runner->report(), now);
  if (runner->done() && !runner->removing() && !is_kept(*runner))
    dead_.add(id, now.wall, keeps_data(*runner->alloc()));
  if (const auto next = runner->next_deadline())
    deadlines_.set(id, *next);
  else
    deadlines_.erase(id);
  renew_leases(id, out);
}

// An allocation of which no task has run yet begins when order_ releases it.
void Client::begin(const AllocId& id, Now now, Output& out) {
  auto* runner = find(id);
  touch(id);
  if (csi::is_storage_plugin(*runner->alloc())) runner->defer_stop();
  if (runner->fresh())
    order_.add(id);
  else
    runner->begin(now, out.save.then);
}

void Client::begin_released(Now now, Output& out) {
  for (auto& [id, waits] : order_.take_verdicts(allocs_, assignments_)) {
    touch(id);
    if (!waits) {
      begin_fresh(*find(id), now, out);
      continue;
    }
    LOG(log_, info, "allocation waits", {"alloc", id}, {"reason", *waits});
    find(id)->wait(std::move(*waits), now);
  }
}

// Another allocation still has to take over its data.
bool Client::awaited(const AllocId& id) const {
  return std::any_of(allocs_.begin(), allocs_.end(), [&](const auto& item) {
    return *item.second.alloc()->previous_allocation == id && item.second.preparing() &&
           item.second.inherits();
  });
}

// A replacement on another node may need its data. Only the servers know.
bool Client::is_kept(const AllocRunner& runner) const {
  return kept_ ? kept_->contains(runner.alloc()->id) : model::disk_migrates(*runner.alloc());
}

void Client::keep(const std::vector<AllocId>& allocs) {
  const std::set<AllocId> kept(allocs.begin(), allocs.end());
  if (kept_ == kept) return;
  for (const auto& [id, runner] : allocs_)
    if (is_kept(runner) && !kept.contains(id)) touch(id);
  for (const auto& id : kept) dead_.erase(id);
  kept_ = kept;
}

void Client::forget(const AllocId& id, Output& out) {
  out.save.records.push_back(AllocForgotten{id});
  if (assignments_.listed(id))
    reports_.part_with(id);
  else
    reports_.forget(id);
  deadlines_.erase(id);
  disconnects_.erase(id);
  leased_.erase(id);
  refetching_.erase(id);
  idle_since_.erase(id);
  dead_.erase(id);
  order_.erase(id);
  allocs_.erase(id);
}

// The allocation had ended, but the servers have gone back to an older state in which it runs. So it has to
// run again.
void Client::begin_again(const AllocId& id, Now now, Output& out) {
  LOG(log_, info, "restarting an allocation that the servers assigned again", {"alloc", id});
  auto next = find(id)->next_life(now);
  out.save.records.push_back(AllocForgotten{id});  // with the records of its tasks
  out.save.records.push_back(AllocSaved{next.alloc});
  dead_.erase(id);
  allocs_.erase(id);
  allocs_.emplace(id, AllocRunner(std::move(next), config_.allocs, rng_.fork(), now));
  if (csi::is_storage_plugin(*find(id)->alloc())) find(id)->defer_stop();
  order_.add(id);
}

// ---- the servers ---------------------------------------------------------------------------------

void Client::on(const Registered& in, Now now, Output& out) {
  LOG(log_, info, "node registered", {"heartbeat_ttl", in.ttl});
  if (contact_.registered()) assignments_.doubt();  // the servers may have lost more than the registration
  removed_ = false;                                 // a restore has brought its certificate back
  halting_ = false;
  contact_.on_registered(in.ttl, now, out.send);
  presence_.on_answered(in.ttl);
  renew_leases(out);
  if (!assignments_.on_cluster(in.cluster_id)) return;
  out.save.records.push_back(assignments_.seen());
  epoch_ = contact_.settled();  // nothing is known of this cluster's restores
}

void Client::on(const RegisterFailed& in, Now now, Output&) {
  presence_.on_failed();
  if (in.error.code == Errc::in_use) return yield_node(in.error, now);
  LOG(log_, warn, "registration failed", {"error", in.error});
  contact_.on_register_failed(now);
}

// The allocations run on the machine that holds the node. Their data stays here.
void Client::yield_node(const Error& refusal, Now now) {
  LOG(log_, error, "registration refused; this agent runs no tasks", {"error", refusal});
  contact_.on_duplicate(now);
  halting_ = true;
}

void Client::on(const HeartbeatAnswered& in, Now now, Output& out) {
  if (const auto heard = contact_.heard_at(); heard && now.at - *heard > 2 * std::max(in.ttl, contact_.ttl()))
    LOG(log_, warn, "missed heartbeat", {"since_last", now.at - *heard}, {"heartbeat_ttl", in.ttl});
  contact_.on_heartbeat(in.ttl, now);
  presence_.on_answered(in.ttl);
  renew_leases(out);
  assignments_.on_heard(now);
}

void Client::on(const HeartbeatFailed& in, Now now, Output& out) {
  LOG(log_, warn, "heartbeat failed", {"error", in.error});
  contact_.on_heartbeat_failed(in.error, now, out.send);
  presence_.on_failed();
}

// The servers have given the work to other nodes. The directories of the allocations stay, with their data.
void Client::on(const MachineRemoved&, Now now, Output&) {
  if (!std::exchange(removed_, true)) {
    LOG(log_, error,
        "this machine was removed from the cluster: its tasks are stopped, and its volumes are kept. "
        "`nomad cluster join` with a new ticket brings it back; `nomad cluster leave` resets it");
    contact_.on_node_changed(now);
  }
  halting_ = true;
}

void Client::on(const NodeChanged& in, Now now, Output&) {
  contact_.on_node_changed(now);
  if (in.urgent) contact_.beat_by(now.at);
}

void Client::on(const Assigned& in, Now now, Output& out) {
  const auto before = assignments_.seen().index;
  if (!assignments_.on_assigned(in)) {
    LOG(log_, debug, "ignored assignments older than those seen", {"index", in.index}, {"seen", before});
    return;
  }
  if (assignments_.seen().index != before) seen_unsaved_ = true;
  epoch_ = in.epoch;
  order_.on_assigned(in.waits);
  keep(in.kept);
  remove_unlisted(now, out);
  for (auto& [id, runner] : allocs_)
    if (assignments_.confirmed(id) && confirm(runner, now, out)) touch(id);
}

void Client::on(const WatchEnded& in, Now now, Output&) {
  LOG(log_, debug, "watch of assignments ended", {"error", in.error});
  assignments_.on_watch_ended(now);
  if (in.error.code == Errc::in_use) contact_.on_node_changed(now);  // a registration settles who holds it
}

void Client::on(const Fetched& in, Now now, Output& out) {
  std::size_t accepted = 0;
  for (const auto& fetched : in.allocs) {
    ASSERT(fetched != nullptr);
    if (!assignments_.accept(*fetched)) continue;
    ++accepted;
    refetching_.erase(fetched->id);
    auto alloc = jobs_.share(fetched);
    const bool ended = alloc->client_terminal() || reports_.may_end(alloc->id);
    if (auto* runner = find(alloc->id)) {
      if (ended && would_begin_again(*runner, *alloc)) alloc = stopped(*alloc);
      reports_.learn(*alloc);
      touch(alloc->id);
      if (alloc->alloc_modify_index != runner->alloc()->alloc_modify_index) {
        out.save.records.push_back(AllocSaved{alloc});
        runner->update(alloc, now, out.save.then);
      }
      confirm(*runner, now, out);
    } else if (!ended && !leaving_ && !removed_) {
      add(alloc, now, out);
    }
  }
  assignments_.on_fetched(accepted, now);
  order_.on_change();
}

void Client::on(const FetchFailed& in, Now now, Output&) {
  LOG(log_, warn, "fetching allocations failed", {"error", in.error});
  assignments_.on_fetch_failed(now);
}

void Client::on(const ReportAccepted&, Now, Output&) {
  reports_.on_accepted(assignments_.fetching() || !assignments_.contacted());
}

void Client::on(const ReportFailed& in, Now now, Output&) {
  LOG(log_, warn, "reporting allocations failed", {"error", in.error});
  reports_.on_failed(now);
}

// ---- allocations come and go ---------------------------------------------------------------------

void Client::add(const model::AllocPtr& alloc, Now now, Output& out) {
  LOG(log_, info, "allocation added", {"alloc", alloc->id}, {"name", alloc->name});
  out.save.records.push_back(AllocSaved{alloc});
  auto [it, inserted] = allocs_.emplace(alloc->id, AllocRunner(alloc, config_.allocs, rng_.fork(), now));
  ASSERT(inserted);
  it->second.confirm(now, out.save.then);
  collect(now, out);
  begin(alloc->id, now, out);
}

void Client::remove(const AllocId& id, Now now, Output& out) {
  auto* runner = find(id);
  ASSERT(runner != nullptr);
  if (runner->removing()) return;
  ++removing_;
  dead_.erase(id);
  runner->remove(now, out.save.then);
  touch(id);
}

// Allocations that the servers no longer know are removed, unless a restore has dropped them.
void Client::remove_unlisted(Now now, Output& out) {
  for (const auto& [id, runner] : allocs_) {
    if (assignments_.listed(id) || runner.removing()) continue;
    if (dropped_by_restore(runner)) {
      if (runner.done()) stop_stray(*find(id), now, out);  // follow_restore() stops the others
      continue;
    }
    LOG(log_, info, "allocation is no longer assigned", {"alloc", id});
    find(id)->dismiss();
    remove(id, now, out);
  }
}

void Client::collect(Now now, Output& out) {
  for (const auto& id : dead_.pick(allocs_.size(), removing_)) {
    if (awaited(id)) continue;
    LOG(log_, info, "removing a dead allocation", {"alloc", id});
    remove(id, now, out);
  }
}

void Client::on(const AllocPrepared& in, Now now, Output& out) {
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  if (!in.status.ok())
    LOG(log_, error, "preparing an allocation failed", {"alloc", in.alloc}, {"error", in.status.error()});
  runner->on_prepared(in, now, out.save.then);
  took_over(in, now, out);
  touch(in.alloc);
}

void Client::on(const AllocRemoved& in, Now now, Output& out) {
  if (!in.status.ok())
    LOG(log_, warn, "directories of an allocation could not be removed", {"alloc", in.alloc},
        {"error", in.status.error()});
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  runner->on_removed(in);
  ASSERT(removing_ > 0);
  --removing_;
  touch(in.alloc);
  look_at_touched(now, out);  // removes it from allocs_, so that collect() does not count it
  if (dead_.disk_short()) measure(out);
  collect(now, out);
}

void Client::on(const ChecksJudged& in, Now now, Output&) {
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  runner->on_checks(in.good, now, in.failed_start);
  touch(in.alloc);
}

void Client::on(const ChecksReported& in, Now, Output&) {
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  runner->on_checks(in);
  touch(in.alloc);
}

void Client::on(const PrefetchEnded& in, Now now, Output&) {
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  runner->on_prefetched(in, now);
  touch(in.alloc);
}

void Client::on(const DiskMeasured& in, Now now, Output& out) {
  measuring_ = false;
  dead_.set_disk(in);
  collect(now, out);
}

void Client::on(const DiskChanged& in, Now now, Output&) {
  disk_full_ = in.full;
  if (disk_full_) collect_at_ = now.at;
}

void Client::on(const CollectAsked& in, Now now, Output& out) {
  const auto ids = in.alloc.empty() ? dead_.all() : std::vector<AllocId>{in.alloc};
  for (const auto& id : ids)
    if (const auto* runner = find(id); runner != nullptr && runner->done()) remove(id, now, out);
}

void Client::on(const LeaveAsked&, Now now, Output& out) {
  leaving_ = true;
  for (const auto& [id, runner] : allocs_) remove(id, now, out);
}

// ---- tasks ---------------------------------------------------------------------------------------

template <class TaskInput>
requires requires(const TaskInput& in) { in.task.alloc; }
void Client::on(const TaskInput& in, Now now, Output& out) {
  auto* runner = find(in.task.alloc);
  if (runner == nullptr) return;
  if constexpr (std::is_same_v<TaskInput, TaskExited>) remark_on_lease(*runner, in, now, out);
  runner->on_task(in, now, out.save.then);
  touch(in.task.alloc);
}

void Client::on(const RestartAsked& in, Now now, Output& out) {
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  if (in.all)
    runner->begin_anew(in.reason, now, out.save.then, in.by);
  else
    runner->restart(in.task, in.reason, now, out.save.then, in.by);
  touch(in.alloc);
}

void Client::on(const SignalAsked& in, Now now, Output& out) {
  auto* runner = find(in.alloc);
  if (runner == nullptr) return;
  runner->signal(in.task, in.signal, now, out.save.then);
  touch(in.alloc);
}

void Client::on(const Woke&, Now now, Output& out) {
  for (const auto& id : deadlines_.take_due(now.at)) {
    find(id)->wake(now, out.save.then);
    touch(id);
  }
  if (collect_at_ > now.at) return;
  collect_at_ = now.at + (disk_full_ ? kMeasureFullDisk : config_.collection.interval);
  measure(out);
}

// The last measurement is out of date and is dropped.
void Client::measure(Output& out) {
  dead_.set_disk({});
  if (!std::exchange(measuring_, true)) out.save.then.push_back(MeasureDisk{});
}

}  // namespace core::client
