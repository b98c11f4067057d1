// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/copies.h"

namespace core {
FIELDS_HERE(model::VolumeMark)
FIELDS_HERE(model::TrashEntry)
FIELDS_HERE(model::NodeCopies)
}  // namespace core

namespace core::model {

Record to_record(const NodeCopies& copies) {
  auto key = NodeCopies::kPlace.key(copies.node.text);
  return {key.kind, std::move(key.name), {to_compact_json(copies)}, {}, {}};
}

}  // namespace core::model
