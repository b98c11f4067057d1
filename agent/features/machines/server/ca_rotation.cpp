// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/server/ca_rotation.h"

#include <utility>

#include "agent/server/cluster/server_tags.h"
#include "agent/server/keys/pem_file.h"
#include "core/base/assert.h"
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

void CaRotation::submit(core::server::Command command, Finished done) {
  deps_.forwarder.submit(
      std::move(command),
      lifetime_.guard([done = std::move(done)](const core::Result<core::server::Answer>& answer) mutable {
        done(answer.ok() ? core::ok_status() : answer.error());
      }));
}

void CaRotation::status(Report done) {
  deps_.authority.current([done = std::move(done)](const auto& state) mutable {
    state.ok() ? done(core::server::ca_rotation_status(**state)) : done(state.error());
  });
}

void CaRotation::cancel(Report done) {
  submit(core::server::CancelCaRotation{},
         [this, done = std::move(done)](const core::Status& cancelled) mutable {
           cancelled.ok() ? status(std::move(done)) : done(cancelled.error());
         });
}

// The key is on disk before the log names its certificate.
core::Result<core::server::RotateCa> CaRotation::prepare_rotation(const core::model::StateView& view,
                                                                  bool force) {
  core::server::RotationRequest request{deps_.authority.signs(), tls_.auto_renew, "", ""};
  if (request.signs) {
    TRY(const auto present, net::tls::read_certificate(deps_.authority.certificate()));
    request.present = present.pem;
  }
  deps_.gossip.members().for_each([&](const core::gossip::Member& member) {
    if (const auto server = server_in(member); server && server->region != region_)
      request.other_region = server->region;
  });
  TRY(const auto needed, core::server::needs_new_authority(view, request));
  if (!needed) return core::server::RotateCa{request.present, "", force};
  TRY(const auto made, net::tls::make_authority({.name = "", .days = net::tls::kAuthorityDays}));
  TRY(add_key(made.key));
  return core::server::RotateCa{request.present, made.certificate, force};
}

void CaRotation::begin(bool force, Report done) {
  deps_.authority.current(lifetime_.guard([this, force, done = std::move(done)](const auto& state) mutable {
    const auto command = state.ok() ? prepare_rotation(**state, force) : state.error();
    if (!command.ok()) return done(command.error());
    submit(*command, [this, next = command->next, done = std::move(done)](const core::Status& begun) mutable {
      if (begun.ok()) return status(std::move(done));
      // Delete the new key only if the command was rejected. After any other error the command may still be
      // in the log.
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
  if (auto local = read(); core::server::answers_locally(ask, local)) return done(std::move(local));
  Finished confirm = [this, read, done = std::move(done)](const core::Status& reported) mutable {
    if (!reported.ok()) return done(reported.error());
    deps_.authority.current(lifetime_.guard([read, done = std::move(done)](const auto& state) mutable {
      state.ok() ? done(read()) : done(state.error());
    }));
  };
  ask.completed == 0 ? confirm(core::Unit{})
                     : submit(core::server::CompleteCaStep{member, ask.completed}, std::move(confirm));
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
  if (const auto allowed = core::server::check_key_recipient(*deps_.driver.view(), asker); !allowed.ok())
    return inbound.reply.fail(allowed.error());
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

void CaRotation::fetch_key(const std::string& authority, std::size_t failures, Finished done) {
  if (key_of(authority).ok()) return done(core::Unit{});
  const core::Error missing{core::Errc::unavailable,
                            "no server has given the new CA's key yet. If the server that made it is lost, "
                            "run `nomad cluster rotate-ca -cancel`"};
  const auto servers = deps_.wire.others();
  if (servers.empty()) return done(missing);
  deps_.peers.request(
      {servers[failures % servers.size()]}, core::server::kFetchAuthorityKey, authority,
      {.timeout = kAuthorityKeyWithin},
      lifetime_.guard([=, this, done = std::move(done)](const core::Result<core::Bytes>& answer) mutable {
        const auto key = answer.ok() ? net::tls::key_for(authority, *answer) : answer.error();
        done(key.ok() ? add_key(*key) : missing);
      }));
}

void CaRotation::keep_only(const net::secure::Key& gossip_key, Finished done) {
  for (const auto& other : deps_.gossip_keys->keys().keys())
    if (!(other == gossip_key))
      return deps_.gossip_keys->change(
          core::server::KeyringOp::remove, other,
          lifetime_.guard([=, this, done = std::move(done)](const core::Status& removed) mutable {
            removed.ok() ? keep_only(gossip_key, std::move(done)) : done(removed);
          }));
  done(core::Unit{});
}

void CaRotation::adopt(const core::server::CertificateRenewal::Adopt& adopt, Finished done) {
  using core::server::KeyringOp;
  using Step = core::server::AdoptionStep;
  if (adopt.step == Step::load_authority) return done(use_files());
  if (adopt.step == Step::fetch_key)
    return fetch_key(adopt.standing.new_authority, adopt.failures, std::move(done));
  const auto key = key_of(adopt.standing.new_authority);
  if (!key.ok()) return done(key.error());
  const auto gossip_key = key_derived_from(*key, "gossip key");
  auto* const ring = deps_.gossip_keys;
  switch (adopt.step) {
    case Step::install_gossip_key:
      return ring == nullptr ? done(core::Unit{})
                             : ring->change(KeyringOp::install, gossip_key, std::move(done));
    case Step::use_gossip_key:
      return ring == nullptr ? done(core::Unit{}) : ring->change(KeyringOp::use, gossip_key, std::move(done));
    case Step::drop_old_gossip_keys:
      return ring == nullptr ? done(core::Unit{}) : keep_only(gossip_key, std::move(done));
    case Step::use_wrapping_key:
      return deps_.wrapping.use(key_derived_from(*key, "wrapping key"), std::move(done));
    case Step::drop_old_ca_key:
      return done(replace_pem(tls_.ca_key_file, *key));
    case Step::seal_kit:
      return deps_.backups.seal_keys(std::move(done));
    case Step::replace_root_key:
      return submit(core::server::AddRootKey{.key = {.key = {}, .only_first = false, .rekey = true}},
                    std::move(done));
    // A failed backup is recorded in the state, where `cluster rotate-ca` finds it. A backup that was already
    // in progress has the old keys, and gives an error.
    case Step::back_up:
      return deps_.backups.save([done = std::move(done)](const auto& saved) mutable {
        done(saved.ok() || saved.error().code == core::Errc::unsupported ? core::ok_status() : saved.error());
      });
    case Step::fetch_key:
    case Step::trust:
    case Step::load_authority:
      break;
  }
  UNREACHABLE();
}

}  // namespace agent::server
