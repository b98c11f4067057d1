// SPDX-License-Identifier: MPL-2.0
// Commands and agents up to release 0.5 refuse a whole answer if one of its enums has a word that they do not
// know. Their answers get a word that they know in its place, or leave out the list entry that has it.
// Later commands show such a word as it is (to_word() in core/base/fields.h), and need nothing of this.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/feature_level.h"

namespace core::api {

// Whether with_known_words() may change an answer of this path of the HTTP API for such a reader.
bool may_have_unknown_words(std::string_view path, FeatureLevel reader);
// The answer `json` of this path, as a program of the level `reader` can decode it. Nullopt if it can as it
// is.
std::optional<std::string> with_known_words(std::string_view path, FeatureLevel reader,
                                            std::string_view json);

}  // namespace core::api
