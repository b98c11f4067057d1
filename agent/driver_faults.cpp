// SPDX-License-Identifier: MPL-2.0
#include "agent/driver_faults.h"

#include <algorithm>

#include "agent/client/drivers/docker/options.h"
#include "agent/client/drivers/option_names.h"
#include "agent/client/drivers/option_values.h"
#include "core/hcl/diagnostics.h"
#include "core/model/job/containers.h"

namespace agent {
namespace {

core::Status check_config(const core::model::Task& task) {
  if (core::model::is_container_driver(task.driver)) {
    TRY(client::docker::read_options(client::docker::config_text(task), true));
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

core::Status check_config_and_values(const core::model::Task& task) {
  TRY(check_config(task));
  return client::check_option_values(task);
}

// Errors about options quote the option before anything else: "args", or "logging.type" inside a block.
std::string option_in(const std::string& error) {
  const auto begin = error.find('"') + 1;
  return error.substr(begin, error.find_first_of("\".", begin) - begin);
}

std::vector<StartFault> faults_by(core::Status (*check)(const core::model::Task&),
                                  const core::model::Job& job) {
  std::vector<StartFault> out;
  for (std::size_t group = 0; group < job.groups.size(); ++group)
    for (const auto& task : job.groups[group].tasks)
      if (const auto status = check(task); !status.ok())
        out.push_back({.group = group,
                       .task = task.name,
                       .option = option_in(status.error().detail),
                       .sentence = "Task group " + job.groups[group].name + ": Task " + task.name + ": " +
                                   task.driver + " config: " + status.error().detail});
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

}  // namespace agent
