// SPDX-License-Identifier: MPL-2.0
// A value of a Compose project. It has the shape of JSON, and knows where it was written.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"

namespace core::compose {

struct Place {
  std::shared_ptr<const std::string>
      file;      // as messages name it: relative to the working directory if it is below
  int line = 0;  // from 1; 0 if the value has no line
  // The source text before interpolation, if it had variables. For a value from an `env_file`: that file's
  // path.
  std::shared_ptr<const std::string> written = {};

  std::string text() const;  // "compose.yaml:12"
};

// Where a text, or a part of it, came from. If there are several sources, the last of this list counts.
enum class Source : std::uint8_t {
  file,      // the Compose file itself
  shell,     // the environment of the command
  dot_env,   // `.env` or `--env-file`
  env_file,  // an `env_file` of the service
};

struct Node {
  enum class Kind : std::uint8_t { null, boolean, number, string, list, map };
  // The YAML tags `!reset` and `!override`. They are gone when the files are merged.
  enum class Tag : std::uint8_t { none, reset, override };

  Kind kind = Kind::null;
  Tag tag = Tag::none;
  Source source = Source::file;
  bool is_date = false;        // a string that YAML takes for a date; its text is then in RFC 3339
  bool relative = false;       // a path that was written as a relative one
  std::string key;             // its name, if it is a member of a map
  std::string text;            // of a scalar: the string, the number in decimal, "true" or "false"
  std::vector<Node> children;  // the elements of a list, or the members of a map
  Place place;                 // of its key or list entry. A default has the place of its parent.

  static Node of(Kind kind, std::string text, Place place);

  bool is_null() const { return kind == Kind::null; }
  bool is_string() const { return kind == Kind::string; }
  bool is_list() const { return kind == Kind::list; }
  bool is_map() const { return kind == Kind::map; }
  bool is_true() const { return kind == Kind::boolean && text == "true"; }
  // The value of a number, or of a string of digits such as a size in bytes. 0 for anything else.
  std::int64_t integer() const;
  double number() const;

  // The member of a map. Null pointer if there is none.
  const Node* find(std::string_view name) const;
  Node* find(std::string_view name);
  // The member of a map, or an empty node of kind null: `service["deploy"]["replicas"].integer()`.
  const Node& operator[](std::string_view name) const;

  // Adds or replaces a member, and makes this node a map.
  Node& set(std::string_view name, Node value);
  // The same with a string that has the place and the source of this node.
  Node& set_text(std::string_view name, std::string value);
  Node& set_flag(std::string_view name, bool value);
  // Removes a member and returns it. Of kind null if there was none.
  Node take(std::string_view name);

  // Compares the values only, and ignores the order of a map's members.
  bool same_value(const Node& other) const;
};

// "compose.yaml:12: services.web.ports: <what>"
Error fault_at(const Place& place, std::string_view path, std::string_view what);

}  // namespace core::compose
