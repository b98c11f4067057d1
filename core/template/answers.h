// SPDX-License-Identifier: MPL-2.0
// Makes the values that template functions return from plain data about keys, services, variables and
// secrets.
#pragma once

#include <map>
#include <set>

#include "core/template/value.h"

namespace core::tmpl {

struct KeyFacts {
  std::uint64_t create_index = 0, modify_index = 0, lock_index = 0, flags = 0;
  std::string session = {};
};
// *dependency.KeyPair; `prefix` is the one that the template asked for.
Value key_pair(const std::string& path, const std::string& value, std::string_view prefix,
               const KeyFacts& facts = {});
Value key_pairs(const std::map<std::string, std::string>& keys, std::string_view prefix);

using TextMap = std::map<std::string, std::string>;

struct HealthCheck {
  std::string id, name, status, notes, output;
};
struct Instance {
  std::string name, id, node, node_address, address, datacenter;
  std::int64_t port = 0;
  std::vector<std::string> tags;
  TextMap meta = {}, node_meta = {};
  std::string status = "passing";
  std::string job = {}, alloc = {};  // only for services of this cluster
  // Only for those of Consul.
  std::string node_id = {};
  TextMap node_addresses = {};
  std::vector<HealthCheck> checks = {};
  std::int64_t weight_passing = 1, weight_warning = 1;
  std::map<std::string, std::pair<std::string, std::int64_t>> tagged_addresses = {};  // address and port
};
Value instance(Instance facts);
bool has_tag(const Value& instance, std::string_view tag);
// By name, with all tags that any instance has.
Value catalog(const std::map<std::string, std::set<std::string>>& tags_by_name);

// Of Consul's catalogue.
struct CatalogNode {
  std::string id = {}, name, address, datacenter;
  TextMap addresses = {}, meta = {};
};
// By name, unless the source has sorted them by distance.
Value nodes(std::vector<CatalogNode> all, bool by_distance = false);
// A node, and the instances of services on it.
Value node_with(const CatalogNode& node, std::vector<Instance> instances);

struct Lease {
  std::string request = {}, id = {};
  std::int64_t seconds = 0;
  bool renewable = false;
};
// `auth` and `wrapping`: for the answer to a login, and for a wrapped one.
Value secret(Value data, const Lease& lease, Value auth, Value wrapping, std::vector<std::string> warnings);
Value secret(json::Value data, const Lease& lease = {});

struct VariableFacts {
  std::string ns = "default", path;
  std::uint64_t create_index = 0, modify_index = 0;
  std::int64_t create_time = 0, modify_time = 0;  // nanoseconds since 1970
};
Value variable_meta(const VariableFacts& facts);
Value variable(const VariableFacts& facts, const TextMap& items);

// Whether two answers of a source have the same content, so that a template renders the same with both.
bool same_answer(const Value& a, const Value& b);

}  // namespace core::tmpl
