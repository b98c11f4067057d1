// SPDX-License-Identifier: MPL-2.0
// Reads a block of options by name and remembers the first error: a value of the wrong type or, at the end,
// an unknown option. Numbers and booleans may be text and text may be a number, and blocks may be an object
// or a list of objects, because job files of all Nomad versions are accepted.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace core::container {

class OptionReader {
 public:
  // read() stores the value in `out`, which keeps its old value if the option is missing. `unfilled`: ${...}
  // is not replaced yet, so numbers and booleans that contain it are accepted and skipped.
  OptionReader(json::Value block, std::string where, bool unfilled)
      : block_(block), where_(std::move(where)), unfilled_(unfilled) {}

  void read(std::string_view key, std::string& out);
  void read(std::string_view key, bool& out);
  void read(std::string_view key, std::int64_t& out);
  void read(std::string_view key, Duration& out);
  void read(std::string_view key, std::vector<std::string>& out);
  void read(std::string_view key, std::map<std::string, std::string>& out);
  // A list, or one line that is split like in a shell.
  void read_words(std::string_view key, std::vector<std::string>& out);
  // Calls `read_one` for each block of that name.
  void read_blocks(std::string_view key, const std::function<void(OptionReader&)>& read_one);
  // Whether the option is a list of texts instead of blocks.
  bool is_text_list(std::string_view key) const;
  bool is_empty_list(std::string_view key) const;
  void refuse(std::string_view key, std::string_view why);
  Status finish();

 private:
  bool take(std::string_view key, json::Value& out);
  bool is_open(const std::string& text) const { return unfilled_ && text.find("${") != std::string::npos; }
  std::string at(std::string_view key) const { return "\"" + where_ + std::string(key) + "\""; }

  json::Value block_;
  std::string where_;  // "" or "logging."
  bool unfilled_;
  std::vector<std::string> known_;
  Status status_ = ok_status();
};

}  // namespace core::container
