// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/short_forms.h"

#include <arpa/inet.h>

#include <algorithm>

#include "core/base/limits/compose_files.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/compose/read/scalars.h"

namespace core::compose {
namespace {

// A value with the place and the source of `from`.
Node made_from(const Node& from, Node::Kind kind, std::string text = "") {
  auto out = Node::of(kind, std::move(text), from.place);
  out.source = from.source;
  return out;
}

// A string becomes a map that has it under `key`.
void string_to_member(Node& node, std::string_view key) {
  if (node.is_string()) node.set_text(key, node.text);
}

Status strings_to_members(Node& node, std::string_view key) {
  if (node.is_list())
    for (auto& entry : node.children) string_to_member(entry, key);
  return ok_status();
}

bool waits_for_variable(const Node& node, const Reading& reading) {
  return reading.keeps_variables && node.text.find('$') != std::string::npos;
}

std::string_view without_brackets(std::string_view address) {
  return address.size() > 2 && address.starts_with('[') && address.ends_with(']')
             ? address.substr(1, address.size() - 2)
             : address;
}

struct PortRange {
  unsigned first = 0, last = 0;
  unsigned size() const { return last - first + 1; }
};

std::optional<PortRange> port_range(std::string_view text) {
  const auto dash = text.find('-');
  const auto first = parse_integer<std::uint16_t>(text.substr(0, dash));
  const auto last =
      dash == std::string_view::npos ? first : parse_integer<std::uint16_t>(text.substr(dash + 1));
  if (!first || !last || *last < *first) return std::nullopt;
  return PortRange{*first, *last};
}

// Takes what follows the last colon from `text`.
std::string_view take_last_part(std::string_view& text) {
  const auto colon = text.rfind(':');
  const auto part = text.substr(colon + 1);
  text = colon == std::string_view::npos ? "" : text.substr(0, colon);
  return part;
}

Status add_ports(const Node& entry, const std::string& path, Reading& reading, std::vector<Node>& out) {
  const auto wrong = [&](const std::string& why) {
    return fault_at(entry.place, path, "invalid port " + core::quoted(entry.text) + ": " + why);
  };
  std::string_view rest = entry.text;
  const auto inner = ascii::split(take_last_part(rest), '/');
  const auto outer = take_last_part(rest);
  const std::string address(without_brackets(rest));
  const auto protocol = inner.size() > 1 && !inner[1].empty() ? ascii::lower(inner[1]) : "tcp";
  const auto targets = port_range(inner[0]), published = port_range(outer);
  if (!targets || inner.size() > 2 || (!outer.empty() && !published))
    return wrong("expected [address:][published:]target[/protocol], with ports up to 65535");
  if (protocol != "tcp" && protocol != "udp" && protocol != "sctp")
    return wrong("the protocol must be tcp, udp or sctp");
  if (!address.empty() && !is_ip_address(address))
    return wrong(core::quoted(address) + " is not an IP address");
  if (published && targets->size() > 1 && published->size() != targets->size())
    return wrong("the two ranges differ in size");
  TRY(reading.spend(targets->size(), 0, entry.place, path));
  // Docker Compose orders the ports of a range by their text.
  std::vector<std::pair<std::string, unsigned>> ordered;
  for (unsigned i = 0; i < targets->size(); ++i) ordered.emplace_back(std::to_string(targets->first + i), i);
  std::sort(ordered.begin(), ordered.end());
  for (const auto& [target, offset] : ordered) {
    auto port = made_from(entry, Node::Kind::map);
    if (!address.empty()) port.set_text("host_ip", address);
    port.set_text("target", target);
    if (published)
      port.set_text("published",
                    std::to_string(published->first + offset) +
                        (published->size() > targets->size() ? "-" + std::to_string(published->last) : ""));
    port.set_text("protocol", protocol);
    out.push_back(std::move(port));
  }
  return ok_status();
}

bool is_drive_letter(std::string_view part) {
  return part.size() == 1 && ascii::lower(part[0]) >= 'a' && ascii::lower(part[0]) <= 'z';
}

// A colon behind a single letter belongs to a Windows path.
std::vector<std::string> mount_parts(std::string_view text) {
  std::vector<std::string> parts(1);
  for (const char c : text) {
    if (c == ':' && !is_drive_letter(parts.back()))
      parts.emplace_back();
    else
      parts.back() += c;
  }
  return parts;
}

void apply_mount_option(Node& mount, std::string_view option, const std::string& path, Reading& reading) {
  const auto section = [&](std::string_view name) -> Node& {
    auto* found = mount.find(name);
    return found != nullptr ? *found : mount.set(name, made_from(mount, Node::Kind::map));
  };
  const auto propagation = option.substr(option.starts_with('r') ? 1 : 0);
  if (option == "ro" || option == "rw")
    mount.set_flag("read_only", option == "ro");
  else if (option == "nocopy")
    section("volume").set_flag("nocopy", true);
  else if (option == "z" || option == "Z")
    section("bind").set_text("selinux", std::string(option));
  else if (propagation == "private" || propagation == "shared" || propagation == "slave")
    section("bind").set_text("propagation", std::string(option));
  else
    reading.warn(mount.place, path, "the mount option " + core::quoted(option) + " has no effect");
}

Status expand_mount(Node& entry, const std::string& path, Reading& reading) {
  const auto parts = mount_parts(entry.text);
  if (parts.size() > 3 || std::find(parts.begin(), parts.end(), "") != parts.end())
    return fault_at(entry.place, path,
                    "invalid mount " + core::quoted(entry.text) + ": expected [source:]target[:options]");
  const auto source = parts.size() > 1 ? parts[0] : "";
  const bool bind = source.find_first_of("./~") == 0 || source.starts_with("\\\\") || source.find(':') == 1;
  const bool bare = entry.text.size() <= 2;
  entry.set_text("type", bind ? "bind" : "volume");
  if (!source.empty()) entry.set_text("source", source);
  entry.set_text("target", cleaned_path(parts[parts.size() > 1 ? 1 : 0]));
  if (!bare) entry.set(bind ? "bind" : "volume", made_from(entry, Node::Kind::map));
  if (parts.size() == 3)
    for (const auto option : ascii::fields(parts[2], ",")) apply_mount_option(entry, option, path, reading);
  return ok_status();
}

Status add_host(const Node& from, std::string_view name, std::string_view address, const std::string& path,
                std::vector<Node>& out) {
  if (name.empty() || name.find_first_of(":=") != std::string_view::npos)
    return fault_at(from.place, path, core::quoted(name) + " is not a host name");
  out.push_back(
      made_from(from, Node::Kind::string, std::string(name) + "=" + std::string(without_brackets(address))));
  return ok_status();
}

Status add_hosts(const Node& entry, bool keyed, const std::string& path, std::vector<Node>& out) {
  if (keyed && entry.is_string()) return add_host(entry, entry.key, entry.text, path, out);
  if (keyed && entry.is_list()) {
    for (const auto& address : entry.children) TRY(add_host(address, entry.key, address.text, path, out));
    return ok_status();
  }
  const std::string_view text = entry.text;
  const auto cut = text.find(text.find('=') != std::string_view::npos ? '=' : ':');
  if (keyed || cut == std::string_view::npos) return fault_at(entry.place, path, "expected name=address");
  for (const auto address : ascii::split(text.substr(cut + 1), ','))
    TRY(add_host(entry, text.substr(0, cut), address, path, out));
  return ok_status();
}

}  // namespace

bool is_ip_address(const std::string& text) {
  in6_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

Status expand_ports(Node& node, const std::string& path, Reading& reading) {
  if (!node.is_list()) return ok_status();
  std::vector<Node> ports;
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    auto& entry = node.children[i];
    if ((entry.is_string() || entry.kind == Node::Kind::number) && !waits_for_variable(entry, reading))
      TRY(add_ports(entry, element_path(path, i), reading, ports));
    else
      ports.push_back(std::move(entry));
  }
  node.children = std::move(ports);
  return ok_status();
}

Status expand_mounts(Node& node, const std::string& path, Reading& reading) {
  for (std::size_t i = 0; node.is_list() && i < node.children.size(); ++i)
    if (auto& entry = node.children[i]; entry.is_string() && !waits_for_variable(entry, reading))
      TRY(expand_mount(entry, element_path(path, i), reading));
  return ok_status();
}

Status expand_devices(Node& node, const std::string& path, Reading& reading) {
  for (std::size_t i = 0; node.is_list() && i < node.children.size(); ++i) {
    auto& entry = node.children[i];
    if (!entry.is_string() || waits_for_variable(entry, reading)) continue;
    const auto text = entry.text;
    const auto parts = ascii::split(text, ':');
    if (parts.size() > 3)
      return fault_at(entry.place, element_path(path, i),
                      "invalid device " + core::quoted(text) + ": expected source[:target[:permissions]]");
    entry.set_text("source", std::string(parts[0]));
    entry.set_text("target", std::string(parts.size() > 1 && !parts[1].empty() ? parts[1] : parts[0]));
    entry.set_text("permissions", std::string(parts.size() > 2 ? parts[2] : "rwm"));
  }
  return ok_status();
}

Status expand_hosts(Node& node, const std::string& path, Reading& reading) {
  if (!node.is_list() && !node.is_map()) return ok_status();
  std::vector<Node> hosts;
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const auto& entry = node.children[i];
    if (node.is_list() && waits_for_variable(entry, reading))
      hosts.push_back(entry);
    else if (entry.tag != Node::Tag::reset)
      TRY(add_hosts(entry, node.is_map(),
                    node.is_map() ? member_path(path, entry.key) : element_path(path, i), hosts));
  }
  node.kind = Node::Kind::list;
  node.children = std::move(hosts);
  return ok_status();
}

