// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/model/machine.h"

#include "core/base/digests/digest.h"

namespace core::maintenance {

bool is_program_digest(std::string_view text) {
  constexpr std::size_t kSha256Digits = 64;
  return text.size() == kSha256Digits && text.find_first_not_of("0123456789abcdef") == text.npos;
}

std::string MachineStatus::digest() const { return to_hex(core::digest({to_compact_json(*this)})); }

model::Record record_of(const Machine& machine) {
  return {.kind = model::RecordKind::cluster,
          .name = Machine::kPlace.key(machine.status.id()).name,
          .doc = {to_json(machine)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::maintenance
