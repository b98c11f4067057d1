// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/disk_report.h"

#include <format>

#include "core/base/text/integer.h"
#include "core/base/text/keyword.h"

namespace core::model {
namespace {

constexpr const char* kDiskForecastAttribute = "unique.storage.filling";
constexpr const char* kDiskConsumerAttribute = "unique.storage.consumer";  // "KIND:TASK:NAME"

std::optional<DiskConsumer> read_disk_consumer(std::string_view text) {
  const auto first = text.find(':');
  const auto second = first == text.npos ? first : text.find(':', first + 1);
  if (second == text.npos) return std::nullopt;
  const auto kind = from_word<DiskConsumer::Kind>(text.substr(0, first));
  const auto task = parse_integer<std::size_t>(text.substr(first + 1, second - first - 1));
  if (!kind || !task) return std::nullopt;
  return DiskConsumer{*kind, std::string(text.substr(second + 1)), *task};
}

}  // namespace

DiskReport DiskReport::of(const Node& node) {
  return {node.attributes.find(kDiskForecastAttribute).has_value(),
          read_disk_consumer(node.attributes.find(kDiskConsumerAttribute).value_or(""))};
}

bool DiskReport::put_into(Node& node) const {
  if (of(node) == *this) return false;
  auto all = node.attributes.to_map();
  all.erase(kDiskForecastAttribute);
  all.erase(kDiskConsumerAttribute);
  if (is_forecast) all[kDiskForecastAttribute] = "true";
  if (consumer)
    all[kDiskConsumerAttribute] =
        std::format("{}:{}:{}", to_word(consumer->kind), consumer->task, consumer->name);
  node.attributes = StringMap(all);
  return true;
}

}  // namespace core::model
