// SPDX-License-Identifier: MPL-2.0
// Parses tokens into a tree. Errors have the words of Go's parser: "template: :2: unexpected EOF".
#pragma once

#include "core/template/lexer.h"
#include "core/template/template.h"
#include "core/template/tree.h"

namespace core::tmpl {

Result<Tree> parse_tree(std::string_view text, const Settings& settings);

}  // namespace core::tmpl
