// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/group_networks.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "agent/client/networks/loopback_resolver.h"
#include "agent/client/networks/name_space.h"
#include "agent/client/networks/resolver.h"
#include "agent/client/networks/task_dns.h"
#include "agent/client/networks/wiring.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/model/job/containers.h"
#include "core/model/job/properties.h"
#include "core/model/network/modes.h"
#include "core/model/node/host_networks.h"
#include "net/uv/address.h"
#include "net/uv/addresses/interfaces.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

// HashiCorp Nomad gives a job with a bridge network a constraint on each of these.
constexpr const char* kBridgePlugins[] = {"bridge", "firewall", "host-local", "loopback", "portmap"};
constexpr const char* kRedirectPlugin = "consul-cni";
constexpr const char* kRecord = "record";
constexpr int kTries = 3;  // plugins can fail when other programs change the firewall at the same time

const core::model::NetworkResource* network_of(const core::model::Allocation& alloc) {
  return alloc.shared->networks.empty() ? nullptr : &alloc.shared->networks.front();
}

bool is_own(const core::model::NetworkResource& network) { return !network.is_host(); }

void add_mappings(const core::model::Port& port, const std::string& ip, std::vector<PortMapping>& out) {
  for (const auto protocol : {core::model::PortProtocol::tcp, core::model::PortProtocol::udp})
    if (port.carries(protocol))
      out.push_back({port.value, port.to > 0 ? port.to : port.value, std::string(core::to_word(protocol)),
                     net::uv::is_wildcard(ip) ? "" : ip, port.size()});
}

// If the job names a host network for a port, the port is mapped only on that network's address.
std::vector<PortMapping> mappings(const core::model::Allocation& alloc, bool every_address) {
  std::vector<PortMapping> out;
  for (const auto& network : alloc.shared->networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports) {
        if (!network.publishes(port)) continue;
        const bool everywhere = every_address && core::model::wanted_host_network(port).empty();
        add_mappings(port, !port.host_ip.empty() ? port.host_ip : everywhere ? "" : network.ip, out);
      }
  return out;
}

// Its parts become text of the firewall's rules, where a faulty one would fail those of all tasks.
Status check_mapping(const PortMapping& port) {
  const auto fits = [&](std::int64_t first) {
    return first >= 1 && first <= core::model::kPortMax - port.count + 1;
  };
  if (port.count >= 1 && fits(port.host) && fits(port.inside) &&
      (port.protocol == "tcp" || port.protocol == "udp") &&
      (port.ip.empty() || (net::uv::is_ip(port.ip) && port.ip.find('%') == std::string::npos)))
    return core::ok_status();
  return core::invalid("cannot publish port " + std::to_string(port.host) + " on " + core::quoted(port.ip));
}

// Arguments that the operator's plugins may use: ids of the allocation, and those from the job.
std::map<std::string, std::string> args_of(const core::model::Allocation& alloc, const std::string& region) {
  std::map<std::string, std::string> args{{"NOMAD_ALLOC_ID", alloc.id.text},
                                          {"NOMAD_GROUP_NAME", alloc.task_group},
                                          {"NOMAD_JOB_ID", alloc.job_id.text},
                                          {"NOMAD_NAMESPACE", alloc.ns},
                                          {"NOMAD_REGION", region}};
  if (auto own = core::model::cni_args_of(*network_of(alloc)); own.ok()) args.merge(*own);
  return args;
}

bool has_containers(const core::model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group != nullptr && std::ranges::any_of(group->tasks, [](const core::model::Task& task) {
           return core::model::is_container_driver(task.driver);
         });
}

bool has_port_on_loopback(const std::vector<PortMapping>& ports) {
  return std::ranges::any_of(
      ports, [](const PortMapping& port) { return port.ip.empty() || port.ip.starts_with("127."); });
}

