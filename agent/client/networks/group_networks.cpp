// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/group_networks.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "agent/client/networks/firewall.h"
#include "agent/client/networks/name_space.h"
#include "agent/client/networks/resolver.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/model/job/containers.h"
#include "core/model/node/host_networks.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

constexpr const char* kBridgePlugins[] = {"bridge", "firewall", "host-local", "portmap"};
constexpr const char* kRedirectPlugin = "consul-cni";
constexpr const char* kRecord = "record";
constexpr int kTries = 3;  // plugins can fail when other programs change the firewall at the same time

const core::model::NetworkResource* network_of(const core::model::Allocation& alloc) {
  return alloc.shared->networks.empty() ? nullptr : &alloc.shared->networks.front();
}

bool is_own(const core::model::NetworkResource& network) { return !network.is_host(); }

// If the job names a host network for a port, the port is mapped only on that network's address.
std::vector<PortMapping> mappings(const core::model::Allocation& alloc, bool every_address) {
  std::vector<PortMapping> out;
  for (const auto& network : alloc.shared->networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports) {
        const bool everywhere = every_address && core::model::wanted_host_network(port).empty();
        for (const char* protocol : {"tcp", "udp"})
          out.push_back(
              {port.value, port.to > 0 ? port.to : port.value, protocol, everywhere ? "" : network.ip});
      }
  return out;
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

}  // namespace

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
};

bool GroupNetworks::any() const { return !posix::list(options_.records).empty(); }

std::vector<std::string> GroupNetworks::modes() const {
  if (::geteuid() != 0) return {};
  std::vector<std::string> out = {"none"};
  if (std::all_of(std::begin(kBridgePlugins), std::end(kBridgePlugins),
                  [&](const char* name) { return cni_.has(name); }))
    out.emplace_back("bridge");
  for (const auto& name : cni_list_names(options_.lists)) out.push_back("cni/" + name);
  return out;
}

std::map<std::string, std::string> GroupNetworks::attributes() const {
  std::map<std::string, std::string> out;
  std::vector<std::string> names(std::begin(kBridgePlugins), std::end(kBridgePlugins));
  names.insert(names.end(), {"loopback", kRedirectPlugin});
  for (const auto& name : names) {
    if (!cni_.has(name)) continue;
    // Debian's builds report no version. These plugins implement 0.4.0, the least that Nomad's constraints
    // ask for.
    const auto version = cni_.version_of(name);
    out["plugins.cni.version." + name] = version.empty() ? "0.4.0" : version;
  }
  return out;
}

Result<CniList> GroupNetworks::list_for(const Mode& mode) const {
  if (mode == core::model::NetworkMode::none) return CniList{"none", "0.4.0", {}};
  if (mode == core::model::NetworkMode::bridge) return bridge_list(options_.bridge);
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
                                          TaskNetwork asked,
                                          const std::optional<TrafficRedirect>& redirect) const {
  if (!asked.hostname.empty() && !is_host_name(asked.hostname))
    return core::invalid("network hostname " + core::quoted(asked.hostname) + " is not a valid DNS name");
  TRY(posix::make_directories(directory(alloc.id), 0700));
  if (is_own(*network_of(alloc))) {
    TRY(const auto record, connect(alloc, region, redirect, asked.remapped_root));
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
      if (asked.dns.searches.empty()) asked.dns.searches = std::move(address.searches);
    }
  } else {
    asked.hostname.clear();  // in the node's network the node's name is used
  }
  TRY(write_files(alloc.id, asked));
  return asked;
}

// All users may read the files, because tasks do.
Status GroupNetworks::write_files(const core::AllocId& alloc, TaskNetwork& network) const {
  const auto put = [&](const char* name, const std::string& text) -> Result<std::string> {
    const auto path = directory(alloc) + "/" + name;
    TRY(posix::replace_file(directory(alloc), name, text, false));
    if (::chmod(path.c_str(), 0644) != 0) return posix::failure("chmod " + path);
    return path;
  };
  const bool own = !network.name_space.empty();
  TRY(network.resolver_file, put("resolv.conf", resolver_text(node_resolver(own), network.dns)));
  if (!own) return core::ok_status();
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
                                                     const std::string& remapped_root) const {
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
  TRY(write(record));
  TRY(make_name_space(record.who.name_space, has_containers(alloc), owner));
  if (network.mode == core::model::NetworkMode::none) return record;
  if (network.mode == core::model::NetworkMode::bridge) TRY(open_bridge(options_.bridge));
  return run_plugins(list, std::move(record));
}

Result<CniAddress> GroupNetworks::set_up_container(const std::string& id,
                                                   const std::vector<PortMapping>& ports) const {
  for (const auto& port : ports) TRY(check_port_free(port));
  auto bridge = options_.bridge;
  bridge.hairpin = true;  // under an engine a container reaches its own published ports
  auto list = bridge_list(bridge, false);
  if (ports.empty()) list.plugins.pop_back();
  Record record{.mode = core::model::NetworkMode::bridge,
                .list = to_text(list),
                .who = {id, container_name_space(id), ports, {}},
                .result = {}};
  TRY(posix::make_directories(directory({id}), 0700));
  TRY(write(record));
  TRY(make_name_space(record.who.name_space, true));
  TRY(route_subnet(bridge, options_.records));
  TRY(const auto connected, run_plugins(list, std::move(record)));
  return address_of(connected.result);
}

Result<GroupNetworks::Record> GroupNetworks::run_plugins(const CniList& list, Record record) const {
  Error first;
  for (int tries = 0; tries < kTries; ++tries) {
    auto result = cni_.add(list, record.who);
    if (result.ok()) {
      record.result = std::move(*result);
      TRY(write(record));
      return record;
    }
    if (tries == 0) first = result.error();
    (void)cni_.remove(list, record.who, {});
  }
  (void)take_down({record.who.id});
  return core::within("failed to configure network", first);
}

// The record is removed last, so that after a crash the rest can still be removed. Fails if a plugin fails: a
// firewall rule that remained could send traffic for another allocation's port to a wrong address.
Status GroupNetworks::take_down(const core::AllocId& alloc) const {
  const auto record = read(alloc);
  if (!record.ok()) return paths::remove_tree(directory(alloc));
  // After a crash the file may be there without a namespace. Plugins fail on that, but not on a missing one.
  if (!is_name_space(record->who.name_space)) TRY(remove_name_space(record->who.name_space));
  Status removed = core::ok_status();
  for (int tries = 0; tries < kTries; ++tries) {
    removed = cni_.remove(record->plugins(), record->who, record->result);
    if (removed.ok()) break;
  }
  TRY(removed);
  TRY(remove_name_space(record->who.name_space));
  return paths::remove_tree(directory(alloc));
}

Status GroupNetworks::take_down_but(const std::set<core::AllocId>& allocs) const {
  Status worst = core::ok_status();
  for (const auto& name : posix::list(options_.records)) {
    if (allocs.contains({name})) continue;
    if (const auto gone = take_down({name}); !gone.ok()) worst = gone;
  }
  return worst;
}

}  // namespace agent::client
