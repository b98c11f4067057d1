// SPDX-License-Identifier: MPL-2.0
// The changes that one write made to the state. The state machine's apply returns them, and everything that
// follows the state consumes them: the in-memory cluster, brokers, timers, blocking queries, clients'
// assignments.
#pragma once

#include <string>
#include <vector>

#include "core/base/containers/one_of.h"
#include "core/model/access/variable.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/registration.h"
#include "core/model/job/job.h"
#include "core/model/node/node.h"
#include "core/model/record.h"
#include "core/model/request.h"

namespace core::model {

struct JobChanged {
  JobPtr job;
};
struct JobRemoved {
  static constexpr bool kRare = true;
  JobKey job;
  JobPtr before = {};  // the last version; null if the state machine did not keep it
};
struct NodeChanged {
  NodePtr node;
};
struct NodeRemoved {
  static constexpr bool kRare = true;
  NodeId node;
  NodePtr before = {};
};
struct EvalChanged {
  EvalPtr eval;
};
struct EvalRemoved {
  static constexpr bool kRare = true;
  EvalId eval;
  JobKey job;
};
struct AllocChanged {
  AllocPtr alloc;
  bool server_side = true;  // false: only what the client reports changed
};
struct AllocRemoved {
  static constexpr bool kRare = true;
  AllocId alloc;
  NodeId node;
  JobKey job;
};

struct DeploymentChanged {
  DeploymentPtr deployment;
};
struct DeploymentRemoved {
  DeploymentPtr deployment;
};

struct ServiceChanged {
  RegistrationPtr service;
};
struct ServiceRemoved {
  RegistrationPtr service;
};

struct RecordChanged {
  RecordPtr record;
};
struct RecordRemoved {
  RecordPtr record;
};

struct VariableChanged {
  VariablePtr variable;  // if removed: the last version
  bool removed = false;
};
struct RootKeyChanged {
  RootKeyPtr key;  // if removed: the last version
  bool removed = false;
};

struct RequestSettled {
  RequestPtr request;
};
struct RequestForgotten {
  RequestId request;
};

struct FactKinds
    : Kinds<JobChanged, JobRemoved, NodeChanged, NodeRemoved, EvalChanged, EvalRemoved, AllocChanged,
            AllocRemoved, ServiceChanged, ServiceRemoved, RecordChanged, RecordRemoved, RequestSettled,
            RequestForgotten, DeploymentChanged, DeploymentRemoved, VariableChanged, RootKeyChanged> {};
using Fact = OneOf<FactKinds>;
struct Change {
  Index index;  // of the log entry that caused it
  Fact fact;
};
// One batch of entries may make a hundred thousand of them.
static_assert(sizeof(Change) <= 40);

// The record that was changed or removed; null if the change is about something else.
inline const Record* record_in(const Change& change) {
  if (const auto* changed = change.fact.get_if<RecordChanged>()) return changed->record.get();
  const auto* gone = change.fact.get_if<RecordRemoved>();
  return gone != nullptr ? gone->record.get() : nullptr;
}

}  // namespace core::model

extern template class core::OneOf<core::model::FactKinds>;
