// SPDX-License-Identifier: MPL-2.0
// Records: objects that operators set by name. An event is applied completely or refused; objects in use are
// not deleted.
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;
using model::RecordKind;

Status check_condition(const model::RecordsChanged::Condition& condition, const Draft& draft) {
  const auto stored = draft.record(condition.record);
  const auto found = stored ? stored->modify_index : core::Index{};
  if ((stored != nullptr) == (condition.modify_index != core::Index{}) && found == condition.modify_index)
    return core::ok_status();
  return Error{Errc::conflict, "it was changed meanwhile: modify index " + to_string(found) + ", not " +
                                   to_string(condition.modify_index)};
}

Error in_use(const std::string& what, const std::string& name, const std::string& by, const Draft& draft) {
  return {Errc::rejected, what + " " + core::quoted(name) + " has " + by + " in regions: [" +
                              draft.books().position.region + "]"};
}

Status check_unused(const model::RecordKey& record, const Draft& draft) {
  const auto live = [](const model::Job& job) { return job.status != model::JobStatus::dead; };
  if (record.kind == RecordKind::name_space &&
      draft.any_job([&](const model::Job& job) { return job.ns == record.name && live(job); }))
    return in_use("namespace", record.name, "non-terminal jobs", draft);
  if (record.kind != RecordKind::node_pool) return core::ok_status();
  if (draft.any_job([&](const model::Job& job) { return job.node_pool == record.name && live(job); }))
    return in_use("node pool", record.name, "non-terminal jobs", draft);
  if (draft.any_node([&](const model::Node& node) { return node.node_pool == record.name; }))
    return in_use("node pool", record.name, "nodes", draft);
  return core::ok_status();
}

}  // namespace

Status apply(model::RecordsChanged event, Draft& draft, Applied&) {
  for (const auto& condition : event.only_if) TRY(check_condition(condition, draft));
  for (const auto& key : event.removed) TRY(check_unused(key, draft));
  for (auto& record : event.records) draft.put(std::move(record));
  for (const auto& key : event.removed)
    if (const auto stored = draft.record(key)) draft.remove(stored);
  return core::ok_status();
}

void ensure_namespace(const std::string& name, Draft& draft) {
  if (draft.record({RecordKind::name_space, name})) return;
  model::Namespace ns;
  ns.name = name;
  draft.put(model::to_record(std::move(ns)));
}

void ensure_pool(const std::string& name, Draft& draft) {
  if (draft.record({RecordKind::node_pool, name})) return;
  model::NodePool pool;
  pool.name = name;
  draft.put(model::to_record(std::move(pool)));
}

}  // namespace store::state
