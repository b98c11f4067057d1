// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::AllocSetup, and the removal of allocations.
#include <algorithm>
#include <utility>

#include "agent/client/alloc_dir/dispatch_payload.h"
#include "agent/client/alloc_dir/volumes.h"
#include "agent/client/logs/kept_logs.h"
#include "agent/client/node_driver.h"
#include "core/client/disks/local_data.h"
#include "core/model/alloc/proxy.h"
#include "core/model/job/containers.h"

namespace agent::client {

namespace cc = core::client;

AllocDir NodeDriver::directory(const core::AllocId& id) const {
  return AllocDir(options_.alloc_root, options_.control_root, id);
}

void NodeDriver::on(cc::PrepareAlloc& action) {
  setup_.tell(AllocSetup::Prepare{action, cc::predecessor_has_data(client_, *action.alloc),
                                  cc::lacks_host_volumes(client_, *action.alloc, options_.node)});
}

void NodeDriver::on(cc::ReleaseAlloc& action) {
  prefetcher_.cancel(action.alloc);
  setup_.tell(action);
}

// Only a max_kill_timeout that the operator has set limits the time at a shutdown; its default does not.
StopRules NodeDriver::stop_rules(const core::model::Task& task) const {
  return {task.kill_signal, std::min(task.kill_timeout, options_.client.allocs.max_grace_period)};
}

void NodeDriver::pass_stop_rules(const core::AllocId& id) {
  const auto placed = alloc(id);
  const auto* group = placed ? cc::group_of(*placed) : nullptr;
  if (group == nullptr) return;
  for (const auto& task : group->tasks)
    if (const auto it = tasks_.find({id, task.name}); it != tasks_.end())
      it->second->stop_with(stop_rules(task));
}

std::unique_ptr<SetupStep> NodeDriver::hold_image(const core::model::AllocPtr& alloc, const std::string& task,
                                                  SetupOutlets outlets) {
  auto* driver = driver_of(alloc, task);
  return driver == nullptr ? nullptr
                           : driver->prefetch(spec({alloc->id, task}, 0, alloc), std::move(outlets));
}

// The variables of templates and tokens are those of the old task, so they are left out.
Prefetcher::Parts NodeDriver::prefetch_parts() {
  const auto spec_of = [this](const core::model::AllocPtr& alloc, const std::string& task) {
    auto out = spec({alloc->id, task}, 0, alloc);
    out.env = base_env(alloc, task);
    return out;
  };
  auto steps = options_.rehearsed;
  steps[cc::StartStep::permission] = std::bind_front(&NetworkManager::check_ports, &networks_);
  return {options_.read_job, std::move(steps), std::bind_front(&NodeDriver::driver_of, this), spec_of,
          [this](cc::Input input) { tell_soon(std::move(input)); }};
}

std::vector<std::pair<core::model::AllocPtr, bool>> NodeDriver::allocs_of(
    const core::model::JobKey& job) const {
  std::vector<std::pair<core::model::AllocPtr, bool>> out;
  for (const auto& [id, runner] : client_.allocs()) {
    const auto& alloc = runner.alloc();
    if (alloc->ns == job.ns &&
        (alloc->job_id == job.id || (alloc->job && alloc->job->parent_id == job.id.text)))
      out.emplace_back(alloc, runner.done());
  }
  return out;
}

void NodeDriver::carry_out(AllocSetup::Output& out) {
  for (const auto& call : out.calls.started)
    set_up(call.request, setup_.reply_to<AllocSetup::Replied>(call.id));
  for (const auto& alloc : out.abort_mounts)
    if (options_.volumes != nullptr) options_.volumes->give_up(alloc);
  for (const auto& alloc : out.release) {
    volumes_.erase(alloc);
    if (options_.volumes != nullptr) options_.volumes->unmount(alloc);
    networks_.release(alloc);
  }
  for (auto& remark : out.remarks) tell(std::move(remark));
  for (auto& prepared : out.prepared) tell(std::move(prepared));
}

void NodeDriver::set_up(const AllocSetup::Request& request, net::uv::Done<core::Unit> done) {
  switch (request.stage) {
    case AllocSetup::Stage::building:
    case AllocSetup::Stage::inheriting:
    case AllocSetup::Stage::clearing:
      return write_directories(request, std::move(done));
    case AllocSetup::Stage::migrating:
      return migrate(request.alloc, std::move(done));
    case AllocSetup::Stage::connecting:
      return networks_.connect(request.alloc, options_.node, options_.region, std::move(done));
    case AllocSetup::Stage::mounting:
      return mount(request.alloc, std::move(done));
    case AllocSetup::Stage::awaiting:
      return done(cc::check_host_volumes(*request.alloc, options_.node));
  }
}

void NodeDriver::write_directories(const AllocSetup::Request& request, net::uv::Done<core::Unit> done) {
  std::vector<std::string> tasks;
  Guests guests{.proxy = core::model::is_proxy(*request.alloc)};
  if (const auto* group = cc::group_of(*request.alloc))
    for (const auto& task : group->tasks) {
      tasks.push_back(task.name);
      guests.containers |= core::model::is_container_driver(task.driver);
      guests.other_users |= task.driver == "raw_exec" && !task.user.empty();
    }
  std::vector<AllocDir> survivors;
  for (const auto& id : request.survivors) survivors.push_back(directory(id));
  disk_.submit_or_refuse(
      [own = directory(request.alloc->id), previous = directory(*request.alloc->previous_allocation), request,
       tasks, guests, survivors]() -> core::Status {
        TRY(request.stage == AllocSetup::Stage::clearing ? own.clear_data(tasks) : own.build(tasks, guests));
        if (request.stage == AllocSetup::Stage::inheriting) TRY(own.inherit(previous, tasks));
        for (const auto& newer : survivors) TRY(own.take_over(newer, tasks));
        return put_payload(own, *request.alloc);
      },
      std::move(done));
}

void NodeDriver::migrate(const core::model::AllocPtr& alloc, net::uv::Done<core::Unit> done) {
  migrations_[alloc->id] = std::make_unique<Migration>(
      loop_, link_, options_.node, removals_, alloc, directory(alloc->id), other_agents(),
      [this, alloc, done = std::move(done)](const core::Status& copied) mutable {
        loop_.defer([over = migrations_.extract(alloc->id)] {});  // it is still executing this callback
        if (!cc::falls_back_on_predecessor(client_, *alloc, copied)) return done(copied);
        if (const auto room = disk_.room(); !room.ok()) return done(room);
        disk_.submit_or_refuse(
            [previous = directory(*alloc->previous_allocation),
             roots = data_roots(*alloc)]() -> core::Result<bool> { return has_data(previous, roots); },
            lifetime_.guard([this, alloc, done = std::move(done),
                             copied](const core::Result<bool>& any) mutable {
              any.ok() && !*any ? done(copied)
                                : write_directories({AllocSetup::Stage::inheriting, alloc}, std::move(done));
            }));
      });
}

void NodeDriver::mount(const core::model::AllocPtr& alloc, net::uv::Done<core::Unit> done) {
  if (options_.volumes == nullptr)
    return done(core::Error{core::Errc::unsupported, "this node cannot mount CSI volumes"});
  options_.volumes->mount(alloc, lifetime_.guard([this, id = alloc->id, done = std::move(done)](
                                                     const core::Result<MountedVolumes>& mounted) mutable {
    if (!mounted.ok()) return done(mounted.error());
    volumes_[id] = *mounted;
    done(core::Unit{});
  }));
}

void NodeDriver::on(cc::RemoveAlloc& action) {
  copies_.forget(action.alloc.text);
  const auto id = action.alloc;
  net::uv::Done<KeptLogs::View> destroy =
      lifetime_.guard([this, id](const core::Result<KeptLogs::View>& logs) {
        if (logs.ok() && *logs) options_.kept_logs->show(*logs);
        net::uv::Done<core::Unit> answer = lifetime_.guard([this, id](const core::Status& status) {
          tell(cc::AllocRemoved{.alloc = id, .status = status});
        });
        removals_.submit_or_refuse([dir = directory(id)] { return dir.destroy(); }, std::move(answer));
      });
  const auto alloc = this->alloc(id);
  if (!options_.kept_logs || !alloc) return destroy(KeptLogs::View());
  log_keeper_.submit(
      [kept = options_.kept_logs, alloc, dir = directory(id),
       now = loop_.wall()]() -> core::Result<KeptLogs::View> {
        return kept->change([&](LogArchive& archive) { archive.keep(logs_of(*alloc), dir, now); });
      },
      std::move(destroy));
}

// One whose tasks are still being stopped does not count, because that may take as long as the job likes.
bool NodeDriver::being_removed(const core::AllocId& id) const {
  const auto* runner = client_.alloc(id);
  return runner != nullptr && runner->removing() && runner->done();
}

void NodeDriver::collect(const core::AllocId& only, std::function<void()> done) {
  tell(cc::CollectAsked{.alloc = only});
  Collection collection{.left = {}, .done = std::move(done)};
  for (const auto& [id, runner] : client_.allocs())
    if (only.empty() || only == id) collection.left.push_back(id);
  collections_.push_back(std::move(collection));
  end_collections();
}

void NodeDriver::end_collections() {
  for (auto& collection : collections_) {
    std::erase_if(collection.left, [this](const core::AllocId& id) { return !being_removed(id); });
    if (collection.left.empty()) saves_.after(std::move(collection.done));
  }
  std::erase_if(collections_, [](const Collection& collection) { return collection.left.empty(); });
}

}  // namespace agent::client
