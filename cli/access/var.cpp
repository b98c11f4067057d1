// SPDX-License-Identifier: MPL-2.0
#include "cli/access/variable_file.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/web_page.h"
#include "core/base/text/integer.h"
#include "core/template/template.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;
using core::model::OpenVariable;
using core::model::VariableMeta;

constexpr Flag kOut = option(
    "out", "format",
    "How to show the variable: go-template, hcl, json, none or table. In a pipe, the default is json.");
constexpr Flag kThrough = option("template", "template", "The template of -out=go-template.");
constexpr Flag kCheckIndex =
    option("check-index", "n",
           "Proceed only if this is the variable's modify index. 0 means that the variable must not exist.");

// The output format: from -out, else `otherwise` on a terminal and "json" elsewhere.
core::Result<std::string> format_of(const Call& call, const std::string& otherwise,
                                    const std::vector<std::string>& known) {
  auto format = call.has("out")            ? call.text("out")
                : call.context.columns > 0 ? otherwise
                                           : std::string("json");
  if (std::find(known.begin(), known.end(), format) == known.end()) {
    std::string all;
    for (const auto& one : known) all += (all.empty() ? "" : ", ") + one;
    return core::invalid("-out must be one of " + all);
  }
  if (format == "go-template" && !call.has("template"))
    return core::invalid("-out=go-template needs a -template");
  if (format != "go-template" && call.has("template"))
    return core::invalid("-template can be used only with -out=go-template");
  return format;
}

core::Result<int> through_template(const Call& call, core::json::Value value) {
  constexpr std::string_view kWhere = "Error in template";
  const auto parsed = core::tmpl::Template::parse(call.text("template"), {.error_on_missing_key = true});
  if (!parsed.ok()) return core::within(kWhere, parsed.error());
  const auto shown = parsed->render({}, {}, core::tmpl::from_json(value, {.api = true}));
  if (!shown.ok()) return core::within(kWhere, shown.error());
  call.out(shown->text);
  return 0;
}

core::Result<int> show(const Call& call, const std::string& format, core::json::Value value) {
  if (format == "json") return call.show_json(value);
  if (format == "go-template") return through_template(call, value);
  constexpr auto kFailing = "Error reading variable";
  if (format == "hcl") {
    OpenVariable variable;
    if (const auto read = core::decode(value, variable); !read.ok())
      return core::within(kFailing, read.error());
    call.out(variable_as_hcl(variable));
    return 0;
  }
  TRY(const auto variable, call.shown<OpenVariable>(kFailing, value));
  std::vector<std::pair<std::string, std::string>> head{{"Namespace", variable.ns},
                                                        {"Path", variable.path},
                                                        {"Create Time", absolute_time(variable.create_time)}};
  if (variable.modify_time != variable.create_time)
    head.emplace_back("Modify Time", absolute_time(variable.modify_time));
  head.emplace_back("Check Index", core::to_string(variable.modify_index));
  if (const auto& lock = variable.lock) {
    head.emplace_back("Lock ID", lock->id);
    head.emplace_back("Lock TTL", lock->ttl);
    head.emplace_back("Lock Delay", lock->delay);
  }
  // Items are not wrapped: people copy them.
  call.out(call.key_values(head) + "\n\nItems\n" +
           key_values({variable.items.begin(), variable.items.end()}));
  return 0;
}

core::Result<std::optional<std::uint64_t>> wanted_index(const Call& call) {
  if (!call.has("check-index")) return std::optional<std::uint64_t>();
  const auto index = core::parse_integer<std::uint64_t>(call.text("check-index"));
  if (!index)
    return core::invalid("Error parsing check-index value " + core::quoted(call.text("check-index")) +
                         ": it must be a whole number");
  return index;
}

Error conflict(const Call& call, std::uint64_t wanted, const Reply& reply) {
  const auto stored = call.shown<VariableMeta>("Error reading variable", reply.body.root());
  const auto there = stored.ok() ? stored->modify_index.value : 0;
  // The answer has only the name of a variable that somebody else has locked.
  if (there == 0 && stored.ok() && call.api.get("/v1/var/" + path_id(stored->path)).ok())
    return {Errc::conflict, "The variable is locked: only the holder of the lock can change it"};
  std::string text = "Check-and-Set conflict: ";
  if (wanted == 0)
    text += "the variable exists already, last changed at index " + std::to_string(there);
  else if (there == 0)
    text += "the variable does not exist, but the expected index is " + std::to_string(wanted);
  else
    text += "the variable's expected index is " + std::to_string(wanted) + ", but its index is " +
            std::to_string(there);
  if (there > 0 && stored->modify_time.set()) text += " (" + absolute_time(stored->modify_time) + ")";
  return {Errc::conflict, text + ". To change it nevertheless, add -check-index=" + std::to_string(there) +
                              (call.spec.name == "var put" ? " or -force." : ".")};
}

// ---- put -----------------------------------------------------------------------------------------

