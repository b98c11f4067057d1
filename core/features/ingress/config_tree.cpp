// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/config_tree.h"

#include <algorithm>

#include "core/base/fields.h"
#include "core/base/text/ascii.h"

namespace core::ingress {

void ConfigTree::set(const std::string& key, const std::string& text) { values_[key] = to_json(text); }

void ConfigTree::set(const std::string& key, const std::vector<std::string>& texts) {
  if (!texts.empty()) values_[key] = to_json(texts);
}

void ConfigTree::set_each(const std::string& key, const char* member, const std::vector<std::string>& texts) {
  std::vector<std::map<std::string, std::string>> objects(texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) objects[i][member] = texts[i];
  if (!objects.empty()) values_[key] = to_json(objects);
}

void ConfigTree::set_blanks(const std::string& key, const std::set<std::string>& names) {
  std::map<std::string, std::string> members;
  for (const auto& name : names) members[name];
  if (!members.empty()) values_[key] = to_json(members);
}

void ConfigTree::switch_on(const std::string& section) { values_[section] = "{}"; }

std::string ConfigTree::text() const {
  json::Writer w;
  w.begin_object();
  std::vector<std::string_view> open;
  for (const auto& [key, value] : values_) {
    if (const auto below = values_.lower_bound(key + ".");
        below != values_.end() && below->first.starts_with(key + "."))
      continue;
    const auto parts = ascii::split(key, '.');
    while (open.size() >= parts.size() || !std::equal(open.begin(), open.end(), parts.begin())) {
      w.end_object();
      open.pop_back();
    }
    while (open.size() + 1 < parts.size()) {
      open.push_back(parts[open.size()]);
      w.key(open.back());
      w.begin_object();
    }
    w.key(parts.back());
    w.raw(value);
  }
  for (std::size_t i = 0; i <= open.size(); ++i) w.end_object();
  // "{{" can occur only inside a JSON string, where the second brace can be escaped.
  std::string out;
  for (const char c : w.view())
    out += c == '{' && out.ends_with('{') ? std::string("\\u007b") : std::string(1, c);
  return out;
}

}  // namespace core::ingress
