// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/link.h"

#include <algorithm>
#include <utility>

#include "core/features/machines/membership/member_commands.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/model/node/instance.h"
#include "core/model/stored_record.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/nodes/identity.h"
#include "core/server/rpc/rpc_rights.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace cc = core::client;
namespace cs = core::server;
using core::Errc;
using core::Error;

constexpr core::Duration kLatency = 10ms, kHeartbeatTimeout = 3s, kRequestTimeout = 10s, kKeepAlive = 1s;
constexpr core::Duration kWatchAgain = 10min;
constexpr core::Duration kTtlLeast = 5s;  // tests/sim/server/node.cpp

bool reaches(const Machine& machine, const Node& server) {
  return !machine.cut_off && !machine.cut_from.contains(server.name());
}

bool shakes_hands(const Machine& machine, const Node& server) {
  if (!server.alive() || !reaches(machine, server)) return false;
  const auto &own = machine.certificate, &theirs = machine.fleet.authority.of(server);
  return own.accepts(theirs, server.wall()) && theirs.accepts(own, server.wall());
}

bool is_revoked(const Machine& machine, const Node& server) {
  const auto record = server.server().view()->record(core::model::member_key(machine.certificate.member.id));
  return record && core::model::contents_of<core::model::ClusterMember>(*record)->removed;
}

bool connects(const Machine& machine, const Node& server) {
  return shakes_hands(machine, server) && !is_revoked(machine, server);
}

cs::Witnessed witnessed_of(const Machine& machine) {
  return {{machine.certificate.member.id, machine.certificate.member.role}};
}

// What the server finds when it calls the machine that holds the node.
cs::Holder call_holder(const Fleet& fleet, const core::model::Node& stored) {
  for (const auto* machines : {&fleet.machines, &fleet.clones})
    for (const auto& machine : *machines)
      if (core::model::instance_of(machine->node) == core::model::instance_of(stored) && machine->answers())
        return cs::Holder::answers;
  return cs::Holder::silent;
}

// As agent/server/csi_service, but the client asks again instead of waiting for the controller.
core::Result<cs::ClaimedCsiVolume> claimed_in(const Link::View& view, const core::AllocId& alloc) {
  const auto volume = core::model::find_csi_volume(view, "default", kVolume);
  if (!volume || !volume->claims.contains(alloc)) return Error{Errc::unavailable, "the volume was released"};
  cs::ClaimedCsiVolume out{*volume, volume->claims.at(alloc), {}};
  if (out.claim.state != core::model::CsiClaimState::taken)
    return Error{Errc::unavailable, "the volume is not attached yet"};
  out.volume.claims.clear();
  return out;
}

}  // namespace

// The server's side of a watch. It ends when the link drops it.
struct Link::Stream : std::enable_shared_from_this<Stream> {
  Stream(Machine& of, Node& on, std::function<void(cs::Assignment)> to)
      : machine(of),
        server(on),
        life(on.life()),
        items({.node = of.node.id, .secret_id = of.node.secret_id, .additions = true}),
        deliver(std::move(to)) {}

  bool broken() { return cut = cut || server.life() != life || !connects(machine, server); }

  void look_soon() {
    machine.fleet.world.after(kLatency, [weak = weak_from_this()] {
      if (const auto self = weak.lock(); self && !self->broken())
        self->server.when_awake([weak] {
          if (const auto awake = weak.lock()) awake->look();
        });
    });
  }

  void look() {
    const auto view = server.server().view();
    if (!std::exchange(begun, true)) cut = !cs::check_node(*view, items.node(), machine.node.secret_id).ok();
    if (broken()) return;
    if (const auto node = view->node(items.node()))
      if (const auto holds = core::model::check_instance(*node, instance); !holds.ok()) {
        why = holds.error();
        cut = true;
        return;
      }
    if (auto item = items.next(*view, cs::orders_for(*view, items.node()).stamp)) deliver(std::move(*item));
    server.watch({cs::Topic::assignment, items.node().text},
                 items.waiting() ? cs::AssignmentStream::kWaitsPoll : kWatchAgain, [weak = weak_from_this()] {
                   if (const auto self = weak.lock()) self->look_soon();
                 });
  }

  Machine& machine;
  Node& server;
  std::uint64_t life;
  cs::AssignmentStream items;
  std::function<void(cs::Assignment)> deliver;
  std::string instance = core::model::instance_of(machine.node);
  bool begun = false, cut = false;
  Error why{Errc::unavailable, "the connection broke"};
};

Link::Link(Machine& machine, AgentProcess& process, Tell tell)
    : machine_(machine), process_(process), tell_(std::move(tell)) {
  keep_alive();
}

