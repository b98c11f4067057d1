// SPDX-License-Identifier: MPL-2.0
// Recognises our own commands among the clients of the API, and gives those of earlier releases answers that
// they can decode (core/api/older_words.h). The answers to all other clients stay as they are.
#pragma once

#include <optional>

#include "core/base/feature_level.h"
#include "net/http/message.h"

namespace agent::http {

// The level of our command that has sent the request; kLevel4 stands for all up to release 0.4. Nullopt for
// any other client.
std::optional<core::FeatureLevel> command_level(const net::http::Request& request);

// Replaces the words in a JSON answer that the command behind `request` does not know.
void fit_to_command(const net::http::Request& request, net::http::Response& response);

}  // namespace agent::http
