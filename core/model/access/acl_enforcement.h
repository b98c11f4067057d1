// SPDX-License-Identifier: MPL-2.0
// The record that says that a cluster enforces ACLs. Servers with `acl.enabled` write it, from kLevel3 on.
// While it exists every agent checks tokens, whatever its own configuration says.
#pragma once

#include "core/model/record.h"

namespace core::model {

inline const RecordKey kAclEnforcedRecord{RecordKind::cluster, "acl_enforced"};

// Only its existence counts, so damage to its contents cannot turn ACLs off.
inline Record acl_enforced_record() {
  return {.kind = kAclEnforcedRecord.kind,
          .name = kAclEnforcedRecord.name,
          .doc = {"{\"Enforced\":true}"},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::model
