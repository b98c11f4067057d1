// SPDX-License-Identifier: MPL-2.0
#include "agent/http/compat/command_level.h"

#include "core/api/older_words.h"
#include "core/base/text/integer.h"
#include "core/model/log/stripped_job.h"

namespace agent::http {

// Up to release 0.4 the command announces no level, so its headers have to identify it. Libraries that also
// send no User-Agent keep the connection or name encodings. A reverse proxy does both for the command.
std::optional<core::FeatureLevel> command_level(const net::http::Request& request) {
  const auto& headers = request.headers;
  if (const auto announced = headers.find(core::model::kLevelHeader)) {
    const auto level = core::parse_integer<std::uint64_t>(*announced);
    return level ? std::optional(core::FeatureLevel{*level}) : std::nullopt;
  }
  if (headers.find("User-Agent") || headers.find("Accept") != "application/json") return std::nullopt;
  const bool direct = !request.keep_alive && !headers.find("Accept-Encoding");
  return direct || headers.find("X-Forwarded-For") ? std::optional(core::kLevel4) : std::nullopt;
}

void fit_to_command(const net::http::Request& request, net::http::Response& response) {
  const auto level = command_level(request);
  if (response.status != 200 || !level || !core::api::may_have_unknown_words(request.path, *level)) return;
  if (auto known = core::api::with_known_words(request.path, *level, response.body.text()))
    response.body = net::http::Body(std::move(*known));
}

}  // namespace agent::http
