// SPDX-License-Identifier: MPL-2.0
#include "core/server/feature_table.h"

namespace core::server {

const CommandRow* CommandRow::find(std::uint16_t method) {
  return find_row(&Feature::server, &FeatureTable::commands,
                  [&](const CommandRow& row) { return row.method == method; });
}

const QueryRow* QueryRow::find(std::string_view name) {
  return find_row(&Feature::server, &FeatureTable::queries,
                  [&](const QueryRow& row) { return row.info->name == name; });
}

Result<Prepared> prepare(FeatureCommand&& command, Setting& s) {
  const auto& row = command.row();
  if (row.prepare != nullptr) return row.prepare(command.value(), s);
  TRY(auto event, row.decide(command.value(), s.view, s.now));
  return Prepared(Write{std::move(event), Answer{}});
}

}  // namespace core::server
