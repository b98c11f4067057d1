// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/rules.h"

namespace core::server::alert {

Rule rule_of(const health::Receiver& receiver, Rule common) {
  auto out = std::move(common);
  out.sender.rule = receiver.name;
  out.format = receiver.format;
  if (!receiver.pages.empty()) out.pages = receiver.pages;
  out.namespaces = receiver.namespaces;
  out.kinds = receiver.kinds;
  out.hold = receiver.hold;
  out.heartbeat = receiver.heartbeat;
  return out;
}

std::vector<Rule> rules_of(const Configured& configured, const model::StateView& view) {
  auto out = configured.rules;
  view.each<health::Receiver>([&](const health::Receiver& receiver) {
    const auto hides = [&](const Rule& block) { return block.sender.rule == receiver.name; };
    if (std::ranges::none_of(configured.rules, hides)) out.push_back(rule_of(receiver, configured.common));
  });
  return out;
}

health::Problem refusal_problem(const Rule& rule, std::string error) {
  const auto& name = rule.sender.rule;
  const bool mail = rule.format == health::AlertFormat::email;
  return health::identified({.kind = health::ObjectKind::webhook,
                             .name = name,
                             .cause = health::CauseKind::webhook_refuses,
                             .summary = (mail ? "the mail server of alert " : "the webhook of alert ") +
                                        quoted(name) + " refuses messages",
                             .detail = std::move(error),
                             .remedy = (mail ? "Check its login and its addresses: nomad alert test "
                                             : "Check its URL and its receiver: nomad alert test ") +
                                       name});
}

health::Problem heartbeat_problem(const std::string& rule, std::string error) {
  return health::identified({.kind = health::ObjectKind::webhook,
                             .name = rule,
                             .cause = health::CauseKind::heartbeat_failed,
                             .summary = "the heartbeat of alert " + quoted(rule) + " does not arrive",
                             .detail = std::move(error),
                             .remedy = "Check its URL and its service: nomad alert test " + rule});
}

}  // namespace core::server::alert
