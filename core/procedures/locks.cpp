// SPDX-License-Identifier: MPL-2.0
#include "core/procedures/locks.h"

#include <algorithm>

#include "core/procedures/adapters.h"

namespace core::procedures {

Status check_unlocked(const model::StateView& view, std::initializer_list<Lock> locks, std::string_view own) {
  auto status = ok_status();
  each_procedure_record(view, [&](const model::RecordPtr& record) {
    const auto holder = active_in(*record);
    if (!holder || holder->id == own ||
        std::ranges::find_first_of(holder->locks, locks) == holder->locks.end())
      return;
    status = Error{Errc::rejected,
                   "the " + holder->title + " is under way (" + holder->stage + "); `" +
                       (holder->row().cancelable ? command_for("cancel", *holder) + "` stops it"
                                                 : command_for("follow", *holder) + "` waits for its end")};
  });
  return status;
}

}  // namespace core::procedures
