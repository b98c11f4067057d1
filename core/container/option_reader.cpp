// SPDX-License-Identifier: MPL-2.0
#include "core/container/option_reader.h"

#include <algorithm>
#include <optional>

#include "core/base/text/decimal.h"
#include "core/base/text/integer.h"
#include "core/base/text/shell_words.h"
#include "core/hcl/diagnostics.h"

namespace core::container {
namespace {

using json::Kind;
using json::Value;

// The text of a scalar, so that 5 and "5" are the same.
std::optional<std::string> text_of(Value value) {
  switch (value.kind()) {
    case Kind::string:
      return std::string(value.string());
    case Kind::number: {
      auto digits = plain_digits(value.text());
      if (digits.ends_with(".0")) digits.resize(digits.size() - 2);  // as some tools write whole numbers
      return digits;
    }
    case Kind::boolean:
      return value.boolean() ? "true" : "false";
    default:
      return std::nullopt;
  }
}

// A single object counts as a list with one element.
std::vector<Value> objects_of(Value value) {
  if (value.kind() == Kind::object) return {value};
  std::vector<Value> out;
  if (value.kind() != Kind::array) return out;
  for (std::size_t i = 0; i < value.size(); ++i) {
    if (value.element(i).kind() != Kind::object) return {};
    out.push_back(value.element(i));
  }
  return out;
}

bool is_empty_array(Value value) { return value.kind() == Kind::array && value.size() == 0; }

}  // namespace

bool OptionReader::take(std::string_view key, Value& out) {
  known_.emplace_back(key);
  for (std::size_t i = 0; i < block_.size(); ++i) {
    if (block_.name(i) != key || block_.member(i).is_null()) continue;
    out = block_.member(i);
    return true;
  }
  return false;
}

bool OptionReader::is_text_list(std::string_view key) const {
  for (std::size_t i = 0; i < block_.size(); ++i) {
    const auto value = block_.member(i);
    if (block_.name(i) == key && value.kind() == Kind::array && value.size() > 0)
      return value.element(0).kind() == Kind::string;
  }
  return false;
}

bool OptionReader::is_empty_list(std::string_view key) const {
  const auto found = block_.find(key);
  return found.present && is_empty_array(found.value);
}

void OptionReader::refuse(std::string_view key, std::string_view why) {
  if (status_.ok()) status_ = invalid(at(key) + " " + std::string(why));
}

void OptionReader::read(std::string_view key, std::string& out) {
  Value value(nullptr, false);
  if (!take(key, value)) return;
  if (auto text = text_of(value))
    out = std::move(*text);
  else
    refuse(key, "must be a string");
}

void OptionReader::read(std::string_view key, bool& out) {
  std::string text;
  read(key, text);
  if (text.empty() || is_open(text)) return;
  if (text != "true" && text != "false" && text != "1" && text != "0")
    return refuse(key, "must be true or false");
  out = text == "true" || text == "1";
}

void OptionReader::read(std::string_view key, std::int64_t& out) {
  std::string text;
  read(key, text);
  if (text.empty() || is_open(text)) return;
  if (const auto number = parse_integer<std::int64_t>(text))
    out = *number;
  else
    refuse(key, "must be a whole number");
}

void OptionReader::read(std::string_view key, Duration& out) {
  std::string text;
  read(key, text);
  if (text.empty() || is_open(text)) return;
  const auto duration = parse_duration(text);
  if (duration.ok() && *duration >= Duration::zero())
    out = *duration;
  else
    refuse(key, "must be a duration like \"30s\"");
}

void OptionReader::read(std::string_view key, std::vector<std::string>& out) {
  Value value(nullptr, false);
  if (!take(key, value)) return;
  std::vector<std::string> texts;
  if (value.kind() != Kind::array) return refuse(key, "must be a list of strings");
  for (std::size_t i = 0; i < value.size(); ++i) {
    auto text = text_of(value.element(i));
    if (!text) return refuse(key, "must be a list of strings");
    texts.push_back(std::move(*text));
  }
  out = std::move(texts);
}

void OptionReader::read(std::string_view key, std::map<std::string, std::string>& out) {
  Value value(nullptr, false);
  if (!take(key, value) || is_empty_array(value)) return;
  const auto objects = objects_of(value);
  if (objects.empty()) return refuse(key, "must be a map of strings");
  for (const auto& object : objects)
    for (std::size_t i = 0; i < object.size(); ++i) {
      auto text = text_of(object.member(i));
      if (!text) return refuse(key, "must be a map of strings");
      out.insert_or_assign(std::string(object.name(i)), std::move(*text));
    }
}

void OptionReader::read_words(std::string_view key, std::vector<std::string>& out) {
  Value value(nullptr, false);
  if (!take(key, value)) return;
  if (value.kind() == Kind::array) return read(key, out);
  const auto line = text_of(value);
  if (!line) return refuse(key, "must be a list of strings");
  auto words = split_shell_words(*line);
  if (words.ok())
    out = std::move(*words);
  else
    refuse(key, "cannot be split into words: " + words.error().detail);
}

void OptionReader::read_blocks(std::string_view key, const std::function<void(OptionReader&)>& read_one) {
  Value value(nullptr, false);
  if (!take(key, value) || is_empty_array(value)) return;
  const auto objects = objects_of(value);
  if (objects.empty()) return refuse(key, "must be a block");
  for (const auto& object : objects) {
    OptionReader block(object, where_ + std::string(key) + ".", unfilled_);
    read_one(block);
    if (auto status = block.finish(); status_.ok()) status_ = std::move(status);
  }
}

Status OptionReader::finish() {
  if (!status_.ok()) return status_;
  for (std::size_t i = 0; i < block_.size(); ++i) {
    const auto name = block_.name(i);
    if (std::find(known_.begin(), known_.end(), name) != known_.end()) continue;
    const auto near = hcl::closest(name, std::vector<std::string_view>(known_.begin(), known_.end()));
    return invalid("unknown option " + at(name) +
                   (near.empty() ? "" : "; did you mean " + core::quoted(near) + "?"));
  }
  return ok_status();
}

}  // namespace core::container
