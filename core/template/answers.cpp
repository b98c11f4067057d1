// SPDX-License-Identifier: MPL-2.0
#include "core/template/answers.h"

#include <algorithm>

namespace core::tmpl {
namespace {

Value text_map(const std::map<std::string, std::string>& facts) {
  Value::Map out;
  for (const auto& [name, text] : facts) out.emplace(name, Value(text));
  return {std::move(out), type::kTextMap};
}

Value checks_of(std::vector<HealthCheck> checks) {
  Value::List out;
  for (auto& check : checks)
    out.emplace_back(Value::Record{{{"CheckID", Value(std::move(check.id))},
                                    {"Name", Value(std::move(check.name))},
                                    {"Status", Value(std::move(check.status))},
                                    {"Notes", Value(std::move(check.notes))},
                                    {"Output", Value(std::move(check.output))}}},
                     type::kAny);
  return {std::move(out), type::kAnys};
}

Value node_record(const CatalogNode& node) {
  return {Value::Record{{{"ID", Value(node.id)},
                         {"Node", Value(node.name)},
                         {"Address", Value(node.address)},
                         {"Datacenter", Value(node.datacenter)},
                         {"TaggedAddresses", text_map(node.addresses)},
                         {"Meta", text_map(node.meta)}}},
          type::kAny};
}

}  // namespace

Value key_pair(const std::string& path, const std::string& value, std::string_view prefix,
               const KeyFacts& facts) {
  auto key = std::string_view(path);
  if (key.starts_with(prefix)) key.remove_prefix(prefix.size());
  key.remove_prefix(std::min(key.find_first_not_of('/'), key.size()));
  return {Value::Record{{{"Path", Value(path)},
                         {"Key", Value(std::string(key))},
                         {"Value", Value(value)},
                         {"CreateIndex", Value(facts.create_index)},
                         {"ModifyIndex", Value(facts.modify_index)},
                         {"LockIndex", Value(facts.lock_index)},
                         {"Flags", Value(facts.flags)},
                         {"Session", Value(facts.session)}}},
          type::kPair};
}

Value key_pairs(const std::map<std::string, std::string>& keys, std::string_view prefix) {
  Value::List out;
  for (auto it = keys.lower_bound(std::string(prefix)); it != keys.end() && it->first.starts_with(prefix);
       ++it)
    out.push_back(key_pair(it->first, it->second, prefix));
  return {std::move(out), type::kPairs};
}

Value instance(Instance facts) {
  std::sort(facts.tags.begin(), facts.tags.end());
  facts.tags.erase(std::unique(facts.tags.begin(), facts.tags.end()), facts.tags.end());
  if (facts.address.empty()) facts.address = facts.node_address;
  Value::Map tagged;
  for (const auto& [tag, at] : facts.tagged_addresses)
    tagged.emplace(
        tag, Value(Value::Record{{{"Address", Value(at.first)}, {"Port", Value(at.second)}}}, type::kAny));
  Value::Record weights{{{"Passing", Value(facts.weight_passing)}, {"Warning", Value(facts.weight_warning)}}};
  return {
      Value::Record{{{"Node", Value(std::move(facts.node))},
                     {"NodeID", Value(std::move(facts.node_id))},
                     {"NodeAddress", Value(std::move(facts.node_address))},
                     {"NodeTaggedAddresses", text_map(facts.node_addresses)},
                     {"NodeDatacenter", Value(facts.datacenter)},
                     {"NodeMeta", text_map(facts.node_meta)},
                     {"ServiceMeta", text_map(facts.meta)},
                     {"Address", Value(std::move(facts.address))},
                     {"ServiceTaggedAddresses", Value(std::move(tagged), "map[string]api.ServiceAddress")},
                     {"ID", Value(std::move(facts.id))},
                     {"Name", Value(std::move(facts.name))},
                     {"Tags", texts(std::move(facts.tags), type::kTags)},
                     {"Status", Value(std::move(facts.status))},
                     {"Port", Value(facts.port)},
                     {"Checks", checks_of(std::move(facts.checks))},
                     {"Weights", Value(std::move(weights), type::kAny)},
                     {"Datacenter", Value(std::move(facts.datacenter))},
                     {"JobID", Value(std::move(facts.job))},
                     {"AllocID", Value(std::move(facts.alloc))}}},
      type::kService};
}

bool has_tag(const Value& instance, std::string_view tag) {
  const auto& tags = *instance.record()->find("Tags")->list();
  return std::any_of(tags.begin(), tags.end(), [&](const Value& one) { return *one.text() == tag; });
}

Value catalog(const std::map<std::string, std::set<std::string>>& tags_by_name) {
  Value::List out;
  for (const auto& [name, tags] : tags_by_name)
    out.emplace_back(
        Value::Record{{{"Name", Value(name)}, {"Tags", texts({tags.begin(), tags.end()}, type::kTags)}}},
        type::kSnippet);
  return {std::move(out), type::kSnippets};
}

Value nodes(std::vector<CatalogNode> all, bool by_distance) {
  if (!by_distance) std::ranges::sort(all, {}, &CatalogNode::name);
  Value::List out;
  for (const auto& node : all) out.push_back(node_record(node));
  return {std::move(out), type::kAnys};
}

Value node_with(const CatalogNode& node, std::vector<Instance> instances) {
  std::ranges::sort(instances, {}, &Instance::id);
  Value::List services;
  for (auto& one : instances) {
    std::ranges::sort(one.tags);
    services.emplace_back(Value::Record{{{"ID", Value(one.id)},
                                         {"Service", Value(one.name)},
                                         {"Tags", texts(one.tags, type::kTags)},
                                         {"Meta", text_map(one.meta)},
                                         {"Port", Value(one.port)},
                                         {"Address", Value(one.address)}}},
                          type::kAny);
  }
  return {Value::Record{{{"Node", node_record(node)}, {"Services", Value(std::move(services), type::kAnys)}}},
          type::kAny};
}

Value secret(json::Value data, const Lease& lease) {
  return secret(from_json(data, {.keep_digits = true}), lease, Value::nil("*dependency.SecretAuth"),
                Value::nil("*dependency.SecretWrapInfo"), {});
}

Value secret(Value data, const Lease& lease, Value auth, Value wrapping, std::vector<std::string> warnings) {
  return {Value::Record{{{"RequestID", Value(lease.request)},
                         {"LeaseID", Value(lease.id)},
                         {"LeaseDuration", Value(lease.seconds)},
                         {"Renewable", Value(lease.renewable)},
                         {"Data", std::move(data)},
                         {"Warnings", texts(std::move(warnings))},
                         {"Auth", std::move(auth)},
                         {"WrapInfo", std::move(wrapping)}}},
          type::kSecret};
}

Value variable_meta(const VariableFacts& facts) {
  return {Value::Record{.fields = {{"Namespace", Value(facts.ns)},
                                   {"Path", Value(facts.path)},
                                   {"CreateIndex", Value(facts.create_index)},
                                   {"ModifyIndex", Value(facts.modify_index)},
                                   {"CreateTime", Value(facts.create_time)},
                                   {"ModifyTime", Value(facts.modify_time)}},
                        .text_field = "Path"},
          type::kAny};
}

// Each item is printed as its value, but has its name and its variable's metadata as fields, too.
Value variable(const VariableFacts& facts, const TextMap& items) {
  const auto meta = variable_meta(facts);
  Value::Map out;
  for (const auto& [name, text] : items)
    out.emplace(name, Value(Value::Record{.fields = {{"Key", Value(name)},
                                                     {"Value", Value(text)},
                                                     {"Path", Value(facts.path)},
                                                     {"Metadata", meta}},
                                          .text_field = "Value"},
                            type::kVariableItem));
  return {std::move(out), type::kVariable};
}

bool same_answer(const Value& a, const Value& b) {
  if (a.type() != b.type() || a.valid() != b.valid() || a.is_nil() != b.is_nil()) return false;
  const auto same_member = [](const auto& x, const auto& y) {
    return x.first == y.first && same_answer(x.second, y.second);
  };
  const auto same_items = [](const auto& x, const auto& y, auto same) {
    return std::equal(x.begin(), x.end(), y.begin(), y.end(), same);
  };
  if (a.list() != nullptr && b.list() != nullptr) return same_items(*a.list(), *b.list(), same_answer);
  if (a.map() != nullptr && b.map() != nullptr) return same_items(*a.map(), *b.map(), same_member);
  if (a.record() != nullptr && b.record() != nullptr)
    return same_items(a.record()->fields, b.record()->fields, same_member);
  const auto same = [](const auto* x, const auto* y) { return x != nullptr && y != nullptr && *x == *y; };
  return a.is_nil() || same(a.text(), b.text()) || same(a.whole(), b.whole()) ||
         same(a.natural(), b.natural()) || same(a.real(), b.real()) || same(a.boolean(), b.boolean());
}

}  // namespace core::tmpl
