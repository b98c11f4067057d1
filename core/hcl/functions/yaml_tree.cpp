// SPDX-License-Identifier: MPL-2.0
#include "core/hcl/functions/yaml_tree.h"

#include <yaml.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>

#include "core/base/limits.h"

namespace core::yaml {
namespace {

class DocumentReader {
 public:
  explicit DocumentReader(yaml_document_t& document) : document_(document) {}

  // `id` is libyaml's number of a node, from 1.
  Result<std::size_t> read(int id, std::size_t depth = 0) {
    if (depth > limits::kHclDepthMax) return invalid("the text is nested too deeply");
    if (const auto known = read_.find(id); known != read_.end()) {
      if (!known->second) return invalid("a value contains itself");
      return *known->second;
    }
    read_.emplace(id, std::nullopt);
    TRY(auto node, convert(*yaml_document_get_node(&document_, id), depth));
    out.push_back(std::move(node));
    read_[id] = out.size() - 1;
    return out.size() - 1;
  }
  std::vector<Node> out;

 private:
  Result<Node> convert(const yaml_node_t& node, std::size_t depth) {
    Node out;
    if (node.type == YAML_SCALAR_NODE) {
      const std::string_view tag = node.tag == nullptr ? "" : reinterpret_cast<const char*>(node.tag);
      out.text = {reinterpret_cast<const char*>(node.data.scalar.value), node.data.scalar.length};
      out.plain = node.data.scalar.style == YAML_PLAIN_SCALAR_STYLE && tag == YAML_STR_TAG;
      return out;
    }
    const auto add = [&](int id) -> Status {
      TRY(const auto part, read(id, depth + 1));
      out.parts.push_back(part);
      return ok_status();
    };
    if (node.type == YAML_SEQUENCE_NODE) {
      out.kind = Node::Kind::list;
      for (const auto* item = node.data.sequence.items.start; item != node.data.sequence.items.top; ++item)
        TRY(add(*item));
      return out;
    }
    out.kind = Node::Kind::map;
    for (const auto* pair = node.data.mapping.pairs.start; pair != node.data.mapping.pairs.top; ++pair) {
      TRY(add(pair->key));
      TRY(add(pair->value));
    }
    return out;
  }

  yaml_document_t& document_;
  std::map<int, std::optional<std::size_t>> read_;
};

// The position of an error. If something is missing at the end of the text, libyaml reports the line after
// the last one; this reports the end of the last line.
std::string place(const yaml_mark_t& mark, std::string_view text) {
  const auto last = text.substr(text.rfind('\n') + 1);
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) + 1;
  const bool behind = mark.line >= lines;
  return "on line " + std::to_string(behind ? lines : mark.line + 1) + ", column " +
         std::to_string((behind ? last.size() : mark.column) + 1);
}

}  // namespace

Result<std::vector<Node>> parse(std::string_view text) {
  yaml_parser_t parser;
  if (yaml_parser_initialize(&parser) == 0) return invalid("no memory is left to read the text");
  const std::unique_ptr<yaml_parser_t, void (*)(yaml_parser_t*)> parser_end(&parser, yaml_parser_delete);
  yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
  yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  yaml_document_t document;
  if (yaml_parser_load(&parser, &document) == 0)
    return invalid(place(parser.problem_mark, text) + ": " +
                   (parser.problem == nullptr ? "not YAML" : parser.problem));
  const std::unique_ptr<yaml_document_t, void (*)(yaml_document_t*)> document_end(&document,
                                                                                  yaml_document_delete);
  DocumentReader reader(document);
  if (yaml_document_get_root_node(&document) != nullptr) TRY(reader.read(1));
  return std::move(reader.out);
}

}  // namespace core::yaml
