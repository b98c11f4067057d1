// SPDX-License-Identifier: MPL-2.0
// Functions for files and paths. Files are only read through `Outside`; paths are handled as text.
#include <algorithm>

#include "core/base/text/base64.h"
#include "core/base/text/utf8.h"
#include "core/hcl/functions/functions.h"
#include "core/hcl/functions/glob.h"
#include "core/hcl/parser.h"

namespace core::hcl {
namespace {

// Like Go's path.Clean: removes empty parts and ".", and each ".." with the part before it, if there is one.
std::string cleaned(std::string_view path) {
  const bool rooted = path.starts_with('/');
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const auto part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(part.size() + 1, path.size()));
    if (part.empty() || part == ".") continue;
    const bool back = part == ".." && (rooted || (!parts.empty() && parts.back() != ".."));
    if (!back)
      parts.push_back(part);
    else if (!parts.empty())
      parts.pop_back();
  }
  std::string out = rooted ? "/" : "";
  for (std::size_t i = 0; i < parts.size(); ++i) out.append(i == 0 ? "" : "/").append(parts[i]);
  return out.empty() ? "." : out;
}

Result<Value> base_name(Args args, const Outside&) {
  TRY(const auto given, text_at(args, 0));
  if (given.empty()) return Value(std::string("."));
  const auto end = given.find_last_not_of('/');
  if (end == given.npos) return Value(std::string("/"));
  const auto path = given.substr(0, end + 1);
  return Value(path.substr(path.rfind('/') + 1));
}

Result<Value> dir_name(Args args, const Outside&) {
  TRY(const auto path, text_at(args, 0));
  const auto slash = path.rfind('/');
  return Value(slash == path.npos ? std::string(".") : cleaned(path.substr(0, slash + 1)));
}

Error files_unavailable() {
  return bad_argument(
      "filesystem function disabled: files can be read only when the command line parses a job file");
}

Result<Value> absolute(Args args, const Outside& outside) {
  TRY(const auto path, text_at(args, 0));
  if (path.starts_with('/')) return Value(cleaned(path));
  if (outside.folder.empty()) return files_unavailable();
  return Value(cleaned(outside.folder + "/" + path));
}

Result<Value> expanded(Args args, const Outside& outside) {
  TRY(const auto path, text_at(args, 0));
  if (path != "~" && !path.starts_with("~/")) return Value(path);
  if (outside.home.empty()) return bad_argument("cannot expand ~: the home directory is not known");
  return Value(outside.home + path.substr(1));
}

Result<std::string> read(Args args, const Outside& outside) {
  TRY(const auto path, text_at(args, 0));
  if (!outside.read_file) return files_unavailable();
  return outside.read_file(path);
}

Result<Value> file(Args args, const Outside& outside) {
  TRY(auto text, read(args, outside));
  if (utf8::find_invalid(text) != std::string::npos)
    return bad_argument("the file is not UTF-8; filebase64() reads files of any kind");
  return Value(std::move(text));
}

Result<Value> file_base64(Args args, const Outside& outside) {
  TRY(const auto bytes, read(args, outside));
  return Value(to_base64(bytes));
}

Result<Value> file_exists(Args args, const Outside& outside) {
  TRY(const auto path, text_at(args, 0));
  if (!outside.read_file) return files_unavailable();
  return Value(outside.read_file(path).ok());
}

Result<Value> file_set(Args args, const Outside& outside) {
  TRY(const auto folder, text_at(args, 0));
  TRY(const auto pattern, text_at(args, 1));
  if (!outside.list_files) return files_unavailable();
  TRY(auto paths, outside.list_files(folder));
  std::sort(paths.begin(), paths.end());
  Value::List out;
  for (auto& path : paths)
    if (path_matches(pattern, path)) out.emplace_back(std::move(path));
  return Value(std::move(out));
}

// Evaluates the file as a template, with the given values as its variables.
Result<Value> template_file(Args args, const Outside& outside) {
  if (outside.inside_template) return bad_argument("a template cannot call templatefile()");
  TRY(auto text, read(args, outside));
  TRY(const auto* values, map_at(args, 1));
  const Source source{.name = *text_at(args, 0), .text = std::move(text)};
  Diagnostics diagnostics;
  const auto parsed = parse_template(source, diagnostics);
  auto lent = outside;
  lent.inside_template = true;
  Evaluator evaluator(source, Grammar::hcl2(), diagnostics, lent);
  const Scope scope{nullptr, *values};
  auto result = parsed == nullptr ? std::nullopt : evaluator.evaluate(*parsed, scope);
  if (!result) return diagnostics.to_error();
  return std::move(*result);
}

constexpr Function kFileFunctions[] = {
    {"abspath", 1, 1, absolute}, {"basename", 1, 1, base_name},     {"dirname", 1, 1, dir_name},
    {"file", 1, 1, file},        {"filebase64", 1, 1, file_base64}, {"fileexists", 1, 1, file_exists},
    {"fileset", 2, 2, file_set}, {"pathexpand", 1, 1, expanded},    {"templatefile", 2, 2, template_file},
};

}  // namespace

std::span<const Function> file_functions() { return kFileFunctions; }

}  // namespace core::hcl
