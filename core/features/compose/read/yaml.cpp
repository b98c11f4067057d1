// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/yaml.h"

#include <yaml.h>

#include <algorithm>
#include <map>

#include "core/base/limits/compose_files.h"
#include "core/base/text/ascii.h"
#include "core/base/text/utf8.h"
#include "core/features/compose/read/scalars.h"

namespace core::compose {
namespace {

std::string_view yaml_view(const yaml_char_t* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

std::size_t height_of(const Node& node) {
  std::size_t below = 0;
  for (const auto& child : node.children) below = std::max(below, height_of(child));
  return below + 1;
}

// Works on libyaml's events, so that the limits hold before a tree exists.
class YamlReader {
 public:
  YamlReader(std::string_view text, const std::string& file, Reading& reading)
      : text_(text), file_(std::make_shared<const std::string>(file)), reading_(reading) {
    const int started = yaml_parser_initialize(&parser_);
    ASSERT(started != 0);
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  }
  YamlReader(const YamlReader&) = delete;
  YamlReader& operator=(const YamlReader&) = delete;
  ~YamlReader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  Result<std::vector<Node>> documents() {
    std::vector<Node> out;
    TRY(advance(""));  // the start of the stream
    for (;;) {
      TRY(advance(""));
      if (event_.type != YAML_DOCUMENT_START_EVENT) return out;
      TRY(advance(""));
      TRY(auto root, value("", 0));
      if (!root.is_null()) out.push_back(std::move(root));
      TRY(advance(""));  // the end of the document
    }
  }

 private:
  Place at(std::size_t line) const { return {file_, static_cast<int>(line) + 1}; }
  Place here() const { return at(event_.start_mark.line); }

  Status advance(const std::string& path) {
    yaml_event_delete(&event_);
    if (yaml_parser_parse(&parser_, &event_) != 0) return ok_status();
    const bool encoding = parser_.error == YAML_READER_ERROR;
    const char line_end = text_.find('\n') == std::string_view::npos ? '\r' : '\n';
    const auto before = text_.substr(0, encoding ? parser_.problem_offset : text_.find_last_not_of(line_end));
    const auto lines = static_cast<std::size_t>(std::count(before.begin(), before.end(), line_end));
    const auto line = encoding ? lines : std::min(lines, parser_.problem_mark.line);
    std::string what = "invalid YAML: " + std::string(parser_.problem == nullptr ? "" : parser_.problem);
    if (parser_.context != nullptr)
      what += " (" + std::string(parser_.context) + " that begins in line " +
              std::to_string(parser_.context_mark.line + 1) + ")";
    if (encoding && utf8::find_invalid(text_) != std::string_view::npos) what += "; save the file as UTF-8";
    if (const auto all = ascii::split(text_, line_end); line < all.size()) {
      if (all[line].starts_with("```")) what += "; remove the lines with ```, which are Markdown";
      // After "key:" and a no-break space, the parser stumbles only over the next key.
      if (line > 0 && all[line - 1].find(":\xC2\xA0") != std::string_view::npos)
        what += "; the line before has a no-break space";
      if (all[line].substr(0, all[line].find_first_not_of(" \t")).find('\t') != std::string_view::npos)
        what += "; indent with spaces, not with tabs";
      if (all[line].find("\xC2\xA0") != std::string_view::npos) what += "; the line has a no-break space";
    }
    return fault_at(at(line), path, what);
  }

  Error too_deep(const std::string& path) const {
    return fault_at(here(), path,
                    "nested deeper than the limit of " + std::to_string(limits::kComposeDepthMax));
  }

  // Reads the value that begins with the current event, up to its last event.
  Result<Node> value(const std::string& path, std::size_t depth) {
    if (depth > limits::kComposeDepthMax) return too_deep(path);
    if (event_.type == YAML_ALIAS_EVENT) return alias(path, depth);
    const bool is_scalar = event_.type == YAML_SCALAR_EVENT,
               is_list = event_.type == YAML_SEQUENCE_START_EVENT;
    const auto& data = event_.data;
    const std::string anchor(yaml_view(is_scalar ? data.scalar.anchor
                                       : is_list ? data.sequence_start.anchor
                                                 : data.mapping_start.anchor));
    const std::string tag(yaml_view(is_scalar ? data.scalar.tag
                                    : is_list ? data.sequence_start.tag
                                              : data.mapping_start.tag));
    TRY(reading_.spend(1, 0, here(), path));
    anchors_.erase(anchor);
    TRY(auto out, is_scalar ? scalar(tag) : is_list ? list(path, depth) : map(path, depth));
    if (tag == "!reset") {
      out = Node::of(Node::Kind::null, "", out.place);
      out.tag = Node::Tag::reset;
    } else if (tag == "!override") {
      out.tag = Node::Tag::override;
    } else if (tag.size() > 1 && tag.starts_with('!')) {
      reading_.warn(out.place, path, "the tag " + tag + " has no effect; Compose knows !reset and !override");
    }
    if (!anchor.empty()) {
      TRY(reading_.spend_on_copy(out, out.place, path));
      anchors_[anchor] = out;
    }
    return out;
  }

  Result<Node> alias(const std::string& path, std::size_t depth) {
    const std::string name(yaml_view(event_.data.alias.anchor));
    const auto found = anchors_.find(name);
    if (found == anchors_.end())
      return fault_at(here(), path,
                      "the alias *" + name + " has no anchor &" + name + " that ends before it");
    TRY(reading_.spend_on_copy(found->second, here(), path));
    if (depth + height_of(found->second) > limits::kComposeDepthMax + 1) return too_deep(path);
    Node out = found->second;
    out.place = here();
    return out;
  }

  Result<Node> scalar(std::string_view tag) const {
    const auto& data = event_.data.scalar;
    std::string text(reinterpret_cast<const char*>(data.value), data.length);
    const bool typed =
        tag == YAML_INT_TAG || tag == YAML_FLOAT_TAG || tag == YAML_BOOL_TAG || tag == YAML_NULL_TAG;
    const bool plain = data.style == YAML_PLAIN_SCALAR_STYLE && (tag.empty() || tag == "!override");
    auto out = typed || plain ? plain_scalar(text) : Node::of(Node::Kind::string, std::move(text), {});
    out.place = here();
    return out;
  }

  Result<Node> list(const std::string& path, std::size_t depth) {
    auto out = Node::of(Node::Kind::list, "", here());
    for (;;) {
      TRY(advance(path));
      if (event_.type == YAML_SEQUENCE_END_EVENT) return out;
      TRY(auto element, value(element_path(path, out.children.size()), depth + 1));
      if (element.tag != Node::Tag::reset) out.children.push_back(std::move(element));
    }
  }

  Result<Node> map(const std::string& path, std::size_t depth) {
    auto out = Node::of(Node::Kind::map, "", here());
    std::map<std::string, int> lines;
    for (;;) {
      TRY(advance(path));
      if (event_.type == YAML_MAPPING_END_EVENT) break;
      TRY(const auto key, value(path, depth + 1));
      if (!key.is_string())
        return fault_at(key.place, member_path(path, key.text), "a key must be a string; put it in quotes");
      const auto inner = member_path(path, key.text);
      TRY(reading_.spend(0, inner.size(), key.place, path));
      if (const auto [first, fresh] = lines.emplace(key.text, key.place.line); !fresh)
        return fault_at(key.place, inner,
                        "this key is already defined in line " + std::to_string(first->second));
      TRY(advance(inner));
      TRY(auto member, value(inner, depth + 1));
      member.key = key.text;
      member.place = key.place;
      out.children.push_back(std::move(member));
    }
    if (lines.contains("<<")) TRY(merge_keys(out, lines, path));
    if (out.children.size() > limits::kComposeKeysMax)
      return fault_at(out.place, path,
                      "over the limit of " + std::to_string(limits::kComposeKeysMax) + " keys");
    return out;
  }

  // Expands the merge key `<<`. The map's own keys take precedence, then those of the merged maps in their
  // order.
  static Status merge_keys(Node& out, std::map<std::string, int>& taken, const std::string& path) {
    auto merged = out.take("<<");
    std::vector<Node> maps;
    if (merged.is_list())
      maps = std::move(merged.children);
    else
      maps.push_back(std::move(merged));
    for (auto& from : maps) {
      if (!from.is_map())
        return fault_at(from.place, member_path(path, "<<"), "must be a mapping, or a list of mappings");
      for (auto& member : from.children)
        if (taken.emplace(member.key, 0).second) out.children.push_back(std::move(member));
    }
    return ok_status();
  }

  std::string_view text_;
  std::shared_ptr<const std::string> file_;
  Reading& reading_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, Node> anchors_;
};

class YamlWriter {
 public:
  explicit YamlWriter(std::string& out) {
    const int started = yaml_emitter_initialize(&emitter_);
    ASSERT(started != 0);
    yaml_emitter_set_output(&emitter_, append, &out);
    yaml_emitter_set_unicode(&emitter_, 1);
    yaml_emitter_set_width(&emitter_, -1);
  }
  YamlWriter(const YamlWriter&) = delete;
  YamlWriter& operator=(const YamlWriter&) = delete;
  ~YamlWriter() { yaml_emitter_delete(&emitter_); }

  void document(const Node& root) {
    emit(yaml_stream_start_event_initialize(&event_, YAML_UTF8_ENCODING));
    emit(yaml_document_start_event_initialize(&event_, nullptr, nullptr, nullptr, 1));
    value(root);
    emit(yaml_document_end_event_initialize(&event_, 1));
    emit(yaml_stream_end_event_initialize(&event_));
  }

 private:
  static int append(void* out, unsigned char* bytes, std::size_t size) {
    static_cast<std::string*>(out)->append(reinterpret_cast<const char*>(bytes), size);
    return 1;
  }

  void emit(int initialized) {
    const bool emitted = initialized != 0 && yaml_emitter_emit(&emitter_, &event_) != 0;
    ASSERT(emitted);
  }

  void scalar(std::string text, yaml_scalar_style_t style) {
    emit(yaml_scalar_event_initialize(&event_, nullptr, nullptr, reinterpret_cast<yaml_char_t*>(text.data()),
                                      static_cast<int>(text.size()), 1, 1, style));
  }

  // Quotes ambiguous strings: YAML 1.1 parsers read `no` as a boolean and `22:22` as a number.
  void string(const std::string& text) {
    const bool ambiguous = !plain_scalar(text).is_string() || plain_scalar(text).is_date ||
                           parse_flag(text) || text.find_first_not_of("0123456789:") == std::string::npos;
    scalar(utf8::repaired(text), ambiguous                              ? YAML_DOUBLE_QUOTED_SCALAR_STYLE
                                 : text.find('\n') != std::string::npos ? YAML_LITERAL_SCALAR_STYLE
                                                                        : YAML_ANY_SCALAR_STYLE);
  }

  void value(const Node& node) {
    if (node.is_string()) return string(node.text);
    if (node.is_list()) {
      emit(yaml_sequence_start_event_initialize(&event_, nullptr, nullptr, 1, YAML_BLOCK_SEQUENCE_STYLE));
      for (const auto& element : node.children) value(element);
      return emit(yaml_sequence_end_event_initialize(&event_));
    }
    if (!node.is_map()) return scalar(node.is_null() ? "null" : node.text, YAML_PLAIN_SCALAR_STYLE);
    emit(yaml_mapping_start_event_initialize(&event_, nullptr, nullptr, 1, YAML_BLOCK_MAPPING_STYLE));
    for (const auto& member : node.children) {
      string(member.key);
      value(member);
    }
    emit(yaml_mapping_end_event_initialize(&event_));
  }

  yaml_emitter_t emitter_{};
  yaml_event_t event_{};
};

}  // namespace

Result<std::vector<Node>> parse_yaml(std::string_view text, const std::string& file, Reading& reading) {
  // libyaml refuses a null pointer, which an empty view may have.
  return YamlReader(text.empty() ? "" : text, file, reading).documents();
}

std::string yaml_text(const Node& root) {
  std::string out;
  YamlWriter(out).document(root);
  return out;
}

}  // namespace core::compose
