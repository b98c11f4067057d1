// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/mesh/mesh_role.h"

#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/link/server_link.h"
#include "agent/features/network/client/mesh/tunnel_host.h"
#include "core/base/limits.h"
#include "core/features/network/client/mesh/tunnels.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client::mesh {
namespace {

namespace cm = core::client::mesh;

std::string namespace_id() {
  struct stat own {};
  ::stat("/proc/self/ns/net", &own);
  return core::hex(core::sha256(posix::boot_id() + " " + std::to_string(own.st_ino)).substr(0, 8));
}

std::string advertised_ip(const config::Config& config) {
  const auto address = net::uv::parse_host_port(config.advertise.http, 1);
  return address.ok() ? address->host : "";
}

// The network settings that a development agent's server is about to store. With them, the node is in the
// network from its first registration.
cm::Saved development_network(const config::Config& config, const core::NodeId& node) {
  const auto range = core::model::network_range(config.first_network_range);
  if (!range.ok()) return {};
  return {.network = {true, range->text()},
          .subnet = core::model::subnet_at(*range, core::model::first_subnet_choice(*range, node)).text()};
}

std::optional<cm::Looked> first_look(TunnelHost& host, const cm::Saved& saved) {
  constexpr int kLooks = 5;  // the kernel interrupts a listing when an interface comes or goes
  if (!saved.network.enabled && !host.has_device()) return std::nullopt;
  for (int i = 0; i < kLooks; ++i)
    if (auto looked = host.look(); looked.ok()) return std::move(*looked);
  return std::nullopt;
}

}  // namespace

struct MeshRole::Running {
  Running(net::uv::Loop& loop, ServerLink& link_to_servers, core::model::WatchPeers own_request,
          std::shared_ptr<TunnelHost> own_host, const cm::Identity& self, const cm::Saved& saved,
          core::Logger logger)
      : servers(link_to_servers),
        request(std::move(own_request)),
        host(std::move(own_host)),
        log(std::move(logger)),
        driver(
            loop, [this](cm::Output& out) { carry_out(out); }, self, saved, first_look(*host, saved)),
        link(driver.machine().link()),
        report(driver.machine().report()),
        worker(loop, {.name = "wireguard"}) {}
  Running(const Running&) = delete;
  ~Running() { close_stream(); }

  void close_stream() {
    if (stream != 0) servers.pool().cancel(std::exchange(stream, 0));
  }

  void open_stream(const core::model::PeerPosition& known) {
    close_stream();
    request.known = known;
    stream = servers.pool().open(
        servers.servers(), core::model::WatchPeers::kMethod, core::to_compact_json(request),
        {.timeout = core::Duration::zero()},
        [this](core::ByteView item) {
          auto news = core::from_json<core::model::PeerNews>(item, {.bytes = core::limits::kFrameBytesMax});
          if (news.ok()) driver.tell_soon(std::move(*news));
        },
        [this](const core::Status&) {
          stream = 0;
          driver.tell_soon(cm::StreamEnded{});
        });
  }

  // There is one action at a time, so the worker's queue is never full.
  void carry_out(cm::Output& out) {
    if (out.subscribe) open_stream(*out.subscribe);
    if (out.action)
      worker.submit(
          [host = host, action = std::move(*out.action)]() -> core::Result<cm::Input> {
            return host->run(action);
          },
          [this](core::Result<cm::Input> reply) { driver.tell(std::move(reply).value()); });
    const auto& tunnels = driver.machine();
    if (auto before = std::exchange(link, tunnels.link()); before != link) {
      before.node_addresses = link.node_addresses;
      if (std::exchange(before.silent, link.silent) != link.silent && before == link)
        LOG(log, info, "the peers that do not answer have changed", {"count", link.silent.size()});
      else if (before != link && link.state == Link::State::failed)
        LOG(log, error, "this node is not in the cluster network", {"why", link.why});
      else if (before != link && link.ready())
        LOG(log, info, "this node is in the cluster network", {"subnet", link.subnet.text()},
            {"mtu", link.mtu});
      for (const auto& follower : followers) follower(link);
    }
    if (left) {
      if (tunnels.at_rest()) std::exchange(left, {})();
    } else if (report != tunnels.report()) {
      report = tunnels.report();
      change_node([this](core::model::Node& node) { return report.put_into(node); });
    }
  }

