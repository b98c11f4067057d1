// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/ps.h"

#include <algorithm>
#include <array>
#include <format>

#include "cli/features/compose/commands.h"
#include "cli/features/compose/schedules.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/base/text/join.h"
#include "core/features/compose/job/images.h"
#include "core/model/job/derived/children.h"
#include "core/template/template.h"

namespace cli::compose {
namespace {

constexpr std::array<std::string_view, 5> kStateWords{"created", "running", "restarting", "exited",
                                                      "scheduled"};

struct ListedProject {
  std::string name, status;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ListedProject::name);
    visit("Status", &ListedProject::status);
  }
};

struct ImageOption {
  std::string image;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("image", &ImageOption::image);
  }
};

// The health of a container. Only script checks count, since they come from `healthcheck`; the others are for
// the ingress.
std::string health_word(const core::model::Task& task, const core::model::Allocation& alloc) {
  std::set<std::pair<std::string, std::string>> own;
  for (const auto& service : task.services)
    for (const auto& check : service.checks)
      if (check.type == core::model::CheckType::script) own.emplace(service.name, check.name);
  std::string word = own.empty() ? "" : "healthy";
  for (const auto& [name, state] : alloc.task_states.unpack())
    for (const auto& check : state.checks) {
      if (!own.contains({check.service, check.check})) continue;
      if (!check.pending && (check.has_passed || alloc.is_unhealthy())) return "unhealthy";
      word = "starting";
    }
  return word;
}

void add_ports(const core::model::Allocation& alloc, Listed& out) {
  for (const auto& network : alloc.shared->networks) {
    const auto add = [&](const core::model::Port& port) {
      const Publisher one{port.host_ip.empty() || port.host_ip == "0.0.0.0" ? network.ip : port.host_ip,
                          port.protocol.empty() ? "tcp" : port.protocol.text(),
                          port.to > 0 ? port.to : port.value, port.value, port.size()};
      const auto range = [&](std::int64_t first) {
        return std::to_string(first) + (port.count > 1 ? "-" + std::to_string(first + port.count - 1) : "");
      };
      out.ports += (out.ports.empty() ? "" : ", ") + one.address + ":" + range(one.published) + "->" +
                   range(one.target) + "/" + one.protocol;
      out.publishers.push_back(one);
    };
    for (const auto& port : network.reserved_ports) add(port);
    for (const auto& port : network.dynamic_ports)
      if (port.publish) add(port);
  }
}

std::string status_text(const Call& call, const Container& container, const Listed& listed) {
  const auto code = container.exit_code() ? " (" + std::to_string(listed.exit_code) + ")" : "";
  if (container.state() == Container::State::created) return "Created";
  if (container.state() == Container::State::restarting) return "Restarting" + code;
  if (container.state() == Container::State::exited) return "Exited" + code;
  const auto ago = relative_time(container.task.started_at.at, call.context.now());
  return "Up " + ago.substr(0, ago.find(' ')) + (listed.health.empty() ? "" : " (" + listed.health + ")");
}

Listed listed_container(const Call& call, const std::string& project, const Container& container,
                        const core::model::Allocation& alloc, const core::model::Job& job) {
  Listed out;
  out.id = alloc.id.text;
  out.name = alloc.job_id.text == project
                 ? project + "-" + container.service + "-" + std::to_string(container.number)
                 : alloc.job_id.text;
  out.project = project;
  out.service = container.service;
  out.node = alloc.node_name;
  out.state = kStateWords[static_cast<std::size_t>(container.state())];
  out.exit_code = container.state() == Container::State::running ? 0 : container.exit_code().value_or(0);
  if (const auto* group = job.group(alloc.task_group))
    for (const auto& task : group->tasks) {
      if (task.name != container.service) continue;
      if (const auto config = core::from_json<ImageOption>(core::to_json(task.config)); config.ok())
        out.image = config->image;
      if (const auto image = core::compose::recorded_image(task);
          image && out.image == image->name + "@" + image->digest)
        out.image = image->name;
      out.digest = task.pushed_image.empty()
                       ? core::compose::recorded_image(task).value_or(core::compose::ServiceImage()).digest
                       : task.pushed_image;
      if (container.state() == Container::State::running) out.health = health_word(task, alloc);
    }
  if ((container.service == alloc.task_group || alloc.job_id.text != project) &&
      container.state() != Container::State::exited)
    add_ports(alloc, out);
  out.status = status_text(call, container, out);
  out.image = plain_word(out.image);
  out.digest = plain_word(out.digest);
  return out;
}

