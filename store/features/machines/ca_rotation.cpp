// SPDX-License-Identifier: MPL-2.0
// The replacement of the cluster's CA.
#include "core/model/stored_record.h"
#include "store/features/machines/apply.h"

namespace store::state {
namespace {

template <class T>
model::Record rotation_record(const model::RecordKey& key, const T& value) {
  return {.kind = key.kind,
          .name = key.name,
          .doc = {core::to_json(value)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace

Status apply(const model::CaRotationChanged& event, Draft& draft, Applied&) {
  const auto stored = draft.record(model::kCaRotationRecord);
  if ((stored ? stored->modify_index : core::Index{}) != event.replaces)
    return core::Error{core::Errc::conflict, "the rotation of the CA has changed meanwhile"};
  draft.put(rotation_record(model::kCaRotationRecord, event.rotation));
  for (const auto& key : event.removed)
    if (const auto ended = draft.record(key)) draft.remove(ended);
  return core::ok_status();
}

Status apply(const model::CaStepCompleted& event, Draft& draft, Applied&) {
  const auto stored = draft.record(model::kCaRotationRecord);
  if (!stored) return core::ok_status();
  if (const auto rotation = model::decode_record<model::CaRotation>(*stored);
      rotation.ok() && rotation->step == event.step)
    draft.put(rotation_record(model::ca_progress_key(event.member), model::CaProgress{event.step}));
  return core::ok_status();
}

}  // namespace store::state
