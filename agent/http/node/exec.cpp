// SPDX-License-Identifier: MPL-2.0
// /v1/client/allocation/:alloc/exec: runs a command in a task, over a WebSocket; port-forward connects to one
// of its ports instead. An agent that does not have the allocation connects to the one that has it and copies
// the bytes in both directions.
#include <algorithm>
#include <memory>
#include <utility>

#include "agent/http/node/exec_handshake.h"
#include "agent/http/node/exec_talk.h"
#include "agent/http/node/port_forward.h"
#include "agent/http/other_node.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/base/text/integer.h"
#include "core/forward/forward.h"

namespace agent::http {
namespace {

using core::model::TaskStatus;

struct Refusal {
  int status = 0;
  std::string text;
};

// If a server refuses a WebSocket, browsers do not show the reason to their pages. So accept it and close it
// with the error.
void refuse(const Call& call, Refusal why) {
  auto accepted = net::http::accept_websocket(call.request());
  if (!accepted.ok()) return call.fail(why.status, why.text);
  call.responder().upgrade(std::move(*accepted), [&streams = call.api().streams, why = std::move(why)](
                                                     net::uv::Stream stream, core::Bytes leftover) {
    close_websocket(streams, std::move(stream), std::move(leftover), end_of(why.status, why.text));
  });
}

core::Result<std::vector<std::string>> words_of(const Request& request) {
  std::vector<std::string> words;
  const auto text = request.query.get("command").value_or("");
  const auto document = core::json::parse(text.empty() ? "[]" : text);
  if (!document.ok() || !core::decode(document->root(), words).ok())
    return core::Error{core::Errc::rejected, "command must be a JSON array of strings"};
  return words;
}

core::Result<core::container::ExecChanges> changes_of(const Request& request) {
  core::container::ExecChanges out{.user = std::string(request.query.get("user").value_or("")),
                                   .work_dir = std::string(request.query.get("workdir").value_or(""))};
  TRY(out.entrypoint, bool_parameter(request, "entrypoint", false));
  const auto document = core::json::parse(request.query.get("env").value_or("[]"));
  const auto is_variable = [](const std::string& text) {
    return text.find('=') != text.npos && text[0] != '=';
  };
  if (!document.ok() || !core::decode(document->root(), out.env).ok() ||
      !std::ranges::all_of(out.env, is_variable))
    return core::invalid("env must be a JSON array of strings of the form NAME=value");
  if (!out.work_dir.empty() && !out.work_dir.starts_with('/'))
    return core::invalid("workdir must be an absolute path");
  return out;
}

std::optional<Refusal> why_not(const client::LocalNode& node, const client::RemoteCommand& command) {
  const auto& name = command.task.task;
  if (name.empty()) return Refusal{400, "must provide task name"};
  if (command.words.empty() ? !command.changes.entrypoint && !command.port : command.words.front().empty())
    return Refusal{400, "command is not present: the request must name the command to run"};
  const auto states = node.task_states(command.task.alloc);
  const auto state = states.find(name);
  if (state == states.end()) return Refusal{400, "unknown task name \"" + name + "\""};
  if (state->second.state == TaskStatus::pending)
    return Refusal{404, "task \"" + name + "\" not started yet."};
  if (state->second.state != TaskStatus::running)
    return Refusal{404, "task \"" + name + "\" is not running."};
  return std::nullopt;
}

// Unset for the other routes.
std::optional<std::uint16_t> forwarded_port(const Call& call) {
  const std::string_view target = call.request().target;
  if (!target.substr(0, target.find('?')).ends_with("/port-forward")) return std::nullopt;
  return core::parse_integer<std::uint16_t>(call.request().query.get("port").value_or(""));
}

// The facts that decide who may run a command in a task.
struct ExecTarget {
  std::string ns;
  bool sees_node = true;  // tasks of raw_exec see the node's own files, and may run as its root
};

template <class Group>
bool sees_node(const Group* group, std::string_view task) {
  return group == nullptr || std::none_of(group->tasks.begin(), group->tasks.end(), [&](const auto& one) {
           return one.name == task && one.driver != "raw_exec";
         });
}

Entitled entitled_to(const Call& call, ExecTarget target) {
  // Choosing the user is the right of who writes the job.
  const bool other_user = !call.request().query.get("user").value_or("").empty();
  return [right = call.right(), target = std::move(target), other_user](const Asker& asker) {
    return may(asker, right, target.ns) &&
           (asker.free() || !other_user ||
            asker.identity->rights.may(target.ns, bit(core::acl::Capability::submit_job))) &&
           (asker.free() || !target.sees_node ||
            asker.identity->rights.may(target.ns, bit(core::acl::Capability::alloc_node_exec)));
  };
}

// The text is the same for both rights, so that it reveals neither the namespace nor the task's driver. It
// fits into the 123 bytes of a WebSocket's close frame.
std::string exec_denied(const Call& call) {
  const auto& asker = call.asker();
  if (forwarded_port(call))
    return permission_denied(asker, "alloc-exec, and alloc-node-exec in the node's network").detail;
  if (call.request().query.get("user"))
    return permission_denied(asker, "alloc-exec, and submit-job to choose the user").detail;
  return permission_denied(asker, "alloc-exec, and alloc-node-exec for a task without isolation").detail;
}

void run_here(const Call& call, OwnNode& own, ExecTalk::Options options) {
  if (auto why = why_not(own.node, options.command)) return refuse(call, std::move(*why));
  if (!options.entitled(call.asker())) return refuse(call, {403, exec_denied(call)});
  auto accepted = net::http::accept_websocket(call.request());
  if (!accepted.ok()) return call.fail(accepted.error());
  call.responder().upgrade(std::move(*accepted),
                           [&api = call.api(), &node = own.node, options = std::move(options)](
                               net::uv::Stream stream, core::Bytes leftover) {
                             ExecTalk::begin(api, node, options, std::move(stream), std::move(leftover));
                           });
}

// ---- on another node -------------------------------------------------------------------------------

// The members of an allocation that ExecTarget is made of.
struct RemoteTask {
  std::string name, driver;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &RemoteTask::name);
    visit("Driver", &RemoteTask::driver);
  }
};
struct RemoteGroup {
  std::string name;
  std::vector<RemoteTask> tasks;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &RemoteGroup::name);
    visit("Tasks", &RemoteGroup::tasks);
  }
};
struct RemoteJob {
  std::vector<RemoteGroup> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TaskGroups", &RemoteJob::groups);
  }
};
struct RemoteAlloc {
  std::string ns = "default", group;
  RemoteJob job;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &RemoteAlloc::ns);
    visit("TaskGroup", &RemoteAlloc::group);
    visit("Job", &RemoteAlloc::job);
  }
};

