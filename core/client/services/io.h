// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of Services. Requests are calls (core/base/calls.h); each names its response.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/services/catalog_syncer.h"
#include "core/client/services/wanted.h"
#include "core/model/alloc/check.h"
#include "core/model/job/check_schedule.h"

namespace core::client::services {

struct CheckOutcome {
  model::CheckStatus status = model::CheckStatus::failure;
  std::int64_t status_code = 0;
  std::string output;
};
using Response = std::variant<Unit, std::string, CheckOutcome>;

// A request to the host's Consul agent. Response: std::string, the body.
struct CallConsul {
  std::string target;
  std::optional<std::string> put = {};  // the body of a PUT; unset: a GET
  // For a registration: the service, whose own token is sent if it has one, and its task or group.
  std::string service = {};
  TaskId owner = {};
};
// Response: Unit.
struct UpdateCatalog {
  CatalogSyncer::Update update;
};
// Runs a check once. Response: CheckOutcome, at the latest after the check's timeout.
struct RunCheck {
  AllocId alloc;
  Check check;
};
using Request = std::variant<CallConsul, UpdateCatalog, RunCheck>;

// The state of an allocation that matters for its services.
struct AllocState {
  model::AllocPtr alloc;
  Wanted wanted;
  std::set<std::string> running;  // tasks; "" if none of them is still starting
  bool health_awaited = false;    // by its deployment
  std::string node_address;
  WallTime started_at = {};  // of the last of its tasks; not set while one is starting
  std::vector<model::UnpassedCheck> reported_checks = {};
  bool attaching = false;  // a task of an earlier agent is being looked for
  std::map<std::string, model::CheckSchedule> image_schedules = {};  // of the running tasks' images
};
// Empty for an allocation without services. `runner` may be null.
std::optional<AllocState> observe(const AllocRunner* runner, const Surroundings& node);

// All allocations of an earlier agent must be observed before the first reply is fed.
struct AllocObserved {
  AllocId alloc;
  std::optional<AllocState> state;
};
// The servers know this node, or their state was restored: they are sent all services.
struct ServersReady {};
using Replied = Reply<Response>;
using Input = std::variant<AllocObserved, ServersReady, Replied, Woke>;

struct Output {
  Calls<Request> calls;
  std::vector<client::Input> to_client;
  std::optional<bool> consul_present;  // set when that becomes known, and when it changes
};

}  // namespace core::client::services
