// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/probes.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/release_policy.h"
#include "core/features/ingress/tags.h"

namespace core::ingress {
namespace {

bool is_request_path(std::string_view path) {
  return path.starts_with('/') && path.size() <= limits::kReleasePathBytesMax &&
         std::ranges::all_of(path, [](char c) { return c > ' ' && c <= '~'; });
}

// Resolves "." and "..", as a browser does with a Location (RFC 3986, 5.2.4). REQUIRES: it starts with "/".
std::string without_dot_segments(std::string_view target) {
  const auto query = std::min(target.find('?'), target.size());
  std::string out;
  bool in_folder = false;
  for (const auto segment : ascii::split(target.substr(1, query - 1), '/')) {
    in_folder = segment == "." || segment == "..";
    if (segment == ".." && !out.empty()) out.erase(out.rfind('/'));
    if (!in_folder) out.append("/").append(segment);
  }
  if (in_folder || out.empty()) out += '/';
  return out.append(target.substr(query));
}

// A route over HTTPS replaces its twin over HTTP, which mostly just redirects.
void add_root(Probe probe, InstanceRoutes& out) {
  if (probe.host.starts_with('*')) probe.host.replace(0, 1, "www");
  probe.path = probe.root.empty() ? "/" : probe.root;
  if (!is_request_path(probe.path) || !is_request_path(target_of(probe))) return;
  const auto twin = std::ranges::find(out.roots, probe.name(), &Probe::name);
  if (twin != out.roots.end() && probe.https && !twin->https) *twin = probe;
  if (twin == out.roots.end() && out.roots.size() < limits::kReleaseRootsMax)
    out.roots.push_back(std::move(probe));
}

void add_block_routes(const Instance& instance, const model::Service& service, InstanceRoutes& out) {
  const auto address = address_of(instance);
  for (const auto& block : service.ingress) {
    if (!address || block.tcp_port != 0 || !block.redirect.empty()) continue;
    out.addresses.insert(*address);
    if (!block.grpc)
      add_root({.address = *address,
                .https = block.https,
                .host = block.host,
                .root = block.path,
                .stripped = block.strip_path ? block.path : ""},
               out);
  }
}

std::optional<Options> middleware_among(const std::vector<Instance>& instances, const std::string& name) {
  std::set<std::vector<std::string>> seen;
  for (const auto& instance : instances) {
    if (!seen.insert(instance.service->tags).second) continue;
    auto tagged = read_tags(instance.service->service_name, instance.service->tags);
    if (auto found = tagged.http.middlewares.extract(name)) return std::move(found.mapped());
  }
  return std::nullopt;
}

// Takes over what the router's middlewares do to the path. Regular expressions are not applied.
void apply_middlewares(const Router& router, const TaggedObjects& own, const std::vector<Instance>& all,
                       Probe& probe) {
  auto names = router.middlewares;
  for (std::size_t i = 0; i < names.size() && i < limits::kIngressMiddlewaresMax; ++i) {
    const auto known = own.middlewares.find(names[i]);
    const auto options =
        known != own.middlewares.end() ? known->second : middleware_among(all, names[i]).value_or(Options{});
    for (const auto& [key, option] : options) {
      const auto& values = option.values;
      if (key == "chain.middlewares") names.insert(names.end(), values.begin(), values.end());
      if (key == "addprefix.prefix") probe.added = values.front();
      if (key == "replacepath.path") probe.replaced = values.front();
      if (key != "stripprefix.prefixes") continue;
      const auto prefix =
          std::ranges::find_if(values, [&](const auto& one) { return probe.root.starts_with(one); });
      if (prefix != values.end()) probe.stripped = *prefix;
    }
  }
}

void add_tagged_routes(const Instance& instance, const std::vector<Instance>& all, InstanceRoutes& out) {
  const auto tagged = read_tags(instance.service->service_name, instance.service->tags).http;
  for (const auto& [name, router] : tagged.routers) {
    const auto service = tagged.services.find(router.service);
    if (router.closed || (!router.service.empty() && service == tagged.services.end())) continue;
    const auto balancer = router.service.empty() ? Balancer{} : service->second;
    const auto address = balancer.port < 0 ? std::nullopt : address_of(instance, balancer.port);
    if (!address) continue;
    out.addresses.insert(*address);
    out.in_turns &= balancer.options.empty();
    if (balancer.scheme == "h2c") continue;
    Probe probe{.address = *address,
                .tls = balancer.scheme == "https",
                .https = router.secure && !router.plain,
                .host = router.rule.hosts.empty() ? "localhost" : *router.rule.hosts.begin(),
                .root = router.rule.path};
    apply_middlewares(router, tagged, all, probe);
    add_root(std::move(probe), out);
  }
}

}  // namespace

InstanceRoutes routes_of(const std::vector<Instance>& own, const model::TaskGroup& group,
                         const std::vector<Instance>& all) {
  InstanceRoutes out;
  for (const auto* service : all_services(group))
    for (const auto& instance : own)
      if (is_instance_of(instance, group, *service)) add_block_routes(instance, *service, out);
  for (const auto& instance : own) add_tagged_routes(instance, all, out);
  std::ranges::sort(out.roots, {}, &Probe::name);
  return out;
}

std::vector<Probe> probes_of(const InstanceRoutes& routes, const std::set<std::string>& paths) {
  auto out = routes.roots;
  if (out.empty()) return out;
  for (const auto& path : paths) {
    auto probe = *std::ranges::max_element(routes.roots, {}, [&](const Probe& root) {
      return path.starts_with(root.root) ? root.root.size() + 1 : 0;
    });
    probe.path = path;
    if (std::ranges::count(out, probe.name(), &Probe::name) == 0) out.push_back(std::move(probe));
  }
  return out;
}

std::string target_of(const Probe& probe) {
  if (!probe.replaced.empty()) return probe.replaced;
  const auto rest = probe.path.substr(probe.path.starts_with(probe.stripped) ? probe.stripped.size() : 0);
  return probe.added + (rest.starts_with('/') ? "" : "/") + rest;
}

std::optional<Probe> redirected(const Probe& probe, std::string_view location) {
  location = location.substr(0, location.find('#'));
  if (location.empty()) return std::nullopt;
  const std::string_view scheme = probe.https ? "https:" : "http:";
  if (location.starts_with(std::string(scheme) + "//")) location.remove_prefix(scheme.size());
  auto next = probe;
  if (location.starts_with("//")) {
    const auto path = std::min(location.find_first_of("/?", 2), location.size());
    const auto authority = location.substr(2, path - 2);
    if (!ascii::same_word(authority, probe.host)) return std::nullopt;
    next.path = (location.substr(path).starts_with('/') ? "" : "/") + std::string(location.substr(path));
  } else if (location.starts_with('/')) {
    next.path = location;
  } else if (location.find(':') < location.find_first_of("/?")) {
    return std::nullopt;  // another scheme
  } else {
    const auto file = probe.path.substr(0, probe.path.find('?'));
    next.path =
        (location.starts_with('?') ? file : file.substr(0, file.rfind('/') + 1)) + std::string(location);
  }
  if (!is_request_path(next.path)) return std::nullopt;
  next.path = without_dot_segments(next.path);
  if (!next.path.starts_with(probe.root)) return std::nullopt;
  return next;
}

}  // namespace core::ingress
