// SPDX-License-Identifier: MPL-2.0
#include "agent/client/host_volumes/move_role.h"

#include <algorithm>

#include "agent/client/alloc_dir/volumes.h"
#include "core/server/commands/volume_move_api.h"

namespace agent::client {
namespace {

using core::client::MarkedAs;

constexpr core::Duration kMoveToldWithin = std::chrono::seconds(10);

core::Error not_for_copy(const core::model::MadeVolume& volume, const std::string& path) {
  return {core::Errc::conflict, "the target already has data of volume " + core::quoted(volume.name) +
                                    " in " + path +
                                    ", which is not overwritten; remove it, or choose another node"};
}

// The directory must be new or empty. Else it is from an earlier time, or is storage that both nodes share.
core::Result<core::model::MovedVolume> make_copy_folder(const VolumePlugins& plugins,
                                                        const VolumeRecords& records,
                                                        const core::client::VolumeMover::Prepare& prepare) {
  const auto& move = prepare.move;
  const auto volume = core::model::volume_on_target(move, prepare.volume);
  TRY(const auto mark, records.mark(volume.id));
  const bool known = is_marked(mark, move, MarkedAs::copy);
  if (!known && !is_marked(mark, move, MarkedAs::making)) {
    if (const auto path = plugins.existing_folder(volume); !path.empty()) return not_for_copy(volume, path);
    TRY(records.put_mark(volume.id, {move.id, MarkedAs::making}));
  }
  TRY(const auto made, plugins.make(volume));
  if (!known) {
    TRY(const auto folder, paths::open_root(made.path));
    TRY(auto names, copy::names_in(folder.number(), made.path));
    std::erase(names, "lost+found");
    if (!names.empty()) return not_for_copy(volume, made.path);
    TRY(records.put_mark(volume.id, {move.id, MarkedAs::copy, made.path}));
  }
  return core::model::MovedVolume{volume.id, made.path, made.capacity};
}

core::Status discard_folder(const VolumePlugins& plugins, const VolumeRecords& records,
                            const core::client::VolumeMover::Discard& discard, bool offered) {
  const auto& move = discard.move;
  TRY(const auto mark, records.mark(discard.volume.id));
  if (!mark || mark->move != move.id) return core::ok_status();
  auto volume = move.failed() ? core::model::volume_on_target(move, discard.volume) : discard.volume;
  if (move.failed()) volume.host_path = mark->host_path;
  if (may_discard(mark, move, offered))
    TRY(plugins.remove(volume));
  else if (mark->as == MarkedAs::making)
    plugins.remove_if_empty(volume);
  return records.remove_mark(volume.id);
}

}  // namespace

core::Status check_volume_unused(const NodeDriver& node, const core::model::MadeVolume& volume) {
  for (const auto& [id, runner] : node.runners())
    if (!runner.done() && runner.alloc()->ns == volume.ns &&
        core::model::host_volume_request(*runner.alloc(), volume.name) != nullptr)
      return core::Error{core::Errc::in_use, "allocation " + id.text + " still uses the volume"};
  return core::ok_status();
}

MoveRole::MoveRole(Parts parts, const core::Logger& logger)
    : parts_(std::move(parts)),
      mover_(
          parts_.loop, [this](Mover::Output& out) { carry_out(out); }, parts_.node.node().id, logger) {
  parts_.node.copy_source()->find_volume = [this](const std::string& id, bool last) {
    return offer(id, last);
  };
}

void MoveRole::follow(const std::vector<core::model::MoveOrder>& orders) {
  mover_.tell(Mover::Listed{orders});
  auto ended = std::exchange(copies_, {});
  for (const auto& order : orders)
    for (const auto& volume : order.move.volumes)
      if (order.move.before_switch())
        ended.erase(*copies_.insert(copy::copy_id(order.move.id, volume.id)).first);
  for (const auto& id : ended) {
    receivers_.erase(id);
    parts_.node.copy_source()->forget(id);
  }
}

core::Result<copy::CopySource::Offer> MoveRole::offer(const std::string& id, bool last) const {
  const auto& node = parts_.node.node();
  const auto* move = mover_.machine().move(id.substr(0, id.find('.')));
  const core::Error not_now{core::Errc::busy, "this node does not give the volume now"};
  if (move == nullptr || move->source != node.id) return not_now;
  const auto volume = std::ranges::find_if(move->volumes, [&](const core::model::MadeVolume& one) {
    return copy::copy_id(move->id, one.id) == id;
  });
  if (volume == move->volumes.end()) return not_now;
  const auto unused = check_volume_unused(parts_.node, *volume);
  if (!core::client::serves_pass(*move, last, !unused.ok()))
    return unused.ok() ? not_now : core::Error{core::Errc::busy, unused.error().detail};
  // The path is the one that this node has checked, and offers to its tasks.
  const auto offered = node.host_volumes.find(volume->name);
  if (offered == node.host_volumes.end() || offered->second.id != volume->id)
    return core::Error{core::Errc::busy,
                       "volume " + core::quoted(volume->name) + " is not available on this node"};
  copy::CopySource::Offer out{{copy::Tree{place_of_host_volume(offered->second.path, node)}}};
  if (last)
    out.before = [records = parts_.records, volume = volume->id, move = move->id] {
      return records.put_mark(volume, {move, MarkedAs::leaving});
    };
  return out;
}

void MoveRole::carry_out(Mover::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { carry_out(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) passes_.erase(call);
}

void MoveRole::carry_out(core::CallId call, const Mover::Prepare& prepare) {
  const net::uv::Done<core::model::MovedVolume> done = mover_.reply_to<Mover::Replied>(call);
  const auto submitted =
      parts_.worker().submit([plugins = parts_.plugins, records = parts_.records,
                              prepare] { return make_copy_folder(plugins, records, prepare); },
                             done);
  if (!submitted.ok()) done(submitted.error());
}

void MoveRole::carry_out(core::CallId call, const Mover::Copy& pass) {
  const net::uv::Done<Mover::Sent> done = mover_.reply_to<Mover::Replied>(call);
  const auto& order = pass.order;
  auto peer = copy::peer_at(order.move.source, order.address, order.token, parts_.node.other_agents());
  if (!peer.ok()) return done(peer.error());
  const auto id = copy::copy_id(order.move.id, pass.volume.id);
  auto& receiver = receivers_[id];
  if (!receiver)
    receiver = std::make_shared<copy::TreeReceiver>(copy::Tree{{pass.volume.host_path, ""}}, order.token);
  passes_[call] = std::make_shared<copy::TreeCopy>(
      parts_.loop, parts_.link, parts_.worker(),
      copy::TreeCopy::Pass{id, std::move(*peer), pass.through_servers, pass.last, receiver},
      [this, call, done](const core::Result<std::uint64_t>& bytes) {
        end_pass(call);
        bytes.ok() ? done(Mover::Sent{*bytes}) : done(bytes.error());
      });
}

// The pass is still executing its callback.
void MoveRole::end_pass(core::CallId call) {
  if (auto pass = passes_.extract(call)) parts_.loop.defer([over = std::move(pass.mapped())] {});
}

void MoveRole::carry_out(core::CallId call, const Mover::Discard& discard) {
  const net::uv::Done<core::Unit> done = mover_.reply_to<Mover::Replied>(call);
  const bool offered = core::client::offers(parts_.node.node(), discard.volume.id);
  auto begun =
      discard.move.failed() || offered ? core::ok_status() : check_volume_unused(parts_.node, discard.volume);
  if (begun.ok())
    begun = parts_.worker().submit([plugins = parts_.plugins, records = parts_.records, discard,
                                    offered] { return discard_folder(plugins, records, discard, offered); },
                                   done);
  if (!begun.ok()) done(begun);
}

void MoveRole::carry_out(core::CallId call, const Mover::Tell& tell) {
  const net::uv::Done<core::Unit> done = mover_.reply_to<Mover::Replied>(call);
  parts_.link.ask(core::server::ReportVolumeMove{{}, {}, tell.result}, kMoveToldWithin,
                  [done](const core::Result<core::Bytes>& heard) {
                    heard.ok() ? done(core::Unit{}) : done(heard.error());
                  });
}

}  // namespace agent::client
