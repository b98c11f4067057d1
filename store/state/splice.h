// SPDX-License-Identifier: MPL-2.0
// Edits JSON objects as text, without parsing them into values. Works only on text from our own writer: valid
// and compact (no white space between tokens).
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

namespace store::state {

// Returns the object without the named members.
std::string without(std::string_view object, std::initializer_list<std::string_view> names);

}  // namespace store::state
