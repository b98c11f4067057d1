// SPDX-License-Identifier: MPL-2.0
// The procedures that stored records stand for.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "core/model/view.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

std::vector<Procedure> procedures_in(const model::Record& record);
std::optional<Procedure> active_in(const model::Record& record);
// How `was` has ended, now that its record is `now`, which may be null, and no longer has it under way.
Procedure ended(Procedure was, const model::Record* now);

bool may_have_procedures(const model::Record& record);
void each_procedure_record(const model::StateView& view,
                           const std::function<void(const model::RecordPtr&)>& visit);
// Newest first.
std::vector<Procedure> all_procedures(const model::StateView& view);

}  // namespace core::procedures
