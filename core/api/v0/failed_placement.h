// SPDX-License-Identifier: MPL-2.0
// What v0.1.2 clients read instead of Evaluation.FailedTGAllocs: for each group that could not be placed, an
// allocation with status "failed" and without a node, whose metrics say why. These allocations are not
// stored. Their id is the evaluation's id, with the version digit of the UUID replaced by one that gives the
// group's rank. So the id leads back to the evaluation without a search.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/model/alloc/eval.h"

namespace core::model {

// The id for the `rank`th group of eval.failed_groups. REQUIRES: the evaluation's id is a version 4
// UUID, rank < limits::kFailedPlacementsMax.
AllocId failed_placement_id(const EvalId& eval, std::size_t rank);
// The evaluation and the group's rank that an id may stand for; nullopt for ids of real allocations.
std::optional<std::pair<EvalId, std::size_t>> failed_placement_of(const AllocId& id);
// The API's Allocation and its list stub as JSON text, in v0.1.2's shape. REQUIRES: the evaluation has such a
// group.
std::string failed_placement_to_api(const Evaluation& eval, std::size_t rank, std::string_view job_json);
std::string failed_placement_stub_to_api(const Evaluation& eval, std::size_t rank);

}  // namespace core::model
