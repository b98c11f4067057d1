// SPDX-License-Identifier: MPL-2.0
// `nomad port-forward`. It finds its project as the commands of `nomad compose` do.
#include "cli/alloc/forwarder.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/stack.h"
#include "net/uv/address.h"

namespace cli::compose {
namespace {

core::Result<std::string> job_to_forward_to(const Call& call) {
  if (call.has("job") && (call.has("project-name") || call.has("file")))
    return call.misused("-job cannot be used with -project-name or -file");
  if (call.has("job")) return call.resolve("Error querying job", kJobs, call.text("job"));
  const auto stack = find_stack(call);
  if (!stack.ok() && stack.error().code == core::Errc::not_found)
    return core::invalid(stack.error().detail + "\nName the project with -p, or a job with -job.");
  if (!stack.ok()) return stack.error();
  TRY(check_services(*stack, {call.word(0)}));
  return stack->name;
}

core::Result<int> port_forward(Call& call) {
  Forwarding asked{.job = "",
                   .wanted = {call.word(0), call.number("index", 0)},
                   .ip = call.has("bind") ? call.text("bind") : "127.0.0.1",
                   .ports = {}};
  if (!net::uv::is_ip(asked.ip)) return call.misused("-bind takes an IP address");
  if (call.has("index") && asked.wanted.number < 1) return call.misused("-index counts from 1");
  for (std::size_t i = 1; i < call.words.size(); ++i) {
    const auto ports = core::forward::parse_ports(call.word(i));
    if (!ports.ok()) return call.misused(ports.error().detail);
    asked.ports.push_back(*ports);
  }
  TRY(asked.job, job_to_forward_to(call));
  TRY(forward_ports(call, asked));
  return 0;
}

}  // namespace
}  // namespace cli::compose

namespace cli {

Commands port_forward_commands() {
  return {
      {{"port-forward",
        "Makes a port of a service reachable on this machine",
        {"service", "port..."},
        compose::with_project_flags(
            {option("job", "job", "The service is a task or a group of this job, not of a Compose project."),
             number("index", "The instance's number, from 1. Default: the first that runs."),
             option("bind", "ip",
                    "Listen on this address. Default: 127.0.0.1. Whoever reaches it uses your rights.")}),
        "Carries TCP connections through the API to a port that need not be published, until the command "
        "is interrupted. A port is PORT, LOCAL:PORT, or :PORT for a free local one. New connections "
        "follow an update of the service.\n\nIt needs the capabilities read-job and alloc-exec. For a "
        "task without a network of its own it also needs alloc-node-exec."},
       compose::port_forward}};
}

}  // namespace cli
