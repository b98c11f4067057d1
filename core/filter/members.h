// SPDX-License-Identifier: MPL-2.0
// Finds the members of an object that a filter reads. A list shows only some members of its objects, and its
// filter sees them all, so a filter could reveal the others guess by guess.
#pragma once

#include <initializer_list>
#include <string_view>

namespace core::filter {

// Whether all selectors begin with one of these members. True for an empty text, false for an invalid one.
bool looks_only_at(std::string_view filter, std::initializer_list<std::string_view> members);

}  // namespace core::filter
