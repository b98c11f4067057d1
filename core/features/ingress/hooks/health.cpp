// SPDX-License-Identifier: MPL-2.0
// Explains that a group cannot be placed because it and a proxy ask for the same port.

#include <algorithm>
#include <format>

#include "core/health/feature_table.h"
#include "core/model/job/ingress.h"

namespace core {
namespace {

// Returns a port of the node that both groups reserve, or 0.
std::int64_t shared_static_port(const model::TaskGroup& a, const model::TaskGroup& b) {
  for (const auto& ours : a.networks)
    for (const auto& theirs : b.networks)
      for (const auto& one : ours.reserved_ports)
        for (const auto& other : theirs.reserved_ports)
          if (one.value <= other.last() && other.value <= one.last()) return std::max(one.value, other.value);
  return 0;
}

// Names the port on which the group collides with a proxy, or a proxy with a job. The proxies run on every
// node, so adding a node does not help. Only the text for a proxy may name a job of another namespace.
std::string ingress_collision(const model::StateView& view, const model::Job& job,
                              const model::TaskGroup& group) {
  const bool is_proxy = job.ns == model::kIngressNamespace;
  std::string out;
  const auto look_at = [&](const model::JobPtr& other) {
    if (!other || other->stop || other->status == model::JobStatus::dead ||
        (other->ns == model::kIngressNamespace) == is_proxy)
      return;
    for (const auto& theirs : other->groups)
      if (const auto port = shared_static_port(group, theirs); port != 0 && out.empty())
        out = is_proxy
                  ? std::format("; job {} in namespace {} has port {}", other->id.text, other->ns, port)
                  : std::format(
                        "; the ingress has port {} on its nodes: give the service an ingress block instead",
                        port);
  };
  if (is_proxy) {
    view.each_job(look_at);
    return out;
  }
  const std::string ns(model::kIngressNamespace);
  look_at(view.job({ns, {"proxy"}}));
  for (const auto& network : group.networks)
    for (const auto& port : network.reserved_ports)
      look_at(view.job({ns, {std::format("tcp-{}", port.value)}}));
  return out;
}

}  // namespace

extern const health::FeatureTable kIngressHealth{.explain_exhausted = ingress_collision};

}  // namespace core
