// SPDX-License-Identifier: MPL-2.0
#include "core/procedures/adapters.h"

#include <algorithm>

#include "core/procedures/feature_table.h"

namespace core::procedures {

namespace {

const Source* source_of(const model::Record& record) {
  return find_row(&Feature::procedures, &FeatureTable::sources, [&](const Source& source) {
    return record.kind == source.place.kind && record.name.starts_with(source.place.prefix);
  });
}

}  // namespace

std::vector<Procedure> procedures_in(const model::Record& record) {
  const auto* source = source_of(record);
  return source != nullptr ? source->procedures_in(record) : std::vector<Procedure>();
}

std::optional<Procedure> active_in(const model::Record& record) {
  if (const auto* source = source_of(record); source != nullptr && source->active_in != nullptr)
    return source->active_in(record);
  auto all = procedures_in(record);
  return !all.empty() && all.back().active() ? std::optional(std::move(all.back())) : std::nullopt;
}

Procedure ended(Procedure was, const model::Record* now) {
  was.stage = "failed";
  was.error = "it was given up";
  was.locks.clear();
  if (now == nullptr) return was;
  for (auto& one : procedures_in(*now))
    if (one.id == was.id) was.stage = std::move(one.stage), was.error = std::move(one.error);
  if (const auto* source = source_of(*now); source != nullptr && source->explain_end != nullptr)
    source->explain_end(*now, was);
  return was;
}

bool may_have_procedures(const model::Record& record) { return source_of(record) != nullptr; }

void each_procedure_record(const model::StateView& view,
                           const std::function<void(const model::RecordPtr&)>& visit) {
  each_row(&Feature::procedures, &FeatureTable::sources,
           [&](const Source& source) { view.each_record_in(source.place, visit); });
}

std::vector<Procedure> all_procedures(const model::StateView& view) {
  std::vector<Procedure> out;
  each_procedure_record(view, [&](const model::RecordPtr& record) {
    for (auto& one : procedures_in(*record)) out.push_back(std::move(one));
  });
  std::ranges::stable_sort(out, std::greater{}, [](const Procedure& one) { return one.since.at; });
  return out;
}

}  // namespace core::procedures
