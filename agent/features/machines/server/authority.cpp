// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/server/authority.h"

#include <utility>

#include "agent/config/backups.h"
#include "agent/server/cluster/server_tags.h"
#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/features/machines/membership/member_commands.h"
#include "core/features/network/model/cluster_network.h"
#include "core/model/stored_record.h"
#include "net/secure/keys.h"
#include "net/tls/member_certificate.h"

namespace agent::server {
namespace {

using core::server::ClusterMember;
using core::server::MemberRole;
using CurrentState = std::shared_ptr<const core::model::StateView>;

const core::Error kNoAuthority{core::Errc::unsupported,
                               "this server cannot issue certificates: tls.ca_key_file is not set"};

}  // namespace

Authority::Authority(Dependencies deps, const config::Config& config, core::Logger logger)
    : deps_(deps),
      region_(config.region),
      address_(config.advertise.http),
      life_(config.tls.certificate_ttl.count() > 0 ? config.tls.certificate_ttl
                                                   : net::tls::kMemberCertificateLife),
      backups_(config::backup_plan(config)),
      log_(std::move(logger)) {}

core::Result<std::unique_ptr<Authority>> Authority::open(Dependencies deps, const config::Config& config,
                                                         core::Logger logger) {
  std::unique_ptr<Authority> out(new Authority(deps, config, std::move(logger)));
  if (config.tls.ca_key_file.empty()) return out;
  net::tls::Certificate own;
  TRY(own.certificate, net::tls::read_pem(config.tls.ca_file));
  TRY(own.key, net::tls::read_pem(config.tls.ca_key_file));
  if (const auto used = out->use(std::move(own)); !used.ok())
    return core::within("tls.ca_key_file", used.error());
  return out;
}

core::Status Authority::use(net::tls::Certificate own) {
  TRY(net::tls::make_certificate({.name = "trial", .names = {"trial.nomad"}}, own));
  TRY(const auto facts, net::tls::read_certificate(own.certificate));
  own_ = std::move(own);
  fingerprint_ = facts.fingerprint;
  return core::ok_status();
}

core::server::ServerSecrets Authority::secrets() const {
  core::server::ServerSecrets out{.authority_key = own_.key, .gossip_keys = {}, .backups = backups_};
  if (const auto* keyring = deps_.gossip.keys())
    for (const auto& key : keyring->keys()) out.gossip_keys.push_back(format_key(key));
  return out;
}

bool Authority::knows(const std::string& member) const {
  const auto record = deps_.driver.view()->record(core::server::member_key(member));
  const auto* known = record ? core::model::contents_of<ClusterMember>(*record) : nullptr;
  return record && (known == nullptr || known->expires.at.set());
}

void Authority::current(net::uv::Done<CurrentState> done) {
  deps_.queries.confirm(lifetime_.guard([this, done = std::move(done)](const auto& confirmed) mutable {
    confirmed.ok() ? done(deps_.driver.view()) : done(confirmed.error());
  }));
}

void Authority::write(core::server::Command command, net::uv::Done<core::Unit> done) {
  if (writes_ >= core::limits::kEnrollmentsWaitingMax)
    return done(core::Error{core::Errc::busy, "too many machines are joining at once"});
  ++writes_;
  deps_.forwarder.submit(std::move(command),
                         lifetime_.guard([this, done = std::move(done)](
                                             const core::Result<core::server::Answer>& answer) mutable {
                           --writes_;
                           done(answer.ok() ? core::ok_status() : answer.error());
                         }));
}

void Authority::make_ticket(MemberRole role, core::Duration ttl, std::uint64_t uses, std::string node_pool,
                            net::uv::Done<NewTicket> done) {
  if (!signs()) return done(kNoAuthority);
  const core::server::TicketText text{role, fingerprint_,
                                      net::secure::random_bytes(core::server::kTicketSecretBytes),
                                      core::server::ticket_servers(*deps_.driver.view(), address_)};
  const auto expires = deps_.loop.wall() + ttl;
  NewTicket made{core::server::new_ticket(core::hex(text.secret), role,
                                          {expires.ns - expires.ns % std::nano::den}, uses),
                 core::server::format_ticket(text)};
  made.ticket.node_pool = std::move(node_pool);
  write(core::server::IssueTicket{made.ticket},
        [made, done = std::move(done)](const core::Status& status) mutable {
          status.ok() ? done(made) : done(status.error());
        });
}

void Authority::revoke_ticket(const std::string& id, net::uv::Done<core::Unit> done) {
  write(core::server::RevokeTicket{id}, std::move(done));
}

void Authority::remove(const std::string& member, net::uv::Done<core::Unit> done) {
  write(core::server::RevokeMember{member}, std::move(done));
}

core::Result<ClusterMember> Authority::member_for(const core::server::AskCertificate& ask) const {
  if (!signs()) return kNoAuthority;
  ClusterMember out{
      .id = {}, .name = ask.name, .address = ask.address, .expires = {deps_.loop.wall() + life_}};
  TRY(out.id, net::tls::key_id(ask.public_key));
  TRY(const auto address, core::parse_host_port(ask.address, 0));
  if (!net::uv::is_ip(address.host)) TRY(core::server::check_member_name(address.host));
  return out;
}

core::Result<std::string> Authority::certify(const ClusterMember& member, const std::string& key) const {
  TRY(const auto address, core::parse_host_port(member.address, 0));
  return net::tls::certify_member({.public_key = key,
                                   .region = region_,
                                   .member = core::server::member_name(member.id, region_),
                                   .server = member.role == MemberRole::server,
                                   .ip = address.host,
                                   .life = life_},
                                  own_);
}

core::Result<core::server::Admission> Authority::admission(const core::model::StateView& view,
                                                           const std::string& id,
                                                           const std::string& key) const {
  const auto record = view.record(core::server::member_key(id));
  if (!record) return core::Error{core::Errc::unavailable, "a restore has undone the admission: join again"};
  TRY(const auto member, core::model::decode_record<ClusterMember>(*record));
  core::server::Admission out;
  out.node_pool = member.node_pool;
  if (const auto network = core::model::ClusterNetwork::of(view); network.enabled)
    out.network_range = network.range;
  out.name = member.name;
  TRY(out.certificate, certify(member, key));
  if (member.role == MemberRole::server) out.secrets = secrets();
  deps_.gossip.members().for_each([&](const core::gossip::Member& other) {
    const auto server = server_in(other);
    if (!server || server->region != region_ || !other.lives()) return;
    out.rpc.push_back(server->rpc_address());
    if (out.secrets) out.gossip.push_back(to_string(other.endpoint));
  });
  LOG(log_, info, "admitted a machine", {"name", member.name}, {"role", core::to_word(member.role)},
      {"address", member.address});
  return out;
}

// The request is not authenticated, so its ticket is checked before it may reach the leader.
void Authority::admit(const core::server::AskCertificate& ask, const std::string& from,
                      net::uv::Done<core::server::Admission> done) {
  const auto requested = member_for(ask);
  if (!requested.ok()) return done(requested.error());
  const core::server::AdmitMember command{core::server::ticket_digest(ask.secret), *requested, from};
  current([this, command, id = requested->id, key = ask.public_key,
           done = std::move(done)](const core::Result<CurrentState>& state) mutable {
    if (!state.ok()) return done(state.error());
    if (const auto tried = core::server::decide(command, **state, deps_.loop.wall()); !tried.ok())
      return done(tried.error());
    write(command, [this, id, key, done = std::move(done)](const core::Status& status) mutable {
      if (!status.ok()) return done(status.error());
      current([this, id, key, done = std::move(done)](const core::Result<CurrentState>& after) mutable {
        done(after.ok() ? admission(**after, id, key) : after.error());
      });
    });
  });
}

void Authority::renew(const core::server::AskCertificate& ask, MemberRole role,
                      net::uv::Done<std::string> done) {
  auto member = member_for(ask);
  if (!member.ok()) return done(member.error());
  member->role = role;
  write(core::server::RenewMember{*member}, [this, member = *member, key = ask.public_key,
                                             done = std::move(done)](const core::Status& status) mutable {
    done(status.ok() ? certify(member, key) : status.error());
  });
}

// Servers sign their own certificates, so a caller over RPC gets a client certificate.
void Authority::renew_for_peer(const net::rpc::Inbound& inbound) {
  const auto ask = core::from_json<core::server::AskCertificate>(inbound.body);
  const auto id = ask.ok() ? net::tls::key_id(ask->public_key) : ask.error();
  if (!id.ok()) return inbound.reply.fail(id.error());
  if (*id != core::server::member_in(inbound.peer.names, region_))
    return inbound.reply.fail(
        {core::Errc::denied,
         "cannot renew the certificate: it must come from `nomad cluster join`, and keep its key"});
  renew(*ask, MemberRole::client, [reply = inbound.reply](const core::Result<std::string>& certificate) {
    certificate.ok() ? reply.ok(*certificate) : reply.fail(certificate.error());
  });
}

}  // namespace agent::server
