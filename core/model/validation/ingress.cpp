// SPDX-License-Identifier: MPL-2.0
// Rules for the `ingress` blocks of a service.
#include <set>
#include <tuple>

#include <algorithm>
#include "core/base/text/integer.h"
#include "core/model/job/service.h"
#include "core/model/job/validation.h"
#include "core/model/validation/host_name.h"

namespace core::model {
namespace {

bool is_ingress_path(std::string_view path) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/-._~!&'()+,;=:@";
  return path.starts_with('/') && path.find_first_not_of(kLetters) == path.npos;
}

// Traefik would compare any other text with the password itself.
bool is_htpasswd_line(std::string_view line) {
  const auto colon = line.find(':');
  if (colon == 0 || colon == line.npos || line.rfind(':') != colon ||
      std::ranges::any_of(line, [](char c) { return c <= ' ' || c > '~' || c == ','; }))
    return false;
  const auto hash = line.substr(colon + 1);
  return (hash.starts_with("$2") && hash.size() == 60) || (hash.starts_with("$apr1$") && hash.size() > 29);
}

void check_ingress_extras(const Ingress& block, Faults& faults) {
  for (const auto& range : block.allow)
    if (!is_address_range(range))
      faults.add("ingress allow must have addresses or ranges like \"192.0.2.0/24\", not " + quoted(range));
  if (!std::ranges::all_of(block.basic_auth, is_htpasswd_line))
    faults.add(
        "ingress basic_auth must have lines NAME:HASH, as `htpasswd -nB NAME` prints them; in a Compose "
        "file, double each $");
  if (block.redirect.empty()) return;
  if (!is_ingress_host(block.redirect) || block.redirect.starts_with('*') || block.redirect == block.host)
    faults.add("ingress redirect must be another host name, without a scheme or path; not " +
               quoted(block.redirect) + host_name_hint(block.redirect));
  if (block.strip_path || block.grpc)
    faults.add("ingress redirect cannot be combined with strip_path or grpc");
}

void check_ingress_block(const Ingress& block, Faults& faults) {
  check_ingress_extras(block, faults);
  if (block.tcp_port != 0) {
    if (block.tcp_port < 1 || block.tcp_port > kPortMax)
      faults.add("ingress tcp_port must be between 1 and " + std::to_string(kPortMax));
    if (!block.host.empty() || !block.path.empty() || block.strip_path || !block.https)
      faults.add("ingress tcp_port cannot be combined with host, path, strip_path or https");
    if (!block.basic_auth.empty() || !block.redirect.empty() || block.grpc)
      faults.add("ingress tcp_port cannot be combined with basic_auth, redirect or grpc");
    return;
  }
  if (block.host.empty()) return faults.add("ingress needs a host or a tcp_port");
  if (!is_ingress_host(block.host))
    faults.add(
        "ingress host must be a name like \"shop.example.com\" or \"*.example.com\", without a scheme, "
        "port, path or variable; not " +
        quoted(block.host) + host_name_hint(block.host));
  if (!block.path.empty() && !is_ingress_path(block.path))
    faults.add("ingress path must begin with \"/\", and have no space, query or pattern; not " +
               quoted(block.path));
  if (block.strip_path && block.path.empty()) faults.add("ingress strip_path needs a path other than \"/\"");
}

}  // namespace

void check_ingress(const Service& service, const TaskGroup& group, Faults& faults) {
  if (service.ingress.empty()) return;
  if (service.meta.contains(kGuardedMeta) && std::ranges::none_of(service.ingress, &Ingress::is_guarded))
    faults.add(std::string("ingress has lost its allow or basic_auth, which some API clients "
                           "drop. If it is meant to be public, remove ") +
               kGuardedMeta + " from the service's meta");
  if (service.provider == kConsul) faults.add("ingress needs provider \"nomad\"");
  if (service.port_label.empty()) faults.add("ingress needs the service's port");
  const bool has_own_address =
      service.address_mode.is(AddressMode::driver, AddressMode::alloc, AddressMode::alloc_ipv6) ||
      (!group.networks.empty() && group.networks.front().in_cluster() &&
       service.address_mode != AddressMode::host);
  if (!has_own_address && parse_integer<int>(service.port_label))
    faults.add("ingress needs the label of a port block as the service's port, or network mode \"cluster\"");
  if (!service.address.empty()) faults.add("ingress cannot be combined with the service's address");
  if ((service.name + service.port_label).find("${") != std::string::npos)
    faults.add("ingress needs a service whose name and port have no variable of the node or the task");
  std::set<std::tuple<std::string, std::string, std::int64_t>> seen;
  for (const auto& block : service.ingress) {
    check_ingress_block(block, faults);
    if (!seen.emplace(block.host, block.path, block.tcp_port).second)
      faults.add("two ingress blocks have the same host and path, or the same tcp_port");
  }
}

}  // namespace core::model
