// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/node.h"

#include <algorithm>
#include <charconv>

#include "core/base/text/integer.h"

namespace core::compose {

std::string Place::text() const {
  const std::string name = file ? *file : "the Compose project";
  return line > 0 ? name + ":" + std::to_string(line) : name;
}

Node Node::of(Kind kind, std::string text, Place place) {
  Node out;
  out.kind = kind;
  out.text = std::move(text);
  out.place = std::move(place);
  return out;
}

std::int64_t Node::integer() const { return parse_integer<std::int64_t>(text).value_or(0); }

double Node::number() const {
  double value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  return parsed.ec == std::errc{} && parsed.ptr == text.data() + text.size() ? value : 0;
}

const Node* Node::find(std::string_view name) const {
  if (!is_map()) return nullptr;
  for (const auto& child : children)
    if (child.key == name) return &child;
  return nullptr;
}

Node* Node::find(std::string_view name) { return const_cast<Node*>(std::as_const(*this).find(name)); }

const Node& Node::operator[](std::string_view name) const {
  static const Node kAbsent;
  const auto* found = find(name);
  return found != nullptr ? *found : kAbsent;
}

Node& Node::set(std::string_view name, Node value) {
  value.key = std::string(name);
  if (!is_map()) {
    kind = Kind::map;
    text.clear();
    children.clear();
  }
  if (auto* found = find(value.key)) return *found = std::move(value);
  return children.emplace_back(std::move(value));
}

Node& Node::set_text(std::string_view name, std::string value) {
  auto member = of(Kind::string, std::move(value), place);
  member.source = source;
  return set(name, std::move(member));
}

Node& Node::set_flag(std::string_view name, bool value) {
  return set(name, of(Kind::boolean, value ? "true" : "false", place));
}

Node Node::take(std::string_view name) {
  auto* found = find(name);
  if (found == nullptr) return {};
  Node out = std::move(*found);
  children.erase(children.begin() + (found - children.data()));
  return out;
}

bool Node::same_value(const Node& other) const {
  if (kind != other.kind || text != other.text || children.size() != other.children.size()) return false;
  for (std::size_t i = 0; i < children.size(); ++i) {
    const auto* twin = is_map() ? other.find(children[i].key) : &other.children[i];
    if (twin == nullptr || !children[i].same_value(*twin)) return false;
  }
  return true;
}

Error fault_at(const Place& place, std::string_view path, std::string_view what) {
  return invalid(place.text() + ": " + (path.empty() ? "" : std::string(path) + ": ") + std::string(what));
}

}  // namespace core::compose
