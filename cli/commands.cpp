// SPDX-License-Identifier: MPL-2.0
#include "cli/commands.h"

#include <algorithm>

#include "cli/command.h"
#include "cli/feature.h"
#include "cli/moment.h"

namespace cli {

// Each is defined in a file named cmd_<topic>.cpp, which declares and implements its commands.
Commands acl_method_commands();
Commands acl_policy_commands();
Commands acl_token_commands();
Commands agent_commands();
Commands alloc_commands();
Commands alloc_control_commands();
Commands alloc_exec_commands();
Commands alloc_fs_commands();
Commands alloc_logs_commands();
Commands job_logs_commands();
Commands context_commands();
Commands doctor_commands();
Commands operator_import_commands();
Commands deployment_commands();
Commands eval_commands();
Commands fmt_commands();
Commands history_commands();
Commands why_commands();
Commands job_action_commands();
Commands job_bisect_commands();
Commands job_change_commands();
Commands job_children_commands();
Commands job_file_commands();
Commands job_history_commands();
Commands job_plan_commands();
Commands job_restart_commands();
Commands job_run_commands();
Commands job_status_commands();
Commands job_tag_commands();
Commands login_commands();
Commands monitor_commands();
Commands namespace_commands();
Commands node_allow_commands();
Commands node_commands();
Commands node_drain_commands();
Commands node_identity_commands();
Commands node_images_commands();
Commands node_meta_commands();
Commands node_pool_commands();
Commands operator_commands();
Commands operator_autopilot_commands();
Commands operator_debug_commands();
Commands operator_keyring_commands();
Commands operator_raft_commands();
Commands operator_replay_commands();
Commands operator_scheduler_commands();
Commands operator_snapshot_commands();
Commands operator_sql_commands();
Commands scaling_commands();
Commands simulate_commands();
Commands system_rebalance_commands();
Commands server_commands();
Commands service_commands();
Commands settle_commands();
Commands setup_commands();
Commands stopped_commands();
Commands template_commands();
Commands tls_commands();
Commands ui_commands();
Commands usage_commands();
Commands var_commands();
Commands var_lock_commands();
Commands volume_commands();
Commands procedure_commands();
Commands volume_snapshot_commands();
Commands root_keyring_commands();
Commands version_commands();

constexpr CommandList kKernelCommands[] = {acl_method_commands,
                                           acl_policy_commands,
                                           acl_token_commands,
                                           agent_commands,
                                           alloc_commands,
                                           alloc_control_commands,
                                           alloc_exec_commands,
                                           alloc_fs_commands,
                                           alloc_logs_commands,
                                           job_logs_commands,
                                           context_commands,
                                           doctor_commands,
                                           operator_import_commands,
                                           deployment_commands,
                                           eval_commands,
                                           fmt_commands,
                                           history_commands,
                                           why_commands,
                                           job_action_commands,
                                           job_bisect_commands,
                                           job_change_commands,
                                           job_children_commands,
                                           job_file_commands,
                                           job_history_commands,
                                           job_plan_commands,
                                           job_restart_commands,
                                           job_run_commands,
                                           job_status_commands,
                                           job_tag_commands,
                                           login_commands,
                                           monitor_commands,
                                           namespace_commands,
                                           node_allow_commands,
                                           node_commands,
                                           node_drain_commands,
                                           node_identity_commands,
                                           node_images_commands,
                                           node_meta_commands,
                                           node_pool_commands,
                                           operator_commands,
                                           operator_autopilot_commands,
                                           operator_debug_commands,
                                           operator_keyring_commands,
                                           operator_raft_commands,
                                           operator_replay_commands,
                                           operator_scheduler_commands,
                                           operator_snapshot_commands,
                                           operator_sql_commands,
                                           scaling_commands,
                                           server_commands,
                                           root_keyring_commands,
                                           service_commands,
                                           settle_commands,
                                           setup_commands,
                                           simulate_commands,
                                           system_rebalance_commands,
                                           stopped_commands,
                                           template_commands,
                                           tls_commands,
                                           ui_commands,
                                           usage_commands,
                                           var_commands,
                                           var_lock_commands,
                                           volume_commands,
                                           procedure_commands,
                                           volume_snapshot_commands,
                                           version_commands};

const Commands& commands() {
  static const auto all = [] {
    Commands out;
    std::vector<CommandList> topics(std::begin(kKernelCommands), std::end(kKernelCommands));
    for (const auto* feature : features())
      topics.insert(topics.end(), feature->commands.begin(), feature->commands.end());
    for (const auto topic : topics) {
      auto some = topic();
      std::move(some.begin(), some.end(), std::back_inserter(out));
    }
    for (auto& command : out)
      if (reads_the_past(command.spec.name)) command.spec.flags.push_back(kAt);
    std::sort(out.begin(), out.end(),
              [](const Command& a, const Command& b) { return a.spec.name < b.spec.name; });
    return out;
  }();
  return all;
}

}  // namespace cli
