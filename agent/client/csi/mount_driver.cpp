// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/mount_driver.h"

#include <utility>

#include "agent/client/csi/capability.h"
#include "agent/client/csi/mount_records.h"
#include "agent/client/paths/mounts_below.h"

namespace agent::client::csi {
namespace {

// Creating a file system may take minutes. The plugin continues with it when the call is repeated.
constexpr core::Duration kMountTimeout = std::chrono::minutes(2);

std::vector<MountSteps> restore_mounts(const Places& places, core::Logger& log) {
  std::vector<MountSteps> restored;
  for (auto& record : read_records(places, log)) {
    const bool mounted = record.mounted && is_mounted(target_of(places, record));
    restored.emplace_back(std::move(record), mounted);
  }
  return restored;
}

}  // namespace

MountDriver::MountDriver(net::uv::Loop& loop, Servers& servers, Places places, Hooks hooks,
                         core::Logger logger)
    : loop_(loop),
      servers_(servers),
      places_(std::move(places)),
      hooks_(std::move(hooks)),
      disk_(loop, {.name = "volumes"}),
      machine_(
          loop, [this](Mounts::Output& out) { carry_out(out); }, restore_mounts(places_, logger),
          hooks_.plugin, logger) {}

void MountDriver::mount(const core::model::AllocPtr& alloc, net::uv::Done<MountedVolumes> done) {
  waiting_[alloc->id] = std::move(done);
  machine_.tell(Mounts::Mount{alloc});
}

void MountDriver::carry_out(Mounts::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { start(call.id, request); }, call.request);
  for (const auto& remark : out.remarks) hooks_.emit(remark);
  if (auto now = machine_.machine().allocs(); now != mounted_ && hooks_.changed)
    hooks_.changed({mounted_ = std::move(now)});
  for (const auto& [alloc, records] : out.mounted) {
    auto result = records.ok() ? core::Result<MountedVolumes>(MountedVolumes{}) : records.error();
    if (records.ok())
      for (const auto& record : *records)
        (*result)[record.name] = {target_of(places_, record), record.read_only,
                                  places_.mounts_of(record.plugin_id)};
    loop_.defer(lifetime_.guard(
        [done = std::move(waiting_.extract(alloc).mapped()), result]() mutable { done(result); }));
  }
}

void MountDriver::start(core::CallId call, const SaveMountRecord& request) {
  disk_.submit([places = places_, request] { return put_record(places, request.record); }, reply(call));
}

void MountDriver::start(core::CallId call, const RemoveMountRecord& request) {
  disk_.submit([places = places_, request] { return remove_record(places, request.record, request.last); },
               reply(call));
}

void MountDriver::start(core::CallId call, const ClaimVolume& request) {
  servers_.claim(request.alloc, request.name, reply(call));
}

void MountDriver::start(core::CallId call, const ReleaseVolume& request) {
  servers_.release(request.record.alloc, request.record.ns, request.record.volume_id, reply(call));
}

void MountDriver::start(core::CallId call, const CallPlugin& request) {
  const auto& record = request.record;
  const auto& [volume, claim, secrets] = request.claimed;
  const auto staging = request.plugin.base + "/" + staging_path(record.ns, record.volume_id, record.use);
  const auto target =
      request.plugin.base + "/" + target_path(record.alloc.text, record.volume_id, record.use);
  auto& plugin = *(plugin_calls_[call] = std::make_unique<Calls>(loop_, request.plugin.socket));
  const auto done = [this, call](const core::Result<Empty>& answer) {
    const auto finished = plugin_calls_.extract(call);
    reply(call)(answer.ok() ? core::ok_status() : core::Status(answer.error()));
  };
  if (request.step == MountStep::stage)
    plugin.ask(NodeStageVolume{.volume_id = record.external_id,
                               .publish_context = claim.publish_context,
                               .staging_path = staging,
                               .capability = capability_of(claim.mode, claim.mount_options),
                               .secrets = secrets,
                               .volume_context = volume.context},
               kMountTimeout, done);
  else if (request.step == MountStep::publish)
    plugin.ask(NodePublishVolume{.volume_id = record.external_id,
                                 .publish_context = claim.publish_context,
                                 .staging_path = record.staged_first ? staging : "",
                                 .target_path = target,
                                 .capability = capability_of(claim.mode, claim.mount_options),
                                 .read_only = record.read_only,
                                 .secrets = secrets,
                                 .volume_context = volume.context},
               kMountTimeout, done);
  else if (request.step == MountStep::unpublish)
    plugin.ask(NodeUnpublishVolume{.volume_id = record.external_id, .target_path = target}, kMountTimeout,
               done);
  else
    plugin.ask(NodeUnstageVolume{.volume_id = record.external_id, .staging_path = staging}, kMountTimeout,
               done);
}

void MountDriver::begin(const std::set<core::AllocId>& live) { machine_.tell(Mounts::Begin{live}); }

void MountDriver::give_up(const core::AllocId& alloc) { machine_.tell(Mounts::Abort{alloc}); }

void MountDriver::unmount(const core::AllocId& alloc) { machine_.tell(Mounts::Unmount{alloc}); }

void MountDriver::plugins_changed() { machine_.tell(Mounts::PluginsChanged{}); }

}  // namespace agent::client::csi
