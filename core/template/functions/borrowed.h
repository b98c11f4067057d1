// SPDX-License-Identifier: MPL-2.0
// Text functions that job files have, too.
#pragma once

#include <initializer_list>

#include "core/template/value.h"

namespace core::tmpl {

// REQUIRES: job files have a function with that name that takes texts and returns one.
Result<Value> borrowed(std::string_view function, std::initializer_list<std::string> texts);

}  // namespace core::tmpl
