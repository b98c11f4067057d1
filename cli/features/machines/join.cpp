// SPDX-License-Identifier: MPL-2.0
// `cluster join`: checks a server against the ticket's fingerprint, and only then shows it the secret.

#include <format>

#include "agent/run.h"
#include "cli/cluster/requests.h"
#include "cli/features/machines/installation.h"
#include "cli/features/machines/standing.h"
#include "cli/text/plain_text.h"
#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"
#include "net/tls/certificates.h"
#include "net/uv/addresses/dial.h"

namespace cli::enroll {
namespace {

using core::server::ClusterInfo;
using core::server::TicketText;

constexpr core::Duration kDialTimeout = std::chrono::seconds(3), kAnswerTimeout = std::chrono::seconds(30);
constexpr core::Duration kClocksMayDiffer = std::chrono::minutes(1);

struct Contact {
  core::HostPort server;
  ClusterInfo info;
  Api api;  // accepts only a server of the ticket's cluster
};

core::Status check_port(const std::string& host, std::uint64_t port, const char* what) {
  const core::HostPort server{host, static_cast<std::uint16_t>(port)};
  net::uv::Loop loop;
  auto status = core::ok_status();
  const net::uv::Dial dial(loop, server, kDialTimeout, [&](const core::Result<net::uv::Stream>& stream) {
    if (!stream.ok()) status = stream.error();
    loop.stop();
  });
  loop.run();
  if (status.ok()) return status;
  return core::Error{
      core::Errc::unavailable,
      std::format("The {} port {} is closed: {}. Is the server running, and does a firewall let this "
                  "machine in?",
                  what, core::join_host_port(host, server.port), status.error().detail)};
}

core::Status check_clock(const Call& call, const std::string& server, core::WallTime theirs) {
  const auto ahead = std::chrono::round<std::chrono::seconds>(call.context.now() - theirs);
  if (std::chrono::abs(ahead) <= kClocksMayDiffer) return core::ok_status();
  return core::invalid(std::format(
      "This machine's clock is {} {} that of {}. Set both: timedatectl set-ntp true",
      core::format_duration(std::chrono::abs(ahead)), ahead.count() > 0 ? "ahead of" : "behind", server));
}

bool has_fingerprint(const std::string& authority, const TicketText& ticket) {
  const auto facts = net::tls::read_certificate(authority);
  return facts.ok() && facts->fingerprint == ticket.fingerprint;
}

core::Result<Contact> contact(const Call& call, const TicketText& ticket, const std::string& address) {
  Contact out;
  TRY(out.server, core::parse_host_port(address, 0));
  TRY(check_port(out.server.host, out.server.port, "HTTP"));
  TRY(auto unverified, Api::direct("https://" + address, "", {.skip_verify = true}));
  unverified.use_timeout(kAnswerTimeout);
  TRY(const auto reported, decoded<ClusterInfo>(unverified.get("/v1/cluster")));
  if (!has_fingerprint(reported.authority, ticket))
    return core::Error{core::Errc::denied,
                       address + " is not a server of the cluster that issued the ticket"};
  TRY(check_clock(call, address, reported.time.at));
  // Only the certificate that has the fingerprint is trusted, not whatever follows it in the text.
  TRY(const auto authority, net::tls::read_certificate(reported.authority));
  TRY(out.api, Api::direct("https://" + address, "",
                           {.names = {"server." + reported.region + ".nomad"}, .ca_pem = authority.pem}));
  out.api.use_timeout(kAnswerTimeout);
  TRY(out.info, decoded<ClusterInfo>(out.api.get("/v1/cluster")));
  TRY(check_port(out.server.host, out.info.rpc_port, "RPC"));
  if (ticket.role == core::server::MemberRole::server)
    TRY(check_port(out.server.host, out.info.gossip_port, "gossip"));
  return out;
}

core::Result<Contact> contact_any(const Call& call, const TicketText& ticket) {
  std::string causes;
  for (const auto& address : ticket.servers) {
    auto found = contact(call, ticket, address);
    if (found.ok()) return found;
    causes += (causes.empty() ? "" : "\n") + plain_word(found.error().detail);
  }
  return core::Error{core::Errc::unavailable, causes};
}

// Returns the node pool that the ticket fixes; empty: none.
core::Result<std::string> request_admission(const Call& call, const Contact& server, const TicketText& ticket,
                                            Machine& machine) {
  machine.key = net::tls::make_key();
  TRY(const auto public_key, net::tls::public_key_of(machine.key));
  const core::server::AskCertificate ask{core::hex(ticket.secret), machine.name, machine.address(),
                                         public_key};
  TRY(const auto answer, server.api.raw(net::http::Method::put, "/v1/cluster/join", core::to_json(ask), {}));
  if (answer.status != 200)
    return core::Error{core::Errc::denied,
                       "The cluster refused the join: " + answer.body.text() +
                           (answer.status == 403 ? ". `nomad cluster ticket` makes a new one." : "")};
  TRY(auto admission, core::from_json<core::server::Admission>(answer.body.text(), kAnswerParsing));
  if (admission.secrets.has_value() != (ticket.role == core::server::MemberRole::server))
    return core::invalid(
        "The ticket was altered: its prefix does not match the role for which it was issued");
  if (machine.client && !admission.network_range.empty())
    if (const auto range = agent::free_network_range(admission.network_range); !range.ok())
      call.err("Warning: this machine stays out of the cluster network: " + range.error().detail +
               ". Remove the route, or choose another range with `nomad network enable -range`.");
  machine.name = std::move(admission.name);
  machine.region = server.info.region;
  machine.authority = server.info.authority;
  machine.certificate = std::move(admission.certificate);
  machine.server = std::move(admission.secrets);
  machine.rpc = std::move(admission.rpc);
  machine.gossip = std::move(admission.gossip);
  return std::move(admission.node_pool);
}

core::Result<int> finish_join(const Call& call, const TicketText& ticket, const Contact& found,
                              Machine& machine, Installation& installation, bool is_ready) {
  const auto address =
      machine.server ? machine.address() : core::join_host_port(found.server.host, found.server.port);
  machine.servers = ticket.servers;
  if (const auto stored = store_context(call, machine, address, ""); !stored.ok())
    call.err("Warning: no context was stored: " + stored.error().detail);
  if (is_ready)
    call.say(
        std::format("{} has joined as a {}, at {}. Commands on this machine need a token: nomad context set "
                    "-token <token>",
                    machine.name, core::to_word(ticket.role), machine.ip));
  return installation.follow();
}

// A file may hold two authorities while the cluster replaces its own.
bool trusts_issuer(std::string_view authorities, const TicketText& ticket) {
  constexpr std::string_view kBegin = "-----BEGIN";
  for (auto at = authorities.find(kBegin); at != authorities.npos; at = authorities.find(kBegin, at + 1))
    if (has_fingerprint(std::string(authorities.substr(at)), ticket)) return true;
  return false;
}

void warn_of_unused_flags(const Call& call, const Installation& installation, const Machine& machine) {
  for (const auto& [flag, value] :
       {std::pair{"name", machine.name}, {"advertise", machine.ip}, {"port", std::to_string(machine.port)}})
    if (call.has(flag) && call.text(flag) != value)
      call.err(std::format("Warning: -{} has no effect, since {} sets {}", flag, installation.configuration(),
                           value));
  for (const char* flag : {"dc", "san", "no-client"})
    if (call.has(flag))
      call.err(
          std::format("Warning: -{} has no effect, since {} is kept", flag, installation.configuration()));
}

// Joins again with a new key, after the cluster has refused the machine's certificate. `why` is the reason
// for that refusal.
core::Result<int> join_with_new_key(const Call& call, const TicketText& ticket, const Contact& found,
                                    Installation& installation, const std::string& why) {
  TRY(const auto setup, agent::read_setup(installation.settings()));
  if (setup.server != (ticket.role == core::server::MemberRole::server))
    return core::invalid(std::format("{}. It was a {}: to change its role, run `nomad cluster leave` first.",
                                     why, setup.server ? "server" : "client"));
  TRY(const auto address, core::parse_host_port(setup.http_address, 0));
  Machine machine;
  machine.name = setup.name;
  machine.ip = address.host;
  machine.port = address.port;
  warn_of_unused_flags(call, installation, machine);
  TRY(installation.check_restart());
  const auto node_pool = request_admission(call, found, ticket, machine);
  if (!node_pool.ok()) return core::Error{node_pool.error().code, why + ". " + node_pool.error().detail};
  call.say(why + ". It gets a new certificate, and keeps its configuration and its volumes.");
  TRY(const bool is_ready, installation.replace_identity(machine, *node_pool, setup.data_dir));
  return finish_join(call, ticket, found, machine, installation, is_ready);
}

core::Result<int> join_again(const Call& call, const TicketText& ticket, Installation& installation) {
  TRY(const auto authority, installation.authority());
  if (!trusts_issuer(authority, ticket))
    return core::invalid("This machine belongs to another cluster, or has missed a change of its CA: see " +
                         installation.configuration() + ". `nomad cluster leave` resets it for a new join.");
  const auto found = contact_any(call, ticket);
  const auto refusal = found.ok() ? certificate_refusal(call, installation.settings() + "/tls",
                                                        found->server.host, found->info)
                                  : found.error();
  if (refusal.ok() && *refusal) return join_with_new_key(call, ticket, *found, installation, **refusal);
  if (refusal.ok()) {
    call.say("This machine is a member of the cluster already: the servers accept its certificate.");
    return installation.resume();
  }
  const auto doubt = "Cannot tell whether this machine is still a member: " + refusal.error().detail;
  if (installation.agent_is_running()) return core::Error{core::Errc::unavailable, doubt};
  // A service manager may run this command at every boot, also while the servers are down.
  call.err("Warning: " + doubt);
  return installation.resume();
}

core::Result<int> join_cluster(Call& call) {
  const auto typed = call.word(0) == "-" ? call.context.ui.ask("").value_or("") : call.word(0);
  TRY(const auto ticket, core::server::parse_ticket(core::ascii::trim(typed)));
  const bool server = ticket.role == core::server::MemberRole::server;
  if (server != call.has("server"))
    return call.misused(
        server ? "This ticket is for servers: add -server"
               : "This ticket is for clients; `nomad cluster ticket -server` makes one for servers");
  Installation installation(call);
  if (installation.complete()) return join_again(call, ticket, installation);
  TRY(installation.begin());
  TRY(const auto found, contact_any(call, ticket));
  TRY(auto machine, choose_machine(call, server, found.server.host));
  TRY(const auto node_pool, request_admission(call, found, ticket, machine));
  TRY(installation.write_node_pool(node_pool));
  TRY(installation.write(machine));
  if (server) {
    const auto cause = std::format("The other servers must reach {} on port {} (TCP) and {} (TCP and UDP).",
                                   machine.ip, machine.port + 1, machine.port + 2);
    TRY(const bool is_ready, installation.start_joining_server(machine, cause));
    return finish_join(call, ticket, found, machine, installation, is_ready);
  }
  TRY(installation.start(machine, "The servers may have no leader."));
  TRY(installation.commit());
  return finish_join(call, ticket, found, machine, installation, true);
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_join_commands() {
  return {{{"cluster join",
            "Adds this machine to a cluster",
            {"ticket"},
            enroll::with_machine_flags({flag("server", "Join as a server, with a server's ticket.")}),
            "Adds this machine to a cluster. Verifies the cluster with the join ticket, gets a certificate "
            "for a private key that stays on this machine, writes a configuration and starts the agent. "
            "\"-\" reads the ticket from standard input. A "
            "failed run leaves nothing behind, except a server that may be a voter already. On a member, a "
            "repeated run only starts the agent. A machine that "
            "was removed, or whose certificate has expired, gets a new certificate and keeps its volumes.",
            {},
            {},
            Asks::no_agent},
           enroll::join_cluster}};
}

}  // namespace cli
