// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/interpolate.h"

#include <algorithm>

#include "core/base/limits/compose_files.h"

namespace core::compose {
namespace {

// One use of a variable in a text.
struct Reference {
  std::string_view name, argument;
  char operation = 0;           // '-', '+', '?' or none
  bool empty_is_unset = false;  // a colon stands before the operation
  std::size_t size = 0;         // the length of the whole reference, with the dollar sign
};

std::string_view variable_name_at(std::string_view text) {
  const auto letter = [](char c) { return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  std::size_t size = 0;
  while (size < text.size() && (letter(text[size]) || (size > 0 && text[size] >= '0' && text[size] <= '9')))
    ++size;
  return text.substr(0, size);
}

// The brace that closes "${" in the same line. If braces do not pair up, it is the last one. Like Docker
// Compose, this does not count the character behind an opening brace.
std::size_t closing_brace(std::string_view text) {
  auto last = std::string_view::npos;
  std::size_t open = 0;
  for (std::size_t i = 0; i < text.size() && text[i] != '\n'; ++i) {
    if (text[i] == '}') {
      last = i;
      if (--open == 0) break;
    } else if (text[i] == '{') {
      ++open;
      if (i + 1 < text.size() && text[i + 1] != '\n' && text[++i] == '}') last = i;
    }
  }
  return last;
}

// `text` begins with a dollar sign. The name is empty if no valid reference begins there.
Reference reference_at(std::string_view text) {
  Reference out;
  if (!text.starts_with("${")) {
    out.name = variable_name_at(text.substr(1));
    out.size = 1 + out.name.size();
    return out;
  }
  out.name = variable_name_at(text.substr(2));
  const auto end = closing_brace(text);
  if (out.name.empty() || end == std::string_view::npos) return {};
  out.size = end + 1;
  auto rest = text.substr(0, end).substr(2 + out.name.size());
  if (rest.empty()) return out;
  out.empty_is_unset = rest.starts_with(':');
  if (out.empty_is_unset) rest.remove_prefix(1);
  if (rest.empty() || std::string_view("-+?").find(rest[0]) == std::string_view::npos) return {};
  out.operation = rest[0];
  out.argument = rest.substr(1);
  return out;
}

struct Interpolation {
  const Lookup& lookup;
  const Place& place;
  std::string_view path;
  Reading& reading;

  Status expand(std::string_view text, Variable& out, std::size_t depth) const {
    if (depth > limits::kComposeDepthMax)
      return fault_at(
          place, path,
          "variables are nested deeper than the limit of " + std::to_string(limits::kComposeDepthMax));
    for (auto at = text.find('$'); at != std::string_view::npos; at = text.find('$')) {
      out.value += text.substr(0, at);
      text.remove_prefix(at);
      const auto reference = reference_at(text);
      if (!reference.name.empty()) {
        TRY(replace(reference, out, depth));
        text.remove_prefix(reference.size);
      } else if (text.starts_with("${")) {
        return fault_at(
            place, path,
            "invalid interpolation " +
                core::quoted(text.substr(0, std::min(text.find_first_of("}\n"), text.size() - 1) + 1)) +
                "; write ${NAME} or ${NAME:-default}, or $$ for a dollar sign");
      } else {
        out.value += '$';
        text.remove_prefix(text.starts_with("$$") ? 2 : 1);
      }
    }
    out.value += text;
    return ok_status();
  }

  Status replace(const Reference& reference, Variable& out, std::size_t depth) const {
    reading.looked_up.emplace(reference.name);
    const auto* variable = lookup(reference.name);
    const bool set = variable != nullptr && !(reference.empty_is_unset && variable->value.empty());
    if (reference.operation == (set ? '+' : '-')) return expand(reference.argument, out, depth + 1);
    if (reference.operation == '?' && !set && !reading.tolerates_unset) {
      Variable message;
      TRY(expand(reference.argument, message, depth + 1));
      return fault_at(place, path,
                      "required variable " + std::string(reference.name) + " is missing a value" +
                          (message.value.empty() ? "" : ": " + message.value));
    }
    if (variable == nullptr) {
      if (reference.operation == 0) reading.warn_unset(place, path, reference.name);
      return ok_status();
    }
    TRY(reading.spend(0, variable->value.size(), place, path));
    out.value += variable->value;
    out.source = std::max(out.source, variable->source);
    return ok_status();
  }
};

void note_references(std::string_view text, std::size_t depth, Reading& reading) {
  for (auto at = text.find('$'); at != std::string_view::npos; at = text.find('$')) {
    text.remove_prefix(at);
    const auto reference = reference_at(text);
    if (reference.name.empty()) {
      if (text.starts_with("${")) return;  // interpolate_text() reports it
      text.remove_prefix(text.starts_with("$$") ? 2 : 1);
      continue;
    }
    reading.uses.push_back(
        {std::string(reference.name), std::string(reference.operation == '-' ? reference.argument : ""),
         std::string(reference.operation == '+' ? reference.argument : ""), reference.operation == '?'});
    if (depth < limits::kComposeDepthMax) note_references(reference.argument, depth + 1, reading);
    text.remove_prefix(reference.size);
  }
}

}  // namespace

Lookup lookup_in(const Variables& variables) {
  return [&variables](std::string_view name) -> const Variable* {
    const auto found = variables.find(name);
    return found == variables.end() ? nullptr : &found->second;
  };
}

Result<Variable> interpolate_text(std::string_view text, const Lookup& lookup, const Place& place,
                                  std::string_view path, Reading& reading) {
  Variable out{"", Source::file};
  TRY((Interpolation{lookup, place, path, reading}.expand(text, out, 0)));
  return out;
}

Status interpolate(Node& node, const Lookup& lookup, const std::string& path, Reading& reading) {
  if (node.is_string() && node.text.find('$') != std::string::npos) {
    TRY(auto replaced, interpolate_text(node.text, lookup, node.place, path, reading));
    node.place.written = std::make_shared<const std::string>(std::move(node.text));
    node.text = std::move(replaced.value);
    node.source = replaced.source;
  }
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    auto& child = node.children[i];
    TRY(interpolate(child, lookup, node.is_map() ? member_path(path, child.key) : element_path(path, i),
                    reading));
  }
  return ok_status();
}

void note_variables(const Node& node, Reading& reading) {
  if (node.is_string()) note_references(node.text, 0, reading);
  for (const auto& child : node.children) note_variables(child, reading);
}

}  // namespace core::compose
