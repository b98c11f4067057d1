// SPDX-License-Identifier: MPL-2.0
// One default value of each command and query, of the kernel and of the features.
#pragma once

#include <vector>

#include "core/server/feature_table.h"
#include "core/server/rpc/command_wire.h"

namespace test {

inline std::vector<core::server::Command> all_commands() {
  using namespace core::server;
  std::vector<Command> out;
  CommandKinds::each([&]<class T>(std::type_identity<T>) { out.emplace_back(std::in_place_type<T>); });
  core::each_row(&core::Feature::server, &FeatureTable::commands,
                 [&](const CommandRow& row) { out.push_back(command_from_wire(row.method, "{}").value()); });
  return out;
}

inline std::vector<core::server::QueryRequest> all_queries() {
  using namespace core::server;
  std::vector<QueryRequest> out;
  QueryKinds::each([&]<class T>(std::type_identity<T>) { out.emplace_back(std::in_place_type<T>); });
  core::each_row(&core::Feature::server, &FeatureTable::queries, [&](const QueryRow& row) {
    out.emplace_back(FeatureQuery(row, row.decode("", "").value()));
  });
  return out;
}

}  // namespace test
