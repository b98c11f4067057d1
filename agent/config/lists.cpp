// SPDX-License-Identifier: MPL-2.0
#include "agent/config/lists.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace agent::config {
namespace {

constexpr std::int64_t kPortMax = 65535;

}  // namespace

Texts split_list(std::string_view text) {
  Texts out;
  while (!text.empty()) {
    const auto comma = std::min(text.find(','), text.size());
    if (const auto item = core::ascii::trim(text.substr(0, comma)); !item.empty()) out.emplace_back(item);
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return out;
}

core::Result<std::vector<PortSpan>> parse_ports(std::string_view text) {
  std::vector<PortSpan> spans;
  for (const auto& item : split_list(text)) {
    const auto dash = item.find('-');
    const auto first =
        core::parse_integer<std::int64_t>(core::ascii::trim(std::string_view(item).substr(0, dash)));
    const auto last =
        dash == item.npos
            ? first
            : core::parse_integer<std::int64_t>(core::ascii::trim(std::string_view(item).substr(dash + 1)));
    if (!first || !last || *first < 1 || *last > kPortMax || *first > *last)
      return core::Error{core::Errc::invalid,
                         "\"" + item + "\" is neither a port nor a range of ports, as in \"22,8500-8600\""};
    spans.push_back({*first, *last});
  }
  std::sort(spans.begin(), spans.end());
  std::vector<PortSpan> out;
  for (const auto& span : spans) {
    if (!out.empty() && span.first <= out.back().last + 1)
      out.back().last = std::max(out.back().last, span.last);
    else
      out.push_back(span);
  }
  return out;
}

}  // namespace agent::config
