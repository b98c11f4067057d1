// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/reading.h"

#include "core/base/limits/compose_files.h"

namespace core::compose {

Status Reading::spend(std::size_t values, std::size_t bytes, const Place& place, std::string_view path) {
  values_ += values;
  bytes_ += bytes;
  if (values_ <= limits::kComposeValuesMax && bytes_ <= limits::kComposeTextBytesMax) return ok_status();
  const auto limit = values_ > limits::kComposeValuesMax
                         ? std::to_string(limits::kComposeValuesMax) + " values"
                         : std::to_string(limits::kComposeTextBytesMax) + " bytes";
  return Error{Errc::too_large, fault_at(place, path,
                                         "with its aliases, variables and other files expanded, the project "
                                         "is over the limit of " +
                                             limit)
                                    .detail};
}

Status Reading::spend_on_copy(const Node& node, const Place& place, std::string_view path) {
  TRY(spend(1, node.key.size() + node.text.size(), place, path));
  for (const auto& child : node.children) TRY(spend_on_copy(child, place, path));
  return ok_status();
}

void Reading::warn(const Place& place, std::string_view path, std::string_view what) {
  auto text = fault_at(place, path, what).detail;
  if (warnings.empty() || warnings.back() != text) warnings.push_back(std::move(text));
}

void Reading::warn_unset(const Place& place, std::string_view path, std::string_view variable) {
  if (unset_.emplace(variable).second)
    warn(place, path, "the variable " + core::quoted(variable) + " is not set, so it is empty");
}

std::string member_path(std::string_view path, std::string_view key) {
  return path.empty() ? std::string(key) : std::string(path) + "." + std::string(key);
}

std::string element_path(std::string_view path, std::size_t index) {
  return std::string(path) + "[" + std::to_string(index) + "]";
}

}  // namespace core::compose
