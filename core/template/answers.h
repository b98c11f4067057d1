// SPDX-License-Identifier: MPL-2.0
// Makes the values that template functions return from plain data about keys, services, variables and
// secrets.
#pragma once

#include <map>
#include <set>

#include "core/template/value.h"

namespace core::tmpl {

// *dependency.KeyPair; `prefix` is the one that the template asked for.
Value key_pair(const std::string& path, const std::string& value, std::string_view prefix);
Value key_pairs(const std::map<std::string, std::string>& keys, std::string_view prefix);

struct Instance {
  std::string name, id, node, node_address, address, datacenter;
  std::int64_t port = 0;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta = {}, node_meta = {};
  std::string status = "passing";
  std::string job = {}, alloc = {};  // only for services of this cluster
};
Value instance(Instance facts);
bool has_tag(const Value& instance, std::string_view tag);
// By name, with all tags that any instance has.
Value catalog(const std::map<std::string, std::set<std::string>>& tags_by_name);

struct Lease {
  std::string request = {}, id = {};
  std::int64_t seconds = 0;
  bool renewable = false;
};
Value secret(json::Value data, const Lease& lease = {});
Value variable(const std::string& path, const std::map<std::string, std::string>& items);

// Whether two answers of a source have the same content, so that a template renders the same with both.
bool same_answer(const Value& a, const Value& b);

}  // namespace core::tmpl
