// SPDX-License-Identifier: MPL-2.0
#include "core/template/print.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <utility>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/base/text/utf8.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

struct Verb {
  char letter = 'v';
  bool plus = false, minus = false, sharp = false, space = false, zero = false;
  std::optional<std::size_t> width = std::nullopt, precision = std::nullopt;
};

std::size_t characters(std::string_view text) {
  std::size_t out = 0;
  for (std::size_t at = 0; at < text.size(); ++out)
    at += std::max<std::size_t>(utf8::character_size(text, at), 1);
  return out;
}

std::string padded(std::string text, const Verb& verb, bool zeros = false) {
  const auto size = characters(text);
  if (!verb.width || size >= *verb.width) return text;
  const auto missing = *verb.width - size;
  if (verb.minus) return text.append(missing, ' ');
  if (!zeros || !verb.zero) return std::string(missing, ' ') + text;
  return text.insert(text.starts_with('-') || text.starts_with('+') || text.starts_with(' ') ? 1 : 0, missing,
                     '0');
}

std::string whole_text(std::uint64_t magnitude, bool negative, const Verb& verb) {
  const auto letter = verb.letter;
  const int base = letter == 'b'                    ? 2
                   : letter == 'o' || letter == 'O' ? 8
                   : letter == 'x' || letter == 'X' ? 16
                                                    : 10;
  char digits[72];
  const auto [end, code] = std::to_chars(digits, digits + sizeof digits, magnitude, base);
  std::string out(digits, end);
  if (verb.precision && out.size() < *verb.precision) out.insert(0, *verb.precision - out.size(), '0');
  if (letter == 'X')
    std::transform(out.begin(), out.end(), out.begin(),
                   [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  if (letter == 'O')
    out = "0o" + out;
  else if (verb.sharp && base == 2)
    out = "0b" + out;
  else if (verb.sharp && base == 8)
    out = "0" + out;
  else if (verb.sharp && base == 16)
    out = (letter == 'X' ? "0X" : "0x") + out;
  out = (negative ? "-" : verb.plus ? "+" : verb.space ? " " : "") + out;
  return padded(std::move(out), verb, !verb.precision);
}

std::string real_text(double value, const Verb& verb) {
  std::string out;
  const char letter = verb.letter == 'v' ? 'g' : verb.letter == 'F' ? 'f' : verb.letter;
  if (std::isinf(value) || std::isnan(value)) {
    auto plain = verb;
    plain.zero = false;
    return padded(std::isnan(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf", plain);
  }
  if (letter == 'g' && !verb.precision) {
    out = format_real(value);
  } else {
    std::string text(512, '\0');
    const char form[] = {'%', '.', '*', letter, '\0'};
    text.resize(static_cast<std::size_t>(
        std::snprintf(text.data(), text.size(), form,
                      static_cast<int>(std::min<std::size_t>(verb.precision.value_or(6), 150)), value)));
    out = std::move(text);
  }
  if (!out.starts_with('-') && (verb.plus || verb.space)) out = (verb.plus ? "+" : " ") + out;
  return padded(std::move(out), verb, true);
}

std::string bytes_text(std::string_view bytes, const Verb& verb) {
  std::string out;
  char two[4];
  for (const char c : bytes) {
    if (verb.space && !out.empty()) out += ' ';
    std::snprintf(two, sizeof two, verb.letter == 'x' ? "%02x" : "%02X",
                  static_cast<unsigned>(static_cast<unsigned char>(c)));
    out += two;
  }
  return padded(verb.sharp && !out.empty() ? "0x" + out : out, verb);
}

std::string shortened(std::string_view text, const Verb& verb) {
  if (!verb.precision) return std::string(text);
  std::size_t at = 0;
  for (auto left = *verb.precision; left > 0 && at < text.size(); --left)
    at += std::max<std::size_t>(utf8::character_size(text, at), 1);
  return std::string(text.substr(0, at));
}

std::string formatted(const Value& value, const Verb& verb, int depth);

std::string unfit(const Value& value, const Verb& verb) {
  std::string out = std::string("%!") + verb.letter + "(";
  if (!value.valid() || (value.is_nil() && value.type().empty())) return out + "<nil>)";
  return out + std::string(value.type()) + "=" + to_text(value) + ")";
}

std::string text_text(const std::string& text, const Value& value, const Verb& verb) {
  switch (verb.letter) {
    case 'v':
      if (verb.sharp) return padded(quoted_as_go(text), verb);
      [[fallthrough]];
    case 's':
      return padded(shortened(text, verb), verb);
    case 'q': {
      const auto shown = shortened(text, verb);
      const bool raw =
          verb.sharp && shown.find('`') == shown.npos &&
          std::none_of(shown.begin(), shown.end(), [](unsigned char c) { return c < 0x20 && c != '\t'; });
      return padded(raw ? "`" + shown + "`" : quoted_as_go(shown, verb.plus), verb);
    }
    case 'x':
    case 'X':
      return bytes_text(shortened(text, verb), verb);
    default:
      return unfit(value, verb);
  }
}

std::string code_text(std::uint64_t code, const Value& value, const Verb& verb) {
  std::string character;
  append_character(character, code > 0x10FFFF ? 0xFFFD : static_cast<std::uint32_t>(code));
  if (verb.letter == 'c') return padded(character, verb);
  if (verb.letter == 'q') return padded(quoted_as_go(character, verb.plus, '\''), verb);
  if (verb.letter != 'U') return unfit(value, verb);
  char text[24];
  std::snprintf(text, sizeof text, "U+%04llX", static_cast<unsigned long long>(code));
  return padded(verb.sharp ? std::string(text) + " '" + character + "'" : text, verb);
}

bool is_one_of(char letter, std::string_view letters) { return letters.find(letter) != letters.npos; }

std::string whole_or_code(std::uint64_t magnitude, bool negative, const Value& value, const Verb& verb) {
  if (is_one_of(verb.letter, "vdboOxX")) return whole_text(magnitude, negative, verb);
  if (value.type() == type::kNumber && is_one_of(verb.letter, "eEfFgG"))
    return real_text(negative ? -static_cast<double>(magnitude) : static_cast<double>(magnitude), verb);
  return code_text(negative ? 0xFFFD : magnitude, value, verb);
}

// "[a b]", "map[k:v]" and "{a b}", each element by the same verb.
std::string several(const Value& value, const Verb& verb, int depth) {
  if (depth > limits::kTemplatePrintDepthMax) return "...";
  std::string out;
  bool first = true;
  const auto add = [&](std::string_view name, const Value& item) {
    if (!std::exchange(first, false)) out += ' ';
    out += name;
    const bool nothing = !item.valid() || (item.is_nil() && item.type().empty());
    out += nothing ? "<nil>" : formatted(item, verb, depth + 1);
  };
  if (const auto* list = value.list()) {
    for (const auto& item : *list) add("", item);
    return "[" + out + "]";
  }
  if (const auto* map = value.map()) {
    for (const auto& [name, item] : *map) add(name + ":", item);
    return "map[" + out + "]";
  }
  for (const auto& [name, item] : value.record()->fields) add(verb.plus ? std::string(name) + ":" : "", item);
  return (depth == 0 && value.type().starts_with('*') ? "&{" : "{") + out + "}";
}

std::string formatted(const Value& value, const Verb& verb, int depth) {
  const char letter = verb.letter;
  if (letter == 'T')
    return padded(value.valid() && !value.type().empty() ? std::string(value.type()) : "<nil>", verb);
  if (const auto* text = plain_text(value)) return text_text(*text, value, verb);
  if (const auto* flag = value.boolean())
    return is_one_of(letter, "tv") ? padded(*flag ? "true" : "false", verb) : unfit(value, verb);
  if (const auto* n = value.whole())
    return whole_or_code(*n < 0 ? ~static_cast<std::uint64_t>(*n) + 1 : static_cast<std::uint64_t>(*n),
                         *n < 0, value, verb);
  if (const auto* n = value.natural()) return whole_or_code(*n, false, value, verb);
  if (const auto* n = value.real())
    return is_one_of(letter, "veEfFgG") ? real_text(*n, verb) : unfit(value, verb);
  if (const auto* n = value.complex()) {
    auto imaginary = verb;
    imaginary.plus = true;
    return "(" + real_text(n->real(), verb) + real_text(n->imag(), imaginary) + "i)";
  }
  if (value.counter() != nullptr) return "0xc000000000";  // a channel's address: of no use, as in Go
  if (!value.is_nil()) return several(value, verb, depth);
  if (value.type().starts_with("[]")) return "[]";
  if (value.type().starts_with("map[")) return "map[]";
  return letter == 'v' ? padded("<nil>", verb) : "%!" + std::string(1, letter) + "(<nil>)";
}

class Format {
 public:
  Format(std::string_view format, std::span<const Value> values) : format_(format), values_(values) {}

  Result<std::string> all() {
    while (at_ < format_.size()) {
      const auto percent = std::min(format_.find('%', at_), format_.size());
      out_ += format_.substr(at_, percent - at_);
      at_ = percent + 1;
      if (percent < format_.size()) TRY(one());
      if (out_.size() > limits::kTemplateBytesMax) return invalid("the text is too large");
    }
    if (!reordered_ && next_ < values_.size()) extra();
    return std::move(out_);
  }

 private:
  bool take(char c) { return at_ < format_.size() && format_[at_] == c ? ++at_, true : false; }
  // "[2]" selects the next argument.
  void chosen() {
    if (at_ >= format_.size() || format_[at_] != '[') return;
    const auto end = format_.find(']', at_);
    const auto index = end == format_.npos
                           ? std::nullopt
                           : parse_integer<std::size_t>(format_.substr(at_ + 1, end - at_ - 1));
    reordered_ = true;
    at_ = end == format_.npos ? at_ + 1 : end + 1;
    if (index && *index >= 1 && *index <= values_.size())
      next_ = *index - 1;
    else
      bad_index_ = true;
  }
  std::optional<std::size_t> number(bool* negative = nullptr) {
    chosen();
    if (take('*')) {
      const auto* given = next_ < values_.size() ? values_[next_++].whole() : nullptr;
      if (given == nullptr || std::abs(*given) > 1'000'000) return out_ += "%!(BADWIDTH)", std::nullopt;
      if (*given < 0 && negative != nullptr) *negative = true;
      return static_cast<std::size_t>(std::abs(*given));
    }
    const auto begin = at_;
    while (at_ < format_.size() && std::isdigit(static_cast<unsigned char>(format_[at_])) != 0) ++at_;
    if (at_ == begin) return std::nullopt;
    return std::min<std::size_t>(parse_integer<std::size_t>(format_.substr(begin, at_ - begin)).value_or(0),
                                 1'000'000);
  }

  Status one() {
    Verb verb;
    bad_index_ = false;
    for (;; ++at_) {
      const char c = at_ < format_.size() ? format_[at_] : '\0';
      if (c == '+')
        verb.plus = true;
      else if (c == '-')
        verb.minus = true;
      else if (c == '#')
        verb.sharp = true;
      else if (c == ' ')
        verb.space = true;
      else if (c == '0')
        verb.zero = true;
      else
        break;
    }
    verb.width = number(&verb.minus);
    if (take('.')) verb.precision = number().value_or(0);
    chosen();
    if (at_ >= format_.size()) return out_ += "%!(NOVERB)", ok_status();
    verb.letter = format_[at_++];
    if (verb.letter == '%')
      out_ += '%';
    else if (bad_index_)
      out_ += std::string("%!") + verb.letter + "(BADINDEX)";
    else if (next_ >= values_.size())
      out_ += std::string("%!") + verb.letter + "(MISSING)";
    else
      out_ += value(values_[next_++], verb);
    return ok_status();
  }
  static std::string value(const Value& value, const Verb& verb) {
    const bool nothing = !value.valid() || (value.is_nil() && value.type().empty());
    if (nothing && verb.letter != 'T') return verb.letter == 'v' ? padded("<nil>", verb) : unfit(value, verb);
    return formatted(value, verb, 0);
  }
  void extra() {
    out_ += "%!(EXTRA ";
    for (auto i = next_; i < values_.size(); ++i) {
      const auto& value = values_[i];
      out_ += (i > next_ ? ", " : "") +
              (value.valid() ? std::string(value.type()) + "=" + to_text(value) : "<nil>");
    }
    out_ += ")";
  }

  std::string_view format_;
  std::span<const Value> values_;
  std::string out_;
  std::size_t at_ = 0, next_ = 0;
  bool reordered_ = false, bad_index_ = false;
};

}  // namespace

std::string format_real(double value, int exponent_from, int exponent_below) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  char text[400];
  const auto scientific = std::to_chars(text, text + sizeof text, value, std::chars_format::scientific);
  const auto mark = std::string_view(text, scientific.ptr).rfind('e');
  const int exponent = std::atoi(std::string(text + mark + 1, scientific.ptr).c_str());
  if (value != 0 && (exponent < exponent_below || exponent >= exponent_from)) return {text, scientific.ptr};
  const auto plain = std::to_chars(text, text + sizeof text, value, std::chars_format::fixed);
  return {text, plain.ptr};
}

std::string to_text(const Value& value) {
  if (!value.valid() || (value.is_nil() && value.type().empty())) return "<nil>";
  return formatted(value, {}, 0);
}

std::string print(std::span<const Value> values) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0 && values[i - 1].text() == nullptr && values[i].text() == nullptr) out += ' ';
    out += to_text(values[i]);
  }
  return out;
}

std::string print_line(std::span<const Value> values) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) out += (i > 0 ? " " : "") + to_text(values[i]);
  return out + "\n";
}

Result<std::string> print_format(std::string_view format, std::span<const Value> values) {
  return Format(format, values).all();
}

}  // namespace core::tmpl