// Whether the allocation is of this version of the job, and publishes no port.
bool is_described_by(const core::model::Job& job, const core::model::Allocation& alloc) {
  const auto* group = job.group(alloc.task_group);
  return group != nullptr && alloc.job_id == job.id && alloc.job_version == job.version &&
         std::ranges::all_of(group->networks, [](const auto& network) {
           return network.reserved_ports.empty() &&
                  std::ranges::none_of(network.dynamic_ports, &core::model::Port::publish);
         });
}

// One line for each scheduled service: its run if one is under way, or else its schedule.
core::Result<std::vector<Listed>> describe_schedules(const Call& call, const Stack& stack) {
  std::vector<Listed> out;
  if (!stack.job) return out;
  TRY(const auto schedules, schedules_of(call, stack, services_of(*stack.job)));
  for (const auto& schedule : schedules) {
    TRY(const auto last, last_containers(call, schedule));
    auto& one = out.emplace_back();
    if (!last.empty()) {
      TRY(one, describe(call, stack.name, last.back()));
    }
    one.name = stack.name + "-" + schedule.service + "-1";
    if (!last.empty() && last.back().state() != Container::State::exited) continue;
    one.project = stack.name;
    one.service = schedule.service;
    if (const auto image = core::compose::recorded_image(schedule.job.groups.at(0).tasks.at(0)))
      one.image = image->name;
    one.state = schedule.is_paused() ? "exited" : "scheduled";
    const auto next = core::model::next_launch(schedule.job, call.context.now());
    one.status = (next ? "Scheduled for " + core::format_rfc3339(*next) : std::string("Not scheduled")) +
                 (last.empty() ? "" : ", last " + one.status);
  }
  return out;
}

void print_table(const Call& call, const std::vector<Listed>& all, bool whole_ids) {
  std::vector<Row> rows{{"NAME", "IMAGE", "SERVICE", "NODE", "ALLOCATION", "STATUS", "PORTS"}};
  for (const auto& one : all)
    rows.push_back(
        {one.name, one.image, one.service, one.node, shown_id(one.id, whole_ids), one.status, one.ports});
  call.out(call.table(std::move(rows), {"IMAGE", "ALLOCATION", "SERVICE"}, ""));
}

core::Status print_with_template(const Call& call, const std::vector<Listed>& all, std::string format) {
  const Listed headings{"ALLOCATION", "NAME",   "IMAGE", "PROJECT", "SERVICE", "STATE",
                        "HEALTH",     "STATUS", "PORTS", "NODE",    0,         {}};
  std::vector<std::string> objects(all.size());
  std::ranges::transform(all, objects.begin(), [](const Listed& one) { return core::to_json(one); });
  TRY(const auto text, templated_lines(std::move(format), core::to_json(headings), std::move(objects)));
  call.context.ui.raw(text);
  return core::ok_status();
}

core::Result<Names> wanted_states(const Call& call) {
  Names out(call.all("status").begin(), call.all("status").end());
  for (const auto& filter : call.all("filter")) {
    if (!filter.starts_with("status=")) return call.misused("-filter takes status=<state>");
    out.insert(filter.substr(filter.find('=') + 1));
  }
  for (const auto& word : out)
    if (std::count(kStateWords.begin(), kStateWords.end(), word) == 0 && word != "paused" &&
        word != "removing" && word != "dead")
      return call.misused("A state is created, running, restarting, scheduled or exited, not " +
                          core::quoted(word));
  if (out.empty()) out = {"created", "running", "restarting", "scheduled", call.has("all") ? "exited" : ""};
  return out;
}

}  // namespace

