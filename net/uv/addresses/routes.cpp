// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/routes.h"

#include <arpa/inet.h>

#include <charconv>
#include <cstdint>
#include <limits>
#include <sstream>
#include <vector>

namespace net::uv {
namespace {

constexpr std::uint32_t kUp = 0x0001, kReject = 0x0200;  // linux/route.h

template <class Int>
std::optional<Int> number(const std::string& text, int base) {
  Int value{};
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (problem != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

bool usable(const std::string& flags) {
  const auto bits = number<std::uint32_t>(flags, 16);
  return bits && (*bits & kUp) != 0 && (*bits & kReject) == 0;
}

// Parses each line with `read` and returns the route with the lowest metric.
struct Candidate {
  DefaultRoute route;
  std::uint32_t metric = 0;
};
template <class Read>
std::optional<DefaultRoute> best(std::string_view table, Read read) {
  std::optional<Candidate> out;
  std::istringstream lines{std::string(table)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::vector<std::string> fields;
    for (std::string word; words >> word;) fields.push_back(std::move(word));
    if (auto found = read(fields); found && (!out || found->metric < out->metric)) out = std::move(found);
  }
  if (!out) return std::nullopt;
  return std::move(out->route);
}

}  // namespace

// Columns: Iface Destination Gateway Flags RefCnt Use Metric Mask; addresses in hex, in host byte order.
std::optional<DefaultRoute> default_route(std::string_view table) {
  return best(table, [](const std::vector<std::string>& f) -> std::optional<Candidate> {
    if (f.size() < 8 || f[1] != "00000000" || f[7] != "00000000" || !usable(f[3])) return std::nullopt;
    Candidate out{{f[0], {}},
                  number<std::uint32_t>(f[6], 10).value_or(std::numeric_limits<std::uint32_t>::max())};
    const in_addr gateway{number<std::uint32_t>(f[2], 16).value_or(0)};
    char text[INET_ADDRSTRLEN] = "";
    if (gateway.s_addr != 0 && ::inet_ntop(AF_INET, &gateway, text, sizeof text) != nullptr)
      out.route.gateway = text;
    return out;
  });
}

// Columns: destination, its prefix length, source, its prefix length, gateway, metric, references, use,
// flags, interface.
std::optional<DefaultRoute> default_route_v6(std::string_view table) {
  return best(table, [](const std::vector<std::string>& f) -> std::optional<Candidate> {
    if (f.size() < 10 || f[0] != std::string(32, '0') || f[1] != "00" || f[9] == "lo" || !usable(f[8]))
      return std::nullopt;
    return Candidate{{f[9], {}},
                     number<std::uint32_t>(f[5], 16).value_or(std::numeric_limits<std::uint32_t>::max())};
  });
}

}  // namespace net::uv