bool names_file(const std::string& word) { return word.starts_with('@'); }

// The content that "-" (standard input) or "@path" refers to.
core::Result<std::string> referred(const std::string& word) {
  return read_file(word == "-" ? word : word.substr(1));
}

core::Result<OpenVariable> read_specification(const Call& call, const std::string& word) {
  if (word == "-") return read_variable(word, call.has("in") ? call.text("in") : "json");
  return read_variable(word.substr(1), call.text("in"));
}

// Sets "name=value", "name=@path" or "name=-"; "name=" removes the item.
core::Status set_item(const std::string& word, core::model::Items& items) {
  const auto equals = word.find('=');
  if (equals == std::string::npos || equals == 0)
    return core::invalid("Failed to parse K=V data: " + core::quoted(word) + " is not of the form key=value");
  const auto name = word.substr(0, equals);
  auto value = word.substr(equals + 1);
  if (value == "-" || names_file(value)) {
    TRY(value, referred(value));
  } else if (value.starts_with("\\@")) {
    value.erase(0, 1);
  }
  if (value.empty())
    items.erase(name);
  else
    items[name] = std::move(value);
  return core::ok_status();
}

core::Result<OpenVariable> request(const Call& call) {
  OpenVariable out;
  out.ns.clear();
  std::size_t next = 0;
  std::string path;
  if (call.word(0) != "-" && !names_file(call.word(0))) path = trimmed_path(call.words[next++]);
  if (next == call.words.size())
    return call.misused("Must supply data: give key=value items or a variable specification");
  if (call.words[next] == "-" || names_file(call.words[next])) {
    TRY(out, read_specification(call, call.words[next]));
    ++next;
  }
  const auto ns = call.text("namespace");
  // Under another path or namespace this is a new variable, to which the file's modify_index does not apply.
  if ((!path.empty() && path != out.path) || (!ns.empty() && ns != out.ns)) out.modify_index = {};
  if (!path.empty()) out.path = path;
  if (!ns.empty()) out.ns = ns;
  for (; next < call.words.size(); ++next) TRY(set_item(call.words[next], out.items));
  return out;
}

core::Result<int> put(Call& call) {
  TRY(const auto format, format_of(call, "none", {"go-template", "hcl", "json", "none", "table"}));
  TRY(const auto index, wanted_index(call));
  TRY(auto variable, request(call));
  const auto wanted = index.value_or(variable.modify_index.value);
  Api::Parameters parameters;
  if (!call.has("force")) parameters.emplace_back("cas", std::to_string(wanted));
  core::json::Writer w;
  w.begin_object();
  if (!variable.ns.empty()) w.key("Namespace"), w.string(variable.ns);
  w.key("Items");
  w.begin_object();
  for (const auto& [name, value] : variable.items) w.key(name), w.string(value);
  w.end_object();
  if (variable.lock) w.key("Lock"), core::encode(w, *variable.lock);
  w.end_object();
  const auto reply = call.api.change("/v1/var/" + path_id(variable.path), w.take(), std::move(parameters));
  if (!reply.ok()) return core::within("Error creating variable", reply.error());
  if (reply->conflict) return conflict(call, wanted, *reply);
  TRY(const auto stored, call.shown<VariableMeta>("Error creating variable", reply->body.root()));
  offer_page(call, variable_page(stored.path, stored.ns));
  const auto done = "Created variable " + core::quoted(stored.path) + " with modify index " +
                    core::to_string(stored.modify_index);
  if (format == "none") return call.out(done), 0;
  if (call.has("verbose")) call.err(done);
  return show(call, format, reply->body.root());
}

// ---- other commands ------------------------------------------------------------------------------

core::Result<int> get(Call& call) {
  TRY(const auto format, format_of(call, "table", {"go-template", "hcl", "json", "none", "table"}));
  const auto path = trimmed_path(call.word(0));
  const auto reply = call.api.get("/v1/var/" + path_id(path));
  if (!reply.ok() && reply.error().code == Errc::not_found)
    return Error{Errc::not_found, "Variable not found"};
  if (!reply.ok()) return core::within("Error retrieving variable", reply.error());
  offer_page(call, variable_page(path, call.text("namespace")));
  if (!call.has("item"))
    return format == "none" ? core::Result<int>(0) : show(call, format, reply->body.root());
  OpenVariable variable;
  if (const auto read = core::decode(reply->body.root(), variable); !read.ok())
    return core::within("Error retrieving variable", read.error());
  const auto item = variable.items.find(call.text("item"));
  if (item == variable.items.end())
    return Error{Errc::not_found, "Variable does not contain " + core::quoted(call.text("item")) + " item"};
  // Without an added newline, so that $(...) and files get exactly the value.
  if (!call.context.ui.raw(item->second)) return Error{Errc::io, "Cannot write the value to standard output"};
  return 0;
}

