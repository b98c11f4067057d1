// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/renewal.h"

#include "core/base/text/ascii.h"
#include "core/base/text/join.h"
#include "core/features/compose/job/progress.h"

namespace core::compose {

void mark_renewing(model::TaskGroup& group, const std::set<std::string>& volumes) {
  group.meta[kRenewingMeta] = join(volumes, ",");
}

Renewal interrupted_renewal(const model::Job& registered, const std::set<std::string>& selected,
                            const std::set<std::string>& volumes) {
  Renewal out;
  for (const auto& group : registered.groups) {
    const auto listed = group.meta.find(kRenewingMeta);
    if (listed == group.meta.end() || group.count != 0) continue;
    const bool own = has_service(group, selected);
    for (const auto& task : group.tasks) (own ? out.services : out.others).insert(task.name);
    for (const auto id : ascii::fields(listed->second, ",")) {
      const bool exists = volumes.contains(std::string(id));
      out.begun = out.begun || !exists;
      if (own && exists) out.to_delete.emplace(id);
    }
  }
  if (!out.begun) out.to_delete.clear();
  return out;
}

}  // namespace core::compose