// The agent comes first. The next servers are asked while it is stopped, and for what it leaves to the job's
// own. Short names are tried as they are before the node's search domains, as under Docker.
void add_cluster_resolver(const core::model::Allocation& alloc, TaskNetwork& network) {
  auto& dns = network.dns;
  const auto* asked = core::model::cluster_network_of(alloc);
  const auto gateway = core::model::ipv4_from_text(network.gateway);
  if (dns.servers.empty() && asked != nullptr && !core::model::is_internal(*asked) && gateway &&
      first_ipv4_name_server() != 0)
    dns.servers = {core::model::ipv4_text(core::client::firewall::spare_resolver(*gateway))};
  dns.servers.insert(dns.servers.begin(), network.gateway);
  if (dns.searches.empty() && dns.options.empty()) dns.options = {"ndots:0"};
}

// Undoes JoinCluster, also if parts are gone already.
// The pair goes before the address, because a process that is left can keep the namespace.
Status leave_cluster(const std::string& leases, const std::string& id, const std::string& name_space) {
  if (is_name_space(name_space)) {
    TRY(auto inside, netlink::Socket::open(NETLINK_ROUTE, name_space));
    auto request = wiring::link_request(RTM_DELLINK, 0, wiring::kInsideLink);
    TRY(inside.ask(request, "remove the veth pair", ENODEV));
  }
  return wiring::release_addresses(leases, id);
}

}  // namespace

Status check_ports_free(const std::vector<core::model::Port>& ports,
                        const std::vector<PortMapping>& own_ports) {
  std::vector<PortMapping> all;
  for (const auto& port : ports) add_mappings(port, port.host_ip, all);
  std::int64_t count = 0;
  for (const auto& port : all) {
    TRY(check_mapping(port));
    count += port.count;
  }
  if (count > 2 * core::model::kPortMax) return core::invalid("these are more ports than a node has");
  for (const auto& port : all) TRY(check_port_free(port, own_ports));
  return core::ok_status();
}

struct GroupNetworks::Record {
  Mode mode;
  std::string list;  // stored, because the operator's file may change meanwhile
  Attachment who;
  core::json::Raw result;  // set once all plugins have run
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Mode", &Record::mode);
    visit("List", &Record::list);
    visit("Who", &Record::who);
    visit("Result", &Record::result);
  }
  CniList plugins() const {
    auto parsed = parse_cni_list(list.empty() ? "null" : list);
    return parsed.ok() ? std::move(*parsed) : CniList{};
  }
  bool on_bridge() const { return mode == core::model::NetworkMode::bridge; }
  bool in_cluster() const { return mode == core::model::NetworkMode::cluster; }
  bool is_ours() const { return on_bridge() || in_cluster(); }  // not made by plugins
  // Release 0.3 made its bridge with plugins.
  bool inherited() const {
    const auto all = plugins().plugins;
    return on_bridge() && !all.empty() && all.front().type == "bridge";
  }
  Result<fw::Endpoint> endpoint() const {
    using Origin = fw::Endpoint::Origin;
    fw::Endpoint out{who.id, inherited()    ? Origin::inherited
                             : on_bridge()  ? Origin::bridge
                             : in_cluster() ? Origin::cluster
                                            : Origin::plugins};
    TRY(const auto address, address_of(result));
    for (const auto* ip : {&address.ip, &address.ipv6})
      if (net::uv::is_ip(*ip)) out.address[fw::family_of(*ip)] = *ip;
    if (!is_ours()) return out;
    for (auto port : who.ports) {
      if (net::uv::is_wildcard(port.ip)) port.ip.clear();
      if (check_mapping(port).ok()) out.ports.push_back(std::move(port));
    }
    return out;
  }
};

GroupNetworks::GroupNetworks(NetworkOptions options) : options_(std::move(options)), cni_(options_.plugins) {
  if (!options_.firewall) return;
  for (const auto& id : ids())
    if (auto found = endpoint(id)) {
      found_bridge_ = found_bridge_ || found->needs_table();
      options_.firewall->adopt(std::move(*found));
    }
}

std::vector<std::string> GroupNetworks::ids() const { return posix::list(options_.records); }

bool GroupNetworks::any() const { return !ids().empty(); }

Result<fw::Endpoint> GroupNetworks::required_endpoint(const std::string& id) const {
  TRY(const auto record, read({id}));
  if (!record.result.given() || !is_name_space(record.who.name_space))
    return Error{Errc::not_found, "the network namespace " + record.who.name_space + " is not connected"};
  return record.endpoint();
}

