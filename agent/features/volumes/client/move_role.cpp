// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/move_role.h"

namespace agent::client {

MoveRole::MoveRole(VolumeTools& tools, NodeDriver& node, ReplicaRole& replicas, const core::Logger& logger)
    : tools_(tools),
      node_(node),
      replicas_(replicas),
      mover_(
          tools.loop, [this](Mover::Output& out) { carry_out(out); }, node.node().id, logger) {}

void MoveRole::follow(const std::vector<core::model::MoveOrder>& orders) {
  mover_.tell(Mover::Listed{orders});
  std::erase_if(images_, [&](const auto& held) {
    return std::ranges::none_of(orders, [&](const auto& order) { return order.move.id == held.first; });
  });
  auto ended = std::exchange(copies_, {});
  for (const auto& order : orders)
    for (const auto& volume : order.move.volumes)
      if (order.move.before_switch())
        ended.erase(*copies_.insert(copy::copy_id(order.move.id, volume.id)).first);
  for (const auto& id : ended) {
    receivers_.erase(id);
    node_.copy_source()->forget(id);
  }
}

void MoveRole::carry_out(Mover::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { carry_out(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) passes_.erase(call);
}

void MoveRole::carry_out(core::CallId call, const Mover::FetchImages& fetch) {
  const auto left = std::make_shared<int>(1);
  const auto one_done = [this, call, left](const std::optional<SetupFailure>&) {
    if (--*left == 0) mover_.tell_soon(Mover::Replied{call, {core::Unit{}}});
  };
  auto& held = images_[fetch.order.move.id];
  for (const auto& moving : fetch.order.allocs) {
    auto alloc =
        core::from_json<core::model::Allocation>(moving.alloc.text, {.bytes = moving.alloc.text.size()});
    auto job = core::from_json<core::model::Job>(moving.job.text, {.bytes = moving.job.text.size()});
    if (!alloc.ok() || !job.ok()) continue;
    alloc->job = std::make_shared<const core::model::Job>(std::move(*job));
    const auto whole = std::make_shared<const core::model::Allocation>(std::move(*alloc));
    const auto* group = whole->job->group(whole->task_group);
    if (group == nullptr) continue;
    for (const auto& task : group->tasks)
      if (auto step = node_.hold_image(
              whole, task.name, {.tell = [](const std::string&, const std::string&) {}, .done = one_done})) {
        ++*left;
        held.push_back(std::move(step));
      }
  }
  one_done(std::nullopt);
}

void MoveRole::carry_out(core::CallId call, const Mover::Prepare& prepare) {
  tools_.with_copies([prepare](auto copies) { return copies.prepare(prepare.move, prepare.volume); },
                     mover_.reply_to<Mover::Replied>(call));
}

void MoveRole::carry_out(core::CallId call, const Mover::Copy& pass) {
  const auto reply = [&] { return net::uv::Done<Mover::Sent>(mover_.reply_to<Mover::Replied>(call)); };
  const auto& order = pass.order;
  auto pulled = [done = reply()](const core::Status& status) mutable {
    status.ok() ? done(Mover::Sent{}) : done(status.error());
  };
  if (replicas_.pass(call, order.move, std::move(pulled))) return;
  auto done = reply();
  auto peer = peer_at(order.move.source, order.address, order.token, node_.other_agents());
  if (!peer.ok()) return done(peer.error());
  const auto id = copy::copy_id(order.move.id, pass.volume.id);
  auto& receiver = receivers_[id];
  if (!receiver)
    receiver = std::make_shared<copy::TreeReceiver>(copy::Tree{{pass.volume.host_path, ""}}, order.token);
  passes_[call] = std::make_shared<copy::TreeCopy>(
      tools_.loop, tools_.link, tools_.worker.started(),
      copy::TreeCopy::Pass{id, std::move(*peer), pass.through_servers, pass.last, receiver},
      [this, call, done = std::move(done)](const core::Result<std::uint64_t>& bytes) mutable {
        end_pass(call);
        bytes.ok() ? done(Mover::Sent{*bytes}) : done(bytes.error());
      });
}

// The pass is destroyed later, since it is still executing its callback.
void MoveRole::end_pass(core::CallId call) {
  if (auto pass = passes_.extract(call)) tools_.loop.defer([over = std::move(pass.mapped())] {});
}

void MoveRole::carry_out(core::CallId call, const Mover::Seal& seal) {
  tools_.with_copies([seal](auto copies) { return copies.seal(seal.move, seal.volume); },
                     mover_.reply_to<Mover::Replied>(call));
}

void MoveRole::carry_out(core::CallId call, const Mover::Discard& discard) {
  tools_.with_copies([discard](auto copies) { return copies.discard(discard.move, discard.volume); },
                     mover_.reply_to<Mover::Replied>(call));
}

void MoveRole::carry_out(core::CallId call, const Mover::Tell& tell) {
  tools_.report(tell.result, mover_.reply_to<Mover::Replied>(call));
}

}  // namespace agent::client
