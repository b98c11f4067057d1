// SPDX-License-Identifier: MPL-2.0
// Errors in a source text, with their places: "file:line,col-col: summary; detail", followed by the source
// line with a caret under the place. Errors are collected, so that one run reports several.
//
// Places are byte ranges; line and column (in characters, from 1) are computed when a message is formatted.
// REQUIRES: a Source outlives the Diagnostics that refer to it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace core::hcl {

struct Range {  // bytes [begin, end) of a source
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

struct Source {
  std::string name;  // shown to the user: a path, or "<value for var.x>"
  std::string text;
};

struct Diagnostic {
  const Source* source = nullptr;  // null: the error is about the input as a whole
  Range range;
  std::string summary;
  std::string detail;
};

class Diagnostics {
 public:
  // Keeps the first kDiagnosticsMax errors and counts the rest.
  void error(const Source& source, Range range, std::string summary, std::string detail = {});
  void error(std::string summary, std::string detail = {});

  // Adds a warning: "file:line: words". At most kDiagnosticsMax are kept.
  void warn(const Source& source, Range range, const std::string& words);
  const std::vector<std::string>& warnings() const { return warnings_; }

  bool ok() const { return count_ == 0; }
  std::size_t count() const { return count_; }
  bool full() const;
  const std::vector<Diagnostic>& entries() const { return entries_; }

  std::string render() const;
  // All errors as one. REQUIRES: !ok().
  Error to_error() const;

 private:
  std::vector<Diagnostic> entries_;
  std::vector<std::string> warnings_;
  std::size_t count_ = 0;
};

// The name most similar to `word`, or "" if none is similar: for "Did you mean".
std::string_view closest(std::string_view word, const std::vector<std::string_view>& names);

}  // namespace core::hcl