Status expand_names(Node& node, const std::string& path, Reading&) {
  if (!node.is_list()) return ok_status();
  if (node.children.size() > limits::kComposeKeysMax)
    return fault_at(node.place, path,
                    "over the limit of " + std::to_string(limits::kComposeKeysMax) + " names");
  const auto names = std::exchange(node.children, {});
  node.kind = Node::Kind::map;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!names[i].is_string()) return fault_at(names[i].place, element_path(path, i), "must be a name");
    node.set(names[i].text, made_from(names[i], Node::Kind::null));
  }
  return ok_status();
}

Status expand_depends_on(Node& node, const std::string& path, Reading& reading) {
  if (!node.is_list()) return ok_status();
  TRY(expand_names(node, path, reading));
  for (auto& dependency : node.children) {
    dependency.set_text("condition", "service_started");
    dependency.set_flag("required", true);
  }
  return ok_status();
}

Status expand_external(Node& node, const std::string& path, Reading& reading) {
  for (auto& resource : node.children) {
    if (!resource["external"].is_map()) continue;
    const auto external = resource.take("external");
    resource.set_flag("external", true).place = external.place;
    const auto& name = external["name"];
    if (name.is_null()) continue;
    const auto inner = member_path(path, resource.key) + ".external.name";
    if (!resource["name"].is_null() && resource["name"].text != name.text)
      return fault_at(name.place, inner, "differs from `name`; use only `name`");
    reading.warn(name.place, inner, "this form is deprecated; write `name` and `external: true`");
    resource.set("name", name);
  }
  return ok_status();
}

