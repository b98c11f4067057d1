// SPDX-License-Identifier: MPL-2.0
#include "agent/driver_faults.h"

#include <algorithm>

#include "agent/client/drivers/option_names.h"
#include "agent/client/drivers/option_values.h"
#include "core/container/job_checks.h"
#include "core/hcl/diagnostics.h"
#include "core/model/job/containers.h"
#include "core/model/validation/warnings.h"

namespace agent {
namespace {

core::Result<core::container::Options> written_options(const core::model::Task& task) {
  return core::container::read_options(core::container::config_text(task), true);
}

core::Status check_config(const core::model::TaskGroup&, const core::model::Task& task) {
  if (core::model::is_container_driver(task.driver)) {
    TRY(written_options(task));
    return core::ok_status();
  }
  const auto known = client::option_names(task.driver);
  for (const auto& [name, value] : task.config) {
    if (known.empty() || std::find(known.begin(), known.end(), name) != known.end()) continue;
    const auto near = core::hcl::closest(name, known);
    return core::invalid("unknown option " + core::quoted(name) +
                         (near.empty() ? "" : "; did you mean " + core::quoted(near) + "?"));
  }
  return core::ok_status();
}

core::Status check_config_and_values(const core::model::TaskGroup& group, const core::model::Task& task) {
  if (core::model::is_container_driver(task.driver)) {
    TRY(const auto options, written_options(task));
    return core::container::check_port_labels(options, group, task);
  }
  TRY(check_config(group, task));
  return client::check_option_values(task);
}

// Errors about options quote the option before anything else: "args", or "logging.type" inside a block.
std::string option_in(const std::string& error) {
  const auto begin = error.find('"') + 1;
  return error.substr(begin, error.find_first_of("\".", begin) - begin);
}

std::vector<StartFault> faults_by(core::Status (*check)(const core::model::TaskGroup&,
                                                        const core::model::Task&),
                                  const core::model::Job& job) {
  std::vector<StartFault> out;
  for (std::size_t group = 0; group < job.groups.size(); ++group)
    for (const auto& task : job.groups[group].tasks)
      if (const auto status = check(job.groups[group], task); !status.ok())
        out.push_back({.group = group,
                       .task = task.name,
                       .option = option_in(status.error().detail),
                       .sentence = "Task group " + job.groups[group].name + ": Task " + task.name + ": " +
                                   task.driver + " config: " + status.error().detail});
  return out;
}

std::vector<std::string> task_warnings(const core::model::TaskGroup& group, const core::model::Task& task) {
  const std::vector<std::string_view> drivers{"docker",   "podman", "oci",  "exec",
                                              "raw_exec", "java",   "qemu", "mock_driver"};
  std::vector<std::string> out;
  if (core::model::is_container_driver(task.driver)) {
    if (const auto options = written_options(task); options.ok())
      out = core::container::option_warnings(*options, group, task);
  } else if (!task.driver.empty() && std::ranges::count(drivers, task.driver) == 0) {
    const auto near = core::hcl::closest(task.driver, drivers);
    out.push_back("this release has no driver " + core::quoted(task.driver) +
                  ", so no node can run the task" +
                  (near.empty() ? "" : "; did you mean " + core::quoted(near) + "?"));
  }
  if (core::container::names_docker_bridge(group, task))
    out.push_back(core::container::docker_bridge_warning("nodes without Docker do not have"));
  return out;
}

}  // namespace

std::vector<std::string> driver_faults(const core::model::Job& job) {
  std::vector<std::string> out;
  for (auto& fault : faults_by(check_config, job)) out.push_back(std::move(fault.sentence));
  return out;
}

std::vector<StartFault> start_faults(const core::model::Job& job) {
  return faults_by(check_config_and_values, job);
}

std::vector<std::string> job_warnings(const core::model::Job& job) {
  auto out = core::model::warnings(job);
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& warning : task_warnings(group, task))
        out.push_back("Task group " + group.name + ": Task " + task.name + ": " + warning);
  return out;
}

}  // namespace agent
