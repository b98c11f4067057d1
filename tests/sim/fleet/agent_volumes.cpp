// SPDX-License-Identifier: MPL-2.0
// The CSI plugin, which works only while its task runs.
#include <utility>

#include "core/server/commands/csi_work.h"
#include "tests/sim/fleet/agent.h"
#include "tests/support/csi_scene.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace csi = core::client::csi;

constexpr core::Duration kPluginLook = 500ms, kPluginCallMost = 1500ms;

}  // namespace

std::vector<csi::MountSteps> Agent::restored_mounts() const {
  std::vector<csi::MountSteps> restored;
  for (const auto& [alloc, record] : machine_.mount_records)
    restored.emplace_back(record, machine_.mounts.contains(alloc));
  return restored;
}

void Agent::carry_out(const Mounts::Output& out) {
  for (const auto& call : out.calls.started)
    carry_out(call.request, mounts_.reply_to<Mounts::Replied>(call.id));
  for (const auto& remark : out.remarks) {
    world_.say(machine_.name + ": " + remark.text);
    feed(remark);
  }
  if (auto now = mounts_.machine().allocs(); now != mounted_)
    feed(core::client::MountsChanged{mounted_ = std::move(now)});
  for (const auto& [alloc, volumes] : out.mounted) {
    if (!volumes.ok()) world_.say(machine_.name + ": " + volumes.error().detail);
    if (volumes.ok() && !volumes->empty()) has_volume_.insert(alloc);
    mounting_.extract(alloc).mapped()(volumes.ok() ? core::ok_status() : volumes.error());
  }
}

void Agent::carry_out(const Mounts::Request& request, const Done<MountResponse>& done) {
  const auto& node = machine_.node;
  if (const auto* save = std::get_if<csi::SaveMountRecord>(&request)) {
    machine_.mount_records[save->record.alloc] = save->record;
    done(MountResponse());
  } else if (const auto* remove = std::get_if<csi::RemoveMountRecord>(&request)) {
    machine_.mount_records.erase(remove->record.alloc);
    done(MountResponse());
  } else if (const auto* claim = std::get_if<csi::ClaimVolume>(&request)) {
    link_.claim(claim->alloc, [done](const core::Result<core::server::ClaimedCsiVolume>& claimed) {
      claimed.ok() ? done(MountResponse(*claimed)) : done(claimed.error());
    });
  } else if (const auto* release = std::get_if<csi::ReleaseVolume>(&request)) {
    const auto& record = release->record;
    link_.command(
        core::server::UnpublishCsiVolume{node.id, node.secret_id, record.alloc, record.ns, record.volume_id},
        [done](const core::Result<Answer>& answer) {
          answer.ok() ? done(MountResponse()) : done(answer.error());
        });
  } else {
    call_plugin(std::get<csi::CallPlugin>(request), done);
  }
}

void Agent::call_plugin(const csi::CallPlugin& call, const Done<MountResponse>& done) {
  process_.in(
      process_.rng().jitter(kPluginCallMost), [this, step = call.step, alloc = call.record.alloc, done] {
        if (!machine_.runs(Service::plugin))
          return done(core::Error{core::Errc::unavailable, "the plugin has ended"});
        world_.say(machine_.name + ": " + std::string(to_text(step)) + " for " + alloc.text.substr(0, 8));
        if (step == csi::MountStep::publish) machine_.mounts.insert(alloc);
        if (step == csi::MountStep::unpublish) machine_.mounts.erase(alloc);
        done(MountResponse());
      });
}

void Agent::look_at_plugin() {
  process_.in(kPluginLook, [this] { look_at_plugin(); });
  const bool runs = machine_.runs(Service::plugin), has_controller = machine_.fleet.disks.has_controller;
  if (std::exchange(plugin_healthy_, runs) == runs) return;
  machine_.node.csi_nodes = machine_.node.csi_controllers = core::model::CsiPlugins{};
  if (runs) test::with_disks(has_controller)(machine_.node);
  feed(core::client::NodeChanged{});
  mounts_.tell(Mounts::PluginsChanged{});
  controller_.tell(ControllerOrders::PluginsChanged{runs && has_controller});
}

// The look at the newest state stands for the blocking request.
void Agent::fetch_csi_work(const Done<core::server::FetchedCsiWork>& done) {
  if (core::server::csi_work(machine_.fleet.observed.state(), machine_.node.id).empty())
    return process_.in(kPluginLook, [this, done] { fetch_csi_work(done); });
  link_.read([this, done](const core::Result<std::shared_ptr<const Link::View>>& view) {
    if (!view.ok()) return done(view.error());
    done(core::server::FetchedCsiWork{(*view)->records_index(),
                                      core::server::csi_work(**view, machine_.node.id)});
  });
}

void Agent::work_for_controller(const core::Call<ControllerOrders::Request>& call) {
  const auto reply = controller_.reply_to<ControllerOrders::Replied>(call.id);
  if (const auto* report = std::get_if<core::server::ReportCsiWork>(&call.request))
    return link_.command(*report, [reply](const core::Result<Answer>& heard) {
      reply(heard.ok() ? core::ok_status() : core::Status(heard.error()));
    });
  const auto* work = std::get_if<core::server::CsiWork>(&call.request);
  if (work == nullptr) return fetch_csi_work(reply);
  if (!plugin_healthy_)
    return reply(core::Status(core::Error{core::Errc::unavailable, "the plugin has ended"}));
  core::Result<core::server::ReportCsiWork> report = core::server::ReportCsiWork{};
  report->node = machine_.node.id;
  report->secret_id = machine_.node.secret_id;
  const auto& secrets = machine_.fleet.disks.secrets;
  if (work->verb == core::server::CsiVerb::validate && secrets.contains(work->volume.id) &&
      secrets.at(work->volume.id).at("password").starts_with(kWrongPassword))
    report->error = "wrong password";
  reply(report);
}

}  // namespace sim::fleet
