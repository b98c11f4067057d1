// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/procedures/feature_table.h"

namespace core::procedures {

namespace {

// A stage, and a kind of procedure, of a later release.
constexpr Stage kUnknownStage{"", "Working", "done", 24h};
constexpr Stage kUnknownKindStages[] = {kDone, kFailed, {"cancelled", "Cancelled"}};

const Stage& row_of(Kind kind, std::string_view name) {
  const auto stages = stages_of(kind);
  const auto found = std::ranges::find(stages, name, &Stage::name);
  return found == stages.end() ? kUnknownStage : *found;
}

}  // namespace

std::span<const Stage> stages_of(Kind kind) {
  const auto* row = find_row(&Feature::procedures, &FeatureTable::kinds,
                             [&](const KindRow& one) { return one.kind == kind; });
  return row != nullptr ? row->stages : kUnknownKindStages;
}

const Stage& Procedure::row() const { return row_of(kind, stage); }

bool may_follow(Kind kind, std::string_view from, std::string_view to) {
  return from == to || std::ranges::count(ascii::fields(row_of(kind, from).next, " "), to) > 0;
}

std::string command_for(std::string_view verb, const Procedure& procedure) {
  const bool usual = procedure.ns.empty() || procedure.ns == "default";
  return "nomad procedure " + std::string(verb) + (usual ? " " : " -namespace " + procedure.ns + " ") +
         (is_uuid(procedure.id) ? procedure.id.substr(0, 8) : procedure.id);
}

}  // namespace core::procedures
