// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/print.h"

#include <algorithm>

#include "core/base/json.h"
#include "core/base/text/ascii.h"
#include "core/base/text/utf8.h"
#include "core/features/compose/read/schema.h"
#include "core/features/compose/read/yaml.h"

namespace core::compose {
namespace {

void double_dollars(std::string& text) {
  if (text.find('$') == std::string::npos) return;
  std::string out;
  for (const char c : text) out.append(c == '$' ? 2 : 1, c);
  text = std::move(out);
}

void escape_dollars(Node& node) {
  double_dollars(node.key);
  double_dollars(node.text);
  for (auto& child : node.children) escape_dollars(child);
}

// Turns `ssh` and a provider's `options`, which the tree keeps as maps of strings, back into lists.
void print_as_lists(Node& node, const Rule& rule, const Rule& parent) {
  if (rule.key == "ssh" && node.is_map()) {
    node.kind = Node::Kind::list;
    for (auto& key : node.children)
      key = Node::of(Node::Kind::string, key.key + (key.text.empty() ? "" : "=" + key.text), key.place);
  }
  if (rule.key == "options" && parent.key == "provider")
    for (auto& option : node.children) {
      for (const auto value : ascii::split(option.text, '\n'))
        option.children.push_back(Node::of(Node::Kind::string, std::string(value), option.place));
      option.kind = Node::Kind::list;
      option.text.clear();
    }
}

// Leaves out what Docker Compose does not print of an object with the keys of `rule`.
void prepare_object(Node& node, const Rule& rule, bool json) {
  if (!node.is_map()) return;
  if (!node["environment"].is_null()) node.take("content");
  if (node["create_host_path"].is_true()) node.take("create_host_path");
  if (rule.key == "env_file" && node["required"].is_true()) node.take("required");
  node.take("pull_refresh_after");
  // A limit of 0 is left out only in JSON.
  if (!json && rule.form == Form::ulimits)
    for (const auto* key : {"soft", "hard"}) {
      auto limit = node.take(key);
      node.set(key, limit.is_null() ? Node::of(Node::Kind::number, "0", node.place) : std::move(limit));
    }
  for (auto& member : node.children) {
    const auto* inner = rule.member(member.key);
    if (inner == nullptr) continue;
    print_as_lists(member, *inner, rule);
    if (inner->form == Form::object)
      prepare_object(member, *inner, json);
    else if (!inner->members.empty())
      for (auto& entry : member.children) prepare_object(entry, *inner, json);
    if (json && rule.key == "blkio_config")
      for (auto& device : member.children)
        for (auto& field : device.children) field.key[0] = static_cast<char>(field.key[0] - 'a' + 'A');
  }
  const bool top = &rule == &file_rule();
  std::erase_if(node.children, [&](const Node& member) {
    const auto* inner = rule.member(member.key);
    if (inner == nullptr) return json && !top;
    return !json && !top && inner->is(Rule::kAlways) && !member.is_list() && member.text.empty() &&
           member.children.empty();
  });
}

Node prepared(const Project& project, bool json, bool escape) {
  auto root = project.root;
  prepare_object(root, file_rule(), json);
  if (escape) escape_dollars(root);
  return root;
}

class JsonPrinter {
 public:
  explicit JsonPrinter(bool indented) : indented_(indented) {}

  void value(const Node& node, std::size_t depth) {
    if (node.is_string()) return string(node.text);
    if (!node.is_list() && !node.is_map()) {
      out += node.is_null() ? "null" : node.text;
      return;
    }
    out += node.is_map() ? '{' : '[';
    for (const auto& child : node.children) {
      if (&child != node.children.data()) out += ',';
      line(depth + 1);
      if (node.is_map()) {
        string(child.key);
        out += indented_ ? ": " : ":";
      }
      value(child, depth + 1);
    }
    if (!node.children.empty()) line(depth);
    out += node.is_map() ? '}' : ']';
  }

  std::string out;

 private:
  void line(std::size_t depth) {
    if (indented_) out.append("\n").append(2 * depth, ' ');
  }
  // Escapes <, > and &, as Go's JSON encoder does.
  void string(const std::string& text) {
    writer_.string(utf8::repaired(text));
    for (const char c : writer_.take()) {
      if (c == '<' || c == '>' || c == '&')
        out += c == '<' ? "\\u003c" : c == '>' ? "\\u003e" : "\\u0026";
      else
        out += c;
    }
  }

  bool indented_;
  json::Writer writer_;
};

}  // namespace

std::string config_json(const Project& project, bool escape) {
  auto root = prepared(project, true, escape);
  root.take("models");
  std::stable_sort(root.children.begin(), root.children.end(),
                   [](const Node& a, const Node& b) { return a.key < b.key; });
  JsonPrinter printer(true);
  printer.value(root, 0);
  return printer.out + "\n";
}

std::string config_yaml(const Project& project, bool escape) {
  return yaml_text(prepared(project, false, escape));
}

std::string node_json(const Node& node) {
  JsonPrinter printer(false);
  printer.value(node, 0);
  return std::move(printer.out);
}

}  // namespace core::compose
