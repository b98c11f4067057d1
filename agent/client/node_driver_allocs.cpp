// SPDX-License-Identifier: MPL-2.0
// What an allocation needs before its tasks start, in this order: directories, the data of the allocation
// that it replaces, its network, its volumes. And their removal.
#include <utility>

#include "agent/client/alloc_dir/dispatch_payload.h"
#include "agent/client/alloc_dir/volumes.h"
#include "agent/client/node_driver.h"

namespace agent::client {

namespace cc = core::client;

AllocDir NodeDriver::directory(const core::AllocId& id) const {
  return AllocDir(options_.alloc_root, options_.control_root, id);
}

void NodeDriver::on(cc::PrepareAlloc& action) {
  std::vector<std::string> tasks;
  const auto* group = action.alloc->job->group(action.alloc->task_group);
  Guests guests;
  if (group != nullptr)
    for (const auto& task : group->tasks) {
      tasks.push_back(task.name);
      guests.containers |= task.driver == "docker" || task.driver == "podman";
      guests.other_users |= task.driver == "raw_exec" && !task.user.empty();
    }
  const auto& before = *action.alloc->previous_allocation;
  const bool here = action.inherits && client_.alloc(before) != nullptr;
  const bool elsewhere = action.inherits && !here && group->ephemeral_disk->migrate;
  const auto answer = lifetime_.guard([this, alloc = action.alloc, tasks, elsewhere](core::Status built) {
    if (elsewhere && built.ok()) return migrate(alloc, tasks);
    prepared(alloc->id, std::move(built));
  });
  const auto submitted = disk_.submit(
      [directory = this->directory(action.alloc->id), previous = this->directory(before),
       alloc = action.alloc, tasks, guests, here]() -> core::Status {
        TRY(directory.build(tasks, guests));
        if (here) TRY(directory.inherit(previous, tasks));
        return put_payload(directory, *alloc);
      },
      answer);
  if (!submitted.ok()) prepared(action.alloc->id, submitted);
}

void NodeDriver::prepared(const core::AllocId& alloc, core::Status status, std::string note) {
  const auto* runner = client_.alloc(alloc);
  if (status.ok() && runner != nullptr && asks_for_network(*runner->alloc()) &&
      networks_.find(alloc) == nullptr)
    return networks_.connect(runner->alloc(), options_.node, options_.region,
                             lifetime_.guard([this, alloc, note](core::Status connected) {
                               prepared(alloc, std::move(connected), note);
                             }));
  if (status.ok() && runner != nullptr && asks_for_volumes(*runner->alloc()) && !volumes_.contains(alloc))
    return mount(runner->alloc(), std::move(note));
  tell(cc::AllocPrepared{.alloc = alloc, .status = std::move(status), .note = std::move(note)});
}

// May take long: other allocations may have to release the volumes first.
void NodeDriver::mount(const core::model::AllocPtr& alloc, std::string note) {
  if (options_.volumes == nullptr)
    return tell(
        cc::AllocPrepared{.alloc = alloc->id,
                          .status = core::Error{core::Errc::unsupported, "this node mounts no volumes"},
                          .note = std::move(note)});
  options_.volumes->mount(
      alloc, lifetime_.guard([this, id = alloc->id, note](const core::Result<MountedVolumes>& mounted) {
        if (mounted.ok()) volumes_[id] = *mounted;
        prepared(id, mounted.ok() ? core::ok_status() : core::Status(mounted.error()), note);
      }));
}

void NodeDriver::on(cc::ReleaseAlloc& action) {
  volumes_.erase(action.alloc);
  if (options_.volumes != nullptr) options_.volumes->unmount(action.alloc);
  networks_.release(action.alloc);
}

// If the data cannot be copied, the allocation starts without it and reports that, instead of failing.
void NodeDriver::migrate(const core::model::AllocPtr& alloc, std::vector<std::string> tasks) {
  const auto directory = this->directory(alloc->id);
  migrations_[alloc->id] = std::make_unique<Migration>(
      loop_, link_, options_.node, removals_, alloc, directory,
      options_.other_agents ? options_.other_agents() : nullptr,
      [this, alloc, directory, tasks = std::move(tasks)](const core::Status& brought) {
        auto over = std::make_shared<decltype(migrations_)::node_type>(migrations_.extract(alloc->id));
        loop_.defer([over] {});  // the Migration is still executing this callback
        if (brought.ok())
          return prepared(alloc->id, core::ok_status(),
                          "Data of allocation " + alloc->previous_allocation->text + " was brought along");
        LOG(log_, warn, "cannot migrate the previous allocation's data", {"alloc_id", alloc->id},
            {"error", brought.error()});
        auto note = "Begins without the data of allocation " + alloc->previous_allocation->text + ": " +
                    brought.error().detail;
        const auto submitted = disk_.submit(
            [directory, tasks, alloc]() -> core::Status {
              TRY(directory.clear_data(tasks));
              return put_payload(directory, *alloc);
            },
            lifetime_.guard([this, alloc, note](core::Status cleared) {
              prepared(alloc->id, std::move(cleared), note);
            }));
        if (!submitted.ok()) prepared(alloc->id, submitted);
      });
}

void NodeDriver::on(cc::RemoveAlloc& action) {
  const auto answer = lifetime_.guard([this, id = action.alloc](core::Status removed) {
    tell(cc::AllocRemoved{.alloc = id, .status = std::move(removed)});
  });
  const auto submitted =
      removals_.submit([directory = this->directory(action.alloc)] { return directory.destroy(); }, answer);
  if (!submitted.ok()) tell(cc::AllocRemoved{.alloc = action.alloc, .status = submitted});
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
