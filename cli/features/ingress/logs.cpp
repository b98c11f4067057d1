// SPDX-License-Identifier: MPL-2.0
// `ingress logs`.

#include <format>

#include "cli/call.h"
#include "cli/common/log_stream.h"
#include "cli/moment.h"
#include "cli/text/plain_text.h"
#include "core/base/json_members.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/traffic/logged_request.h"

namespace cli {
namespace {

std::string request_line(const Call& call, const core::logs::Line& line,
                         const core::ingress::LoggedRequest& request) {
  const auto path = request.path + request.path_with_query;
  // Take the last address, which a trusted proxy has added. Visitors can forge the others.
  const auto visitor = request.visitor.substr(request.visitor.find_last_of(", ") + 1);
  if (!call.has("json"))
    return plain_word(std::format("{} {} {} {} {}{} {} {}B {}ms {}", local_time(line.time.at), line.node,
                                  visitor, request.method, request.host, path, request.status, request.bytes,
                                  request.duration / std::chrono::milliseconds(1),
                                  request.instance.empty() ? "-" : request.instance));
  core::json::Writer w;
  core::JsonMembers(w)
      .add("Time", line.time)
      .add("Node", line.node)
      .add("Visitor", visitor)
      .add("Method", request.method)
      .add("Host", request.host)
      .add("Path", path)
      .add("Status", request.status)
      .add("Bytes", request.bytes)
      .add("Duration", request.duration)
      .add("Instance", request.instance);
  return plain_json(w.take(), false);
}

// Extracts the host, so that a URL from `ingress status` can be given as an argument.
std::string logged_host(std::string word) {
  if (const auto scheme = word.find("://"); scheme != word.npos) word.erase(0, scheme + 3);
  return word.substr(0, word.find_first_of(":/"));
}

core::Result<int> ingress_logs(Call& call) {
  TRY(auto since, api_moment(call.has("since") ? call.text("since") : "5m", call.context.now()));
  Api::Parameters parameters{{"namespace", std::string(core::model::kIngressNamespace)},
                             {"since", std::move(since)}};
  if (call.has("f")) parameters.emplace_back("follow", "true");
  const auto host = call.words.empty() ? "" : logged_host(call.word(0));
  bool incomplete = false, any = false;
  const auto streamed = stream_job_logs(
      call.api, core::ingress::kProxyJob, std::move(parameters), [&](const core::logs::Line& line) {
        if (line.event == core::logs::kNoAnswer)
          incomplete = true, call.err("==> No requests of node " + plain_word(line.node + ": " + line.text));
        const auto request =
            line.event.empty() ? core::ingress::read_logged_request(line.text) : std::nullopt;
        if (!request || (call.has("errors") && request->status < 499) ||
            (!host.empty() && !core::ascii::same_word(request->host, host)))
          return true;
        any = true;
        return call.context.ui.raw(request_line(call, line, *request) + "\n");
      });
  if (!streamed.ok() && streamed.error().code == core::Errc::not_found)
    return core::invalid("The ingress is off: nomad ingress enable");
  if (!streamed.ok()) return core::within("Error reading the requests", streamed.error());
  if (!any && !call.has("json"))
    call.err("No request matches. `nomad ingress status` shows the hosts, and whether requests are logged.");
  return incomplete ? 2 : 0;
}

}  // namespace

Commands ingress_logs_commands() {
  return {
      {{"ingress logs",
        "Prints the requests of all proxies",
        {"[host]"},
        {flag("f", "Follow them."),
         option("since", "moment", "Only after a time such as 14:05, or within a duration; by default 5m."),
         flag("errors", "Only those with a status of 5xx, and with 499: the visitor has left."),
         flag("json", "One JSON object for each request.")},
        "Each line has the time, the node, the visitor's address, the method, the URL, the status, the size, "
        "the duration and the instance. Needs read-logs in the namespace nomad-ingress. Exit code 2: a node "
        "has not answered."},
       ingress_logs}};
}

}  // namespace cli
