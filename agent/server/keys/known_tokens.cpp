// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/known_tokens.h"

#include <algorithm>
#include <utility>

namespace agent::server {
namespace {

// Identities that are remembered. When there are more, all are forgotten.
constexpr std::size_t kKnownMax = 16384;

}  // namespace

// Records are immutable and those compared with are held, so the same address means the same content.
void KnownTokens::follow(const core::model::StateView& view) {
  const auto index = view.records_index();
  if (round_ > 0 && index == records_index_) return;
  records_index_ = index;
  ++round_;
  std::vector<core::model::RecordPtr> rules;
  rules.reserve(rules_.size());
  for (const auto kind : {core::model::RecordKind::acl_role, core::model::RecordKind::acl_policy})
    view.each_record(kind, [&](const core::model::RecordPtr& record) { rules.push_back(record); });
  if (rules == rules_) return;
  rules_ = std::move(rules);
  tokens_.clear();
  tasks_.clear();
}

void KnownTokens::make_room() {
  if (tokens_.size() + tasks_.size() < kKnownMax) return;
  tokens_.clear();
  tasks_.clear();
}

core::acl::IdentityPtr KnownTokens::find(const core::model::StateView& view, std::string_view secret) {
  follow(view);
  const auto found = tokens_.find(secret);
  if (found == tokens_.end()) return nullptr;
  auto& known = found->second;
  const auto is_current = [&](const core::model::RecordPtr& record) {
    return view.record({record->kind, record->name}) == record;
  };
  if (std::exchange(known.checked_in, round_) == round_ || std::ranges::all_of(known.records, is_current))
    return known.identity;
  tokens_.erase(found);
  return nullptr;
}

void KnownTokens::add(const core::model::StateView& view, std::string_view secret,
                      const std::string& secret_digest, core::acl::IdentityPtr identity) {
  follow(view);
  make_room();
  std::vector<core::model::RecordPtr> records;
  if (!secret_digest.empty())
    records = {view.record({core::model::RecordKind::acl_secret, secret_digest}),
               view.record({core::model::RecordKind::acl_token, identity->accessor})};
  if (std::ranges::count(records, nullptr) > 0) return;
  tokens_[std::string(secret)] = {std::move(identity), std::move(records), round_};
}

core::acl::IdentityPtr KnownTokens::of_task(const core::model::StateView& view,
                                            const core::model::Workload& task) {
  follow(view);
  if (const auto found = tasks_.find(task); found != tasks_.end()) return found->second;
  make_room();
  return tasks_.emplace(task, core::acl::identify(core::acl::look_up(view, task))).first->second;
}

}  // namespace agent::server
