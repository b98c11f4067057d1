// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/admission.h"

#include <algorithm>
#include <set>

#include "core/base/assert.h"
#include "core/base/text/integer.h"
#include "core/base/text/url.h"
#include "core/model/job/ingress.h"

namespace core::model {
namespace {

// Empty parts stand for all.
std::string audience_text(const std::string& ns, const std::string& job = {}, const std::string& group = {}) {
  return "a/" + percent_encode(ns) + "/" + percent_encode(job) + "/" + percent_encode(group);
}

// A label with variables may stand for any of the group's ports.
void add_inner_ports(const Allocation& alloc, const std::string& label, std::set<std::int64_t>& out) {
  if (const auto number = parse_integer<std::uint16_t>(label); number && *number != 0) out.insert(*number);
  for (const auto& network : alloc.shared->networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (port.label == label || label.find("${") != std::string::npos)
          out.insert(port.to > 0 ? port.to : port.value);
}

void add_ingress_ports(const Allocation& alloc, const std::vector<Service>& services,
                       std::set<std::int64_t>& out) {
  for (const auto& service : services)
    for (const auto& label : ingress_ports(service)) add_inner_ports(alloc, label, out);
}

}  // namespace

std::vector<std::string> audiences_of(const NetworkMember& member) {
  auto out = member.segments;
  out.push_back(audience_text({}));
  out.push_back(audience_text(member.ns));
  for (const auto* job : {&member.job, &member.parent}) {
    if (job->empty()) continue;
    out.push_back(audience_text(member.ns, *job));
    out.push_back(audience_text(member.ns, *job, member.group));
  }
  return out;
}

std::vector<Admission> admissions_of(const Allocation& alloc) {
  ASSERT(cluster_network_of(alloc) != nullptr);
  const auto& network = *cluster_network_of(alloc);
  std::vector<Admission> out;
  bool narrowed = !network.segments.empty();
  for (const auto& segment : network.segments) out.push_back({segment_scope(alloc.job_key(), segment)});
  for (const auto& allow : network.allow) {
    const auto& ns = allow.ns.empty() ? alloc.ns : allow.ns;
    const auto& job = allow.job.empty() && !allow.group.empty() ? alloc.job_id.text : allow.job;
    narrowed |= ns == alloc.ns;
    out.push_back({ns == "*" ? audience_text({}) : audience_text(ns, job, allow.group), allow.ports});
  }
  out.push_back(
      {narrowed ? audience_text(alloc.ns, alloc.job_id.text, alloc.task_group) : audience_text(alloc.ns)});
  return out;
}

std::vector<std::int64_t> ingress_ports_of(const Allocation& alloc) {
  const auto& group = *alloc.job->group(alloc.task_group);
  std::set<std::int64_t> out;
  add_ingress_ports(alloc, group.services, out);
  for (const auto& task : group.tasks) add_ingress_ports(alloc, task.services, out);
  std::erase_if(out, [](std::int64_t port) { return port < 1 || port > kPortMax; });
  return {out.begin(), out.end()};
}

bool admits(const std::vector<Admission>& admissions, const NetworkMember& from, std::int64_t port) {
  const auto audiences = audiences_of(from);
  return std::ranges::any_of(admissions, [&](const Admission& one) {
    return std::ranges::find(audiences, one.audience) != audiences.end() &&
           (one.ports.empty() || std::ranges::find(one.ports, port) != one.ports.end());
  });
}

}  // namespace core::model
