// SPDX-License-Identifier: MPL-2.0
#include "core/model/network/routed_ports.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/model/job/ingress.h"

namespace core::model {
namespace {

bool has_tag_like(const std::vector<std::string>& tags, std::string_view start, std::string_view end = "") {
  return std::ranges::any_of(tags, [&](const std::string& tag) {
    const auto text = ascii::lower(tag);
    return text.starts_with(start) && text.ends_with(end);
  });
}

}  // namespace

// A router to one of Traefik's own services commonly comes with a port that is made up.
bool routes_by_tags(const std::vector<std::string>& tags) {
  return enables_traefik(tags) && !has_tag_like(tags, "traefik.http.routers.", "@internal") &&
         (has_tag_like(tags, "traefik.http.routers.") || has_tag_like(tags, "traefik.tcp.routers."));
}

RoutedPorts routed_ports(const Service& service, bool canary) {
  RoutedPorts out;
  if (!asks_for_ingress(service)) return out;
  const auto add = [&](std::string_view label) {
    if (!label.empty() && std::ranges::find(out.labels, label) == out.labels.end())
      out.labels.emplace_back(label);
  };
  const auto& tags = canary && !service.canary_tags.empty() ? service.canary_tags : service.tags;
  if (routes_by_tags(tags)) {
    for (const std::string_view tag : tags) {
      const auto equals = tag.find('=');
      const auto name = ascii::lower(ascii::trim(tag.substr(0, equals)));
      if (equals != tag.npos && (name.starts_with("traefik.http.") || name.starts_with("traefik.tcp.")) &&
          name.ends_with(".loadbalancer.server.port"))
        add(ascii::trim(tag.substr(equals + 1)));
    }
    if (out.labels.empty()) add(service.port_label);
    out.checked_once = has_tag_like(tags, "traefik.tcp.routers.");
  }
  for (const auto& block : service.ingress) {
    if (block.redirect.empty()) add(service.port_label);
    out.checked_once |= block.tcp_port != 0;
  }
  out.checked_once |= out.labels.size() > 1;
  return out;
}

std::vector<const Service*> routed_services(const TaskGroup& group, bool canary) {
  std::vector<const Service*> out;
  const auto add = [&](const std::vector<Service>& services) {
    for (const auto& service : services)
      if (!routed_ports(service, canary).labels.empty()) out.push_back(&service);
  };
  add(group.services);
  for (const auto& task : group.tasks)
    if (!task.lifecycle || task.lifecycle->sidecar) add(task.services);
  return out;
}

}  // namespace core::model