Status expand_file_mounts(Node& node, const std::string&, Reading&) {
  return strings_to_members(node, "source");
}
Status expand_env_files(Node& node, const std::string&, Reading&) { return strings_to_members(node, "path"); }
Status expand_includes(Node& node, const std::string&, Reading&) { return strings_to_members(node, "path"); }

Status expand_build(Node& node, const std::string&, Reading&) {
  string_to_member(node, "context");
  return ok_status();
}

Status expand_extends(Node& node, const std::string&, Reading&) {
  string_to_member(node, "service");
  return ok_status();
}

Status expand_device_count(Node& node, const std::string&, Reading&) {
  if (ascii::same_word(node.text, "all")) node.text = "-1";
  return ok_status();
}

Status expand_flag_as_text(Node& node, const std::string&, Reading&) {
  if (node.kind == Node::Kind::boolean) node.kind = Node::Kind::string;
  return ok_status();
}

Status expand_gpus(Node& node, const std::string&, Reading&) {
  if (node.text != "all") return ok_status();
  node.kind = Node::Kind::list;
  node.text.clear();
  node.children.push_back(made_from(node, Node::Kind::map));
  return ok_status();
}

// The values of a list are joined by line breaks, and printed as a list again.
Status expand_provider_options(Node& node, const std::string&, Reading&) {
  for (auto& option : node.children) {
    if (!option.is_list()) continue;
    for (const auto& value : option.children) option.text += (option.text.empty() ? "" : "\n") + value.text;
    option.kind = Node::Kind::string;
    option.children.clear();
  }
  return ok_status();
}

Status expand_test(Node& node, const std::string&, Reading&) {
  if (!node.is_string()) return ok_status();
  node.kind = Node::Kind::list;
  node.children.push_back(Node::of(Node::Kind::string, "CMD-SHELL", node.place));
  node.children.push_back(made_from(node, Node::Kind::string, std::exchange(node.text, "")));
  return ok_status();
}

}  // namespace core::compose
