// SPDX-License-Identifier: MPL-2.0
// The small languages of a Compose file: numbers, sizes, command lines and paths.
#pragma once

#include <optional>

#include "core/features/compose/read/node.h"

namespace core::compose {

// Resolves the type of an unquoted YAML scalar: null, boolean, number or string. The text of a number is the
// one that a container gets from Docker Compose: "0x10" becomes "16", and "1.10" becomes "1.1".
Node plain_scalar(const std::string& text);
// The text that Docker Compose makes of a date in `environment` and `labels`: "2001-02-03 00:00:00 +0000
// UTC". REQUIRES: the text of a node with `is_date`.
std::string date_as_variable(std::string date);

// "true", "yes", "on", "y" and their opposites, in any case.
std::optional<bool> parse_flag(std::string_view text);
// A finite number in decimal: "0.5", "+1e3".
std::optional<double> parse_real(std::string_view text);
// "512m", "1.5 GiB", "-1". All units are powers of 1024.
std::optional<std::int64_t> parse_byte_size(std::string_view text);

struct CommandWords {
  std::vector<std::string> words;
  std::string rest;  // from the first of ; & | < > outside quotes. Docker Compose drops it.
};
// Splits a `command` that is written as a string. Nothing if a quote or a parenthesis does not match.
std::optional<CommandWords> split_command(std::string_view line);

// Without ".", "..", doubled and trailing slashes. It does not look at any file.
std::string cleaned_path(std::string_view path);
// The clean form of `path` if it is absolute, else of `directory`/`path`.
std::string joined_path(std::string_view directory, std::string_view path);
// REQUIRES: a clean, absolute path.
std::string parent_path(std::string_view path);

}  // namespace core::compose