core::Result<int> list(Call& call) {
  TRY(const auto format, format_of(call, "table", {"go-template", "json", "table", "terse"}));
  Api::Parameters parameters{{"prefix", trimmed_path(call.word(0))}};
  if (call.has("filter")) parameters.emplace_back("filter", call.text("filter"));
  if (call.has("page-token")) parameters.emplace_back("next_token", call.text("page-token"));
  if (const auto size = call.number("per-page", 0); size > 0)
    parameters.emplace_back("per_page", std::to_string(size));
  if (const auto prefix = call.word(0); prefix.ends_with('/') && prefix.size() > 1)
    parameters.front().second += '/';
  const auto reply = call.api.get("/v1/vars", std::move(parameters));
  if (!reply.ok()) return core::within("Error retrieving vars", reply.error());
  offer_page(call, "variables");
  if (!reply->next_token.empty()) call.err("Next page token: " + reply->next_token);
  if (format == "json") return call.show_json(reply->body.root());
  if (format == "go-template") return through_template(call, reply->body.root());
  TRY(const auto all, call.shown<std::vector<VariableMeta>>("Error retrieving vars", reply->body.root()));
  if (format == "terse") {
    for (const auto& one : all) call.out(one.path);
    return 0;
  }
  if (all.empty()) return call.out("No variables found"), 0;
  std::vector<Row> rows{{"Namespace", "Path", "Last Updated"}};
  for (const auto& one : all) rows.push_back({one.ns, one.path, absolute_time(one.modify_time)});
  call.out(call.table(std::move(rows)));
  return 0;
}

core::Result<int> purge(Call& call) {
  TRY(const auto index, wanted_index(call));
  const auto path = trimmed_path(call.word(0));
  Api::Parameters parameters;
  if (index) parameters.emplace_back("cas", std::to_string(*index));
  const auto reply = call.api.change("/v1/var/" + path_id(path), "", std::move(parameters));
  if (!reply.ok()) return core::within("Error purging variable", reply.error());
  if (reply->conflict) return conflict(call, index.value_or(0), *reply);
  call.out("Successfully purged variable " + core::quoted(path) + "!");
  return 0;
}

constexpr std::string_view kHclExample = R"(# A variable. `nomad var put @spec.nv.hcl` writes it.

# Jobs read variables at nomad/jobs, nomad/jobs/<job>, nomad/jobs/<job>/<group> and
# nomad/jobs/<job>/<group>/<task> without further rights.
path = "path/to/variable"

# The index at which the variable was last changed: then it is only written if nobody
# else has changed it since. Left out: only if there is none yet.
# modify_index = 0

items {
  key1 = "value 1"
  key2 = "value 2"
}
)";
constexpr std::string_view kJsonExample = R"({
  "Path": "path/to/variable",
  "Items": {
    "key1": "value 1",
    "key2": "value 2"
  }
}
)";

core::Result<int> init_variable(Call& call) {
  const auto format = call.has("out") ? call.text("out") : std::string("hcl");
  if (format != "hcl" && format != "json") return core::invalid("-out must be hcl or json");
  const auto path = call.words.empty() ? "spec.nv." + format : call.word(0);
  TRY(create_file(path, format == "hcl" ? kHclExample : kJsonExample, "File " + core::quoted(path)));
  if (!call.has("quiet")) call.out("Example variable specification written to " + path);
  return 0;
}

}  // namespace

Commands var_commands() {
  return {{{"var put",
            "Writes a variable",
            {"path-or-file", "[key=value...]"},
            {kCheckIndex, flag("force", "Overwrite the variable without checking its index."),
             option("in", "format",
                    "The format of a specification from standard input or without a known file extension: "
                    "hcl or json."),
             kOut, kThrough, flag("verbose", "Report the result on standard error."), kUi},
            "Creates a variable, or replaces all its items. The first argument is the path, or a "
            "specification that "
            "contains the path: \"@spec.nv.hcl\", or \"-\" for standard input. A specification and items may "
            "follow the path: \"key=value\", \"key=@file\" or \"key=-\". \"key=\" removes an item from the "
            "specification. An existing variable is changed only with -force or -check-index."},
           put},
          {{"var get",
            "Shows a variable",
            {"path"},
            {option("item", "key", "Print only the raw value of this item."), kOut, kThrough, kUi}},
           get},
          {{"var list",
            "Lists variables",
            {"[prefix]"},
            {option("filter", "expression", "Only variables that match this expression."),
             number("per-page", "The maximum number of items on a page."),
             option("page-token", "token", "Where to start; the previous page prints this token."),
             option("out", "format", "The format: go-template, json, table, or terse (only paths)."),
             kThrough, kUi},
            "Lists variables without their items."},
           list},
          {{"var purge", "Deletes a variable", {"path"}, {kCheckIndex}}, purge},
          {{"var init",
            "Writes an example variable specification",
            {"[file]"},
            {option("out", "format", "The format: hcl or json."), flag("quiet", "Print no message.")},
            {},
            {},
            {},
            Asks::no_agent},
           init_variable}};
}

}  // namespace cli
