// SPDX-License-Identifier: MPL-2.0
// The members of the cluster, and the names by which their certificates identify them.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/access/members.h"
#include "core/model/view.h"

namespace core::server {

using model::ClusterMember;
using model::kMemberRecords;
using model::member_key;
using model::MemberRole;

std::vector<ClusterMember> members_of(const model::StateView& view);  // removed ones too
// The member, perhaps a removed one, whose certificate has registered the node. Goes through all members.
std::optional<ClusterMember> member_of_node(const model::StateView& view, const NodeId& node);

// The name by which a certificate says whose it is, and the id in the first such name; empty if none is one.
std::string member_name(std::string_view id, std::string_view region);
std::string member_in(const std::vector<std::string>& names, std::string_view region);
// Who has shown a certificate with these names.
model::CertifiedMember certified_by(const std::vector<std::string>& names, std::string_view region);
// The names of the certificates that no server may accept. The name of a damaged record is included.
std::set<std::string> revoked_names(const model::StateView& view, std::string_view region);

}  // namespace core::server
