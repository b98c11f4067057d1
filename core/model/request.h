// SPDX-License-Identifier: MPL-2.0
// The outcome of a write with a request id. The state keeps it for the next limits::kRequestKeptEntries
// entries of the log. A sender that lost the answer may then repeat the request: it gets the first outcome,
// and nothing is written twice.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/id.h"
#include "core/base/ordinal.h"
#include "core/base/request_id.h"
#include "core/base/result.h"

namespace core::model {

// The indexes of the objects that a write changed; 0 if it changed no such object.
struct ResultIndexes {
  Index eval_create_index = {}, job_modify_index = {}, node_modify_index = {};
  void set_indexes(const ResultIndexes& from) { *this = from; }
};

struct SettledRequest : ResultIndexes {
  RequestId id;
  Index index;                           // of the log entry that settled the request
  std::shared_ptr<const Error> refused;  // null: the write was applied
  std::vector<EvalId> evals;             // evaluations that the write created
};
using RequestPtr = std::shared_ptr<const SettledRequest>;

}  // namespace core::model
