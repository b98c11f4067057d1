// SPDX-License-Identifier: MPL-2.0
// The rules of a server: its `alert` blocks, and the receivers that the cluster stores.
#pragma once

#include "core/features/alerts/alert_io.h"
#include "core/features/alerts/receiver.h"

namespace core::server::alert {

// `common`: see Configured.
Rule rule_of(const health::Receiver& receiver, Rule common);
// The blocks come first. A block hides a stored receiver of its name, because both would share a ledger.
std::vector<Rule> rules_of(const Configured& configured, const model::StateView& view);

health::Problem refusal_problem(const Rule& rule, std::string error);
health::Problem heartbeat_problem(const std::string& rule, std::string error);

}  // namespace core::server::alert
