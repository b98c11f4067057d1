// SPDX-License-Identifier: MPL-2.0
// `operator scheduler`: settings of the cluster's scheduler.
#include <array>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "core/model/settings/scheduler_config.h"

namespace cli {
namespace {

using core::model::SchedulerConfig;

constexpr auto kSchedulerPath = "/v1/operator/scheduler/configuration";
constexpr auto kQueryingScheduler = "Error querying scheduler configuration";

struct SettingsIndex {
  core::Index modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ModifyIndex", &SettingsIndex::modify_index);
  }
};

struct StoredSettings {
  SchedulerConfig config;
  core::Index modify_index;
};

core::Result<StoredSettings> settings_in(const Call& call, const Reply& reply) {
  const auto found = reply.body.root().find("SchedulerConfig");
  if (!found.present)
    return core::invalid(std::string(kQueryingScheduler) + ": the response contains no configuration");
  TRY(auto config, call.shown<SchedulerConfig>(kQueryingScheduler, found.value));
  TRY(const auto indexes, call.shown<SettingsIndex>(kQueryingScheduler, found.value));
  return StoredSettings{std::move(config), indexes.modify_index};
}

core::Result<int> get_config(Call& call) {
  TRY(const auto reply, call.get(kQueryingScheduler, kSchedulerPath));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto stored, settings_in(call, reply));
  const auto& [config, modify_index] = stored;
  const auto on = [](bool value) { return std::string(value ? "true" : "false"); };
  call.out(call.key_values({{"Scheduler Algorithm", config.algorithm},
                            {"Memory Oversubscription", on(config.memory_oversubscription)},
                            {"Reject Job Registration", on(config.reject_job_registration)},
                            {"Pause Eval Broker", on(config.pause_eval_broker)},
                            {"Preemption System Scheduler", on(config.preemption.system)},
                            {"Preemption Service Scheduler", on(config.preemption.service)},
                            {"Preemption Batch Scheduler", on(config.preemption.batch)},
                            {"Preemption SysBatch Scheduler", on(config.preemption.sysbatch)},
                            {"Modify Index", core::to_string(modify_index)}}));
  return 0;
}

// Reads the settings and changes the given ones. The write is refused if somebody else changed them in
// between.
core::Result<int> set_config(Call& call) {
  TRY(const auto reply, call.get(kQueryingScheduler, kSchedulerPath));
  TRY(auto stored, settings_in(call, reply));
  auto& config = stored.config;
  if (call.has("scheduler-algorithm")) config.algorithm = call.text("scheduler-algorithm");
  for (const auto& [name, setting] : std::array<std::pair<const char*, bool*>, 7>{
           {{"memory-oversubscription", &config.memory_oversubscription},
            {"reject-job-registration", &config.reject_job_registration},
            {"pause-eval-broker", &config.pause_eval_broker},
            {"preempt-batch-scheduler", &config.preemption.batch},
            {"preempt-service-scheduler", &config.preemption.service},
            {"preempt-sysbatch-scheduler", &config.preemption.sysbatch},
            {"preempt-system-scheduler", &config.preemption.system}}})
    if (call.given(name)) *setting = call.has(name);
  const auto index = call.number("check-index", static_cast<std::int64_t>(stored.modify_index.value));
  constexpr auto kSetting = "Error setting scheduler configuration";
  TRY(const auto answer,
      call.put(kSetting, kSchedulerPath, core::to_json(config), {{"cas", std::to_string(index)}}));
  const auto updated = answer.body.root().find("Updated");
  if (!updated.present || updated.value.kind() != core::json::Kind::boolean || !updated.value.boolean())
    return core::Error{core::Errc::conflict,
                       "Scheduler configuration could not be atomically updated, please try again"};
  call.out("Scheduler configuration updated!");
  return 0;
}

}  // namespace

Commands operator_scheduler_commands() {
  return {
      {{"operator scheduler get-config",
        "Shows the settings of the scheduler",
        {},
        {kJson, kTemplate},
        "Shows the cluster's scheduler configuration."},
       get_config},
      {{"operator scheduler set-config",
        "Changes settings of the scheduler",
        {},
        {number("check-index",
                "Apply the change only if this is the configuration's modify index, as get-config shows it."),
         option("scheduler-algorithm", "name", "'binpack' fills nodes, 'spread' uses all of them evenly."),
         flag("memory-oversubscription",
              "Tasks may use more memory than is reserved, up to their memory_max."),
         flag("reject-job-registration", "Accept jobs only with a management token."),
         flag("pause-eval-broker",
              "Pause the evaluation broker, which stops all scheduling; =false resumes."),
         flag("preempt-batch-scheduler", "Batch jobs may preempt allocations of jobs with lower priority."),
         flag("preempt-service-scheduler",
              "Service jobs may preempt allocations of jobs with lower priority."),
         flag("preempt-sysbatch-scheduler",
              "Sysbatch jobs may preempt allocations of jobs with lower priority."),
         flag("preempt-system-scheduler",
              "System jobs may preempt allocations of jobs with lower priority.")},
        "Changes the cluster's scheduler configuration. Settings without a flag keep their values. Turn a "
        "boolean setting off with '=false'."},
       set_config}};
}

}  // namespace cli
