// SPDX-License-Identifier: MPL-2.0
#include "agent/server/enrollment/ca_rotation.h"

#include <utility>

#include "agent/server/cluster/server_tags.h"
#include "agent/server/keys/pem_file.h"
#include "core/base/digests/digest.h"
#include "core/base/text/base64.h"
#include "core/server/rpc/methods.h"
#include "net/tls/member_certificate.h"

namespace agent::server {
namespace {

constexpr core::Duration kAuthorityKeyWithin = std::chrono::seconds(3);

net::secure::Key key_derived_from(const std::string& authority_key, const std::string& purpose) {
  return *net::secure::parse_key(core::to_base64(core::sha256(purpose + "\n" + authority_key)));
}

}  // namespace

void CaRotation::submit(core::server::Command command, const Finished& done) {
  deps_.forwarder.submit(std::move(command),
                         lifetime_.guard([done](const core::Result<core::server::Answer>& answer) {
                           done(answer.ok() ? core::ok_status() : answer.error());
                         }));
}

void CaRotation::run(std::deque<Task> tasks, const Finished& done) {
  if (tasks.empty()) return done(core::Unit{});
  const auto first = std::move(tasks.front());
  tasks.pop_front();
  first(lifetime_.guard(
      [this, tasks, done](const core::Status& status) { status.ok() ? run(tasks, done) : done(status); }));
}

void CaRotation::status(Report done) {
  deps_.authority.current([done = std::move(done)](const auto& state) {
    state.ok() ? done(core::server::ca_rotation_status(**state)) : done(state.error());
  });
}

void CaRotation::cancel(Report done) {
  submit(core::server::CancelCaRotation{}, [this, done = std::move(done)](const core::Status& cancelled) {
    cancelled.ok() ? status(done) : done(cancelled.error());
  });
}

// The key is on disk before the log names its certificate.
core::Result<core::server::RotateCa> CaRotation::prepare_rotation(const core::model::StateView& view,
                                                                  bool force) {
  if (!deps_.authority.signs() || !tls_.auto_renew)
    return core::invalid("this server cannot replace the CA: that needs tls.ca_key_file and tls.auto_renew");
  TRY(const auto present, net::tls::read_certificate(deps_.authority.certificate()));
  if (core::server::rotates_from(core::server::ca_rotation_of(view), present.pem))
    return core::server::RotateCa{present.pem, "", force};
  std::string other_region;
  deps_.gossip.members().for_each([&](const core::gossip::Member& member) {
    if (const auto server = server_in(member); server && server->region != region_)
      other_region = server->region;
  });
  if (!other_region.empty())
    return core::invalid("the CA cannot be replaced while the cluster is federated with region " +
                         core::quoted(other_region) + ", which would be cut off");
  TRY(const auto made, net::tls::make_authority({.name = "", .days = net::tls::kAuthorityDays}));
  TRY(add_key(made.key));
  return core::server::RotateCa{present.pem, made.certificate, force};
}

void CaRotation::begin(bool force, Report done) {
  deps_.authority.current(lifetime_.guard([this, force, done = std::move(done)](const auto& state) {
    const auto command = state.ok() ? prepare_rotation(**state, force) : state.error();
    if (!command.ok()) return done(command.error());
    submit(*command, [this, next = command->next, done](const core::Status& begun) {
      if (begun.ok()) return status(done);
      // After any other error the command may still be in the log.
      if (const auto key = key_of(next); key.ok() && begun.error().code == core::Errc::rejected)
        if (const auto dropped = drop_key(*key); !dropped.ok())
          LOG(log_, warn, "cannot delete an unused CA key", {"error", dropped.error()});
      done(begun.error());
    });
  }));
}

void CaRotation::standing(const std::string& member, bool own, const core::server::AskStanding& ask,
                          net::uv::Done<core::server::Standing> done) {
  const auto read = [this, member, own] {
    return core::server::standing_of(*deps_.driver.view(), member, own && deps_.driver.leads());
  };
  if (auto local = read(); ask.completed == 0 && local.digest() == ask.known) return done(std::move(local));
  const Finished confirm = [this, read, done](const core::Status& reported) {
    if (!reported.ok()) return done(reported.error());
    deps_.authority.current(lifetime_.guard(
        [read, done](const auto& state) { state.ok() ? done(read()) : done(state.error()); }));
  };
  ask.completed == 0 ? confirm(core::Unit{})
                     : submit(core::server::CompleteCaStep{member, ask.completed}, confirm);
}

void CaRotation::answer_standing(const net::rpc::Inbound& inbound) {
  const auto ask = core::from_json<core::server::AskStanding>(inbound.body);
  if (!ask.ok()) return inbound.reply.fail(ask.error());
  const auto member = core::server::member_in(inbound.peer.names, region_);
  if (member.empty())
    return inbound.reply.fail(
        {core::Errc::unsupported, "the certificate does not come from `nomad cluster join`"});
  standing(member, false, *ask, [reply = inbound.reply](const core::Result<core::server::Standing>& found) {
    found.ok() ? reply.ok(core::to_compact_json(*found)) : reply.fail(found.error());
  });
}

void CaRotation::answer_key(const net::rpc::Inbound& inbound) {
  const auto asker = core::server::member_in(inbound.peer.names, region_);
  const auto members = core::server::members_of(*deps_.driver.view());
  if (std::ranges::none_of(members, [&](const core::server::ClusterMember& member) {
        return member.id == asker && member.role == core::server::MemberRole::server && !member.removed;
      }))
    return inbound.reply.fail({core::Errc::denied, "only a listed server gets the CA's key"});
  const auto key = key_of(std::string(inbound.body));
  key.ok() ? inbound.reply.ok(*key) : inbound.reply.fail(key.error());
}

core::Result<std::string> CaRotation::key_of(const std::string& authority) const {
  TRY(const auto keys, net::tls::read_pem(tls_.ca_key_file));
  return net::tls::key_for(authority, keys);
}

core::Status CaRotation::add_key(const std::string& key) {
  TRY(const auto keys, net::tls::read_pem(tls_.ca_key_file));
  TRY(replace_pem(tls_.ca_key_file, keys + (keys.ends_with('\n') ? "" : "\n") + key));
  return use_files();
}

core::Status CaRotation::drop_key(const std::string& key) {
  TRY(auto keys, net::tls::read_pem(tls_.ca_key_file));
  if (const auto at = keys.find(key); at != std::string::npos) keys.erase(at, key.size());
  TRY(replace_pem(tls_.ca_key_file, keys));
  return use_files();
}

core::Status CaRotation::use_files() {
  net::tls::Certificate own;
  TRY(own.certificate, net::tls::read_pem(tls_.ca_file));
  TRY(own.key, net::tls::read_pem(tls_.ca_key_file));
  return deps_.authority.use(std::move(own));
}

void CaRotation::fetch_key(const std::string& authority, std::vector<net::uv::Address> servers,
                           const Finished& done) {
  if (key_of(authority).ok()) return done(core::Unit{});
  if (servers.empty())
    return done(
        core::Error{core::Errc::unavailable,
                    "no server that answers has the new CA's key. If the server that made it is lost, run "
                    "`nomad cluster rotate-ca -cancel`"});
  const auto asked = servers.back();
  servers.pop_back();
  deps_.peers.request({asked}, core::server::kFetchAuthorityKey, authority, {.timeout = kAuthorityKeyWithin},
                      lifetime_.guard([=, this](const core::Result<core::Bytes>& answer) {
                        const auto key = answer.ok() ? net::tls::key_for(authority, *answer) : answer.error();
                        key.ok() ? done(add_key(*key)) : fetch_key(authority, servers, done);
                      }));
}

// All servers have installed the gossip key before one uses it, and use it before one removes the others.
std::deque<CaRotation::Task> CaRotation::key_changes(const core::server::Standing& standing,
                                                     const std::string& key) {
  using core::server::KeyringOp;
  std::deque<Task> out;
  if (auto* ring = deps_.gossip_keys) {
    const auto change = [&](KeyringOp op, const net::secure::Key& which) {
      out.emplace_back([=](const Finished& next) { ring->change(op, which, next); });
    };
    const auto fresh = key_derived_from(key, "gossip key");
    change(KeyringOp::install, fresh);
    if (standing.new_signs()) change(KeyringOp::use, fresh);
    for (const auto& other : ring->keys().keys())
      if (standing.old_retired() && !(other == fresh)) change(KeyringOp::remove, other);
  }
  if (standing.new_signs())
    out.emplace_back([this, fresh = key_derived_from(key, "wrapping key")](const Finished& next) {
      deps_.wrapping.use(fresh, next);
    });
  return out;
}

// The kit has the new wrapping key before a root key needs it. A failed backup is noted in the state, where
// the command finds it. A backup that was already in progress has the old keys, so the step is repeated.
void CaRotation::seal(const Finished& done) {
  run({[this](const Finished& next) { deps_.backups.seal_keys(next); },
       [this](const Finished& next) {
         submit(core::server::AddRootKey{.key = {.key = {}, .only_first = false, .rekey = true}}, next);
       },
       [this](const Finished& next) {
         deps_.backups.save([next](const auto& saved) {
           next(saved.ok() || saved.error().code == core::Errc::unsupported ? core::ok_status()
                                                                            : saved.error());
         });
       }},
      done);
}

void CaRotation::adopt(const core::server::Standing& standing, Task trust, Finished done) {
  if (standing.phase == core::model::CaPhase::cancelled)
    return run({std::move(trust), [this](const Finished& next) { next(use_files()); }}, done);
  fetch_key(standing.new_authority, deps_.wire.others(), [=, this](const core::Status& fetched) {
    const auto key = fetched.ok() ? key_of(standing.new_authority) : fetched.error();
    if (!key.ok()) return done(key.error());
    auto tasks = key_changes(standing, *key);
    tasks.push_back(trust);
    if (standing.phase == core::model::CaPhase::retire)
      tasks.emplace_back(
          [this, key = *key](const Finished& next) { next(replace_pem(tls_.ca_key_file, key)); });
    tasks.emplace_back([this](const Finished& next) { next(use_files()); });
    if (standing.phase == core::model::CaPhase::seal && standing.awaited)
      tasks.emplace_back([this](const Finished& next) { seal(next); });
    run(std::move(tasks), done);
  });
}

}  // namespace agent::server
