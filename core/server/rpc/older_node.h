// SPDX-License-Identifier: MPL-2.0
// Answers to the queries of client agents of earlier releases.
#pragma once

#include <string>

#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace core::server {

// The answer `json` without the words that the sending node's release does not know (core/api/older_words.h).
// Its agent decodes the answer, or passes it on unchanged to a command that is usually of the same release.
std::string known_to_sender(const model::StateView& view, const Query& query, std::string json);

}  // namespace core::server
