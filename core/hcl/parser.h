// SPDX-License-Identifier: MPL-2.0
// Parses tokens into a syntax tree. After a syntax error parsing continues at the next line, to report
// several errors; the tree may only be used if there were none.
//
// limits.h bounds the size of the source, nesting, and the number of blocks.
#pragma once

#include "core/hcl/ast.h"
#include "core/hcl/lexer.h"

namespace core::hcl {

// Parses a whole file. With a JSON grammar the file is one object, whose members become attributes.
Body parse_body(const Source& source, Grammar grammar, Diagnostics& diagnostics);

// Parses a single expression, as given to -var. Null after an error.
ExprPtr parse_expression(const Source& source, Diagnostics& diagnostics);

// Parses a text with ${...} and %{...}, as templatefile() reads it. Null after an error.
ExprPtr parse_template(const Source& source, Diagnostics& diagnostics);

// True if the first character that is not blank is '{'; Nomad and Consul use the same rule.
bool looks_like_json(std::string_view text);

}  // namespace core::hcl
