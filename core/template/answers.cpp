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

}  // namespace

Value key_pair(const std::string& path, const std::string& value, std::string_view prefix) {
  auto key = std::string_view(path);
  if (key.starts_with(prefix)) key.remove_prefix(prefix.size());
  key.remove_prefix(std::min(key.find_first_not_of('/'), key.size()));
  return {Value::Record{{{"Path", Value(path)}, {"Key", Value(std::string(key))}, {"Value", Value(value)}}},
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
  return {Value::Record{{{"Node", Value(std::move(facts.node))},
                         {"NodeAddress", Value(std::move(facts.node_address))},
                         {"NodeDatacenter", Value(facts.datacenter)},
                         {"NodeMeta", text_map(facts.node_meta)},
                         {"ServiceMeta", text_map(facts.meta)},
                         {"Address", Value(std::move(facts.address))},
                         {"ID", Value(std::move(facts.id))},
                         {"Name", Value(std::move(facts.name))},
                         {"Tags", texts(std::move(facts.tags), type::kTags)},
                         {"Status", Value(std::move(facts.status))},
                         {"Port", Value(facts.port)},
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

Value secret(json::Value data, const Lease& lease) {
  return {Value::Record{{{"RequestID", Value(lease.request)},
                         {"LeaseID", Value(lease.id)},
                         {"LeaseDuration", Value(lease.seconds)},
                         {"Renewable", Value(lease.renewable)},
                         {"Data", from_json(data, {.keep_digits = true})}}},
          type::kSecret};
}

// Each item is printed as its value, but has its name as a field, too.
Value variable(const std::string& path, const std::map<std::string, std::string>& items) {
  Value::Map out;
  for (const auto& [name, text] : items)
    out.emplace(
        name,
        Value(Value::Record{.fields = {{"Key", Value(name)}, {"Value", Value(text)}, {"Path", Value(path)}},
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