// The list of allocations has neither the job nor the ports. A single allocation comes with the whole job, so
// it is read only if `registered` does not suffice.
core::Result<Listed> describe(const Call& call, const std::string& project, const Container& container,
                              const core::model::Job* registered) {
  if (registered != nullptr && is_described_by(*registered, container.alloc))
    return listed_container(call, project, container, container.alloc, *registered);
  TRY(const auto reply,
      call.get("Error querying allocation", "/v1/allocation/" + path_id(container.alloc.id.text)));
  TRY(const auto alloc, call.shown<core::model::Allocation>("Error querying allocation", reply.body.root()));
  core::model::Job job;
  if (const auto found = reply.body.root().find("Job"); found.present) TRY(decode_shown(found.value, job));
  return listed_container(call, project, container, alloc, job);
}

std::string container_name(const Stack& stack, const Container& container) {
  const auto& job = container.alloc.job_id.text;
  if (job.starts_with(one_off_prefix(stack.name))) return job;
  if (stack.files && job == stack.name)
    if (const auto& name = stack.files->root["services"][container.service]["container_name"].text;
        !name.empty())
      return name;
  return stack.name + "-" + container.service + "-" + std::to_string(container.number);
}

bool explain_no_containers(const Call& call, const Stack& stack) {
  if (!call.on_terminal()) return false;
  if (!stack.job || stack.job->stop)
    call.say(not_running_text(stack.name));
  else
    call.say(
        std::format("No container of {} is running; 'nomad compose ps -a' lists those that have ended, "
                    "and 'nomad why {}' says why",
                    call.words.empty() ? "project " + core::quoted(stack.name) : core::join(call.words, ", "),
                    stack.name));
  return true;
}

core::Result<std::string> templated_lines(std::string format, const std::string& headings,
                                          std::vector<std::string> objects) {
  const bool aligned = format.starts_with("table ");
  if (aligned) format.erase(0, format.find(' ') + 1);
  for (auto at = format.find("\\t"); at != std::string::npos; at = format.find("\\t", at))
    format.replace(at, 2, "\t");
  const auto parsed = core::tmpl::Template::parse(format, {.error_on_missing_key = true});
  if (!parsed.ok()) return core::within("Error in -format", parsed.error());
  if (aligned) objects.insert(objects.begin(), headings);
  std::string lines;
  std::vector<Row> rows;
  for (const auto& one : objects) {
    TRY(const auto object, core::json::parse(one));
    const auto shown = parsed->render({}, {}, core::tmpl::from_json(object.root(), {.api = true}));
    if (!shown.ok()) return core::within("Error in -format", shown.error());
    lines += shown->text + "\n";
    auto& row = rows.emplace_back();
    for (const auto cell : core::ascii::split(shown->text, '\t')) row.emplace_back(cell);
  }
  return aligned ? table(std::move(rows), "") + "\n" : lines;
}

core::Status show_containers(const Call& call, const core::model::Job& job) {
  TRY(const auto containers, containers_of(call, job.id.text));
  std::vector<Listed> all;
  for (const auto& container : containers) {
    if (container.alloc.server_terminal()) continue;
    TRY(auto one, describe(call, job.id.text, container, &job));
    all.push_back(std::move(one));
  }
  if (!all.empty()) print_table(call, all, false);
  return core::ok_status();
}

