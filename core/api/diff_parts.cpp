// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <set>

#include "core/api/diff_shape.h"

namespace core::model::diffs {
namespace {

using json::Kind;
using json::Value;
using Texts = std::map<std::string, std::string>;

bool is_in(std::string_view names, std::string_view name) {
  while (!names.empty()) {
    const auto one = names.substr(0, names.find(' '));
    if (one == name) return true;
    names.remove_prefix(std::min(one.size() + 1, names.size()));
  }
  return false;
}

std::string text_of(Value value) {
  return value.kind() == Kind::string ? std::string(value.string()) : value.text();
}

// Adds each scalar in the value, with the path to it as its key.
void flatten(Value value, const std::string& way, Texts& out) {
  if (value.is_null()) return;
  if (value.kind() == Kind::object)
    for (std::size_t i = 0; i < value.size(); ++i)
      flatten(value.member(i),
              way.empty() ? std::string(value.name(i)) : way + "[" + std::string(value.name(i)) + "]", out);
  else if (value.kind() == Kind::array)
    for (std::size_t i = 0; i < value.size(); ++i)
      flatten(value.element(i), way + "[" + std::to_string(i) + "]", out);
  else
    out[way] = text_of(value);
}

// Maps whose keys the user chooses; an entry shows as "Meta[a]".
bool is_map_of_texts(std::string_view member) {
  return is_in("Meta CanaryMeta Env GetterOptions GetterHeaders", member);
}

Texts plain_members(Value owner, std::string_view hidden, std::string_view usual) {
  Texts out;
  if (owner.kind() != Kind::object) return out;
  for (std::size_t i = 0; i < owner.size(); ++i) {
    const auto value = owner.member(i);
    const std::string name(owner.name(i));
    const bool plain = value.kind() != Kind::object && value.kind() != Kind::array;
    if (!is_in(hidden, name) && (plain || is_map_of_texts(name))) flatten(value, name, out);
  }
  // Nomad has no such members, so they are shown only for jobs that use them.
  for (const auto& [name, unused] : {std::pair{"MaxRunning", "0"}, {"FromImage", "false"}})
    if (const auto own = out.find(name); own != out.end() && own->second == unused) out.erase(own);
  while (!usual.empty()) {
    const auto one = usual.substr(0, usual.find(' '));
    const auto equals = one.find('=');
    auto& value = out[std::string(one.substr(0, equals))];
    if (value.empty()) value = one.substr(equals + 1);
    usual.remove_prefix(std::min(one.size() + 1, usual.size()));
  }
  return out;
}

FieldDiff diff_texts(std::string name, std::string old, std::string now) {
  const auto type = old == now    ? DiffType::none
                    : old.empty() ? DiffType::added
                    : now.empty() ? DiffType::deleted
                                  : DiffType::edited;
  return {
      .type = type, .name = std::move(name), .old = std::move(old), .now = std::move(now), .annotations = {}};
}

std::vector<FieldDiff> diff_all(const Texts& old, const Texts& now, bool all) {
  std::vector<FieldDiff> out;
  auto names = old;
  names.insert(now.begin(), now.end());
  const auto value = [](const Texts& texts, const std::string& name) {
    const auto found = texts.find(name);
    return found == texts.end() ? std::string() : found->second;
  };
  for (const auto& [name, any] : names) {
    auto field = diff_texts(name, value(old, name), value(now, name));
    if (all || field.type != DiffType::none) out.push_back(std::move(field));
  }
  return out;
}

std::vector<Value> elements(Value list) {
  std::vector<Value> out;
  if (list.kind() != Kind::array && list.kind() != Kind::object) return out;
  for (std::size_t i = 0; i < list.size(); ++i)
    out.push_back(list.kind() == Kind::array ? list.element(i) : list.member(i));
  return out;
}

ObjectDiff diff_list_of_texts(const Shape& shape, Value old, Value now) {
  std::set<std::string> before, after;
  for (const auto text : elements(old)) before.insert(text_of(text));
  for (const auto text : elements(now)) after.insert(text_of(text));
  ObjectDiff out{.type = DiffType::none, .name = std::string(shape.name), .members = {}, .objects = {}};
  bool added = false, deleted = false;
  auto all = before;
  all.insert(after.begin(), after.end());
  for (const auto& text : all) {
    const bool was = before.contains(text), is = after.contains(text);
    added = added || !was;
    deleted = deleted || !is;
    out.members.push_back(diff_texts(std::string(shape.name), was ? text : "", is ? text : ""));
  }
  std::stable_sort(out.members.begin(), out.members.end(),
                   [](const auto& a, const auto& b) { return a.old < b.old; });
  if (added || deleted)
    out.type = added && deleted ? DiffType::edited : added ? DiffType::added : DiffType::deleted;
  return out;
}

ObjectDiff diff_object(const Shape& shape, Value old, Value now) {
  ObjectDiff out{.type = type_of(old, now), .name = std::string(shape.name), .members = {}, .objects = {}};
  if (shape.form == Form::nested || shape.form == Form::lists) {
    Texts before, after;
    const auto take = [&](Value object, Texts& into) {
      if (shape.form == Form::nested) return flatten(object, "", into);
      for (std::size_t i = 0; !object.is_null() && i < object.size(); ++i)
        for (const auto text : elements(object.member(i))) {
          auto& whole = into[std::string(object.name(i))];
          whole += (whole.empty() ? "" : ",") + text_of(text);
        }
    };
    take(old, before);
    take(now, after);
    out.members = diff_all(before, after, true);
    return out;
  }
  out.members = diff_members(old, now, shape.hidden, shape.usual, true);
  out.objects = diff_parts(shape.parts, old, now);
  return out;
}

// Objects of both lists that are the same one, in pairs. If a list has a name twice, the later object counts.
using Pairs = std::map<std::string, std::pair<Value, Value>>;
Pairs pairs(const Shape& shape, Value old, Value now) {
  Pairs out;
  const auto key = [&](Value object) {
    return shape.form == Form::named ? text_of(member(object, "Name")) : object.text();
  };
  for (const auto object : elements(old))
    out.try_emplace(key(object), nothing(), nothing()).first->second.first = object;
  for (const auto object : elements(now))
    out.try_emplace(key(object), nothing(), nothing()).first->second.second = object;
  return out;
}

void append_list(const Shape& shape, Value old, Value now, std::vector<ObjectDiff>& out) {
  std::vector<ObjectDiff> changed;
  for (const auto& [key, pair] : pairs(shape, old, now))
    if (type_of(pair.first, pair.second) != DiffType::none)
      changed.push_back(diff_object(shape, pair.first, pair.second));
  std::stable_sort(changed.begin(), changed.end(),
                   [](const auto& a, const auto& b) { return a.type < b.type; });
  std::move(changed.begin(), changed.end(), std::back_inserter(out));
}

}  // namespace

Value nothing() {
  static const auto null = json::parse("null");
  return null->root();
}

Value member(Value object, std::string_view name) {
  if (object.kind() != Kind::object) return nothing();
  const auto found = object.find(name);
  return found.present ? found.value : nothing();
}

DiffType type_of(Value old, Value now) {
  if (old.is_null() && now.is_null()) return DiffType::none;
  if (old.is_null()) return DiffType::added;
  if (now.is_null()) return DiffType::deleted;
  return old.text() == now.text() ? DiffType::none : DiffType::edited;
}

std::vector<FieldDiff> diff_members(Value old, Value now, std::string_view hidden, std::string_view usual,
                                    bool all) {
  return diff_all(plain_members(old, hidden, usual), plain_members(now, hidden, usual), all);
}

std::vector<ObjectDiff> diff_parts(std::span<const Shape> parts, Value old, Value now) {
  std::vector<ObjectDiff> out;
  for (const auto& shape : parts) {
    const auto before = member(old, shape.member), after = member(now, shape.member);
    if (shape.form == Form::set || shape.form == Form::named) {
      append_list(shape, before, after, out);
    } else if (shape.form == Form::texts) {
      auto texts = diff_list_of_texts(shape, before, after);
      if (!texts.members.empty()) out.push_back(std::move(texts));
    } else if (type_of(before, after) != DiffType::none) {
      out.push_back(diff_object(shape, before, after));
    }
  }
  return out;
}

}  // namespace core::model::diffs
