// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/requested_routes.h"

#include <algorithm>

#include "core/features/ingress/tags.h"

namespace core::ingress {
namespace {

void add_service_routes(const model::Service& service, WithTags with, RequestedRoutes& out) {
  if (!model::asks_for_ingress(service)) return;
  for (const auto& block : service.ingress) {
    const bool https = block.https && block.tcp_port == 0;
    out.entries.insert({block.host, block.path, https, block.tcp_port});
    if (block.tcp_port != 0)
      out.tcp_ports.insert(block.tcp_port);
    else
      out.hosts[block.host] |= https;
  }
  if (with == WithTags::no) return;
  const auto varies = [](const std::string& text) { return text.find("${") != text.npos; };
  for (const auto* tags : {&service.tags, &service.canary_tags}) {
    const bool unknown =
        varies(service.name) || std::any_of(tags->begin(), tags->end(), [&](const auto& tag) {
          return tag.starts_with("traefik.") && varies(tag);
        });
    if (unknown)
      out.incomplete = true;
    else
      add_tag_routes(service.name, *tags, out);
  }
}

}  // namespace

void add_tag_routes(const std::string& service, const std::vector<std::string>& tags, RequestedRoutes& out) {
  const auto tagged = read_tags(service, tags);
  for (const auto& fault : tagged.faults) {
    auto text = "service " + quoted(service) + ": " + fault;
    if (std::find(out.faults.begin(), out.faults.end(), text) == out.faults.end())
      out.faults.push_back(std::move(text));
  }
  for (const auto* objects : {&tagged.http, &tagged.tcp})
    for (const auto& [name, router] : objects->routers)
      for (const auto& host : router.rule.hosts) {
        out.hosts[host] |= router.secure && !router.passthrough;
        // List only the HTTPS URL if there are both, since the HTTP router usually just redirects.
        if (router.secure) out.entries.erase({host, router.rule.path, false});
        if (!out.entries.contains({host, router.rule.path, true}))
          out.entries.insert({host, router.rule.path, router.secure});
      }
}

RequestedRoutes requested_routes(const model::Job& job, WithTags tags) {
  RequestedRoutes out;
  for (const auto& group : job.groups) {
    for (const auto& service : group.services) add_service_routes(service, tags, out);
    for (const auto& task : group.tasks)
      for (const auto& service : task.services) add_service_routes(service, tags, out);
  }
  return out;
}

bool asks_for_ingress(const model::Job& job) {
  return std::any_of(job.groups.begin(), job.groups.end(),
                     [](const model::TaskGroup& group) { return model::asks_for_ingress(group); });
}

std::string url_of(const Entry& entry, ProxyPorts ports) {
  if (entry.tcp_port != 0) return "tcp://<any node>:" + std::to_string(entry.tcp_port);
  const ProxyPorts usual;
  const auto port = entry.https ? ports.https : ports.http;
  const bool shown = port != (entry.https ? usual.https : usual.http);
  return (entry.https ? "https://" : "http://") + entry.host + (shown ? ":" + std::to_string(port) : "") +
         entry.path;
}

std::vector<std::string> urls_of(const model::Job& job, ProxyPorts ports) {
  std::vector<std::string> out;
  for (const auto& entry : requested_routes(job).entries) out.push_back(url_of(entry, ports));
  return out;
}

}  // namespace core::ingress