void Link::keep_alive() {
  process_.in(kKeepAlive, [this] { keep_alive(); });
  if (!stream_ || !stream_->broken()) return;
  tell_(cc::WatchEnded{std::exchange(stream_, nullptr)->why});
}

Node* Link::choose_server() {
  if (server_ != nullptr && connects(machine_, *server_)) return server_;
  std::vector<Node*> others;
  for (const auto& server : machine_.fleet.cluster.nodes()) {
    if (!shakes_hands(machine_, *server)) continue;
    if (is_revoked(machine_, *server))
      process_.soon([this] { tell_(cc::MachineRemoved{}); });
    else
      others.push_back(server.get());
  }
  return server_ = others.empty() ? nullptr : others[process_.rng().below(others.size())];
}

// The request is on its way also if the agent ends meanwhile.
void Link::call(core::Duration timeout, Serve serve, Done<Said> done) {
  const Done<Said> end =
      [this, waiting = std::make_shared<Done<Said>>(std::move(done))](const core::Result<Said>& said) {
        const auto first = std::exchange(*waiting, nullptr);
        if (!first) return;
        if (!said.ok() && (said.error().code == Errc::timeout || said.error().code == Errc::no_leader))
          server_ = nullptr;
        first(said);
      };
  auto* const server = choose_server();
  if (server == nullptr)
    return process_.soon([end] { end(Error{Errc::unavailable, "no server is reachable"}); });
  process_.in(timeout, [end] { end(Error{Errc::timeout, "no answer in time"}); });
  const Done<Answer> reply = [&machine = machine_, server, end,
                              inbox = process_.inbox()](const core::Result<Answer>& answer) {
    if (!reaches(machine, *server)) return;
    auto said =
        answer.ok() ? core::Result<Said>(Said{*answer, server->server().view(), server}) : answer.error();
    if (said.ok()) said->answer.cluster_id = server->machine().cluster_id();
    machine.fleet.world.after(kLatency, [inbox, end, said] { inbox([end, said] { end(said); }); });
  };
  machine_.fleet.world.after(process_.rng().jitter(kLatency), [server, serve = std::move(serve), reply] {
    if (server->alive()) server->when_awake([=] { serve(*server, reply); }, "clients");
  });
}

void Link::serve(Serve serve, Done<const Node*> done) {
  if (duplicate_) return process_.soon([done, error = *duplicate_] { done(error); });
  call(kRequestTimeout, std::move(serve),
       [done](const core::Result<Said>& said) { said.ok() ? done(said->server) : done(said.error()); });
}

void Link::command(Command command, Done<Answer> done) {
  if (duplicate_) return process_.soon([done, error = *duplicate_] { done(error); });
  call(
      kRequestTimeout, [command](Node& server, const Done<Answer>& reply) { server.submit(command, reply); },
      [done](const core::Result<Said>& said) { said.ok() ? done(said->answer) : done(said.error()); });
}

void Link::read(Done<std::shared_ptr<const View>> done) {
  if (duplicate_) return process_.soon([done, error = *duplicate_] { done(error); });
  call(
      kRequestTimeout,
      [id = machine_.node.id, secret = machine_.node.secret_id](Node& server, const Done<Answer>& reply) {
        const auto known = cs::check_node(*server.server().view(), id, secret);
        known.ok() ? reply(Answer{}) : reply(known.error());
      },
      [done](const core::Result<Said>& said) { said.ok() ? done(said->view) : done(said.error()); });
}

void Link::read_current(Done<std::shared_ptr<const View>> done) {
  if (duplicate_) return process_.soon([done, error = *duplicate_] { done(error); });
  call(
      kRequestTimeout, [](Node& server, const Done<Answer>& reply) { server.barrier(reply); },
      [this, done](const core::Result<Said>& said) {
        const auto& node = machine_.node;
        const auto known = said.ok() ? cs::check_node(*said->view, node.id, node.secret_id) : said.error();
        known.ok() ? done(said->view) : done(known.error());
      });
}

void Link::claim(const core::AllocId& alloc, Done<cs::ClaimedCsiVolume> done) {
  command(cs::ClaimCsiVolume{machine_.node.id, machine_.node.secret_id, alloc, kVolume},
          [=, this](const core::Result<Answer>& taken) {
            if (!taken.ok()) return done(taken.error());
            call(
                kRequestTimeout, [](Node& server, const Done<Answer>& reply) { server.barrier(reply); },
                [=](const core::Result<Said>& said) {
                  said.ok() ? done(claimed_in(*said->view, alloc)) : done(said.error());
                });
          });
}

