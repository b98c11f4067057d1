// SPDX-License-Identifier: MPL-2.0
// Reads of many objects or nodes at once, so that a table does not wait for one round trip after the other.
#pragma once

#include <string>
#include <vector>

#include "cli/api.h"

namespace cli {

struct ReadRequest {
  std::string path;
  Api::Parameters parameters = {};
};

struct ReadPace {
  std::size_t at_once = 16;
  // For each request. After this time no further request is begun either.
  core::Duration timeout = std::chrono::seconds(3);
};

// The body of each response, in the order of the requests. Errors are those of Api::get(), or Errc::timeout.
std::vector<core::Result<std::string>> read_bodies(const Api& api, const std::vector<ReadRequest>& requests,
                                                   ReadPace pace);

// The same, decoded for display.
template <class T>
std::vector<core::Result<T>> read_all(const Api& api, const std::vector<ReadRequest>& requests,
                                      ReadPace pace = {}) {
  const auto decode = [](const core::Result<std::string>& body) -> core::Result<T> {
    if (!body.ok()) return body.error();
    TRY(const auto document, core::json::parse(*body, kAnswerParsing));
    T value{};
    TRY(decode_shown(document.root(), value));
    return value;
  };
  std::vector<core::Result<T>> out;
  for (const auto& body : read_bodies(api, requests, pace)) out.push_back(decode(body));
  return out;
}

}  // namespace cli
