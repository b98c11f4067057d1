// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/registration.h"

namespace core::model {
namespace {

constexpr std::string_view kServicePrefix = "_nomad-task-";
constexpr std::size_t kUuidBytes = 36;

}  // namespace

std::string services_prefix(const AllocId& alloc) { return std::string(kServicePrefix) + alloc.text + "-"; }

AllocId alloc_of_service(std::string_view id) {
  const bool named = id.starts_with(kServicePrefix) && id.size() > kServicePrefix.size() + kUuidBytes;
  return AllocId{named ? std::string(id.substr(kServicePrefix.size(), kUuidBytes)) : std::string()};
}

bool same_service(const ServiceRegistration& a, const ServiceRegistration& b) {
  auto moved = b;
  moved.create_index = a.create_index;
  moved.modify_index = a.modify_index;
  return a == moved;
}

}  // namespace core::model
