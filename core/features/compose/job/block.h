// SPDX-License-Identifier: MPL-2.0
// Builds a block of a job file, and prints it as HCL.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace core::compose::drafting {

using Texts = std::vector<std::string>;
using TextMap = std::map<std::string, std::string>;

// A node interpolates ${NAME} in most strings of a task. This escapes `text`, so that it reaches the task
// unchanged.
std::string literal(std::string_view text);

// The setters take strings as the parsed job should contain them, and replace an earlier value of the key.
// Empty strings, lists and maps are omitted.
class Block {
 public:
  explicit Block(std::string_view type, std::string_view label = {});

  Block& text(std::string_view key, std::string_view value);
  Block& list(std::string_view key, const Texts& values);
  Block& map(std::string_view key, const TextMap& values);
  Block& number(std::string_view key, std::int64_t value);
  Block& time(std::string_view key, Duration value);
  // The attribute is omitted if `value` is false.
  Block& flag(std::string_view key, bool value = true);
  // `source` is in the syntax of job files.
  Block& expression(std::string_view key, std::string source);

  // Adds a nested block. The returned reference stays valid when further blocks are added.
  Block& add(std::string_view type, std::string_view label = {});
  Block& add(Block block);

  std::string print(std::size_t depth = 0) const;

 private:
  std::string header_;
  std::vector<std::pair<std::string, std::string>> attributes_;
  std::list<Block> blocks_;
};

}  // namespace core::compose::drafting
