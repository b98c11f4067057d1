// SPDX-License-Identifier: MPL-2.0
#include "agent/addresses/choose.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "agent/addresses/special.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/sched/rules/regex.h"

namespace agent::addresses {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using Holds = std::function<bool(const HostAddress&)>;

std::vector<std::string> parts(std::string_view text, char separator) {
  std::vector<std::string> out;
  for (;;) {
    const auto end = text.find(separator);
    out.emplace_back(text.substr(0, end));
    if (end == text.npos) return out;
    text.remove_prefix(end + 1);
  }
}

Result<Holds> matches(std::string_view pattern, std::string (*text)(const HostAddress&)) {
  const auto regex = std::make_shared<core::sched::Regex>(pattern);
  if (!regex->valid()) return core::invalid("invalid pattern " + core::quoted(pattern));
  return Holds([regex, text](const HostAddress& address) { return regex->search(text(address)); });
}

// An address matches if one of the wanted flags describes the address itself, or if all wanted flags of its
// interface are set.
Result<Holds> has_flags(std::string_view wanted) {
  std::vector<bool Flags::*> set;
  bool down = false, unicast = false, link_local = false, can_forward = false;
  for (const auto& name : parts(core::ascii::lower(wanted), '|')) {
    if (name == "up")
      set.push_back(&Flags::up);
    else if (name == "broadcast")
      set.push_back(&Flags::broadcast);
    else if (name == "loopback")
      set.push_back(&Flags::loopback);
    else if (name == "multicast")
      set.push_back(&Flags::multicast);
    else if (name == "point-to-point")
      set.push_back(&Flags::point_to_point);
    else if (name == "down")
      down = true;
    else if (name == "global unicast")
      unicast = true;
    else if (name == "link-local unicast")
      link_local = true;
    else if (name == "forwardable")
      can_forward = true;
    else
      return core::invalid("unknown interface flag " + core::quoted(name));
  }
  const bool loopback = std::find(set.begin(), set.end(), &Flags::loopback) != set.end();
  return Holds([=](const HostAddress& address) {
    const auto& ip = address.network;
    const bool local =
        set_apart_by(3927, ip).value() || (!ip.ipv4() && ip.address >> 118 == 0x3fa);  // fe80::/10
    const bool home = ip.ipv4() ? ip.address >> 24 == 127 : ip.address == 1;
    if ((can_forward && forwardable(ip)) || (link_local && local) || (loopback && home) ||
        (unicast && !local && !home))
      return true;
    if (set.empty() && !down) return false;
    return std::all_of(set.begin(), set.end(), [&](auto flag) { return address.flags.*flag; }) &&
           (!down || !address.flags.up);
  });
}

Result<Holds> in_networks(std::string_view wanted) {
  std::vector<Network> networks;
  for (const auto& text : parts(wanted, '|')) {
    const auto network = parse_network(text);
    if (!network) return core::invalid(core::quoted(text) + " is not a network");
    networks.push_back(*network);
  }
  return Holds([networks](const HostAddress& address) {
    return std::any_of(networks.begin(), networks.end(),
                       [&](const Network& network) { return network.holds(address.network); });
  });
}

Result<Holds> of_rfcs(std::string_view wanted) {
  std::vector<std::uint32_t> rfcs;
  for (const auto& text : parts(wanted, '|')) {
    const auto number = core::parse_integer<std::uint32_t>(text);
    if (!number || !set_apart_by(*number, {})) return core::invalid("unsupported RFC " + core::quoted(text));
    rfcs.push_back(*number);
  }
  return Holds([rfcs](const HostAddress& address) {
    return std::any_of(rfcs.begin(), rfcs.end(),
                       [&](std::uint32_t rfc) { return set_apart_by(rfc, address.network).value(); });
  });
}

Result<Holds> of_types(std::string_view wanted) {
  bool v4 = false, v6 = false;
  for (const auto& type : parts(core::ascii::lower(wanted), '|')) {
    if (type != "ip" && type != "ipv4" && type != "ipv6" && type != "unix")
      return core::invalid("unsupported type " + core::quoted(type));
    v4 = v4 || type == "ip" || type == "ipv4";
    v6 = v6 || type == "ip" || type == "ipv6";
  }
  return Holds([v4, v6](const HostAddress& address) { return address.network.ipv4() ? v4 : v6; });
}

Result<Holds> condition(std::string_view selector, std::string_view wanted, std::string_view verb) {
  const auto name = core::ascii::lower(selector);
  if (name == "name") return matches(wanted, [](const HostAddress& address) { return address.interface; });
  if (name == "address")
    return matches(wanted, [](const HostAddress& address) { return format_network(address.network); });
  if (name == "flag" || name == "flags") return has_flags(wanted);
  if (name == "network") return in_networks(wanted);
  if (name == "rfc" || name == "rfcs") return of_rfcs(wanted);
  if (name == "type") return of_types(wanted);
  if (name != "size")
    return core::invalid("invalid " + std::string(verb) + " selector " + core::quoted(selector));
  const auto prefix = core::parse_integer<int>(wanted);
  if (!prefix || *prefix < 0 || *prefix > 128)
    return core::invalid("invalid network size " + core::quoted(wanted));
  return Holds([prefix = *prefix](const HostAddress& address) { return address.network.prefix == prefix; });
}

List keep(const List& list, const Holds& holds, bool held = true) {
  List out;
  std::copy_if(list.begin(), list.end(), std::back_inserter(out),
               [&](const HostAddress& address) { return holds(address) == held; });
  return out;
}

// ---- order ---------------------------------------------------------------------------------------

using Compare = std::function<int(const HostAddress&, const HostAddress&)>;  // below 0: a before b

int order(bool a_first, bool b_first) { return a_first == b_first ? 0 : a_first ? -1 : 1; }

// Addresses that cannot be compared count as equal.
Result<Compare> comparison(std::string_view key, std::string_view default_interface) {
  const auto same_kind = [](const HostAddress& a, const HostAddress& b) {
    return a.network.width == b.network.width;
  };
  if (key == "name")
    return Compare([](const auto& a, const auto& b) { return a.interface.compare(b.interface); });
  if (key == "type")
    return Compare([](const auto& a, const auto& b) { return a.network.width - b.network.width; });
  if (key == "port") return Compare([](const auto&, const auto&) { return 0; });
  if (key == "size")
    return Compare([=](const auto& a, const auto& b) {
      return same_kind(a, b) ? a.network.prefix - b.network.prefix : 0;
    });
  if (key == "address")
    return Compare([=](const auto& a, const auto& b) {
      return same_kind(a, b)
                 ? order(a.network.address < b.network.address, b.network.address < a.network.address)
                 : 0;
    });
  if (key == "private")
    return Compare([](const auto& a, const auto& b) {
      return order(*set_apart_by(6890, a.network), *set_apart_by(6890, b.network));
    });
  if (key == "default")
    return Compare([name = std::string(default_interface)](const auto& a, const auto& b) {
      return order(a.interface == name, b.interface == name);
    });
  return core::invalid("unknown sort type " + core::quoted(key));
}

// Insertion sort: std::sort needs an order in which "equal" is transitive, and here it is not. Lists
// are short.
void place_in_order(List& list, const std::vector<std::pair<Compare, int>>& keys) {
  const auto before = [&](const HostAddress& a, const HostAddress& b) {
    for (const auto& [compare, sign] : keys)
      if (const int found = compare(a, b) * sign; found != 0) return found < 0;
    return false;
  };
  for (std::size_t i = 1; i < list.size(); ++i)
    for (auto j = i; j > 0 && before(list[j], list[j - 1]); --j) std::swap(list[j], list[j - 1]);
}

List reachable(const Host& host) {
  auto list = keep(host.addresses, [](const HostAddress& address) {
    return address.flags.up && forwardable(address.network);
  });
  auto ordered = sort("default,type,size", std::move(list), host.default_interface);
  return std::move(ordered).value();
}

}  // namespace

