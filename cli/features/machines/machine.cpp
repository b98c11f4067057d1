// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/machine.h"

#include <netdb.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <format>

#include "agent/run.h"
#include "cli/contexts.h"
#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"
#include "net/tls/member_certificate.h"
#include "net/uv/addresses/interfaces.h"
#include "net/uv/tcp.h"

namespace cli::enroll {
namespace {

// Bridges of containers and virtual machines, which other machines do not reach.
constexpr std::array kLocalBridges{"docker", "podman", "nomad", "cni", "br-", "virbr", "lxcbr", "lxdbr"};

bool is_v6(const std::string& ip) { return ip.find(':') != std::string::npos; }

// Connecting a UDP socket asks the routing table, and sends nothing.
std::string source_address(const std::string& toward) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* peer = nullptr;
  if (::getaddrinfo(toward.c_str(), "9", &hints, &peer) != 0) return "";
  const int probe = ::socket(peer->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  std::array<char, NI_MAXHOST> ip{};
  if (::connect(probe, peer->ai_addr, peer->ai_addrlen) == 0 &&
      ::getsockname(probe, reinterpret_cast<sockaddr*>(&own), &size) == 0)
    ::getnameinfo(reinterpret_cast<sockaddr*>(&own), size, ip.data(), ip.size(), nullptr, 0, NI_NUMERICHOST);
  ::close(probe);
  ::freeaddrinfo(peer);
  return ip.data();
}

core::Result<std::string> only_address(const Call& call) {
  std::vector<std::string> v4, v6, shown;
  for (const auto& interface : net::uv::interfaces()) {
    const auto local = [&](const char* prefix) { return interface.name.starts_with(prefix); };
    if (interface.loopback || !interface.running || std::ranges::any_of(kLocalBridges, local)) continue;
    for (const auto& address : interface.addresses) {
      (is_v6(address.ip) ? v6 : v4).push_back(address.ip);
      shown.push_back(address.ip + " (" + interface.name + ")");
    }
  }
  const auto& found = v4.empty() ? v6 : v4;
  if (found.size() > 1)
    return core::invalid(std::format(
        "This machine has several addresses: {}. Name the one that the other machines reach: -advertise {}",
        core::join(shown, ", "), found.front()));
  if (found.empty()) call.err("Warning: this machine has only a loopback address, so no other can join it");
  return found.empty() ? "127.0.0.1" : found.front();
}

void warn_of_programs(const Call& call) {
  const auto facts = agent::machine_facts();
  if (!facts.packages.empty())
    call.err(std::format("Warning: some tasks need programs that are missing: apt install {}",
                         core::join(facts.packages, " ")));
  for (const auto& fault : facts.unusable) call.err("Warning: " + fault);
}

core::Status check_free(const Machine& machine, bool server) {
  net::uv::Loop loop;
  std::vector<int> ports{machine.port};
  if (server) ports.insert(ports.end(), {machine.port + 1, machine.port + 2});
  if (machine.client) ports.push_back(machine.dns_port());
  for (const int port : ports) {
    const auto listener = net::uv::TcpListener::listen(
        loop, {is_v6(machine.ip) ? "::" : "0.0.0.0", static_cast<std::uint16_t>(port)},
        [](net::uv::Stream) {});
    if (!listener.ok())
      return core::Error{
          listener.error().code,
          std::format(
              "Port {} cannot be used: {}. Stop the program that uses it, or choose other ports with -port.",
              port, listener.error().detail)};
  }
  return core::ok_status();
}

std::string literal(const std::string& text) { return core::to_json(text); }

std::string backup_block(const core::server::BackupPlan& plan) {
  auto out = std::format(R"(
# The leader saves these backups. `path` is a directory, by default below data_dir, or s3://bucket/prefix.
snapshot_schedule {{
  every = "{}"
  keep  = {}
  path  = {}
)",
                         core::format_duration(plan.every), plan.keep, literal(plan.path));
  for (const auto& [key, value] : {std::pair{"endpoint", plan.s3_endpoint},
                                   {"region", plan.s3_region},
                                   {"access_key", plan.s3_access_key},
                                   {"secret_key", plan.s3_secret_key}})
    if (!value.empty()) out += std::format("  s3_{} = {}\n", key, literal(value));
  return out + "}\n";
}

std::string server_block(const Machine& machine) {
  std::string out =
      "\n# Keeps the cluster's state, and places jobs. The key of gossip is in server/serf.keyring.\n"
      "server {\n  enabled            = true\n  require_encryption = true\n";
  if (machine.bootstraps) out += "  bootstrap_expect   = 1\n";
  out += "\n  # How long a new leader waits for nodes to find it.\n  failover_heartbeat_ttl = \"40s\"\n";
  if (!machine.gossip.empty())
    out += "\n  server_join {\n    retry_join     = " + core::to_json(machine.gossip) +
           "\n    retry_interval = \"2s\"\n  }\n";
  return out + "}\n" + (machine.server->backups ? backup_block(*machine.server->backups) : "");
}

std::string client_block(const Machine& machine) {
  std::string out = "\n# Runs tasks.\nclient {\n  enabled          = true\n  remember_servers = true\n";
  if (!machine.server) out += "  servers          = " + core::to_json(machine.rpc) + "\n";
  if (!machine.interface.empty())
    out += "\n  # The ports of tasks are opened on this interface.\n  network_interface = " +
           literal(machine.interface) + "\n";
  if (!machine.ip.starts_with("127."))
    out +=
        "\n  # Services outside the cluster network are registered under this address.\n  service_address "
        "= " +
        literal(machine.ip) + "\n";
  return out +
         "}\n\n# Tasks find each other as <name>.service.nomad.\ndns {\n  enabled = true\n  port    = " +
         std::to_string(machine.dns_port()) + "\n}\n";
}

core::Status add_context(const std::string& path, const std::string& name, StoredContext context) {
  TRY(auto contexts, read_contexts(path));
  auto& stored = contexts.all[name];
  if (context.token.empty() && !stored.token.empty()) return core::ok_status();
  stored = std::move(context);
  contexts.current = name;
  return write_contexts(path, contexts);
}

}  // namespace

std::vector<Flag> with_machine_flags(std::vector<Flag> others) {
  others.insert(
      others.end(),
      {option("advertise", "ip", "The address at which the other machines reach this one."),
       option(
           "san", "name",
           "A DNS name or public IP address to add to a server's certificate. Repeat the flag for several."),
       option("name", "name", "The machine's name. Default: the host name."),
       option("dc", "name", "The machine's datacenter. Default: dc1."),
       number("port",
              "The HTTP port. A server also uses the next two ports. A client uses this port plus 3 for "
              "WireGuard (UDP), and plus 7 for DNS. "
              "Default: 4646."),
       flag("no-client", "Set up a server that runs no tasks."),
       flag(
           "allow-maintenance",
           "Let a management token upgrade and reboot this machine, as `nomad node allow maintenance` does."),
       option("dir", "path",
              "Put all files into config/ and data/ below this directory, instead of into /etc/nomad.d and "
              "/var/lib/nomad."),
       flag("foreground", "Run the agent until it is interrupted, instead of starting a systemd service.")});
  return others;
}

core::Result<Machine> choose_machine(const Call& call, bool server, const std::string& toward) {
  Machine out;
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  out.name = call.has("name") ? call.text("name") : host.data();
  out.datacenter = call.has("dc") ? call.text("dc") : "dc1";
  for (const auto& name : {out.name, out.datacenter}) TRY(core::server::check_member_name(name));
  out.client = !call.has("no-client");
  if (!out.client && !server) return call.misused("-no-client can be used only for a server");
  for (const auto& given : call.all("san"))
    for (const auto name : core::ascii::split(given, ',')) {
      if (!server) return call.misused("-san can be used only for a server");
      if (const auto fit = net::tls::check_alt_name(out.alt_names.emplace_back(name)); !fit.ok())
        return call.misused("-san: " + fit.error().detail);
    }
  const auto port = call.number("port", 4646);
  if (port < 1 || port > 65528) return call.misused("-port must be from 1 to 65528");
  out.port = static_cast<std::uint16_t>(port);
  out.ip = call.has("advertise") ? call.text("advertise") : toward.empty() ? "" : source_address(toward);
  if (out.ip.empty()) {
    TRY(out.ip, only_address(call));
  }
  if (!net::uv::is_ip(out.ip) || net::uv::is_wildcard(out.ip))
    return call.misused("-advertise must be an IP address, as in 10.0.0.7");
  for (const auto& interface : net::uv::interfaces())
    for (const auto& address : interface.addresses)
      if (address.ip == out.ip) out.interface = interface.name;
  if (out.interface.empty())
    call.err("Warning: no interface has " + out.ip +
             ", so something else must forward its ports to this machine");
  TRY(check_free(out, server));
  if (const auto missing = out.client ? agent::missing_wireguard() : ""; !missing.empty())
    call.err("Warning: " + missing +
             ". Until then, tasks here cannot reach other machines in the cluster network.");
  if (out.client) warn_of_programs(call);
  return out;
}

std::string configuration_text(const Machine& machine, const std::string& data_dir,
                               const std::string& tls_dir) {
  const auto file = [&](const char* name) { return literal(tls_dir + "/" + name); };
  const auto bind = machine.ip.starts_with("127.") || machine.ip == "::1" ? machine.ip
                    : is_v6(machine.ip)                                   ? "::"
                                                                          : "0.0.0.0";
  const auto reached = [&](int offset) {
    return literal(core::join_host_port(machine.ip, static_cast<std::uint16_t>(machine.port + offset)));
  };
  const auto alt_names =
      machine.alt_names.empty() ? "" : "\n  subject_alt_names = " + core::to_json(machine.alt_names) + "\n";
  return std::format(
             R"(# Written by `nomad cluster`; edit it as you like, or add files beside it. `nomad help -settings` lists all keys.

name       = {}
region     = {}
datacenter = {}
data_dir   = {}
bind_addr  = "{}"

ports {{
  http = {}
  rpc  = {}
  serf = {}
}}

# Where the other machines reach this one.
advertise {{
  http = {}
  rpc  = {}
  serf = {}
}}

# Requests need a token.
acl {{
  enabled = true
}}

# Traffic between agents is encrypted, and agents need a certificate of the cluster's authority.
tls {{
  http                   = true
  rpc                    = true
  verify_server_hostname = true
  auto_renew             = true

  ca_file     = {}
  cert_file   = {}
  key_file    = {}
{}}}
)",
             literal(machine.name), literal(machine.region), literal(machine.datacenter), literal(data_dir),
             bind, machine.port, machine.port + 1, machine.port + 2, reached(0), reached(1), reached(2),
             file("ca.pem"), file("agent.pem"), file("agent-key.pem"),
             machine.server ? "  ca_key_file = " + file("ca-key.pem") + "\n" + alt_names : "") +
         (machine.server ? server_block(machine) : "") + (machine.client ? client_block(machine) : "");
}

core::Result<std::string> context_name(const std::string& authority) {
  TRY(const auto facts, net::tls::read_certificate(authority));
  return "cluster-" + core::hex(facts.fingerprint.substr(0, 3));
}

// $HOME is not always usable: cloud-init sets none, and `sudo -E` keeps that of the calling user.
std::string own_contexts(const Call& call) {
  const auto path = contexts_path(call.context);
  const auto* caller = ::getpwnam(call.context.env("SUDO_USER").c_str());
  if (!path.empty() && (caller == nullptr || !path.starts_with(std::string(caller->pw_dir) + "/")))
    return path;
  const auto* user = ::getpwuid(::geteuid());
  return user == nullptr ? path : user->pw_dir + std::string(kContextsInHome);
}

core::Status store_context(const Call& call, const Machine& machine, const std::string& address,
                           const std::string& token) {
  TRY(const auto name, context_name(machine.authority));
  StoredContext context{"https://" + address, machine.authority, token, "", ""};
  context.follows_members = true;
  for (const auto& server : machine.servers)
    if (server != address) context.fallbacks.push_back("https://" + server);
  TRY(add_context(own_contexts(call), name, context));
  const auto* user = ::geteuid() == 0 ? ::getpwnam(call.context.env("SUDO_USER").c_str()) : nullptr;
  if (user == nullptr || user->pw_uid == 0) return core::ok_status();
  // The file is written with the user's own rights, since the user decides where that path leads.
  const auto group = ::getegid();
  auto stored = ::setegid(user->pw_gid) == 0 && ::seteuid(user->pw_uid) == 0
                    ? add_context(user->pw_dir + std::string(kContextsInHome), name, context)
                    : core::invalid("cannot switch to the user who ran sudo");
  if (::seteuid(0) != 0 || ::setegid(group) != 0) PANIC("cannot switch back to root");
  if (!stored.ok()) call.err("Warning: the context was stored only for root: " + stored.error().detail);
  return core::ok_status();
}

core::Result<Api> own_api(const Machine& machine, const std::string& token) {
  const auto host = machine.ip.starts_with("127.") ? machine.ip : is_v6(machine.ip) ? "::1" : "127.0.0.1";
  return Api::direct("https://" + core::join_host_port(host, machine.port), token,
                     {.any_name = true, .ca_pem = machine.authority});
}

}  // namespace cli::enroll
