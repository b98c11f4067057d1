// SPDX-License-Identifier: MPL-2.0
#include "agent/config/values.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "core/hcl/reader.h"

namespace agent::config {

void encode(core::json::Writer& w, const Secret& v) { w.string(v.empty() ? "" : "<redacted>"); }

core::Status assign(const core::hcl::Value& value, Secret& out) { return core::hcl::assign(value, out.text); }

void encode(core::json::Writer& w, const Secrets& v) { w.string(v.empty() ? "" : "<redacted>"); }

core::Status assign(const core::hcl::Value& value, Secrets& out) {
  TRY(core::hcl::assign(value, out.texts));
  std::erase(out.texts, "");  // not given
  return core::Unit{};
}

core::Result<std::size_t> Size::bytes() const {
  constexpr std::string_view kPrefixes = "kmgtp";
  const auto end = std::min(text.find_first_not_of("0123456789."), text.size());
  double number = 0;
  const auto read = std::from_chars(text.data(), text.data() + end, number);
  auto unit = text.substr(std::min(text.find_first_not_of(' ', end), text.size()));
  std::transform(unit.begin(), unit.end(), unit.begin(), [](unsigned char c) { return std::tolower(c); });
  if (unit.ends_with('b')) unit.pop_back();
  if (const auto prefix = unit.empty() ? kPrefixes.npos : kPrefixes.find(unit[0]); prefix != kPrefixes.npos) {
    const bool binary = unit.substr(1) == "i";
    for (std::size_t i = 0; i <= prefix; ++i) number *= binary ? 1024 : 1000;
    unit.erase(0, binary ? 2 : 1);
  }
  if (read.ec != std::errc() || read.ptr != text.data() + end || !unit.empty() || number >= 0x1p63)
    return core::invalid(core::quoted(text) +
                         " is not a size: expected a number of bytes, or one like 1M or 64KiB");
  return static_cast<std::size_t>(number + 0.5);
}

void encode(core::json::Writer& w, const Size& v) { w.string(v.text); }

core::Status assign(const core::hcl::Value& value, Size& out) { return core::hcl::assign(value, out.text); }

}  // namespace agent::config
