// SPDX-License-Identifier: MPL-2.0
#include "agent/diagnosis.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <utility>

#include "agent/client/executor/cgroup.h"
#include "agent/client/networks/firewall.h"
#include "agent/client/networks/program.h"
#include "agent/config/addresses.h"
#include "agent/program_trials.h"
#include "agent/run.h"
#include "agent/server/keys/keyring_file.h"
#include "core/base/text/ascii.h"
#include "core/base/version.h"
#include "net/tls/certificates.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/addresses/interfaces.h"

namespace agent {
namespace {

constexpr core::Duration kPortTimeout = std::chrono::seconds(2);

std::vector<std::string> missing_packages() {
  std::vector<std::string> out;
  if (!client::has_nft()) out.emplace_back("nftables");
  if (client::find_system_program("git").empty()) out.emplace_back("git");
  return out;
}

std::string cgroup_fault() {
  const auto& tree = client::find_cgroup_tree();
  if (!tree.can_limit()) return "no control groups with the memory and cpu controllers are mounted";
  const auto& path = tree.v2() ? tree.unified : tree.legacy.at("memory");
  return ::access(path.c_str(), W_OK) == 0 ? "" : path + " is not writable";
}

// The IPv4 addresses of bridges and tunnels lead nowhere, so the routes decide.
bool has_only_ipv6() {
  const auto routes = net::uv::routes();
  return routes.v6 && !routes.v4;
}

}  // namespace

core::server::AgentFacts certificate_facts(const config::Config& config) {
  core::server::AgentFacts out;
  out.name = config.node_name;
  if (!config.tls.http && !config.tls.rpc) return out;
  const auto pem = net::tls::read_pem(config.tls.cert_file);
  if (const auto certificate = pem.ok() ? net::tls::read_certificate(*pem) : pem.error(); certificate.ok()) {
    out.certificate_issued = {certificate->issued};
    out.certificate_expires = {certificate->not_after};
    out.renews = config.tls.auto_renew;
  }
  return out;
}

core::server::AgentFacts facts_of(const config::Config& config) {
  auto out = certificate_facts(config);
  out.release = core::kOwnVersion;
  out.server = config.server.enabled;
  out.client = config.client.enabled;
  out.open_rpc = config::unprotected(config, server::has_keyring(config.server.data_dir)).value_or("");
  out.open_http = config::open_http(config).value_or("");
  out.directory = config.data_dir.empty() ? config.client.alloc_dir : config.data_dir;
  if (struct statvfs disk{}; ::statvfs(out.directory.c_str(), &disk) == 0) {
    out.disk_bytes = disk.f_blocks * disk.f_frsize;
    out.disk_free_bytes = disk.f_bavail * disk.f_frsize;
  }
  if (out.client) {
    out.cgroups = cgroup_fault();
    out.packages = missing_packages();
    out.only_ipv6 = has_only_ipv6();
    out.unusable = unusable_programs();
  }
  return out;
}

core::server::AgentFacts machine_facts() {
  auto config = config::defaults();
  config.node_name = "this machine";
  config.bind_addr = "127.0.0.1";
  config.data_dir = "/var/lib";
  config.client.enabled = true;
  return facts_of(config);
}

void find_closed_ports(net::uv::Loop& loop, const std::vector<ServerPort>& ports,
                       std::move_only_function<void(std::vector<std::string>)> done) {
  struct Round {
    std::vector<net::uv::Dial> dials;
    std::vector<std::string> closed;
    std::size_t open_dials = 1;
    std::move_only_function<void(std::vector<std::string>)> done;
  };
  const auto round = std::make_shared<Round>();  // kept by its own dials until the last has ended
  round->done = std::move(done);
  const auto one_less = [round] {
    if (--round->open_dials > 0) return;
    std::ranges::sort(round->closed);
    round->done(round->closed);
  };
  for (const auto& port : ports) {
    const auto address = core::parse_host_port(port.address, 0);
    if (!address.ok()) continue;
    ++round->open_dials;
    round->dials.emplace_back(loop, *address, kPortTimeout, [=, &loop](core::Result<net::uv::Stream> stream) {
      if (!stream.ok())
        round->closed.push_back(port.server + " at " + port.address + ": " + stream.error().detail);
      one_less();
      if (round->open_dials == 0) loop.defer([round] { round->dials.clear(); });
    });
  }
  one_less();
}

}  // namespace agent
