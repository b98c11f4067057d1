// SPDX-License-Identifier: MPL-2.0
// What the compiler cannot check of the features' tables: that their numbers are unique, and their rows
// complete.
#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "core/model/feature_table.h"
#include "core/procedures/feature_table.h"
#include "core/server/feature_table.h"
#include "store/feature.h"

using namespace core;

TEST_CASE("each event has a number and a name of its own, and one way to apply it", "[store][features]") {
  std::multiset<std::uint16_t> types, of_features, applied;
  std::set<std::string_view> names;
  model::EventKinds::each([&]<class T>(std::type_identity<T>) {
    types.insert(T::kType);
    names.insert(T::kName);
  });
  each_row(&Feature::model, &model::FeatureTable::events, [&](const model::EventRow& row) {
    types.insert(row.type);
    names.insert(row.name);
    of_features.insert(row.type);
    const auto event = model::decode_event(row.type, "{}").value();
    CHECK(model::type_of(event) == row.type);
    CHECK(model::event_name(row.type) == model::name_of(event));
  });
  for (const auto* feature : store::state::features())
    for (const auto& row : feature->events) applied.insert(row.type);
  CHECK(std::ranges::adjacent_find(types) == types.end());
  CHECK(names.size() == types.size());
  CHECK(types.size() >= 55);  // of release 0.5; an event is never removed
  CHECK(applied == of_features);
}

TEST_CASE("each RPC method has a number of its own", "[store][features]") {
  auto methods = server::all_methods();
  std::ranges::sort(methods);
  CHECK(std::ranges::adjacent_find(methods) == methods.end());
}

TEST_CASE("each command of a feature is carried out in one way", "[store][features]") {
  each_row(&Feature::server, &server::FeatureTable::commands, [](const server::CommandRow& row) {
    CAPTURE(row.name);
    CHECK((row.prepare != nullptr ? 1 : 0) + (row.decide != nullptr ? 1 : 0) +
              (row.take_report != nullptr ? 1 : 0) ==
          1);
    CHECK((!row.prompt || row.caller.has_value()));
  });
}

TEST_CASE("no record is in the places of two features' types", "[store][features]") {
  std::vector<const model::RecordRow*> rows;
  each_row(&Feature::model, &model::FeatureTable::records,
           [&](const model::RecordRow& row) { rows.push_back(&row); });
  for (const auto* row : rows) {
    model::Record record;
    record.kind = row->place.kind;
    record.name = row->place.prefix;
    CAPTURE(record.name);
    CHECK(std::ranges::count_if(rows, [&](const auto* other) { return other->has(record); }) == 1);
  }
}

TEST_CASE("each kind of procedure has its stages and its steps, once", "[store][features]") {
  std::multiset<procedures::Kind> all, with_stages, with_steps;
  for (std::size_t kind = 0; kind < words(procedures::Kind{}).size(); ++kind)
    all.insert(static_cast<procedures::Kind>(kind));
  each_row(&Feature::procedures, &procedures::FeatureTable::kinds,
           [&](const auto& row) { with_stages.insert(row.kind); });
  each_row(&Feature::server, &server::FeatureTable::procedures,
           [&](const auto& row) { with_steps.insert(row.kind); });
  CHECK(with_stages == all);
  CHECK(with_steps == all);
}
