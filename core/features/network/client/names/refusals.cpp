// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/refusals.h"

#include <format>

#include "core/features/network/model/admission.h"
#include "core/features/network/model/isolation.h"

namespace core::client::names {
namespace {

using model::ipv4_text;
using model::NetworkMember;

// `reader` must not learn the jobs of another namespace.
std::string member_text(const NetworkMember& member, const NetworkMember& reader) {
  if (member.ns != reader.ns) return ipv4_text(member.address) + " in namespace " + member.ns;
  return "group " + member.group + " of job " + member.job;
}

// `network`: of `to`; null if it runs elsewhere.
std::string rule_text(const NetworkMember& from, const NetworkMember& to,
                      const model::NetworkResource* network) {
  if (from.ns != to.ns)
    return "namespaces are isolated, and no allow block of the receiver admits this from namespace " +
           from.ns;
  const bool segments = !to.segments.empty();
  if (segments && network != nullptr && network->allow.empty()) return "the two groups share no segment";
  return segments ? "the two groups share no segment, and no allow block of the receiver admits it"
                  : "no allow block of the receiver admits it";
}

}  // namespace

std::vector<Explained> explain(const std::vector<Refused>& refused, const Catalogue& catalogue,
                               const LocalGroups& local, const Departed& departed,
                               const firewall::ClusterSite& site) {
  std::vector<Explained> out;
  if (refused.empty()) return out;
  std::map<model::Ipv4, const NetworkMember*> members;
  for (const auto& [address, one] : departed) members[address] = &one.first;
  for (const auto& [id, one] : catalogue.members())
    if (one.member.address != 0) members[one.member.address] = &one.member;
  for (const auto& [id, group] : local) members[group.as.member.address] = &group.as.member;
  const auto member_at = [&](model::Ipv4 address) {
    const auto found = members.find(address);
    return found == members.end() ? nullptr : found->second;
  };
  const auto network_here = [&](const NetworkMember* member) {
    const auto found = member == nullptr ? local.end() : local.find(member->alloc);
    return found == local.end() ? nullptr : model::cluster_network_of(*found->second.alloc);
  };
  for (const auto& one : refused) {
    const auto *from = member_at(one.from), *to = member_at(one.to);
    const auto *sender = network_here(from), *receiver = network_here(to);
    if (sender != nullptr) {
      const bool isolated = !model::reaches_nodes(*local.at(from->alloc).alloc->job);
      const auto rule = to != nullptr                 ? rule_text(*from, *to, receiver)
                        : model::is_internal(*sender) ? "all its segments are internal"
                        : isolated ? "the cluster's nodes are closed to previews and builds"
                                   : "the node's own ports are closed to tasks";
      out.push_back(
          {from->alloc, std::format("its connection to port {} of {} was refused: {}", one.port,
                                    to != nullptr ? member_text(*to, *from) : ipv4_text(one.to), rule)});
    }
    if (receiver != nullptr) {
      const auto rule = from != nullptr ? rule_text(*from, *to, receiver)
                        : site.range.contains(one.from)
                            ? "a node's programs reach only the ports that ask for ingress"
                            : "the sender is outside the cluster network";
      out.push_back(
          {to->alloc,
           std::format("a connection from {} to its port {} was refused: {}",
                       from != nullptr ? member_text(*from, *to) : ipv4_text(one.from), one.port, rule),
           ipv4_text(one.from)});
    }
  }
  return out;
}

}  // namespace core::client::names
