// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/cni.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "agent/client/networks/program.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::json::Kind;

constexpr const char* kInterface = "eth0";  // name in the namespace

// Plugins call programs such as iptables.
std::string search_path() { return "PATH=" + program_path(); }

std::string args_text(const std::map<std::string, std::string>& args) {
  std::string out = "IgnoreUnknown=true";
  for (const auto& [name, value] : args)
    if (value.find(';') == std::string::npos) out += ";" + name + "=" + value;
  return out;
}

bool maps_ports(core::json::Value plugin) {
  const auto capabilities = plugin.find("capabilities");
  if (!capabilities.present || capabilities.value.kind() != Kind::object) return false;
  const auto found = capabilities.value.find("portMappings");
  return found.present && found.value.kind() == Kind::boolean && found.value.boolean();
}

// The specification has no ranges.
void write_port_mappings(core::json::Writer& w, const std::vector<PortMapping>& ports) {
  w.begin_array();
  for (const auto& port : ports)
    for (std::int64_t i = 0; i < port.count; ++i)
      w.raw(core::to_compact_json(PortMapping{port.host + i, port.inside + i, port.protocol, port.ip}));
  w.end_array();
}

// The plugin's configuration with the members that the specification adds.
Result<std::string> told(const CniList& list, const CniPlugin& plugin, const Attachment& who,
                         const core::json::Raw& before) {
  TRY(const auto document, core::json::parse(plugin.config.text));
  const auto own = document.root();
  core::json::Writer w;
  w.begin_object();
  for (std::size_t i = 0; i < own.size(); ++i) {
    const auto name = own.name(i);
    if (name == "name" || name == "cniVersion" || name == "capabilities") continue;
    w.key(name);
    w.raw(own.member(i).text());
  }
  w.key("name");
  w.string(list.name);
  w.key("cniVersion");
  w.string(list.version);
  if (maps_ports(own) && !who.ports.empty()) {
    w.key("runtimeConfig");
    w.begin_object();
    w.key("portMappings");
    write_port_mappings(w, who.ports);
    w.end_object();
  }
  if (before.given()) {
    w.key("prevResult");
    w.raw(before.text);
  }
  w.end_object();
  return w.take();
}

// The error message in {"code": 7, "msg": "...", "details": "..."}, or else the plugin's output.
std::string reason(const std::string& out) {
  const auto document = core::json::parse(out);
  if (document.ok() && document->root().kind() == Kind::object)
    if (const auto words = document->root().find("msg"); words.present && words.value.kind() == Kind::string)
      return std::string(words.value.string());
  return out.substr(0, out.find('\n'));
}

std::optional<std::string> text_member(core::json::Value object, std::string_view name) {
  const auto found = object.find(name);
  if (!found.present || found.value.kind() != Kind::string) return std::nullopt;
  return std::string(found.value.string());
}

std::optional<core::json::Value> list_member(core::json::Value object, std::string_view name) {
  const auto found = object.find(name);
  if (!found.present || found.value.kind() != Kind::array) return std::nullopt;
  return found.value;
}

}  // namespace

bool publishes_ports(const CniList& list) {
  return std::ranges::any_of(list.plugins, [](const CniPlugin& plugin) {
    const auto document = core::json::parse(plugin.config.text);
    return document.ok() && maps_ports(document->root());
  });
}

