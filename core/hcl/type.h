// SPDX-License-Identifier: MPL-2.0
// Type constraints of variables: string, number, bool, any, list(T), set(T), map(T), tuple([T...]),
// object({name = T}) with optional(T). They are stored as unevaluated expressions.
#pragma once

#include "core/hcl/ast.h"

namespace core::hcl {

// An error with the reason if the constraint is invalid.
Status check_type(const Expr& type);
// Converts the value to that type: scalars ("1" to 1), and lists to sorted sets. REQUIRES: check_type(type)
// is ok.
Result<Value> convert(const Value& value, const Expr& type);
// The type's name if it is a single word, such as "string".
std::string_view plain_type(const Expr& type);

}  // namespace core::hcl
