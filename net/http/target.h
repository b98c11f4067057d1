// SPDX-License-Identifier: MPL-2.0
// The request target, between method and version of the request line: the percent-decoded path, and the
// query.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/base/text/url.h"

namespace net::http {

// "?a=1&stale&a=2": parameters in order, decoded; a name may come without a value, or repeatedly.
class Query {
 public:
  Query() = default;
  // A parameter with an invalid escape is dropped, as Go's parser does; '+' is a space.
  explicit Query(std::string_view raw);

  // `?stale`, `?stale=` and `?stale=no` all count.
  bool has(std::string_view name) const { return get(name).has_value(); }
  // The first value, empty for a name without one; valid while the query lives.
  std::optional<std::string_view> get(std::string_view name) const;
  std::vector<std::string_view> all(std::string_view name) const;
  const std::vector<std::pair<std::string, std::string>>& parameters() const { return parameters_; }

 private:
  std::vector<std::pair<std::string, std::string>> parameters_;
};

struct Target {
  std::string path;       // decoded; starts with '/', or is "*"
  std::string raw_query;  // without the '?', as it came
};

// "/v1/job/a%2Fb?pretty", "http://host/path" (the host is dropped), "*". Errc::invalid for anything else.
core::Result<Target> parse_target(std::string_view text);
// "a%2Fb" to "a/b"; no value if a '%' is not followed by two hex digits.
std::optional<std::string> percent_decode(std::string_view text, bool plus_is_space = false);
using core::percent_encode;
// Resolves "//", "/./" and "/../", never above "/"; a final slash is kept.
std::string clean_path(std::string_view path);

}  // namespace net::http
