// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/replica_role.h"

namespace agent::client {
namespace {

constexpr const char* kReplicasFile = "replicas.json";
// A snapshot waits until the volumes' dirty pages are written.
constexpr core::Duration kSnapshotAnswerTime = std::chrono::minutes(2),
                         kPingAnswerTime = std::chrono::seconds(3);

core::Result<core::Bytes> answer_of_primary(core::Result<net::http::Response> answer) {
  if (!answer.ok())
    return core::Error{core::Errc::unavailable, "the volume's node: " + answer.error().detail};
  if (answer->status == 200) return core::Bytes(answer->body.text());
  const auto text = answer->body.text().substr(0, core::limits::kVolumeErrorBytesMax);
  return answer->status == 429 ? core::Error{core::Errc::busy, text}
                               : core::Error{core::Errc::io, "the volume's node: " + text};
}

// Without the file no lease is extended, until the servers have given the orders again.
core::client::standby::Replica::Stored stored_replicas(VolumeTools& tools) {
  const auto orders = tools.load<std::vector<core::model::StandbyOrder>>(kReplicasFile);
  return orders.ok() ? with_copies(*orders, tools.disk->pool()) : core::client::standby::Replica::Stored();
}

}  // namespace

ReplicaRole::ReplicaRole(VolumeTools& tools, NodeDriver& node, std::function<void()> on_trashed,
                         const core::Logger& logger)
    : tools_(tools),
      node_(node),
      on_trashed_(std::move(on_trashed)),
      replica_(
          tools.loop, [this](Replica::Output& out) { carry_out(out); }, node.node().id,
          stored_replicas(tools), tools.loop.now(), logger) {
  replica_.tell_soon(Replica::Wake{});
}

bool ReplicaRole::pass(core::CallId call, const core::model::VolumeMove& move,
                       net::uv::Done<core::Unit> done) {
  if (!replica_.machine().serves(move)) return false;
  passes_[call] = std::move(done);
  replica_.tell(Replica::PassAsked{call, move});
  return true;
}

void ReplicaRole::announce_stop(std::function<void()> done) {
  on_announced_ = std::move(done);
  replica_.tell(Replica::Stopping{});
}

// Cancellations come first, so that the data of a cancelled pull is removed before the next pull begins.
void ReplicaRole::carry_out(Replica::Output& out) {
  for (const auto call : out.calls.cancelled) end(call);
  for (const auto& call : out.calls.started)
    if (std::ranges::count(out.calls.cancelled, call.id) == 0) start(call.id, call.request);
  for (const auto& [call, status] : out.passes) passes_.extract(call).mapped()(status);
  if (out.may_stop && on_announced_) std::exchange(on_announced_, nullptr)();
}

// The exchange is destroyed later, since its port may still be executing a callback.
void ReplicaRole::end(core::CallId call) {
  const auto over = exchanges_.extract(call);
  if (!over) return;
  if (over.mapped()->pull)
    tools_.worker.submit([disk = tools_.disk,
                          pairing = over.mapped()->pairing] { return disk->pool().end_receiving(pairing); },
                         [](const core::Status&) {});  // the next pull repeats this cleanup
  tools_.loop.defer([exchange = over.mapped()] {});
}

void ReplicaRole::finish(core::CallId call, core::Result<Response> result) {
  end(call);
  replica_.tell(Replica::Replied{call, std::move(result)});
}

ReplicaRole::Exchange* ReplicaRole::connect(core::CallId call, const Replica::Order& order,
                                            bool through_servers) {
  auto peer = peer_at(order.standby.primary, order.standby.address, order.token, node_.other_agents());
  if (!peer.ok()) return finish(call, peer.error()), nullptr;
  auto& exchange = *(exchanges_[call] = std::make_shared<Exchange>());
  exchange.call = call;
  exchange.pairing = order.standby.pairing;
  exchange.port.emplace(tools_.loop, tools_.link, std::move(*peer), through_servers);
  return &exchange;
}

// `then` gets the exchange and a value, unless the call was cancelled. An error of either ends the call.
template <class Then>
auto ReplicaRole::continuing(core::CallId call, Then then) {
  return lifetime_.guard([this, call, then](auto result) {
    if (!exchanges_.contains(call)) return;
    const auto went =
        result.ok() ? then(*exchanges_.at(call), std::move(*result)) : core::Status(result.error());
    if (!went.ok()) finish(call, went.error());
  });
}

template <class Then>
void ReplicaRole::ask(Exchange& exchange, const StandbyRequest& request, Then then) {
  net::http::Outgoing out;
  out.method = net::http::Method::put;
  out.target = std::string(copy::kCopyPath) + exchange.pairing + copy::kStandbySuffix;
  out.body = core::to_compact_json(request);
  out.timeout = request.verb == StandbyVerb::ping ? kPingAnswerTime : kSnapshotAnswerTime;
  exchange.port->send(std::move(out), [next = continuing(exchange.call, then)](
                                          core::Result<net::http::Response> answer) mutable {
    next(answer_of_primary(std::move(answer)));
  });
}

template <class Job, class Then>
void ReplicaRole::on_pool(const Exchange& exchange, Job job, Then then) {
  tools_.worker.submit(
      [disk = tools_.disk, pairing = exchange.pairing, job = std::move(job)] { return job(*disk, pairing); },
      continuing(exchange.call, then));
}

void ReplicaRole::start(core::CallId call, const Replica::Request& request) {
  auto reply = replica_.reply_to<Replica::Replied>(call);
  const auto trashed =
      lifetime_.guard([this, reply](auto result) mutable { reply(std::move(result)), on_trashed_(); });
  const auto disk = tools_.disk;
  const auto now = tools_.loop.wall();
  const auto pinged = [this](Exchange& exchange, const core::Bytes& answer) -> core::Status {
    TRY(const auto stamp, core::from_json<core::client::standby::Stamp>(answer));
    return finish(exchange.call, Response(stamp)), core::ok_status();
  };
  std::visit(core::Overloaded{
                 [&](const Replica::Save& save) { tools_.save(kReplicasFile, save.orders, reply); },
                 [&](const Replica::Ping& ping) {
                   if (auto* exchange = connect(call, ping.order, ping.through_servers))
                     ask(*exchange, {.extends = ping.extends, .copied = ping.copied}, pinged);
                 },
                 [&](const Replica::Pull& pull) {
                   if (auto* exchange = connect(call, pull.order, pull.through_servers))
                     exchange->pull = pull, begin_pull(*exchange);
                 },
                 [&](const Replica::Promote& asked) {
                   tools_.worker.submit([=] { return promote(disk->pool(), asked.order, now); }, trashed);
                 },
                 [&](const Replica::Drop& asked) {
                   tools_.worker.submit([=] { return drop(disk->pool(), asked.order, asked.keep, now); },
                                        trashed);
                 },
                 [&](const core::model::StandbyReport& report) { tools_.report(report, reply); }},
             request);
}

void ReplicaRole::begin_pull(Exchange& first) {
  const auto prepare = [](VolumeDisk& disk, const std::string& pairing) -> core::Result<std::string> {
    TRY(disk.pool().begin_receiving(pairing));
    const auto last = disk.pool().received(pairing);
    return last.ok() ? last->name : "";
  };
  const auto taken = [this](Exchange& exchange, const core::Bytes& answer) -> core::Status {
    const auto asked_at = exchange.snapshot.time;
    TRY(exchange.snapshot, core::from_json<pool::Snapshot>(answer));
    exchange.snapshot.time = asked_at;
    return read_next(exchange), core::ok_status();
  };
  on_pool(first, prepare, [this, taken](Exchange& exchange, const std::string& parent) {
    StandbyRequest request{.verb = StandbyVerb::begin, .snapshot = exchange.pull->whole ? "" : parent};
    if (const auto& move = exchange.pull->move) {
      request.move = move->id;
      for (const auto& volume : move->volumes) request.resting.push_back(volume.id);
    }
    exchange.snapshot.time = {tools_.loop.wall()};
    return ask(exchange, request, taken), core::ok_status();
  });
}

void ReplicaRole::read_next(Exchange& reading) {
  const auto written = [this](Exchange& exchange, core::Unit) {
    return read_next(exchange), core::ok_status();
  };
  ask(reading, {.verb = StandbyVerb::read, .snapshot = reading.snapshot.name, .offset = reading.offset},
      [this, written](Exchange& exchange, core::Bytes data) -> core::Status {
        if (data == kEndOfStream) return finish_pull(exchange), core::ok_status();
        if (!data.starts_with(kMoreOfStream))
          return core::Error{core::Errc::corrupt, "the volume's node has sent no stream"};
        exchange.offset += data.size() - kMoreOfStream.size();
        on_pool(
            exchange,
            [chunk = std::move(data)](VolumeDisk& disk, const std::string& pairing) {
              return disk.pool().receive(pairing, std::string_view(chunk).substr(kMoreOfStream.size()));
            },
            written);
        return core::ok_status();
      });
}

void ReplicaRole::finish_pull(Exchange& whole) {
  const auto store = [snapshot = whole.snapshot, pull = *whole.pull, now = tools_.loop.wall()](
                         VolumeDisk& disk,
                         const std::string& pairing) -> core::Result<core::client::standby::Copy> {
    TRY(disk.pool().finish_receiving(pairing, snapshot));
    if (pull.move) TRY(fill_target(disk, disk.pool(), pull.order, *pull.move, now));
    return disk.pool().copy_of(pairing);
  };
  on_pool(whole, store, [this](Exchange& exchange, const core::client::standby::Copy& copy) {
    return finish(exchange.call, Response(copy)), core::ok_status();
  });
}

}  // namespace agent::client