ExecTarget target_in(const RemoteAlloc& alloc, std::string_view task) {
  const auto& groups = alloc.job.groups;
  const auto group =
      std::find_if(groups.begin(), groups.end(), [&](const auto& one) { return one.name == alloc.group; });
  return {.ns = alloc.ns, .sees_node = sees_node(group == groups.end() ? nullptr : &*group, task)};
}

void carry(const Call& call, net::http::Switched there, Entitled entitled,
           std::shared_ptr<const void> proof) {
  auto head = Response::empty(101);
  for (const auto name : {"Upgrade", "Connection", "Sec-WebSocket-Accept"})
    head.headers.set(name, there.head.headers.find(name).value_or(""));
  switch_to(call, std::move(head), {std::move(there.stream), std::move(there.leftover)}, std::move(entitled),
            std::move(proof));
}

void connect(const Call& call, const OtherAgent& agent, const Entitled& entitled) {
  auto& streams = call.api().streams;
  auto slot = std::make_shared<std::unique_ptr<net::http::Switching>>();
  auto* const key = slot.get();
  auto passed = for_other_agent(call, agent, call.request().target);
  *slot = std::make_unique<net::http::Switching>(
      streams.loop, agent.address, std::move(passed.request), net::http::Switching::Options{},
      [call, &streams, key, entitled, proof = passed.proof](core::Result<net::http::Switched> there) {
        streams.drop(key);
        if (!there.ok()) return refuse(call, {500, "No path to node: " + there.error().detail});
        carry(call, std::move(*there), entitled, proof);
      });
  streams.keep(slot);
}

void pass_there(const Call& call, const std::string& alloc, const Entitled& entitled) {
  if (left_to_server(call)) return;
  find_agent(call, cs::ObjectKind::alloc, alloc, [call, entitled](const core::Result<OtherAgent>& agent) {
    if (!agent.ok()) return refuse(call, {status_of(agent.error().code), agent.error().detail});
    connect(call, *agent, entitled);
  });
}

