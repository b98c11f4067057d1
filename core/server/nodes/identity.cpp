// SPDX-License-Identifier: MPL-2.0
#include "core/server/nodes/identity.h"

#include "core/model/log/member_binding.h"
#include "core/model/node/instance.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

// A duplicate tries again and again. It must not push everything else out of the node's events.
constexpr Duration kDuplicateReportedEvery = std::chrono::hours(1);

// The address of the last duplicate of the node that was reported in this time.
std::optional<std::string> duplicate_within(const model::Node& node, Duration time, WallTime now) {
  std::optional<std::string> address;
  for (const auto& event : node.events)
    if (const auto found = event->details.find(model::kDuplicateDetail);
        found != event->details.end() && now - event->timestamp.at < time)
      address = found->second;
  return address;
}

}  // namespace

Result<Prepared> prepare(const ReportDuplicate& command, Setting& s) {
  const auto node = s.view.node(command.node);
  if (!node) return Error{Errc::not_found, "node not found"};
  const bool reported = duplicate_within(*node, kDuplicateReportedEvery, s.now).has_value();
  if (reported) return Prepared(Answer{});
  return Prepared(Write{model::DuplicateRefused{command.node, command.address}, Answer{}});
}

bool must_ask_holder(const RegisterNode& command, const model::StateView& view) {
  const auto stored = view.node(command.node.id);
  return stored && !command.was_duplicate && model::contests(command.node, *stored) &&
         model::check_secret(*stored, command.node.secret_id).ok();
}

Result<std::optional<model::CertifiedMember>> check_registration(RegisterNode& command,
                                                                 const model::Node* stored,
                                                                 const Setting& s) {
  const auto& seen = command.witnessed;
  auto& node = command.node;
  // A known duplicate has an outdated copy of the node's data. It must not take over when the original
  // reboots.
  if (stored != nullptr && command.was_duplicate)
    TRY(model::check_instance(*stored, model::instance_of(node)));
  if (stored != nullptr && model::contests(node, *stored)) {
    if (seen.holder == Holder::answers) return model::duplicate_of(*stored);
    TRY(model::check_holder_settled(node, *stored, s.now));
    // The server was behind the leader.
    if (seen.holder == Holder::unasked)
      return Error{Errc::conflict, "another agent may be running as node " + node.id.text};
  }
  if (const auto record = s.view.record(model::member_key(seen.member.id)))
    if (const auto* member = model::contents_of<model::ClusterMember>(*record))
      if (!member->node_pool.empty() && node.node_pool == model::kDefaultPool)
        node.node_pool = member->node_pool;
  TRY(model::binding(seen.member, node, model::member_state(s.view, s.now)));
  return std::optional(seen.member);
}

Result<std::optional<model::MemberBound>> check_heartbeat(const UpdateNodeStatus& command,
                                                          const model::Node& node, const Setting& s) {
  using Bind = std::optional<model::MemberBound>;
  TRY(model::check_instance(node, command.instance));
  const auto& sender = command.witnessed.member;
  if (const auto record = sender.id.empty() ? nullptr : s.view.record(model::member_key(sender.id)))
    if (const auto* member = model::contents_of<model::ClusterMember>(*record))
      if (member->node == node.id && !member->removed) return Bind();
  TRY(const auto change, model::binding(sender, node, model::member_state(s.view, s.now)));
  return change.records.empty() ? Bind() : Bind({sender, node.id});
}

std::vector<std::string> recent_duplicates(const model::StateView& view, WallTime now) {
  std::vector<std::string> out;
  view.each_node([&](const model::NodePtr& node) {
    if (const auto address = duplicate_within(*node, kDuplicateReportedEvery + std::chrono::minutes(1), now))
      out.push_back("refused a duplicate of node " + node->name + " at " + *address);
  });
  return out;
}

}  // namespace core::server
