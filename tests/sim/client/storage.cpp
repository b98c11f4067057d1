// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/storage.h"

namespace sim::client {
namespace {

namespace csi = core::client::csi;

constexpr core::Duration kPluginTimeout = 6s;

const std::string& volume_of(const core::model::Allocation& alloc) {
  return core::client::group_of(alloc)->volumes.begin()->second.source;
}

}  // namespace

std::vector<csi::MountSteps> Storage::restore() {
  busy_.clear();
  std::vector<csi::MountSteps> restored;
  for (const auto& [alloc, record] : records_) restored.emplace_back(record, published_.contains(alloc));
  return restored;
}

void Storage::send(Timers& agent, const Mounts::Request& request, const Done<Response>& done) {
  if (const auto* call = std::get_if<csi::CallPlugin>(&request)) return call_plugin(agent, *call, done);
  agent.soon([=, this] {
    done(std::visit(core::Overloaded{
                        [&](const csi::SaveMountRecord& save) -> core::Result<Response> {
                          records_[save.record.alloc] = save.record;
                          return Response();
                        },
                        [&](const csi::RemoveMountRecord& remove) -> core::Result<Response> {
                          records_.erase(remove.record.alloc);
                          return Response();
                        },
                        [&](const csi::ClaimVolume& asked) { return claim(asked.alloc); },
                        [&](const csi::ReleaseVolume& release) -> core::Result<Response> {
                          if (servers_.away()) return no_server();
                          claims_.erase(release.record.alloc);
                          return Response();
                        },
                        [](const csi::CallPlugin&) -> core::Result<Response> { UNREACHABLE(); },
                    },
                    request));
  });
}

core::Result<Storage::Response> Storage::claim(const core::AllocId& alloc) {
  if (servers_.away()) return no_server();
  core::server::ClaimedCsiVolume claimed;
  claimed.volume.id = claimed.volume.external_id = volume_of(servers_.allocs().at(alloc));
  claimed.volume.plugin_id = "plugin";
  if (claimed.volume.id == kTakenVolume) return core::Error{core::Errc::unavailable, "the volume is in use"};
  claims_.insert(alloc);
  return Response(claimed);
}

void Storage::call_plugin(Timers& agent, const csi::CallPlugin& call, const Done<Response>& done) {
  const auto& volume = call.record.volume_id;
  if (!busy_.insert(volume).second)
    timers_.world().fail("the plugin gets two calls at a time about " + volume);
  const bool hangs = timers_.world().now() < hangs_until_;
  if (hangs && timers_.rng().chance(500)) (void)carry_out(call);
  agent.in(hangs ? kPluginTimeout : timers_.rng().jitter(200ms), [=, this] {
    busy_.erase(call.record.volume_id);
    hangs ? done(core::Error{core::Errc::timeout, "deadline exceeded"}) : done(carry_out(call));
  });
}

core::Result<Storage::Response> Storage::carry_out(const csi::CallPlugin& call) {
  const auto& record = call.record;
  timers_.world().say("plugin: " + std::string(to_text(call.step)) + " " + record.volume_id + " for " +
                      record.alloc.text);
  if (call.step == csi::MountStep::publish && !staged_.contains(record.volume_id))
    timers_.world().fail(record.volume_id + " is published before it is staged");
  if (call.step == csi::MountStep::stage) staged_.insert(record.volume_id);
  if (call.step == csi::MountStep::publish) published_.insert(record.alloc);
  if (call.step == csi::MountStep::unpublish) published_.erase(record.alloc);
  if (call.step == csi::MountStep::unstage) staged_.erase(record.volume_id);
  return Response();
}

void Storage::hang(core::Duration length) {
  timers_.world().say("the plugin hangs for " + core::format_duration(length));
  hangs_until_ = std::max(hangs_until_, timers_.world().now() + length);
}

bool Storage::usable(const core::model::Allocation& alloc) const {
  return claims_.contains(alloc.id) && published_.contains(alloc.id) && staged_.contains(volume_of(alloc));
}

std::string Storage::leftover() const {
  if (!published_.empty()) return "the mount of " + published_.begin()->text;
  if (!staged_.empty()) return "the staged volume " + *staged_.begin();
  if (!claims_.empty()) return "the claim of " + claims_.begin()->text;
  return records_.empty() ? "" : "the mount record of " + records_.begin()->first.text;
}

}  // namespace sim::client
