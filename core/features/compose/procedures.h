// SPDX-License-Identifier: MPL-2.0
// The operations of projects as procedures.
#pragma once

#include "core/features/compose/model/operation.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

Procedure of_operation(const model::ProjectOperations& project, const model::ProjectOperation& operation);

}  // namespace core::procedures
