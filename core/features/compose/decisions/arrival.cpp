// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/arrival.h"

#include <format>

namespace core::compose {

Arrival::Arrival(WallTime at, const model::ProjectStatus& status) : at_(at) {
  for (const auto& operation : status.operations) earlier_.insert(operation.id);
}

Status Arrival::check_not_overtaken(const model::ProjectStatus& now,
                                    const std::set<std::string>& changed) const {
  for (const auto& operation : now.operations) {
    if (earlier_.contains(operation.id) || operation.intent.asked.at <= at_) continue;
    for (const auto& group : operation.intent.groups)
      if (changed.contains(group))
        return Error{
            Errc::conflict,
            std::format(
                "This command was overtaken: {} has begun a later one, which has updated {} "
                "meanwhile.\nNothing was changed. Run it again only if its files are to replace those.",
                operation.by, group)};
  }
  return ok_status();
}

}  // namespace core::compose
