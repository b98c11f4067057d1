// SPDX-License-Identifier: MPL-2.0
// The servers of a client: their addresses, the key for them, and requests that are forwarded to them.
#include <utility>

#include "agent/client/client_role.h"
#include "agent/client/executor/lease/lease_socket.h"
#include "agent/client/fingerprint/certificate.h"
#include "agent/config/keys.h"
#include "core/base/text/ascii.h"
#include "core/model/alloc/absence.h"
#include "core/server/rpc/methods.h"
#include "store/replace_file.h"

namespace agent::client {
namespace {

// The control directory and the kill_timeout of each task that has a lease.
std::map<std::string, core::Duration> leased_tasks(const NodeDriver& node) {
  std::map<std::string, core::Duration> out;
  for (const auto& [id, runner] : node.runners())
    if (!runner.done() && core::model::absence(*runner.alloc()).stop_after)
      for (const auto& task : core::client::group_of(*runner.alloc())->tasks)
        if (core::client::role_of(task) != core::client::Role::poststop)
          out[node.directory(id).dirs_of(task.name).control] = task.kill_timeout;
  return out;
}

}  // namespace
namespace {

// A dev agent uses its own server.
std::vector<std::string> configured_servers(const config::Config& config) {
  auto servers = config.client.servers;
  servers.insert(servers.end(), config.client.join.retry_join.begin(), config.client.join.retry_join.end());
  if (!config.server.enabled || !servers.empty()) return servers;
  const auto& bound = config.addresses.rpc.empty() ? config.bind_addr : config.addresses.rpc;
  const auto& here = bound == "0.0.0.0" ? "127.0.0.1" : bound == "::" ? "::1" : bound;
  return {net::uv::join_host_port(here, static_cast<std::uint16_t>(config.ports.rpc))};
}

}  // namespace

core::Result<core::Bytes> ClientRole::read_state_file(const std::string& path) {
  TRY(const auto file, env_.open(path, store::Open::read));
  TRY(const auto size, file->size());
  return file->read_exactly(0, size);
}

void ClientRole::remember_servers(const std::string& path) {
  std::vector<std::string> known;
  if (const auto text = read_state_file(path); text.ok())
    for (const auto address : core::ascii::fields(*text)) known.emplace_back(address);
  link_->remember(known, [this, path, known](const std::vector<std::string>& servers) mutable {
    if (std::exchange(known, servers) == servers) return;
    std::string text;
    for (const auto& address : servers) text += address + "\n";
    if (const auto kept = store::replace_file(env_, path, text); !kept.ok())
      LOG(log_, warn, "cannot store the list of servers", {"error", kept.error()});
  });
}

core::Status ClientRole::connect(const config::Config& config, Lent& lent, const core::model::Node& node,
                                 core::Rng rng) {
  TRY(const auto own, config::client_credentials(config));
  if (own) credentials_ = std::make_shared<net::secure::Credentials>(*own);
  TRY(auto home, HomeCluster::open(env_, config.client.state_dir, std::move(lent.own_cluster), log_));
  link_ = std::make_unique<ServerLink>(
      loop_, config.region, own ? credentials_ : std::move(lent.own_server), std::move(lent.rpc_tls),
      std::move(home), rng,
      [this](core::client::Input input) {
        hear(input);
        driver_->tell(std::move(input));
      },
      log_);
  configured_ = configured_servers(config);
  TRY(link_->set_servers(configured_));
  if (config.client.remember_servers) remember_servers(config.client.state_dir + "/servers");
  gateway_ = std::make_unique<RemoteGateway>(
      link_->pool(), [this] { return link_->servers(); }, node.id, node.secret_id);
  return core::ok_status();
}

void ClientRole::pass_on(const net::http::Request& request, const net::http::Responder& responder,
                         net::relay::Hooks hooks) {
  auto servers = link_->servers();
  if (servers.empty())
    return hooks.on_failed(
        {core::Errc::unavailable,
         "no servers: this client knows no server address; check client.servers or server_join"});
  // A server without a leader answers with 500, like one that refuses a request for many other reasons.
  hooks.on_head = [this, then = std::move(hooks.on_head)](net::http::Response& head) {
    if (head.status == 500) link_->search();
    if (then) then(head);
  };
  net::relay::ask(link_->pool(), core::server::kHttpRequest, std::move(servers), request, responder,
                  std::move(hooks));
}

std::vector<std::string> ClientRole::servers() const {
  std::vector<std::string> out;
  for (const auto& server : link_->known()) out.push_back(net::uv::to_string(server));
  return out;
}

void ClientRole::hear(const core::client::Input& input) {
  namespace cc = core::client;
  for (const auto& role : roles_) role->on_input(input);
  if (const auto* beat = std::get_if<cc::HeartbeatAnswered>(&input)) watch_->hear(beat->servers);
  if (const auto* registered = std::get_if<cc::Registered>(&input)) {
    if (!std::exchange(answered_, true))
      if (const auto kept = store::replace_file(env_, state_dir_ + "/" + kInstanceFile, instance_);
          !kept.ok())
        LOG(log_, warn, "cannot store the node's instance", {"error", kept.error()});
    watch_->hear(registered->servers);
    services_->on_servers_ready();
  }
  if (std::holds_alternative<cc::Registered>(input) || std::holds_alternative<cc::HeartbeatAnswered>(input))
    unanswered_ = false;
  if (std::holds_alternative<cc::RegisterFailed>(input) || std::holds_alternative<cc::HeartbeatFailed>(input))
    unanswered_ = true;
}

void ClientRole::servers_found(const std::vector<std::string>& servers) {
  const auto known = link_->servers().size();
  const auto found = link_->found(servers);
  if (!found.ok())
    LOG(log_, debug, "a discovered address is not a server", {"error", found.error()});
  else if (link_->servers().size() > known)
    LOG(log_, info, "servers were found", {"servers", link_->servers().size()});
}

void ClientRole::reload(const config::Config& fresh) {
  reload_servers(fresh);
  reload_key(fresh);
  // Somebody waits to submit a job, so the servers hear of it at once.
  grants_->reload([this] { driver_->change_node([](core::model::Node&) { return true; }, true); });
  driver_->change_node([&](core::model::Node& node) { return fingerprint_certificate(fresh, node); });
}

void ClientRole::reload_servers(const config::Config& fresh) {
  auto servers = configured_servers(fresh);
  if (servers == configured_) return;
  link_->change_servers(servers, [this, servers](const core::Status& changed) {
    if (!changed.ok()) {
      LOG(log_, error, "cannot reload the list of servers; keeping the old one", {"error", changed.error()});
      return;
    }
    configured_ = servers;
    LOG(log_, info, "reloaded the list of servers", {"servers", configured_.size()});
  });
}

void ClientRole::reload_key(const config::Config& fresh) {
  const auto own = config::client_credentials(fresh);
  if (!own.ok()) {
    LOG(log_, error, "cannot reload the client's key; keeping the old one", {"error", own.error()});
    return;
  }
  if (own->has_value() != (credentials_ != nullptr)) {
    LOG(log_, warn, "adding or removing the client's key needs a restart", {"key", credentials_ != nullptr});
    return;
  }
  if (!*own || *credentials_ == **own) return;
  *credentials_ = **own;
  LOG(log_, info, "reloaded the client's key");
}

// The leases of tasks assume that the node is down only when its heartbeat is overdue. So a node with leases
// does not report itself as down, and those that a drain has left end at once.
void ClientRole::leave(net::uv::Done<core::Unit> done) {
  if (link_->duplicate()) return done(core::Unit{});  // it must not drain the node of another machine
  if (!drain_ && !leased_tasks(*driver_).empty()) {
    LOG(log_, info, "this node is not marked as down, because it runs tasks with stop_on_client_after");
    return done(core::Unit{});
  }
  auto left = [this, done = std::move(done)](core::Status status) mutable {
    for (const auto& [control_dir, grace] : leased_tasks(*driver_))
      (void)send_lease_note(control_dir, LeaseNote::of(core::client::Lease{boot_time(), grace}));
    done(std::move(status));
  };
  leaving_ = std::make_unique<Leaving>(loop_, *gateway_, *link_, core::NodeId{node_id_},
                                       driver_->node().secret_id, drain_, std::move(left), log_);
}

}  // namespace agent::client
