// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/kept_containers.h"

#include <fcntl.h>

#include "agent/client/drivers/docker/container.h"
#include "agent/client/paths/remove_tree.h"

namespace agent::client {
namespace {

using core::model::KeptContainer;

constexpr const char* kKeptRecord = "record";

core::Result<KeptContainer> read_kept_record(int all, const std::string& name) {
  TRY(const auto file, paths::open_file(all, name + "/" + kKeptRecord, O_RDONLY));
  TRY(const auto text, paths::read_all(file.number(), 1 << 20, name));
  return core::from_json<KeptContainer>(text);
}

// The record goes first, so that no task gets a part of the files.
core::Status remove_kept_directory(const KeptDirectory& kept) {
  if (const auto directory = paths::open_root(kept.path()); directory.ok()) {
    TRY(paths::remove_tree(directory->number(), kKeptRecord));
    TRY(paths::sync_directory(directory->number(), kept.path()));
  }
  return paths::remove_tree(kept.path());
}

std::optional<KeptContainer> container_to_keep(const TaskSpec& spec, const std::string& engine) {
  auto wanted = core::model::kept_container_of(*spec.alloc, *spec.task);
  if (!wanted) return wanted;
  wanted->name = docker::container_name(spec.id);
  wanted->engine = engine;
  return wanted;
}

}  // namespace

// One without a record was being made or removed. It belongs to no job, and so is obsolete.
std::vector<KeptContainer> read_kept_records(const std::string& state_dir) {
  std::vector<KeptContainer> out;
  const auto all = paths::find_directory({state_dir, "kept"});
  if (!all.ok()) return out;
  for (const auto& name : paths::list(all->number())) {
    auto record = read_kept_record(all->number(), name);
    if (record.ok() || record.error().code == core::Errc::not_found)
      out.emplace_back(record.ok() ? std::move(*record) : KeptContainer()).name = name;
  }
  return out;
}

core::Result<paths::Descriptor> KeptDirectory::save() const {
  constexpr paths::Owner kPrivate{.mode = 0700, .uid = {}, .gid = {}};
  TRY(const auto root, paths::open_root(state_dir));
  TRY(const auto all, paths::make_directory(root.number(), "kept", kPrivate));
  TRY(auto directory, paths::make_directory(all.number(), record.name, kPrivate));
  const auto text = core::to_json(record);
  if (const auto stored = read_kept_record(all.number(), record.name);
      stored.ok() && core::to_json(*stored) == text)
    return directory;
  TRY(paths::replace_file(directory.number(), kKeptRecord, text, {}, true));
  for (const int above : {all.number(), root.number()}) TRY(paths::sync_directory(above, path()));
  return directory;
}

KeptContainers::KeptContainers(net::uv::Loop& loop, std::string state_dir, core::Logger logger)
    : state_dir_(std::move(state_dir)),
      log_(std::move(logger)),
      removals_(loop, {.name = "kept-removal"}),
      machine_(
          loop, [this](ContainerTracker::Output& out) { carry_out(out); }, read_kept_records(state_dir_),
          loop.now()) {
  machine_.tell(core::client::Woke{});
}

std::unique_ptr<KeptContainers::Use> KeptContainers::take(const TaskSpec& spec, const std::string& engine) {
  auto wanted = container_to_keep(spec, engine);
  return wanted ? use(machine_.machine().choose(std::move(*wanted))) : nullptr;
}

std::unique_ptr<KeptContainers::Use> KeptContainers::resume(const TaskSpec& spec, const std::string& engine) {
  auto wanted = container_to_keep(spec, engine);
  if (wanted) wanted = machine_.machine().own(std::move(*wanted));
  return wanted ? use(std::move(*wanted)) : nullptr;
}

std::unique_ptr<KeptContainers::Use> KeptContainers::use(KeptContainer container) {
  machine_.tell(ContainerTracker::Taken{container});
  auto release =
      lifetime_.guard([this, name = container.name] { machine_.tell(ContainerTracker::Released{name}); });
  return std::make_unique<Use>(KeptDirectory{state_dir_, std::move(container)}, std::move(release));
}

void KeptContainers::drop_all(std::function<void()> done) {
  dropped_ = std::move(done);
  machine_.tell_soon(ContainerTracker::DropAll{});
}

void KeptContainers::carry_out(ContainerTracker::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { begin(call.id, request); }, call.request);
  if (out.dropped) std::exchange(dropped_, {})();
}

void KeptContainers::begin(core::CallId call, const core::model::FindObsoleteContainers& request) {
  ask_(request, [reply = machine_.reply_to<ContainerTracker::Replied>(call)](
                    const core::Result<core::Bytes>& answer) mutable {
    reply(answer.ok() ? core::from_json<std::vector<std::string>>(*answer) : answer.error());
  });
}

void KeptContainers::begin(core::CallId call, const ContainerTracker::Remove& request) {
  const KeptDirectory kept{state_dir_, request.container};
  net::uv::Done<core::Unit> reply =
      [log = log_, name = kept.record.name,
       answer = machine_.reply_to<ContainerTracker::Replied>(call)](const core::Status& removed) mutable {
        if (!removed.ok())
          LOG(log, warn, "cannot remove an obsolete container; will retry", {"container", name},
              {"error", removed.error()});
        answer(removed);
      };
  auto remove_files =
      lifetime_.guard([this, kept, reply = std::move(reply)](const core::Status& removed) mutable {
        if (!removed.ok()) return reply(removed);
        removals_.submit([kept] { return remove_kept_directory(kept); }, std::move(reply));
      });
  const auto remover = removers_.find(kept.record.engine);
  if (remover == removers_.end() && !kept.record.engine.empty())
    LOG(log_, warn, "an obsolete container is left to an engine that this node no longer has",
        {"container", kept.record.name}, {"engine", kept.record.engine});
  remover == removers_.end() ? remove_files(core::ok_status())
                             : remover->second(kept.record.name, std::move(remove_files));
}

}  // namespace agent::client
