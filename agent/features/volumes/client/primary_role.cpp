// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/primary_role.h"

#include "agent/client/executor/lease/lease_socket.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "net/secure/keys.h"

namespace agent::client {
namespace {

constexpr const char* kLeasedFile = "leased.json";
// The timeout of a lease request. It is short, so that the lease does not expire during the wait for an
// unreachable server.
constexpr core::Duration kLeaseAnswerTime = std::chrono::seconds(3);

}  // namespace

PrimaryRole::Primary::Output PrimaryRole::OnBootClock::step(const Input& input, core::client::Now now) {
  now.suspended = boot_time() - now.at;
  return Primary::step(input, now);
}

PrimaryRole::PrimaryRole(VolumeTools& tools, NodeDriver& node, core::Duration lease,
                         std::function<bool(const core::model::Allocation&)> may_start,
                         const core::Logger& logger)
    : tools_(tools),
      node_(node),
      gate_([this, may_start = std::move(may_start)](const core::client::TaskId& task) {
        const auto alloc = node_.alloc(task.alloc);
        return !alloc || (storage_.machine().may_start(*alloc) && primary_.machine().may_start(*alloc) &&
                          may_start(*alloc));
      }),
      shutdown_(node.node().id.text),
      log_(logger),
      grower_(tools.loop, {.name = "pool"}),
      primary_(
          tools.loop, [this](Primary::Output& out) { carry_out(out); }, node.node().id,
          net::secure::random_uuid(),
          leased_at_start(tools.load<core::client::standby::LeasedVolumes>(kLeasedFile), *tools.disk), lease),
      storage_(
          tools.loop, [this](Storage::Output& out) { carry_out(out); }, node.node().id,
          pool::has_pool(tools.disk->pool().volumes()), logger) {
  node.copy_source()->serve_standby = [this](const auto& pairing, auto body, auto done) {
    if (const auto begun = answer(pairing, body, done); !begun.ok()) done(begun.error());
  };
  node.follow_allocs(
      [this](const core::AllocId&, const core::client::AllocRunner* changed) { tell_users(changed); });
  primary_.tell(Primary::Wake{});
  tell_users();
  storage_.tell(Storage::Wake{});
}

void PrimaryRole::follow(const core::client::volumes::Orders& orders) {
  primary_.tell(orders);
  tell_users();
  storage_.tell(orders);
}

void PrimaryRole::announce_stop(std::function<void()> done) {
  on_announced_ = std::move(done);
  tell_users();
  primary_.tell(Primary::Stopping{});
}

PrimaryRole::Primary::InUse PrimaryRole::users(const core::client::AllocRunner* changed) const {
  const auto names = primary_.machine().names();
  return {core::client::standby::users_by_volume(names, node_.runners(),
                                                 std::bind_front(&PrimaryRole::is_active, this)),
          changed != nullptr ? core::client::standby::used_by(*changed->alloc(), names)
                             : core::client::volumes::Names()};
}

void PrimaryRole::tell_users(const core::client::AllocRunner* changed) {
  if (primary_.machine().has_volumes()) primary_.tell(users(changed));
}

void PrimaryRole::carry_out(Primary::Output& out) {
  if (out.leases) node_.tell(std::move(*out.leases));
  for (const auto& call : out.calls.started) {
    const auto reply = primary_.reply_to<Primary::Replied>(call.id);
    if (const auto* save = std::get_if<Primary::Save>(&call.request))
      tools_.save(kLeasedFile, save->volumes, reply);
    else if (const auto* report = std::get_if<core::model::StandbyReport>(&call.request))
      tools_.report(*report, reply);
    else
      tools_.fetch<core::model::NodeOrders>(core::server::FetchOrders{}, reply, kLeaseAnswerTime);
  }
  for (auto& restart : out.restarts) node_.tell_soon(std::move(restart));
  if (out.wants_users) primary_.tell_soon(users());
  shutdown_.set_wanted(!primary_.machine().names().empty());
  // Steps come with each ping of a standby, and else with each request for a lease.
  if (shutdown_.take_request()) {
    LOG(log_, info, "the machine shuts down: handing volumes over to their standbys");
    primary_.tell_soon(Primary::ShuttingDown{});
  }
  if (out.handed_over) shutdown_.release();
  if (out.wants_users) gate_.look();
  if (out.may_stop && on_announced_) std::exchange(on_announced_, nullptr)();
}

void PrimaryRole::carry_out(Storage::Output& out) {
  for (auto& restart : out.restarts) node_.tell_soon(std::move(restart));
  for (const auto& call : out.calls.started) start(call.id, call.request);
  gate_.look();
}

void PrimaryRole::start(core::CallId call, const Storage::Request& request) {
  auto reply = storage_.reply_to<Storage::Replied>(call);
  const auto on_disk = [&](auto job) {
    tools_.worker.submit([disk = tools_.disk, job] { return job(*disk); }, reply);
  };
  std::visit(
      core::Overloaded{
          [&](const Storage::Look& look) {
            on_disk([look](VolumeDisk& disk) {
              return core::client::standby::find_outside(disk, disk.pool(), look.members);
            });
          },
          [&](const core::client::standby::CopyIn& part) {
            on_disk([part](VolumeDisk& disk) { return disk.pool().copy_in(part); });
          },
          [&](const Storage::FindUsers& find) {
            reply(core::Result<Storage::Users>(core::client::standby::find_users(
                find.volumes, node_.runners(), std::bind_front(&PrimaryRole::is_active, this))));
          },
          [&](const Storage::Switch& asked) {
            on_disk([asked, now = tools_.loop.wall()](VolumeDisk& disk) {
              return core::client::standby::switch_in(disk, disk.pool(), asked.members, asked.volume, now);
            });
          },
          [&](const Storage::Tidy& kept) {
            on_disk([kept](VolumeDisk& disk) { return disk.pool().tidy(kept.volumes, kept.pairings); });
          },
          [&](const Storage::Grow&) {
            grower_.submit([volumes = tools_.disk->pool().volumes()] { return pool::grow_pool(volumes); },
                           reply);
          }},
      request);
}

// Takes `done` only if it succeeds.
core::Status PrimaryRole::answer(const std::string& pairing, core::ByteView body,
                                 net::uv::Done<core::Bytes>& done) {
  TRY(const auto request, core::from_json<StandbyRequest>(body));
  if (request.verb == StandbyVerb::ping) {
    if (request.extends) primary_.tell(Primary::Extended{pairing, *request.extends});
    if (request.copied) primary_.tell(Primary::Copied{pairing, *request.copied});
    TRY(const auto stamp, primary_.machine().stamp_for(pairing, boot_time()));
    return done(core::to_json(stamp)), core::ok_status();
  }
  core::client::standby::Members members;
  if (request.verb == StandbyVerb::begin) {
    TRY(storage_.machine().fault_of(pairing));
    TRY(members, primary_.machine().source_of(pairing));
  }
  tools_.worker.submit(
      [disk = tools_.disk, pairing, request, members]() -> core::Result<core::Bytes> {
        if (request.verb == StandbyVerb::read) {
          TRY(const auto data, disk->pool().send(pairing, request.snapshot, request.offset));
          return data ? core::Bytes(kMoreOfStream) + *data : core::Bytes(kEndOfStream);
        }
        TRY(core::client::standby::check_snapshot(*disk, disk->pool(), members, request.move,
                                                  request.resting));
        TRY(const auto snapshot, disk->pool().begin_sending(pairing, members, request.snapshot));
        return core::to_json(snapshot);
      },
      std::move(done));
  return core::ok_status();
}

}  // namespace agent::client