  ServerLink& servers;
  core::model::WatchPeers request;
  std::shared_ptr<TunnelHost> host;  // after the start, only the worker uses it
  core::Logger log;
  net::uv::StepDriver<cm::Tunnels> driver;
  Link link;
  cm::Report report;
  net::rpc::CallId stream = 0;
  ChangeNode change_node;
  std::vector<std::function<void(const Link&)>> followers;
  std::function<void()> left;
  bool ending = false;
  net::uv::LazyWorker worker;
};

MeshRole::MeshRole(net::uv::Loop& loop, const config::Config& config, core::model::Node& node,
                   ServerLink& servers, core::Logger logger)
    : unusable_{.why = "the agent does not run as root"} {
  if (::geteuid() != 0) return;
  const auto device = cm::device_name(node.id);
  const auto port = config::wireguard_port(config.ports);
  auto host = std::make_shared<TunnelHost>(config.client.state_dir, device, port, !config.dev_mode);
  auto saved = host->saved();
  const bool was_member = host->has_files() || host->has_device();
  if (was_member && (!saved || !host->key_stored()))
    LOG(logger, warn,
        "the stored key or peers of the cluster network are missing or damaged; they are replaced when a "
        "server answers",
        {"directory", config.client.state_dir});
  if (!saved) saved = development_network(config, node.id);
  const cm::Identity self{.node = node.id,
                          .key = host->public_key(),
                          .host = namespace_id(),
                          .device = device,
                          .port = port,
                          .advertised = advertised_ip(config),
                          .expects_peers = !config.dev_mode,
                          .new_key = !host->key_stored(),
                          .was_member = was_member};
  running_ = std::make_unique<Running>(loop, servers, core::model::WatchPeers{node.id, node.secret_id},
                                       std::move(host), self, *saved, std::move(logger));
  running_->report.put_into(node);
}

MeshRole::~MeshRole() = default;

const MeshRole::Link& MeshRole::link() const { return running_ ? running_->link : unusable_; }

void MeshRole::follow(std::function<void(const Link&)> changed) {
  changed(link());
  if (running_) running_->followers.push_back(std::move(changed));
}

void MeshRole::begin(ChangeNode change_node) {
  if (!running_) return;
  running_->change_node = std::move(change_node);
  running_->driver.tell(cm::Wake{});
}

void MeshRole::hear(const core::client::Input& input) {
  namespace cc = core::client;
  if (!running_ || running_->ending) return;
  // A removed machine leaves the network, and so does a clone: it has the original's WireGuard key, and would
  // divert the original's traffic.
  const auto* refused = std::get_if<cc::RegisterFailed>(&input);
  if (std::holds_alternative<cc::MachineRemoved>(input) ||
      (refused != nullptr && refused->error.code == core::Errc::in_use))
    running_->driver.tell_soon(cm::Left{});
  if (!std::holds_alternative<cc::HeartbeatAnswered>(input) && !std::holds_alternative<cc::Registered>(input))
    return;
  const auto at = running_->servers.pool().running_at(running_->stream);
  const auto all = running_->servers.servers();
  running_->driver.tell_soon(cm::ServerHeard{at && !all.empty() && *at != all.front()});
}

void MeshRole::move(const config::Config& config) {
  if (running_) running_->driver.tell(cm::Advertised{advertised_ip(config)});
}

void MeshRole::leave(std::function<void()> done) {
  if (!running_) return done();
  running_->ending = true;
  running_->left = std::move(done);
  running_->close_stream();
  running_->driver.tell_soon(cm::Left{});
}

}  // namespace agent::client::mesh
