// SPDX-License-Identifier: MPL-2.0
// `monitor` (an agent's log), `operator api` (any API request) and `config validate`.
#include <unistd.h>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"

namespace cli {
namespace {

core::Result<int> monitor_log(Call& call) {
  Api::Parameters parameters{{"plain", "true"}};
  if (call.has("log-level")) parameters.emplace_back("log_level", call.text("log-level"));
  if (call.has("json")) parameters.emplace_back("log_json", "true");
  for (const auto& [flag, name] : {std::pair{"node-id", "node_id"}, {"server-id", "server_id"}})
    if (call.has(flag)) parameters.emplace_back(name, call.text(flag));
  auto shown = call.api.stream("/v1/agent/monitor", std::move(parameters),
                               [&](std::string_view bytes) { return call.context.ui.raw(bytes); });
  if (!shown.ok()) return core::within("Error starting monitor", std::move(shown).error());
  return 0;
}

core::Result<int> export_log(Call& call) {
  Api::Parameters parameters{{"plain", "true"}};
  for (const auto& [flag, name] :
       {std::pair{"node-id", "node_id"}, {"server-id", "server_id"}, {"service-name", "service_name"}})
    if (call.has(flag)) parameters.emplace_back(name, call.text(flag));
  for (const auto& [flag, name] : {std::pair{"on-disk", "on_disk"}, {"follow", "follow"}})
    if (call.has(flag)) parameters.emplace_back(name, "true");
  if (call.has("logs-since")) parameters.emplace_back("logs_since", call.text("logs-since"));
  auto shown = call.api.stream("/v1/agent/monitor/export", std::move(parameters),
                               [&](std::string_view bytes) { return call.context.ui.raw(bytes); });
  if (!shown.ok()) return core::within("Error exporting the log", std::move(shown).error());
  return 0;
}

core::Result<net::http::Method> method_called(const std::string& name) {
  for (const auto method : {net::http::Method::get, net::http::Method::put, net::http::Method::post,
                            net::http::Method::delete_, net::http::Method::head})
    if (net::http::to_string(method) == name) return method;
  return core::Error{core::Errc::invalid, "Unknown method: " + name};
}

// Splits "Name: value".
core::Result<std::pair<std::string, std::string>> header_in(const std::string& text) {
  const auto colon = text.find(':');
  if (colon == std::string::npos || colon == 0)
    return core::Error{core::Errc::invalid, "-H expects 'Name: value', found '" + text + "'"};
  const auto value = text.find_first_not_of(' ', colon + 1);
  return std::pair{text.substr(0, colon), value == std::string::npos ? std::string() : text.substr(value)};
}

core::Result<int> ask_api(Call& call) {
  auto path = call.word(0);
  if (!path.starts_with('/')) path = "/" + path;
  if (!path.starts_with("/v1/") && !path.starts_with("/.well-known/")) path = "/v1" + path;
  if (call.has("filter"))
    path += (path.find('?') == std::string::npos ? "?filter=" : "&filter=") +
            net::http::percent_encode(call.text("filter"));
  std::string body;
  const bool piped = ::isatty(STDIN_FILENO) == 0 && !call.has("dryrun");
  if (piped) {
    TRY(body, read_file("-"));
  }
  TRY(const auto method, method_called(call.has("X") ? call.text("X") : body.empty() ? "GET" : "POST"));
  std::vector<std::pair<std::string, std::string>> headers;
  for (const auto& text : call.all("H")) {
    TRY(auto header, header_in(text));
    headers.push_back(std::move(header));
  }
  if (call.has("dryrun")) return call.out(call.api.curl(method, path, headers)), 0;
  TRY(const auto answer, call.api.raw(method, path, std::move(body), headers));
  if (call.has("verbose")) {
    call.err("< " + std::to_string(answer.status));
    answer.headers.for_each([&](std::string_view name, std::string_view value) {
      call.err("< " + std::string(name) + ": " + std::string(value));
    });
  }
  call.context.ui.raw(answer.body.text());
  if (answer.status < 400) return 0;
  if (answer.body.text().empty()) call.err("Unexpected response code: " + std::to_string(answer.status));
  return 1;
}

core::Result<int> check_config(Call& call) {
  const auto notes = ::agent::check_configuration(call.words);
  if (!notes.ok())
    return core::Error{core::Errc::invalid, "Configuration is invalid\n" + notes.error().detail};
  for (const auto& note : *notes) call.err("Warning: " + note);
  call.out("Configuration is valid!");
  return 0;
}

core::Result<int> reconcile(Call& call) {
  TRY(call.put("Error running system summary reconciliation", "/v1/system/reconcile/summaries", ""));
  return 0;
}

}  // namespace

Commands monitor_commands() {
  return {
      {{"config validate",
        "Checks an agent's configuration",
        {"path..."},
        {},
        "Validates agent configuration files and directories, and reports their errors.",
        {},
        {},
        Asks::no_agent},
       check_config},
      {{"monitor",
        "Shows what an agent logs",
        {},
        {option("log-level", "level",
                "The lowest level to show: trace, debug, info (the default), warn or error."),
         flag("json", "Print each line as JSON."),
         option("node-id", "id", "Read the log of the agent on this node."),
         option("server-id", "name", "Read the log of this server: its name, its id, or \"leader\"."),
         unused("log-include-location", "", "log lines have no source location")},
        "Streams an agent's log. The log level of the stream is independent of the agent's own log level."},
       monitor_log},
      {{"monitor export",
        "Prints what an agent has logged",
        {},
        {flag("on-disk", "Read the file that the agent's log_file names."),
         option("service-name", "unit", "Read the journal of this systemd unit, such as \"nomad\"."),
         option("logs-since", "duration", "How far back the journal is read; 72h if not given."),
         flag("follow", "Follow the journal as it grows."),
         option("node-id", "id", "Read the log of the agent on this node."),
         option("server-id", "name", "Read the log of this server: its name, its id, or \"leader\".")},
        "Prints an agent's past log, from its log file or from the systemd journal."},
       export_log},
      {{"operator api",
        "Sends a request to any route of the API",
        {"path"},
        {option("X", "method", "The HTTP method. Default: GET, or POST if standard input has data."),
         option("H", "header", "A request header, as 'Name: value'; may be repeated."),
         option("filter", "expression", "Only items that match this expression."),
         flag("dryrun", "Print the equivalent curl command and send no request."),
         flag("verbose", "Show status and headers on stderr.")},
        "Sends a request to the HTTP API and streams the response to standard output. The request body is "
        "read from standard input. The exit code is 1 if the request fails."},
       ask_api},
      {{"system reconcile summaries",
        "Has no effect: job summaries are always up to date",
        {},
        {},
        "This command has no effect: job summaries are updated with every change."},
       reconcile}};
}

}  // namespace cli
