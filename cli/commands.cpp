// SPDX-License-Identifier: MPL-2.0
#include "cli/commands.h"

#include <algorithm>

#include "cli/command.h"

namespace cli {

const Commands& commands() {
  static const auto all = [] {
    Commands out;
    for (const auto topic : {acl_method_commands,
                             acl_policy_commands,
                             acl_token_commands,
                             agent_commands,
                             alloc_commands,
                             alloc_control_commands,
                             alloc_exec_commands,
                             alloc_fs_commands,
                             alloc_logs_commands,
                             deployment_commands,
                             eval_commands,
                             fmt_commands,
                             job_action_commands,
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
                             node_commands,
                             node_drain_commands,
                             node_identity_commands,
                             node_meta_commands,
                             node_pool_commands,
                             operator_commands,
                             operator_autopilot_commands,
                             operator_debug_commands,
                             operator_keyring_commands,
                             operator_raft_commands,
                             operator_scheduler_commands,
                             operator_snapshot_commands,
                             operator_sql_commands,
                             scaling_commands,
                             server_commands,
                             root_keyring_commands,
                             service_commands,
                             simulate_commands,
                             system_rebalance_commands,
                             stopped_commands,
                             template_commands,
                             tls_commands,
                             ui_commands,
                             var_commands,
                             var_lock_commands,
                             volume_commands,
                             volume_snapshot_commands,
                             version_commands}) {
      auto some = topic();
      std::move(some.begin(), some.end(), std::back_inserter(out));
    }
    std::sort(out.begin(), out.end(),
              [](const Command& a, const Command& b) { return a.spec.name < b.spec.name; });
    return out;
  }();
  return all;
}

}  // namespace cli