std::optional<fw::Endpoint> GroupNetworks::endpoint(const std::string& id) const {
  auto found = required_endpoint(id);
  return found.ok() ? std::optional(std::move(*found)) : std::nullopt;
}

std::vector<std::string> GroupNetworks::modes() const {
  if (::geteuid() != 0) return {};
  std::vector<std::string> out = {"none"};
  // The servers could stop the groups that run on the bridge if the node lost the mode.
  if (has_nft() || found_bridge_) out.emplace_back("bridge");
  for (const auto& name : cni_list_names(options_.lists)) out.push_back("cni/" + name);
  return out;
}

std::map<std::string, std::string> GroupNetworks::attributes() const {
  std::map<std::string, std::string> out;
  // Debian's builds report no version. 0.4.0 is the least that Nomad's constraints ask for.
  const auto add = [&](const std::string& name) {
    const auto version = cni_.version_of(name);
    out["plugins.cni.version." + name] = version.empty() ? "0.4.0" : version;
  };
  for (const char* name : kBridgePlugins)
    if (cni_.has(name) || has_nft()) add(name);
  if (cni_.has(kRedirectPlugin)) add(kRedirectPlugin);
  out["network.firewall"] = has_nft() ? "nftables" : "missing";
  return out;
}

Result<CniList> GroupNetworks::list_for(const Mode& mode) const {
  if (mode == core::model::NetworkMode::none) return CniList{"none", "0.4.0", {}};
  if (mode.is(core::model::NetworkMode::bridge, core::model::NetworkMode::cluster))
    return CniList{"nomad", "0.4.0", {}};
  if (mode.text().starts_with("cni/")) return find_cni_list(options_.lists, mode.text().substr(4));
  return core::invalid("unknown network mode " + core::quoted(mode));
}

Result<GroupNetworks::Record> GroupNetworks::read(const core::AllocId& alloc) const {
  TRY(const auto text, posix::read_file(directory(alloc) + "/" + kRecord));
  TRY(const auto document, core::json::parse(text));
  Record record;
  TRY(core::decode(document.root(), record));
  return record;
}

Status GroupNetworks::write(const Record& record) const {
  return posix::replace_file(directory({record.who.id}), kRecord, core::to_compact_json(record), true);
}

Result<TaskNetwork> GroupNetworks::set_up(const core::model::Allocation& alloc, const std::string& region,
                                          TaskNetwork asked, const std::optional<TrafficRedirect>& redirect,
                                          const JoinCluster& join) const {
  if (!asked.hostname.empty() && !is_host_name(asked.hostname))
    return core::invalid("network hostname " + core::quoted(asked.hostname) + " is not a valid DNS name");
  TRY(posix::make_directories(directory(alloc.id), 0700));
  if (is_own(*network_of(alloc))) {
    TRY(const auto record, connect(alloc, region, redirect, asked.remapped_root, join));
    asked.name_space = record.who.name_space;
    if (record.mode != core::model::NetworkMode::none) {
      TRY(auto address, address_of(record.result));
      asked.ip = std::move(address.ip);
      asked.ipv6 = std::move(address.ipv6);
      asked.interface = std::move(address.interface);
      asked.gateway = std::move(address.gateway);
      if (redirect && !redirect->dns_ip.empty()) address.dns = {redirect->dns_ip};
      if (asked.dns.servers.empty()) asked.dns.servers = std::move(address.dns);
      if (asked.dns.servers.empty() && record.mode == core::model::NetworkMode::bridge)
        asked.dns.servers = asked.cluster_dns;
      if (record.in_cluster()) add_cluster_resolver(alloc, asked);
      if (asked.dns.searches.empty()) asked.dns.searches = std::move(address.searches);
    }
  } else {
    asked.hostname.clear();  // in the node's network the node's name is used
  }
  TRY(write_files(alloc.id, asked, network_of(alloc)->in_cluster()));
  return asked;
}

