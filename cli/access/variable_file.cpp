// SPDX-License-Identifier: MPL-2.0
#include "cli/access/variable_file.h"

#include <algorithm>

#include "cli/common/job_file.h"
#include "core/base/json_text.h"
#include "core/hcl/parser.h"
#include "core/hcl/reader.h"

namespace cli {
namespace {

namespace hcl = core::hcl;
using core::model::OpenVariable;

core::Result<OpenVariable> parse_hcl(std::string_view text, const std::string& name) {
  const hcl::Source source{.name = name, .text = std::string(text)};
  hcl::Diagnostics diagnostics;
  const auto body = hcl::parse_body(source, hcl::Grammar::hcl1(), diagnostics);
  if (!diagnostics.ok()) return diagnostics.to_error();
  const hcl::Outside nothing;
  hcl::Evaluator evaluator(source, hcl::Grammar::hcl1(), diagnostics, nothing);
  const hcl::Scope scope;
  hcl::BodyReader in(evaluator, body, scope);
  OpenVariable out;
  out.ns.clear();
  in.attribute("namespace", out.ns);
  in.attribute("path", out.path);
  in.map("items", out.items);
  std::int64_t index = 0;
  in.attribute("modify_index", index);
  out.modify_index = {static_cast<std::uint64_t>(std::max<std::int64_t>(index, 0))};
  for (const auto name_of_server : {"create_index", "create_time", "modify_time"})
    in.ignore(name_of_server);  // `var get -out=hcl` prints them
  in.finish();
  if (!diagnostics.ok()) return diagnostics.to_error();
  return out;
}

}  // namespace

core::Result<OpenVariable> parse_variable(std::string_view text, const std::string& format,
                                          const std::string& name) {
  if (format == "hcl") return parse_hcl(text, name);
  OpenVariable out;
  out.ns.clear();
  const auto document = core::json::parse(text);
  if (!document.ok()) return core::within(name, document.error());
  if (const auto decoded = core::decode(document->root(), out); !decoded.ok())
    return core::within(name, decoded.error());
  return out;
}

core::Result<OpenVariable> read_variable(const std::string& path, std::string format) {
  if (path.ends_with(".hcl"))
    format = "hcl";
  else if (path.ends_with(".json"))
    format = "json";
  else if (format.empty())
    return core::invalid("Unable to determine the format of " + path + "; use the -in flag to specify it");
  if (format != "hcl" && format != "json") return core::invalid("-in must be hcl or json");
  TRY(const auto text, read_file(path));
  auto parsed = parse_variable(text, format, path == "-" ? "stdin" : path);
  if (!parsed.ok()) return core::within("Failed to parse variable data", parsed.error());
  return parsed;
}

std::string trimmed_path(std::string path) {
  path.erase(0, std::min(path.find_first_not_of("/ "), path.size()));
  path.erase(path.find_last_not_of("/ ") + 1);
  return path;
}

std::string variable_as_hcl(const OpenVariable& variable) {
  std::string out = "namespace    = " + core::json::quoted(variable.ns) +
                    "\npath         = " + core::json::quoted(variable.path) +
                    "\ncreate_index = " + core::to_string(variable.create_index) +
                    "\nmodify_index = " + core::to_string(variable.modify_index) +
                    "\ncreate_time  = " + std::to_string(variable.create_time.ns) +
                    "\nmodify_time  = " + std::to_string(variable.modify_time.ns) + "\n\nitems = {\n";
  std::size_t widest = 0;
  for (const auto& [name, _] : variable.items) widest = std::max(widest, core::json::quoted(name).size());
  for (const auto& [name, value] : variable.items) {
    const auto quoted = core::json::quoted(name);
    out +=
        "  " + quoted + std::string(widest - quoted.size(), ' ') + " = " + core::json::quoted(value) + "\n";
  }
  return out + "}";
}

}  // namespace cli