void Link::send(const cc::Request& request) {
  std::visit([this](const auto& one) { on(one); }, request);
}

// A server that has reached a leader gets the watch, too.
void Link::report_life(Serve serve, Done<Answer> done) {
  // If only the answer is lost, the leader has set a new time to live, which may be shorter.
  auto& last = machine_.last_beat;
  if (last.ttl > kTtlLeast) last.ttl = std::min(last.ttl, machine_.fleet.world.now() - last.sent + kTtlLeast);
  call(kHeartbeatTimeout, std::move(serve),
       [this, done, sent = machine_.fleet.world.now()](const core::Result<Said>& said) {
         if (!said.ok()) return done(said.error());
         machine_.last_beat = {sent, machine_.fleet.world.now(), said->answer.heartbeat_ttl};
         if (stream_ && server_ != nullptr && &stream_->server != server_) on(cc::Watch{});
         done(said->answer);
       });
}

void Link::on(const cc::Register& request) {
  const auto serve = [&machine = machine_,
                      asked = cs::RegisterNode{machine_.node, request.was_duplicate, witnessed_of(machine_)}](
                         Node& server, const Done<Answer>& reply) {
    auto command = asked;
    const auto view = server.server().view();
    if (cs::must_ask_holder(command, *view))
      command.witnessed.holder = call_holder(machine.fleet, *view->node(command.node.id));
    if (machine.origin && command.witnessed.holder == cs::Holder::silent) machine.origin->was_silent = true;
    server.submit(std::move(command), reply);
  };
  report_life(serve, [this](const core::Result<Answer>& answer) {
    if (answer.ok()) duplicate_.reset();
    if (!answer.ok() && answer.error().code == Errc::in_use) duplicate_ = answer.error();
    if (!answer.ok()) return tell_(cc::RegisterFailed{answer.error()});
    tell_(cc::Registered{answer->heartbeat_ttl, answer->cluster_id});
  });
}

void Link::on(const cc::Heartbeat& request) {
  cs::UpdateNodeStatus command{machine_.node.id, machine_.node.secret_id};
  command.instance = core::model::instance_of(machine_.node);
  command.witnessed = witnessed_of(machine_);
  command.settled = request.settled;
  report_life([command](Node& server, const Done<Answer>& reply) { server.submit(command, reply); },
              [this](const core::Result<Answer>& answer) {
                if (!answer.ok()) return tell_(cc::HeartbeatFailed{answer.error()});
                tell_(cc::HeartbeatAnswered{answer->heartbeat_ttl});
              });
}

void Link::on(const cc::Watch&) {
  stream_.reset();
  auto* const server = choose_server();
  if (server == nullptr)
    return process_.soon([this] { tell_(cc::WatchEnded{{Errc::unavailable, "no server is reachable"}}); });
  stream_ = std::make_shared<Stream>(machine_, *server, [this](cs::Assignment item) {
    process_.in(kLatency, [this, item = std::move(item), of = std::weak_ptr(stream_)] {
      if (!of.expired()) on_item(item);
    });
  });
  stream_->look_soon();
}

void Link::on_item(cs::Assignment item) {
  cs::complete(item, whole_);
  on_stamp(item.host_volumes);
  if (epoch_ && item.epoch > *epoch_) tell_(cc::NodeChanged{});
  epoch_ = std::max(epoch_.value_or(item.epoch), item.epoch);
  cc::Assigned assigned{item.index, std::move(item.allocs), std::move(item.waits)};
  assigned.kept = std::move(item.kept);
  assigned.epoch = item.epoch;
  tell_(assigned);
}

void Link::on(const cc::Fetch& fetch) {
  const cs::FetchAllocs asked{machine_.node.id, machine_.node.secret_id, fetch.allocs, true};
  read([this, asked](const core::Result<std::shared_ptr<const View>>& view) {
    view.ok() ? tell_(cc::Fetched{cs::allocs_to_send(asked, **view)}) : tell_(cc::FetchFailed{view.error()});
  });
}

void Link::on(const cc::Report& report) {
  command(cs::UpdateAllocs{machine_.node.id, machine_.node.secret_id, report.updates},
          [this, report](const core::Result<Answer>& answer) {
            for (const auto& update : report.updates)
              machine_.fleet.world.say(machine_.name + " reports " + update.id.text.substr(0, 8) + " as " +
                                       std::string(core::to_word(update.client_status)) +
                                       (answer.ok() ? "" : " in vain: " + answer.error().detail));
            answer.ok() ? tell_(cc::ReportAccepted{}) : tell_(cc::ReportFailed{answer.error()});
          });
}

}  // namespace sim::fleet
