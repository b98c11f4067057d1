// SPDX-License-Identifier: MPL-2.0
// The variables that tell a task its addresses: its own, its group's and its siblings' ports.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/model/alloc/alloc.h"

namespace core::client {

struct GroupAddress {  // empty if the group has no network of its own
  std::string_view ip, interface;
};
void add_ports(const model::Allocation& alloc, const model::Task& task, const GroupAddress& group,
               std::map<std::string, std::string>& env);
// The local addresses at which the proxies of the group offer services of the mesh.
void add_upstreams(const model::TaskGroup& group, std::map<std::string, std::string>& env);
// Letters, digits, "_" and "." stay; all else becomes "_".
std::string clean_name(std::string_view name);

}  // namespace core::client
