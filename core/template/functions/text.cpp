// SPDX-License-Identifier: MPL-2.0
// Text to text. The text itself is the last argument, so that it can come from a pipeline.
#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/digests/hmac.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/base/text/text_search.h"
#include "core/hcl/functions/letters.h"
#include "core/template/functions/borrowed.h"
#include "core/template/functions/function.h"
#include "core/template/regex.h"

namespace core::tmpl {
namespace {

constexpr std::string_view kSpaces = " \t\n\v\f\r";

std::string_view cut_left(std::string_view text, std::string_view set) {
  return text.substr(std::min(text.find_first_not_of(set), text.size()));
}
std::string_view cut_right(std::string_view text, std::string_view set) {
  return text.substr(0, text.find_last_not_of(set) + 1);
}
std::string_view without_prefix(std::string_view text, std::string_view prefix) {
  return text.starts_with(prefix) ? text.substr(prefix.size()) : text;
}
std::string_view without_suffix(std::string_view text, std::string_view suffix) {
  return text.ends_with(suffix) ? text.substr(0, text.size() - suffix.size()) : text;
}

template <std::string_view (*change)(std::string_view text, std::string_view by)>
Result<Value> cut(Args args, Context&) {
  return Value(std::string(change(text_at(args, 1), text_at(args, 0))));
}
std::string_view cut_both(std::string_view text, std::string_view set) {
  return cut_left(cut_right(text, set), set);
}

template <std::string (*change)(std::string_view)>
Result<Value> cased(Args args, Context&) {
  return Value(change(text_at(args, 0)));
}

Result<Value> trim_space(Args args, Context&) {
  return Value(std::string(cut_both(text_at(args, 0), kSpaces)));
}

Result<Value> split(Args args, Context& context) {
  const auto& separator = text_at(args, 0);
  auto text = cut_both(text_at(args, 1), kSpaces);
  std::vector<std::string> out;
  TRY(context.charge(8 * text.size()));
  while (!text.empty() || !out.empty()) {
    const auto end = separator.empty() ? std::min<std::size_t>(1, text.size()) : find_text(text, separator);
    out.emplace_back(text.substr(0, end));
    if (end == text.npos || (separator.empty() && end >= text.size())) break;
    text.remove_prefix(end + separator.size());
  }
  return texts(std::move(out));
}

Result<Value> join(Args args, Context&) {
  std::string out;
  if (args[1].list() == nullptr) return Value(std::move(out));
  for (const auto& item : *args[1].list()) {
    if (&item != args[1].list()->data()) out += text_at(args, 0);
    out += *plain_text(item);
    if (out.size() > limits::kTemplateBytesMax) return invalid("the text is too large");
  }
  return Value(std::move(out));
}

Result<Value> replace_all(Args args, Context&) {
  const auto &from = text_at(args, 0), &to = text_at(args, 1), &text = text_at(args, 2);
  std::string out;
  std::size_t at = 0;
  while (at <= text.size() && out.size() <= limits::kTemplateBytesMax) {
    const auto found = find_text(text, from, at);
    if (found == text.npos) break;
    out.append(text, at, found - at).append(to);
    at = found + from.size();
    if (!from.empty()) continue;
    // An empty `from` matches between all characters and at both ends.
    if (at >= text.size()) return Value(std::move(out));
    do out += text[at++];
    while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80);
  }
  if (out.size() > limits::kTemplateBytesMax) return invalid("the text is too large");
  return Value(out.append(text, std::min(at, text.size())));
}

Result<Value> regex_match(Args args, Context&) {
  TRY(const auto matches, regex_matches(text_at(args, 0), text_at(args, 1)));
  return Value(matches);
}
Result<Value> regex_replace_all(Args args, Context&) {
  TRY(regex_matches(text_at(args, 0), ""));
  return borrowed("regex_replace", {text_at(args, 2), text_at(args, 0), text_at(args, 1)});
}

Result<Value> indent(Args args, Context&) {
  const auto spaces = *args[0].whole();
  const auto& text = text_at(args, 1);
  if (spaces < 0) return invalid("indent value must be a positive integer");
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) + 1;
  if (static_cast<std::size_t>(spaces) > limits::kTemplateBytesMax / lines)
    return invalid("the text is too large");
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if ((at == 0 || text[at - 1] == '\n') && text[at] != '\n')
      out.append(static_cast<std::size_t>(spaces), ' ');
    out += text[at];
  }
  return Value(std::move(out));
}

// ---- encodings and digests -----------------------------------------------------------------------

std::string exchanged(std::string text, char a, char b, char to_a, char to_b) {
  for (auto& c : text) c = c == a ? to_a : c == b ? to_b : c;
  return text;
}
std::string to_url_base64(std::string_view text) { return exchanged(to_base64(text), '+', '/', '-', '_'); }
std::string sha256_hex(std::string_view text) { return hex(sha256(text)); }

Result<Value> decoded(std::string text) {
  std::erase_if(text, [](char c) { return c == '\r' || c == '\n'; });
  if (auto out = from_base64(text)) return Value(std::move(*out));
  const auto bad = std::find_if(text.begin(), text.end(), [](unsigned char c) {
    return std::isalnum(c) == 0 && c != '+' && c != '/' && c != '=';
  });
  const auto at = bad != text.end() ? static_cast<std::size_t>(bad - text.begin()) : text.size() / 4 * 4;
  return invalid("illegal base64 data at input byte " + std::to_string(at));
}
Result<Value> base64_decode(Args args, Context&) {
  auto out = decoded(text_at(args, 0));
  return out.ok() ? std::move(out) : within("base64Decode", out.error());
}
Result<Value> base64_url_decode(Args args, Context&) {
  auto out = decoded(exchanged(text_at(args, 0), '-', '_', '+', '/'));
  return out.ok() ? std::move(out) : within("base64URLDecode", out.error());
}
Result<Value> md5_sum(Args args, Context&) { return borrowed("md5", {text_at(args, 0)}); }

Result<Value> hmac_sha256_hex(Args args, Context&) {
  return Value(hex(hmac_sha256(text_at(args, 1), text_at(args, 0))));
}

constexpr Function kTextFunctions[] = {
    {"toLower", "s", cased<hcl::to_lower>},
    {"toUpper", "s", cased<hcl::to_upper>},
    {"toTitle", "s", cased<hcl::to_title>},
    {"trimSpace", "s", trim_space},
    {"trim", "ss", cut<cut_both>},
    {"trimLeft", "ss", cut<cut_left>},
    {"trimRight", "ss", cut<cut_right>},
    {"trimPrefix", "ss", cut<without_prefix>},
    {"trimSuffix", "ss", cut<without_suffix>},
    {"split", "ss", split},
    {"join", "sS", join},
    {"replaceAll", "sss", replace_all},
    {"regexMatch", "ss", regex_match},
    {"regexReplaceAll", "sss", regex_replace_all},
    {"indent", "is", indent},
    {"base64Encode", "s", cased<to_base64>},
    {"base64URLEncode", "s", cased<to_url_base64>},
    {"base64Decode", "s", base64_decode},
    {"base64URLDecode", "s", base64_url_decode},
    {"sha256Hex", "s", cased<sha256_hex>},
    {"md5sum", "s", md5_sum},
    {"hmacSHA256Hex", "ss", hmac_sha256_hex},
};

}  // namespace

std::span<const Function> text_functions() { return kTextFunctions; }

}  // namespace core::tmpl
