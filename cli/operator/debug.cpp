// SPDX-License-Identifier: MPL-2.0
// `operator debug`: gathers what helps to find a fault in a cluster, without its secrets.
#include <sys/stat.h>

#include <chrono>
#include <cstdio>
#include <ctime>
#include <string>
#include <utility>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"
#include "cli/operator/archive.h"
#include "cli/operator/without_secrets.h"
#include "core/base/log.h"

namespace cli {
namespace {

struct DebugFile {
  const char* name;
  const char* path;
};
constexpr DebugFile kOfAgent[] = {{"agent-self", "/v1/agent/self"},
                                  {"agent-host", "/v1/agent/host"},
                                  {"agent-schedulers", "/v1/agent/schedulers"},
                                  {"members", "/v1/agent/members"},
                                  {"leader", "/v1/status/leader"},
                                  {"peers", "/v1/status/peers"},
                                  {"regions", "/v1/regions"},
                                  {"namespaces", "/v1/namespaces"},
                                  {"node-pools", "/v1/node/pools"},
                                  {"autopilot-configuration", "/v1/operator/autopilot/configuration"}};
constexpr DebugFile kAgain[] = {{"allocations", "/v1/allocations?namespace=*"},
                                {"autopilot-health", "/v1/operator/autopilot/health"},
                                {"deployments", "/v1/deployments?namespace=*"},
                                {"evaluations", "/v1/evaluations?namespace=*"},
                                {"jobs", "/v1/jobs?namespace=*"},
                                {"metrics", "/v1/metrics"},
                                {"nodes", "/v1/nodes"},
                                {"plugins", "/v1/plugins?type=csi"},
                                {"raft-configuration", "/v1/operator/raft/configuration"},
                                {"volumes", "/v1/volumes?type=csi&namespace=*"},
                                {"host-volumes", "/v1/volumes?type=host&namespace=*"}};

std::string debug_stamp(core::WallTime now) {
  const auto seconds = static_cast<std::time_t>(now.ns / 1'000'000'000);
  std::tm day{};
  ::gmtime_r(&seconds, &day);
  char text[24];
  std::strftime(text, sizeof text, "%Y-%m-%d-%H%M%SZ", &day);
  return text;
}

class Bundle {
 public:
  Bundle(const Call& call, Archive archive, std::string folder)
      : call_(call), archive_(std::move(archive)), folder_(std::move(folder)) {}

  core::Status add(const std::string& name, std::string_view content) {
    return archive_.add(folder_ + "/" + name, without_secrets(content), call_.context.now());
  }
  // Refused requests go into the bundle as well: the response says why.
  template <std::size_t size>
  core::Status gather(const std::string& where, const DebugFile (&files)[size]) {
    for (const auto& file : files) {
      const auto answer = call_.api.raw(net::http::Method::get, file.path, "", {});
      const bool good = answer.ok() && answer->status < 500 && answer->status != 403 && answer->status != 404;
      if (!good) call_.err("    " + std::string(file.path) + ": " + why(answer));
      TRY(add(where + "/" + file.name + (good ? ".json" : ".error"), answer.ok() ? answer->body.text() : ""));
    }
    return core::ok_status();
  }
  core::Status capture() {
    char number[24];
    std::snprintf(number, sizeof number, "%04u", captured_++);
    call_.out("    Capture interval " + std::string(number));
    return gather("interval/" + std::string(number), kAgain);
  }
  core::Status close() { return archive_.close(); }

 private:
  static std::string why(const core::Result<net::http::Response>& answer) {
    return answer.ok() ? std::to_string(answer->status) + " " + answer->body.text() : answer.error().detail;
  }

  const Call& call_;
  Archive archive_;
  std::string folder_;
  unsigned captured_ = 0;
};

core::Result<core::Duration> duration_of(const Call& call, const char* flag, core::Duration otherwise) {
  if (!call.has(flag)) return otherwise;
  const auto given = core::parse_duration(call.text(flag));
  if (!given.ok() || *given <= core::Duration::zero())
    return call.misused("-" + std::string(flag) + " must be a duration, as in 30s");
  return *given;
}

// Follows the agent's log, which says something every second: that is also the clock for the captures.
core::Status watch_agent(const Call& call, Bundle& bundle, core::Duration duration, core::Duration interval) {
  const auto begun = call.context.now();
  auto next = begun + interval;
  std::string log;
  Frames frames;
  auto captured = core::ok_status();
  const auto level = call.has("log-level") ? call.text("log-level") : std::string("debug");
  const auto streamed =
      call.api.stream("/v1/agent/monitor", {{"log_level", level}}, [&](std::string_view bytes) {
        if (!frames.feed(bytes, [&](const Frames::Frame& frame) { log += frame.data; })) return false;
        const auto now = call.context.now();
        if (now - begun >= duration) return false;
        if (now >= next) {
          next = next + interval;
          captured = bundle.capture();
        }
        return captured.ok();
      });
  if (!streamed.ok()) call.err("    /v1/agent/monitor: " + streamed.error().detail);
  TRY(std::move(captured));
  return bundle.add("monitor.log", log);
}

core::Result<int> gather_debug(Call& call) {
  TRY(const auto duration, duration_of(call, "duration", std::chrono::minutes(2)));
  TRY(const auto interval, duration_of(call, "interval", std::chrono::seconds(30)));
  if (call.has("log-level")) TRY(core::parse_level(call.text("log-level")));
  TRY(call.get("Error querying the agent", "/v1/status/leader", {{"stale", "true"}}));
  const auto folder = "nomad-debug-" + debug_stamp(call.context.now());
  const auto path = (call.has("output") ? call.text("output") + "/" : "") + folder + ".tar.gz";
  if (call.has("output")) ::mkdir(call.text("output").c_str(), 0700);  // if this fails, so does the next
  TRY(auto archive, Archive::create(path));
  Bundle bundle(call, std::move(archive), folder);
  call.out("Starting debugger...\n");
  call.out(call.key_values({{"Agent", call.api.address()},
                            {"Interval", core::format_duration(interval)},
                            {"Duration", core::format_duration(duration)}}) +
           "\n");
  call.out("Capturing cluster data...");
  TRY(bundle.gather("agent", kOfAgent));
  TRY(bundle.capture());
  TRY(watch_agent(call, bundle, duration, interval));
  TRY(bundle.close());
  call.out("Created debug archive: " + path);
  return 0;
}

}  // namespace

Commands operator_debug_commands() {
  constexpr std::string_view kOneAgent =
      "an archive covers one agent: run the command with the -address of each agent";
  constexpr std::string_view kNoProfiles = "this program has no Go profiles";
  constexpr std::string_view kNoEvents = "'nomad operator api /v1/event/stream' prints events";
  constexpr std::string_view kNoLogFile = "'nomad monitor export -on-disk' prints the log file";
  constexpr std::string_view kOnlyNomad = "neither Consul nor Vault is asked";
  return {{{"operator debug",
            "Writes an archive of diagnostic data",
            {},
            {option("duration", "duration", "How long to follow the agent's log; 2m if not given."),
             option("interval", "duration",
                    "How often to gather the cluster's state meanwhile; 30s if not given."),
             option("log-level", "level", "The level of the captured log. Default: debug."),
             option("output", "directory", "The directory for the archive. Default: the current directory."),
             unused("max-nodes", "n", kOneAgent),
             unused("node-id", "ids", kOneAgent),
             unused("node-class", "class", kOneAgent),
             unused("server-id", "ids", kOneAgent),
             unused("stale", "", "lists are read from the agent's region as always"),
             unused("pprof-duration", "duration", kNoProfiles),
             unused("pprof-interval", "duration", kNoProfiles),
             unused("event-topic", "topics", kNoEvents),
             unused("event-index", "index", kNoEvents),
             unused("log-include-location", "", "log lines have no source location"),
             unused("log-file-export", "", kNoLogFile),
             unused("log-lookback", "duration", kNoLogFile),
             unused("verbose", "", "the output is always complete"),
             unused("consul-http-addr", "value", kOnlyNomad),
             unused("consul-token", "value", kOnlyNomad),
             unused("consul-token-file", "value", kOnlyNomad),
             unused("consul-client-cert", "value", kOnlyNomad),
             unused("consul-client-key", "value", kOnlyNomad),
             unused("consul-ca-cert", "value", kOnlyNomad),
             unused("consul-ca-path", "value", kOnlyNomad),
             unused("vault-address", "value", kOnlyNomad),
             unused("vault-token", "value", kOnlyNomad),
             unused("vault-client-cert", "value", kOnlyNomad),
             unused("vault-client-key", "value", kOnlyNomad),
             unused("vault-ca-cert", "value", kOnlyNomad),
             unused("vault-ca-path", "value", kOnlyNomad)},
            "Writes an archive with an agent's log, settings and host, and the cluster's jobs, allocations, "
            "evaluations, nodes and metrics. Secrets are left out, but names, addresses and messages of "
            "tasks are included. Review the archive before you share it.",
            {},
            {"debug"}},
           gather_debug}};
}

}  // namespace cli
