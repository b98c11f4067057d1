// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/pool_settings.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::model {
namespace {

// Decodes the settings. A misspelt member would lift a restriction unnoticed, so unknown ones are refused.
template <class Settings>
Result<Settings> settings_in(const json::Raw& raw) {
  Settings out;
  if (!raw.filled()) return out;
  TRY(const auto document, json::parse(raw.text));
  const auto given = document.root();
  TRY(core::decode(given, out));
  std::size_t known = 0;
  std::string names;
  Settings::fields([&](const char* name, auto) {
    if (given.find(name).present) ++known;
    names.append(names.empty() ? "" : ", ").append(name);
  });
  if (known != given.size()) return invalid("unknown field; the allowed fields are: " + names);
  return out;
}

}  // namespace

json::Raw to_raw(const NamespacePools& pools) {
  const auto allowed = pools.allowed && pools.allowed->empty() ? "[]" : to_json(pools.allowed);
  return {"{\"Default\":" + to_json(pools.default_pool) + ",\"Allowed\":" + allowed +
          ",\"Denied\":" + to_json(pools.denied) + "}"};
}

Result<PoolScheduling> scheduling_of(const NodePool& pool) {
  TRY(auto out, settings_in<PoolScheduling>(pool.scheduler));
  if (!out.algorithm.empty() && out.algorithm != "binpack" && out.algorithm != "spread")
    return invalid("invalid scheduler algorithm " + quoted(out.algorithm));
  return out;
}

Result<NamespacePools> pools_of(const Namespace& ns) {
  TRY(auto out, settings_in<NamespacePools>(ns.node_pools));
  if (out.default_pool.empty()) out.default_pool = kDefaultPool;
  if (out.allowed && !out.denied.empty()) return invalid("only one of allowed and denied may be used");
  if (std::find(out.denied.begin(), out.denied.end(), out.default_pool) != out.denied.end())
    return invalid("the default node pool " + quoted(out.default_pool) + " cannot be denied");
  return out;
}

PoolScheduling scheduling_of(const StateView& view, const std::string& pool) {
  const auto record = is_built_in_pool(pool) ? nullptr : view.record({RecordKind::node_pool, pool});
  if (!record) return {};
  // Jobs for a pool that cannot be read are refused; those that exist keep being placed.
  const auto decoded = decode_record<NodePool>(*record);
  const auto stored = decoded.ok() ? scheduling_of(*decoded) : decoded.error();
  return stored.ok() ? *stored : PoolScheduling{};
}

}  // namespace core::model
