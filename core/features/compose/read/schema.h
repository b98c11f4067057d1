// SPDX-License-Identifier: MPL-2.0
// The keys of a Compose file: what each may hold, how two files merge it, and when it is printed.
#pragma once

#include "core/features/compose/read/reading.h"

namespace core::compose {

// The long form of a value.
enum class Form : std::uint8_t {
  text,
  flag,
  integer,
  real,
  bytes,      // a string of digits
  duration,   // a string such as "1m30s"
  file_mode,  // a string such as "0440"
  command,    // a list of strings, or null
  texts,      // a list of strings
  pairs,      // a map of strings; may be written as a list of NAME=value
  variables,  // the same, but a name may have no value
  ulimits,    // a map of numbers, or of objects with `members`
  object,     // a map with the keys of `members`
  objects,    // a list of objects
  named,      // a map from names to objects
};

struct Rule {
  enum Trait : unsigned {
    kKeepsZero = 1,   // false, 0 and "" are printed too
    kAlways = 2,      // it is printed even if it is absent
    kRequired = 4,    // it must be there when all files are merged
    kNullable = 8,    // it may be null; for Form::named, each object may be null
    kReplaced = 16,   // a later file replaces it, and does not add to it
    kNumbers = 32,    // a number is taken as its text
    kSingle = 64,     // one string stands for a list of one
    kUnsigned = 128,  // it must not be negative
  };
  // Turns short forms into the long one. It leaves other values for the check of their form.
  using Expand = Status (*)(Node& node, const std::string& path, Reading& reading);
  // Returns the key by which the entries of a list are deduplicated. The last entry with a key takes the
  // position of the first.
  using Identity = std::string (*)(const Node& entry);

  std::string_view key;
  Form form = Form::text;
  unsigned traits = 0;
  std::vector<Rule> members = {};  // in the order of printing
  Expand expand = nullptr;
  Identity identity = nullptr;
  std::string_view words = {};  // for Form::text: the allowed values, separated by blanks

  bool is(Trait trait) const { return (traits & trait) != 0; }
  const Rule* member(std::string_view name) const;
};

// The rule of a whole file.
const Rule& file_rule();

inline bool is_extension(std::string_view key) { return key.starts_with("x-"); }

}  // namespace core::compose
