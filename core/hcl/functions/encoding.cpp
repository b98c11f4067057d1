// SPDX-License-Identifier: MPL-2.0
// Functions for base64, CSV, JSON and URL encoding. YAML: yaml.cpp.
#include <array>

#include "core/base/text/base64.h"
#include "core/hcl/functions/functions.h"

namespace core::hcl {
namespace {

Result<Value> base64_encode(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  return Value(core::to_base64(text));
}

Result<Value> base64_decode(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  auto decoded = core::from_base64(text);
  if (!decoded) return bad_argument("the text is not base64");
  return Value(std::move(*decoded));
}

Result<Value> url_encode(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  static constexpr std::string_view kHex = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                       c == '-' || c == '_' || c == '.' || c == '~';
    if (plain)
      out += c;
    else if (c == ' ')
      out += '+';
    else
      out += {'%', kHex[byte >> 4], kHex[byte & 15]};
  }
  return Value(std::move(out));
}

// Parses CSV (RFC 4180): a quote inside a quoted cell is doubled.
Result<std::vector<std::vector<std::string>>> csv_rows(std::string_view text) {
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> row;
  std::string cell;
  bool quoted = false, any = false;
  const auto end_row = [&] {
    if (any) {
      row.push_back(std::exchange(cell, {}));
      rows.push_back(std::exchange(row, {}));
    }
    any = false;
  };
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quoted && c == '"' && text.substr(i + 1).starts_with('"')) {
      cell += '"';
      ++i;
    } else if (c == '"' && (quoted || cell.empty())) {
      quoted = !quoted;
      any = true;
    } else if (quoted)
      cell += c;
    else if (c == ',') {
      row.push_back(std::exchange(cell, {}));
      any = true;
    } else if (c == '\n')
      end_row();
    else if (c != '\r') {
      cell += c;
      any = true;
    }
  }
  if (quoted) return bad_argument("a quoted CSV field has no closing quote");
  end_row();
  return rows;
}

Result<Value> csv_decode(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(const auto rows, csv_rows(text));
  if (rows.empty()) return bad_argument("missing header line: the CSV text is empty");
  std::size_t header_bytes = 0;
  for (const auto& name : rows[0]) header_bytes += name.size() + 2;
  TRY(within_growth(header_bytes * rows.size()));
  Value::List out;
  for (std::size_t r = 1; r < rows.size(); ++r) {
    if (rows[r].size() != rows[0].size())
      return bad_argument("line " + std::to_string(r + 1) +
                          " does not have as many fields as the header line");
    Value::Map row;
    for (std::size_t i = 0; i < rows[r].size(); ++i) row.insert_or_assign(rows[0][i], Value(rows[r][i]));
    out.emplace_back(std::move(row));
  }
  return Value(std::move(out));
}

// JSON as Go writes it: characters that could end a script or tag in a web page are escaped.
Result<Value> json_encode(Args args, const Outside&) {
  std::string out;
  for (const char c : to_json(args[0])) {
    if (c == '<')
      out += "\\u003c";
    else if (c == '>')
      out += "\\u003e";
    else if (c == '&')
      out += "\\u0026";
    else
      out += c;
  }
  return Value(std::move(out));
}

Result<Value> json_decode(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(const auto document, json::parse(text));
  return from_json(document.root());
}

constexpr Function kEncodingFunctions[] = {
    {"base64decode", 1, 1, base64_decode}, {"base64encode", 1, 1, base64_encode},
    {"csvdecode", 1, 1, csv_decode},       {"jsondecode", 1, 1, json_decode},
    {"jsonencode", 1, 1, json_encode},     {"urlencode", 1, 1, url_encode},
};

}  // namespace

std::span<const Function> encoding_functions() { return kEncodingFunctions; }

}  // namespace core::hcl
