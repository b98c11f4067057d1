// SPDX-License-Identifier: MPL-2.0
// Each of these functions is defined in a file named cmd_<topic>.cpp, which declares and implements its
// commands.
#pragma once

#include "cli/spec.h"

namespace cli {

// Whose wording the messages about job files follow.
enum class Style { v0_1_2, v1_1_0 };

Commands acl_method_commands();
Commands acl_policy_commands();
Commands acl_token_commands();
Commands agent_commands();
Commands alloc_commands();
Commands alloc_control_commands();
Commands alloc_exec_commands();
Commands alloc_fs_commands();
Commands alloc_logs_commands();
Commands deployment_commands();
Commands eval_commands();
Commands fmt_commands();
Commands job_action_commands();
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
Commands node_commands();
Commands node_drain_commands();
Commands node_identity_commands();
Commands node_meta_commands();
Commands node_pool_commands();
Commands operator_commands();
Commands operator_autopilot_commands();
Commands operator_debug_commands();
Commands operator_keyring_commands();
Commands operator_raft_commands();
Commands operator_scheduler_commands();
Commands operator_snapshot_commands();
Commands operator_sql_commands();
Commands scaling_commands();
Commands simulate_commands();
Commands system_rebalance_commands();
Commands server_commands();
Commands service_commands();
Commands stopped_commands();
Commands template_commands();
Commands tls_commands();
Commands ui_commands();
Commands var_commands();
Commands var_lock_commands();
Commands volume_commands();
Commands volume_snapshot_commands();
Commands root_keyring_commands();
Commands version_commands();

}  // namespace cli