Result<List> include(std::string_view selector, std::string_view wanted, const List& list) {
  TRY(const auto holds, condition(selector, wanted, "include"));
  return keep(list, holds);
}

Result<List> exclude(std::string_view selector, std::string_view wanted, const List& list) {
  TRY(const auto holds, condition(selector, wanted, "exclude"));
  return keep(list, holds, false);
}

Result<List> sort(std::string_view keys, List list, std::string_view default_interface) {
  std::vector<std::pair<Compare, int>> comparisons;
  for (const auto& part : parts(core::ascii::lower(keys), ',')) {
    std::string_view key(part);
    while (key.starts_with(' ')) key.remove_prefix(1);
    const int sign = key.starts_with('-') ? -1 : 1;
    if (key.starts_with('-') || key.starts_with('+')) key.remove_prefix(1);
    TRY(auto compare, comparison(key, default_interface));
    comparisons.emplace_back(std::move(compare), sign);
  }
  place_in_order(list, comparisons);
  return list;
}

Result<List> unique(std::string_view name, const List& list) {
  const auto key = core::ascii::lower(name);
  if (key != "address" && key != "name")
    return core::invalid("unsupported unique constraint " + core::quoted(name));
  const auto same = [&](const HostAddress& a, const HostAddress& b) {
    return key == "name" ? a.interface == b.interface : a.network == b.network;
  };
  List out;
  std::unique_copy(list.begin(), list.end(), std::back_inserter(out), same);
  return out;
}

Result<List> limit(std::int64_t count, const List& list) {
  if (count < 0) return core::invalid("the argument of \"limit\" must not be negative");
  return List(list.begin(),
              list.begin() + std::min<std::int64_t>(count, static_cast<std::int64_t>(list.size())));
}

Result<List> offset(std::int64_t count, const List& list) {
  const auto size = static_cast<std::int64_t>(list.size());
  if (count > size || count < -size)
    return core::invalid("offset " + std::to_string(count) + " is beyond the " + std::to_string(size) +
                         " addresses");
  return List(count < 0 ? list.end() + count : list.begin() + count, list.end());
}

List private_addresses(const Host& host) {
  return keep(reachable(host),
              [](const HostAddress& address) { return *set_apart_by(6890, address.network); });
}

List public_addresses(const Host& host) {
  return keep(
      reachable(host), [](const HostAddress& address) { return *set_apart_by(6890, address.network); },
      false);
}

Result<List> addresses_of(std::string_view interface, const Host& host) {
  TRY(const auto named, include("name", interface, host.addresses));
  return sort("type,size",
              keep(named, [](const HostAddress& address) { return forwardable(address.network); }),
              host.default_interface);
}

}  // namespace agent::addresses
