// SPDX-License-Identifier: MPL-2.0
#include "agent/server/work_queue.h"

#include <utility>

namespace agent::server {

WorkQueue::WorkQueue(net::uv::Loop& loop, std::function<void(core::server::Load)> on_load)
    : loop_(loop),
      next_turn_(loop, [this] { begin_turn(); }),
      watch_(loop, [this, tell = std::move(on_load)](core::Duration length) {
        if (after_turn_) after_turn_();
        if (auto load = meter_.end_turn(length, loop_.now())) tell(std::move(*load));
      }) {}

template <class Work>
bool WorkQueue::run_at_once(Lane lane, const Work& work) {
  const auto now = loop_.now();
  next_turn_.schedule();
  if (!backlog_.may_run_at_once(lane, now)) return false;
  const auto before = meter_.switch_to(activity_of(lane), now);
  work();
  meter_.switch_to(before, loop_.now());
  return true;
}

void WorkQueue::admit(Lane lane, core::server::Backlog::Work work, core::server::CallerId caller) {
  if (!run_at_once(lane, [&] { work(core::ok_status()); }))
    backlog_.add(lane, std::move(work), loop_.now(), caller);
}

net::rpc::Dispatcher::OnRequest WorkQueue::queued(net::rpc::Dispatcher::OnRequest handler) {
  return [this, handler = std::move(handler)](const net::rpc::Inbound& inbound) {
    const auto lane = core::server::lane_of_method(inbound.method, false);
    if (!lane) return handler(inbound);
    if (run_at_once(*lane, [&] { handler(inbound); })) return;
    auto work = [handler, method = inbound.method, body = core::Bytes(inbound.body),
                 timeout = inbound.timeout, peer = inbound.peer,
                 reply = inbound.reply](const core::Status& admitted) {
      if (!admitted.ok()) return reply.fail(admitted.error());
      if (!reply.cancelled()) handler({method, body, timeout, peer, reply});
    };
    backlog_.add(*lane, std::move(work), loop_.now());
  };
}

std::shared_ptr<void> WorkQueue::occupy(std::uint16_t method) {
  const auto lane = core::server::lane_of_method(method, false);
  if (!lane || !core::server::Backlog::has_window(*lane)) return nullptr;
  backlog_.on_sent(*lane);
  return {this, lifetime_.guard([this, lane = *lane](WorkQueue*) {
            backlog_.on_answered(lane);
            next_turn_.schedule();
          })};
}

void WorkQueue::begin_turn() {
  backlog_.begin_turn();
  auto now = loop_.now();
  for (; const auto taken = backlog_.take(now); now = loop_.now()) {
    meter_.on_taken(*taken);
    meter_.switch_to(activity_of(taken->lane), now);
    taken->work(taken->admitted);
  }
  meter_.switch_to(core::server::Activity::io, now);
  if (backlog_.needs_turn()) next_turn_.schedule();
}

void WorkQueue::record(const Meters& meters) {
  const auto totals = meter_.take_totals();
  meters.loop_turn.add(totals.longest_turn);
  meters.loop_wait.add(totals.longest_wait);
  meters.loop_refused.add(static_cast<double>(totals.refused));
  for (std::size_t i = 0; i < totals.busy.size(); ++i)
    meters.loop_busy[i].add(std::chrono::duration<double, std::milli>(totals.busy[i]).count());
}

}  // namespace agent::server