// Checks the rights here too, and ends the connection when the token loses them.
void run_there(const Call& call, const std::string& alloc) {
  if (call.asker().identity == nullptr) return pass_there(call, alloc, {});
  core::server::Query query{.request = cs::GetAlloc{alloc}, .ns = "*"};
  call.gateway().query(
      std::move(query), [call, alloc](const core::Result<core::server::QueryAnswer>& answer) {
        if (!answer.ok()) return refuse(call, {status_of(answer.error().code), answer.error().detail});
        if (!answer->json) return refuse(call, {404, "Unknown allocation " + core::quoted(alloc)});
        const auto found = core::from_json<RemoteAlloc>(*answer->json, {.bytes = answer->json->size()});
        if (!found.ok()) return refuse(call, {500, found.error().detail});
        auto target = target_in(*found, call.request().query.get("task").value_or(""));
        // Only the node knows the task's network.
        if (forwarded_port(call)) target.sees_node = false;
        const auto entitled = entitled_to(call, std::move(target));
        entitled(call.asker()) ? pass_there(call, alloc, entitled) : refuse(call, {403, exec_denied(call)});
      });
}

using Words = std::vector<std::string>;

// The words of an action that the job of this allocation defines.
core::Result<Words> action_of(const Call& call, const core::model::Allocation& alloc) {
  const auto& query = call.request().query;
  const auto name = query.get("action").value_or(""), wanted = query.get("task").value_or("");
  const auto* group = alloc.job && alloc.job_id.text == call.id() && alloc.ns == call.ns()
                          ? alloc.job->group(alloc.task_group)
                          : nullptr;
  if (group == nullptr)
    return core::Error{core::Errc::not_found,
                       "the allocation does not belong to job " + core::quoted(call.id())};
  for (const auto& task : group->tasks)
    for (const auto& action : task.actions) {
      if (task.name != wanted || action.name != name) continue;
      Words words{action.command};
      words.insert(words.end(), action.args.begin(), action.args.end());
      return words;
    }
  return core::Error{core::Errc::not_found,
                     "task " + core::quoted(wanted) + " has no action " + core::quoted(name)};
}

// `words_for` gives the command; it is called on the agent that has the allocation.
void run_in(const core::AllocId& id, const Call& call, core::container::ExecChanges changes,
            const std::function<core::Result<Words>(const core::model::Allocation&)>& words_for) {
  const auto& request = call.request();
  const auto terminal = bool_parameter(request, "tty", false);
  if (!terminal.ok()) return call.fail(terminal.error());
  const auto detached = bool_parameter(request, "detach", false);
  if (!detached.ok()) return call.fail(detached.error());
  if (*terminal && *detached) return refuse(call, {400, "a detached command cannot have a terminal"});
  if (call.api().streams.crowded())
    return refuse(call,
                  {500, "this agent has reached its limit of open streaming connections; try again later"});
  auto* own = call.api().own_node;
  const auto alloc = own == nullptr ? nullptr : own->node.alloc(id);
  if (!alloc) return run_there(call, id.text);
  auto words = words_for(*alloc);
  if (!words.ok()) return refuse(call, {status_of(words.error().code), words.error().detail});
  auto from = request.peer.ip;
  if (const auto before = passed_for(request)) from = std::string(*before) + " through " + from;
  const std::string task(request.query.get("task").value_or(""));
  const auto* group = alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
  const auto port = forwarded_port(call);
  const bool on_node = port ? core::forward::network_of(*alloc, task) == core::forward::Network::shared
                            : sees_node(group, task);
  run_here(call, *own,
           {.command = {.task = {id, task},
                        .words = std::move(*words),
                        .terminal = *terminal,
                        .from = std::move(from),
                        .changes = std::move(changes),
                        .port = port},
            .asker = call.asker(),
            .entitled = entitled_to(call, {.ns = alloc->ns, .sees_node = on_node}),
            .detached = *detached});
}

}  // namespace

core::Status exec_in_task(const Call& call) {
  TRY(const auto words, words_of(call.request()));
  auto changes = changes_of(call.request());
  if (!changes.ok()) return refuse(call, {400, changes.error().detail}), core::ok_status();
  run_in(core::AllocId{call.id()}, call, std::move(*changes),
         [&](const core::model::Allocation&) { return words; });
  return core::ok_status();
}

void forward_port(const Call& call) {
  if (!forwarded_port(call)) return refuse(call, {400, "port must be a number up to 65535"});
  run_in(core::AllocId{call.id()}, call, {}, [](const core::model::Allocation&) { return Words(); });
}

// /v1/job/:job/action: a command that the job itself defines.
void run_action(const Call& call) {
  const core::AllocId id{std::string(call.request().query.get("allocID").value_or(""))};
  if (id.empty()) return call.fail(400, "must provide an allocation: allocID");
  run_in(id, call, {}, [&](const core::model::Allocation& alloc) { return action_of(call, alloc); });
}

}  // namespace agent::http