Result<CniAddress> address_of(const core::json::Raw& result) {
  TRY(const auto document, core::json::parse(result.text));
  const auto root = document.root();
  if (root.kind() != Kind::object) return core::invalid("the CNI plugins returned no network result");
  CniAddress out;
  const auto interfaces = list_member(root, "interfaces"), ips = list_member(root, "ips");
  for (std::size_t i = 0; ips && i < ips->size(); ++i) {
    const auto ip = ips->element(i);
    const auto address = ip.kind() == Kind::object ? text_member(ip, "address") : std::nullopt;
    const auto which = address ? ip.find("interface") : core::json::Value::Found{};
    if (!address) continue;
    std::string name = kInterface;
    if (which.present && which.value.kind() == Kind::number && interfaces) {
      const auto at = which.value.uint64();
      if (at.ok() && *at < interfaces->size() && interfaces->element(*at).kind() == Kind::object) {
        const auto interface = interfaces->element(*at);
        if (text_member(interface, "sandbox").value_or("").empty()) continue;  // the node's end of the pair
        name = text_member(interface, "name").value_or(kInterface);
      }
    }
    const bool v6 = address->find(':') != std::string::npos;
    auto& own = v6 ? out.ipv6 : out.ip;
    if (!own.empty()) continue;
    own = address->substr(0, address->find('/'));
    if (v6 && !out.ip.empty()) continue;
    out.interface = name;
    out.gateway = text_member(ip, "gateway").value_or("");
  }
  if (out.ip.empty()) out.ip = out.ipv6;
  if (out.ip.empty()) return Error{Errc::io, "the CNI result has no interface with an address"};
  const auto dns = root.find("dns");
  if (!dns.present || dns.value.kind() != Kind::object) return out;
  for (const auto& [member, into] : {std::pair{"nameservers", &out.dns}, {"search", &out.searches}})
    if (const auto names = list_member(dns.value, member))
      for (std::size_t i = 0; i < names->size(); ++i)
        if (names->element(i).kind() == Kind::string) into->emplace_back(names->element(i).string());
  return out;
}

std::string Cni::find(const std::string& plugin) const {
  if (plugin.find('/') != std::string::npos) return "";
  for (const auto& path : paths_)
    if (const auto file = path + "/" + plugin; ::access(file.c_str(), X_OK) == 0) return file;
  return "";
}

std::string Cni::version_of(const std::string& plugin) const {
  const auto file = find(plugin);
  if (file.empty()) return "";
  const auto said = run_program({file}, {search_path()});  // prints "CNI bridge plugin v1.1.1"
  if (!said.ok()) return "";
  const auto line = said->out.substr(0, said->out.find('\n'));
  const auto version = line.substr(line.find_last_of(" v") + 1);
  return !version.empty() && version[0] >= '0' && version[0] <= '9' ? version
                                                                    : "";  // some distributions omit it
}

Result<std::string> Cni::call(const char* command, const CniList& list, const CniPlugin& plugin,
                              const Attachment& who, const core::json::Raw& before) const {
  const auto file = find(plugin.type);
  if (file.empty())
    return Error{Errc::unsupported, "this node lacks the CNI plugin " + core::quoted(plugin.type) +
                                        " (Debian package containernetworking-plugins)"};
  TRY(const auto input, told(list, plugin, who, before));
  std::string paths;
  for (const auto& path : paths_) paths += (paths.empty() ? "" : ":") + path;
  const std::vector<std::string> environment = {std::string("CNI_COMMAND=") + command,
                                                "CNI_CONTAINERID=" + who.id,
                                                "CNI_NETNS=" + who.name_space,
                                                std::string("CNI_IFNAME=") + kInterface,
                                                "CNI_PATH=" + paths,
                                                "CNI_ARGS=" + args_text(who.args),
                                                search_path()};
  TRY(const auto end, run_program({file}, environment, input, {.errors_apart = true}));
  if (end.code == 0) return end.out;
  return Error{Errc::io, "CNI plugin " + plugin.type + ": " + reason(end.out.empty() ? end.err : end.out)};
}

Result<core::json::Raw> Cni::add(const CniList& list, const Attachment& who, core::json::Raw result) const {
  for (const auto& plugin : list.plugins) {
    TRY(result.text, call("ADD", list, plugin, who, result));
  }
  return result;
}

Status Cni::remove(const CniList& list, const Attachment& who, const core::json::Raw& result) const {
  Status worst = core::ok_status();
  for (auto plugin = list.plugins.rbegin(); plugin != list.plugins.rend(); ++plugin) {
    const auto gone = call("DEL", list, *plugin, who, result);
    if (!gone.ok() && worst.ok()) worst = gone.error();
  }
  return worst;
}

}  // namespace agent::client
