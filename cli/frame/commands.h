// Each file of commands defines one of these functions, and cli/run.cpp calls them all.
#pragma once

#include "cli/frame/program.h"

namespace shoal::cli {

void add_cluster_commands(Program& program);  // init, leave, reset
void add_token_commands(Program& program);
void add_member_list_commands(Program& program);  // cluster secure, cluster recover
void add_join_command(Program& program);
void add_status_command(Program& program);
void add_node_commands(Program& program);
void add_rebalance_command(Program& program);
void add_config_command(Program& program);
void add_build_command(Program& program);
void add_up_command(Program& program);
void add_down_command(Program& program);
void add_run_command(Program& program);
void add_run_service_command(Program& program);
void add_services_command(Program& program);  // ls
void add_service_commands(Program& program);
void add_ps_command(Program& program);
void add_stats_command(Program& program);
void add_inspect_command(Program& program);
void add_scale_commands(Program& program);    // scale, rm
void add_release_commands(Program& program);  // pause, resume, promote
void add_abort_command(Program& program);
void add_history_commands(Program& program);  // history, diff
void add_rollback_command(Program& program);
void add_job_commands(Program& program);
void add_explain_command(Program& program);
void add_image_commands(Program& program);
void add_pull_command(Program& program);
void add_login_commands(Program& program);        // login, logout
CLI::App& add_volume_commands(Program& program);  // Returns their group.
void add_volume_accept_command(Program& program, CLI::App& group);
void add_backup_commands(Program& program);
void add_secret_commands(Program& program);
void add_logs_command(Program& program);
void add_exec_command(Program& program);
void add_copy_command(Program& program);
void add_kv_commands(Program& program);
void add_events_command(Program& program);
void add_audit_command(Program& program);
void add_context_commands(Program& program);
void add_address_commands(Program& program);
void add_notify_commands(Program& program);
void add_route_commands(Program& program);
void add_gateway_commands(Program& program);  // gateway, cert, block, unblock
void add_ui_command(Program& program);
void add_access_commands(Program& program);
void add_isolation_commands(Program& program);
void add_doctor_command(Program& program);
void add_version_command(Program& program);
void add_completion_commands(Program& program);
void add_manual_command(Program& program);
void add_dial_stdio_command(Program& program);

}  // namespace shoal::cli