// All users may read the files, because tasks do.
Status GroupNetworks::write_files(const core::AllocId& alloc, TaskNetwork& network, bool keeps_hosts) const {
  const auto put = [&](const char* name, const std::string& text) -> Result<std::string> {
    const auto path = directory(alloc) + "/" + name;
    TRY(posix::replace_file(directory(alloc), name, text, false));
    if (::chmod(path.c_str(), 0644) != 0) return posix::failure("chmod " + path);
    return path;
  };
  const bool own = !network.name_space.empty();
  TRY(network.resolver_file, put("resolv.conf", resolver_text(node_resolver(own), network.dns)));
  if (!own) return core::ok_status();
  // Running tasks have mounted this very file, and the names of the cluster network change in it.
  if (network.hosts_file = hosts_file(alloc); keeps_hosts && posix::exists(network.hosts_file))
    return core::ok_status();
  char name[256] = "";
  if (network.hostname.empty()) (void)::gethostname(name, sizeof name - 1);
  TRY(network.hosts_file,
      put("hosts", hosts_text(network.ip, network.hostname.empty() ? name : network.hostname)));
  return core::ok_status();
}

// Returns the network that an earlier agent created, or creates it.
Result<GroupNetworks::Record> GroupNetworks::connect(const core::model::Allocation& alloc,
                                                     const std::string& region,
                                                     std::optional<TrafficRedirect> redirect,
                                                     const std::string& remapped_root,
                                                     const JoinCluster& join) const {
  if (auto before = read(alloc.id);
      before.ok() && is_name_space(before->who.name_space) &&
      (before->mode == core::model::NetworkMode::none || before->result.given()))
    return before;
  TRY(take_down(alloc.id));  // after a reboot only the record is left
  TRY(posix::make_directories(directory(alloc.id), 0700));
  const auto& network = *network_of(alloc);
  TRY(auto list, list_for(network.mode));
  if (redirect) list.plugins.push_back({kRedirectPlugin, {R"({"type":"consul-cni","log_level":"info"})"}});
  Record record{.mode = network.mode,
                .list = to_text(list),
                .who = {alloc.id.text, options_.name_spaces + "/" + alloc.id.text,
                        mappings(alloc, options_.every_address), args_of(alloc, region)},
                .result = {}};
  if (redirect) {
    redirect->name_space = record.who.name_space;
    record.who.args["CONSUL_IPTABLES_CONFIG"] = core::to_json(*redirect);
  }
  std::optional<IdMaps> owner;
  if (!remapped_root.empty() && has_containers(alloc)) {
    TRY(owner, engine_id_maps(remapped_root));
  }
  TRY(auto made, make(std::move(record), options_.bridge, has_containers(alloc), owner, join));
  if (made.in_cluster() && alloc.job && properties_of(*alloc.job).has_loopback_resolver) {
    TRY(const auto address, address_of(made.result));
    TRY(redirect_loopback_resolver(made.who.name_space, address.gateway));
  }
  return made;
}

Result<CniAddress> GroupNetworks::set_up_container(const std::string& id,
                                                   const std::vector<PortMapping>& ports) const {
  auto bridge = options_.bridge;
  bridge.hairpin = true;  // under an engine a container reaches its own published ports
  TRY(posix::make_directories(directory({id}), 0700));
  TRY(const auto made, make({.mode = core::model::NetworkMode::bridge,
                             .list = {},
                             .who = {id, container_name_space(id), ports, {}},
                             .result = {}},
                            bridge, true, std::nullopt));
  return address_of(made.result);
}

Result<GroupNetworks::Record> GroupNetworks::make(Record record, const BridgeOptions& bridge,
                                                  bool for_containers, const std::optional<IdMaps>& owner,
                                                  const JoinCluster& join) const {
  const bool alone = record.mode == core::model::NetworkMode::none;
  if (!alone && !options_.firewall) return Error{Errc::unsupported, "this node cannot connect networks"};
  if (record.is_ours() || publishes_ports(record.plugins()))
    for (const auto& port : record.who.ports) {
      TRY(check_mapping(port));
      if (record.on_bridge() && fw::family_of(port.ip) == fw::Family::ipv6 && bridge.subnet_ipv6.empty())
        return core::invalid("cannot publish a port on " + port.ip +
                             ": the node's bridge has no IPv6; set client.bridge_network_subnet_ipv6");
      if (record.in_cluster() && fw::family_of(port.ip) == fw::Family::ipv6)
        return core::invalid("cannot publish a port on " + port.ip +
                             ": the cluster network has no IPv6; set host_ip");
      TRY(check_port_free(port, options_.own_ports));
    }
  TRY(write(record));
  TRY(make_name_space(record.who.name_space, for_containers, owner));
  if (alone) return record;
  if (const auto wired = wire(record, bridge, join); !wired.ok()) {
    (void)take_down({record.who.id});
    return core::within("failed to configure network", wired.error());
  }
  return record;
}