core::Result<int> ps(Call& call) {
  TRY(const auto states, wanted_states(call));
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  std::vector<std::string> jobs;
  if (call.has("all")) {
    TRY(jobs, one_off_jobs(call, stack.name));
  }
  if (stack.job) jobs.insert(jobs.begin(), stack.name);
  std::vector<Listed> all;
  for (const auto& job : jobs) {
    TRY(const auto containers, containers_of(call, job, job == stack.name ? &*stack.job : nullptr));
    for (const auto& container : containers) {
      if (!states.contains(std::string(kStateWords[static_cast<std::size_t>(container.state())])) ||
          (!call.words.empty() && std::count(call.words.begin(), call.words.end(), container.service) == 0))
        continue;
      TRY(auto one, describe(call, stack.name, container, stack.job ? &*stack.job : nullptr));
      one.name = container_name(stack, container);
      all.push_back(std::move(one));
    }
  }
  TRY(auto scheduled, describe_schedules(call, stack));
  for (auto& one : scheduled)
    if (states.contains(one.state) && (call.words.empty() || std::ranges::count(call.words, one.service) > 0))
      all.push_back(std::move(one));
  const auto format = call.text("format");
  Names printed{""};
  if (call.has("quiet") || call.has("services")) {
    for (const auto& one : all)
      if (const auto& word = call.has("quiet") ? one.id : one.service; printed.insert(word).second)
        call.out(word);
  } else if (format == "json") {
    for (const auto& one : all) call.out(core::to_json(one));
  } else if (format.empty() || format == "table" || format == "pretty") {
    const bool is_down = !stack.job || stack.job->stop;
    const bool chooses = call.has("all") || call.has("status") || call.has("filter");
    if (!all.empty() || (chooses && !is_down) || !explain_no_containers(call, stack))
      print_table(call, all, call.has("no-trunc"));
  } else {
    TRY(print_with_template(call, all, format));
  }
  return 0;
}

core::Result<int> list_images(Call& call) {
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  TRY(const auto containers,
      stack.job ? containers_of(call, stack.name, &*stack.job) : std::vector<Container>());
  std::vector<Row> rows{{"CONTAINER", "IMAGE", "DIGEST"}};
  Names printed{""};
  for (const auto& container : containers) {
    if (!call.words.empty() && std::ranges::count(call.words, container.service) == 0) continue;
    TRY(const auto one, describe(call, stack.name, container));
    rows.push_back({one.name, one.image, one.digest});
    if (call.has("quiet") && printed.insert(one.digest).second) call.out(one.digest);
  }
  if (!call.has("quiet") && (rows.size() > 1 || !explain_no_containers(call, stack)))
    call.out(call.table(std::move(rows)));
  return 0;
}

core::Result<int> port(Call& call) {
  const auto wanted = core::parse_integer<std::uint16_t>(call.word(1));
  if (!wanted) return call.misused(core::quoted(call.word(1)) + " is not a port number");
  const auto protocol = call.has("protocol") ? call.text("protocol") : "tcp";
  TRY(const auto stack, find_stack(call));
  TRY(const auto container, running_container(call, stack));
  TRY(const auto listed, describe(call, stack.name, container));
  for (const auto& one : listed.publishers)
    if (const auto place = *wanted - one.target; one.protocol == protocol && place >= 0 && place < one.count)
      return call.out(one.address + ":" + std::to_string(one.published + place)), 0;
  return core::Error{core::Errc::not_found,
                     listed.name + " does not publish port " + call.word(1) + "/" + protocol};
}

core::Result<int> list_projects(Call& call) {
  const auto format = call.text("format");
  if (!format.empty() && format != "table" && format != "json")
    return call.misused("-format takes table or json");
  TRY(const auto ids, job_ids(call, ""));
  std::vector<ListedProject> all;
  for (const auto& id : ids) {
    if (id.find_first_of("./") != std::string::npos) continue;
    TRY(const auto job, registered_job(call, id));
    if (!job || job->stop || !is_from_compose(*job)) continue;
    TRY(const auto containers, containers_of(call, id, &*job));
    std::map<std::string_view, int> counts;
    for (const auto& one : containers)
      if (call.has("all") || one.state() != Container::State::exited)
        ++counts[kStateWords[static_cast<std::size_t>(one.state())]];
    TRY(const auto scheduled, describe_schedules(call, {id, {}, job}));
    for (const auto& one : scheduled)
      if (call.has("all") || one.state != "exited") ++counts[one.state];
    std::string status;
    for (const auto& [state, count] : counts)
      status += std::format("{}{}({})", status.empty() ? "" : ", ", state, count);
    if (!status.empty() || call.has("all")) all.push_back({id, status});
  }
  std::vector<Row> rows{{"NAME", "STATUS"}};
  for (const auto& one : all) call.has("quiet") ? call.out(one.name) : rows.push_back({one.name, one.status});
  if (!call.has("quiet"))
    call.out(format != "json" ? call.table(std::move(rows)) : all.empty() ? "[]" : core::to_json(all));
  return 0;
}

}  // namespace cli::compose
