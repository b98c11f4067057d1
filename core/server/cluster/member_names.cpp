// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/member_names.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::server {

std::vector<ClusterMember> members_of(const model::StateView& view) {
  std::vector<ClusterMember> out;
  view.each<ClusterMember>([&](const ClusterMember& member) { out.push_back(member); });
  return out;
}

std::optional<ClusterMember> member_of_node(const model::StateView& view, const NodeId& node) {
  std::optional<ClusterMember> out;
  view.each<ClusterMember>([&](const ClusterMember& member) {
    if (!node.empty() && member.node == node) out = member;
  });
  return out;
}

std::string member_name(std::string_view id, std::string_view region) {
  return std::string(id) + ".member." + std::string(region) + ".nomad";
}

std::string member_in(const std::vector<std::string>& names, std::string_view region) {
  const auto ending = member_name("", region);
  for (const auto& name : names)
    if (name.ends_with(ending)) return name.substr(0, name.size() - ending.size());
  return "";
}

model::CertifiedMember certified_by(const std::vector<std::string>& names, std::string_view region) {
  const bool server = std::ranges::find(names, "server." + std::string(region) + ".nomad") != names.end();
  return {member_in(names, region), server ? MemberRole::server : MemberRole::client};
}

std::set<std::string> revoked_names(const model::StateView& view, std::string_view region) {
  std::set<std::string> out;
  view.each_record_in(ClusterMember::kPlace, [&](const model::RecordPtr& record) {
    const auto* member = model::contents_of<ClusterMember>(*record);
    if (member == nullptr || member->removed)
      out.insert(member_name(record->name.substr(kMemberRecords.size()), region));
  });
  return out;
}

}  // namespace core::server