Status GroupNetworks::wire(Record& record, const BridgeOptions& bridge, const JoinCluster& join) const {
  if (record.in_cluster()) {
    if (!join) return Error{Errc::unavailable, "the cluster network is off"};
    TRY(record.result, join(options_.cluster_leases, record.who.id, record.who.name_space,
                            has_port_on_loopback(record.who.ports)));
    return write(record);
  }
  if (record.on_bridge()) {
    TRY(record.result, join_bridge(bridge, record.who.id, record.who.name_space));
  }
  const auto before = forwarding();
  const auto ran = run_plugins(record);
  if (!record.on_bridge())
    for (const auto family : fw::kFamilies)  // plugins switch it on
      if (!before[family] && forwarding()[family]) TRY(note_forwarding(family));
  TRY(ran);
  TRY(write(record));
  TRY(const auto endpoint, record.endpoint());
  return has_port_on_loopback(endpoint.ports) ? route_loopback(bridge) : core::ok_status();
}

Status GroupNetworks::run_plugins(Record& record) const {
  const auto list = record.plugins();
  Error first;
  for (int tries = 0; tries < kTries; ++tries) {
    auto result = cni_.add(list, record.who, record.result);
    if (result.ok()) {
      record.result = std::move(*result);
      return core::ok_status();
    }
    if (tries == 0) first = result.error();
    (void)cni_.remove(list, record.who, {});
  }
  return first;
}

// The plugins of release 0.3 may be uninstalled by now. Then the firewall has removed their rules.
Status GroupNetworks::remove_plugins(const Record& record) const {
  auto list = record.plugins();
  if (record.on_bridge())
    std::erase_if(list.plugins, [&](const CniPlugin& one) { return !cni_.has(one.type); });
  Status removed = core::ok_status();
  for (int tries = 0; tries < kTries; ++tries) {
    removed = cni_.remove(list, record.who, record.result);
    if (removed.ok()) break;
  }
  return removed;
}

// The record is removed last, so that after a crash the rest can still be removed. Fails if a plugin fails: a
// firewall rule that remained could send traffic for another allocation's port to a wrong address.
Status GroupNetworks::take_down(const core::AllocId& alloc) const {
  const auto record = read(alloc);
  if (!record.ok()) {
    // The firewall knows nothing of a network without a record, so tasks that are left in it are cut off.
    if (const auto name_space = container_name_space(alloc.text); is_name_space(name_space)) {
      TRY(leave_cluster(options_.cluster_leases, alloc.text, name_space));
      TRY(leave_bridge(options_.bridge, alloc.text, name_space));
      TRY(remove_name_space(name_space));
    }
    return paths::remove_tree(directory(alloc));
  }
  // After a crash the file may be there without a namespace. Plugins fail on that, but not on a missing one.
  if (!is_name_space(record->who.name_space)) TRY(remove_name_space(record->who.name_space));
  TRY(remove_plugins(*record));
  if (record->on_bridge()) TRY(leave_bridge(options_.bridge, record->who.id, record->who.name_space));
  if (record->in_cluster())
    TRY(leave_cluster(options_.cluster_leases, record->who.id, record->who.name_space));
  TRY(remove_name_space(record->who.name_space));
  return paths::remove_tree(directory(alloc));
}

Status GroupNetworks::take_down_but(const std::set<core::AllocId>& allocs) const {
  Status worst = core::ok_status();
  for (const auto& name : ids()) {
    if (allocs.contains({name})) continue;
    if (const auto gone = take_down({name}); !gone.ok()) worst = gone;
  }
  return worst;
}

}  // namespace agent::client
