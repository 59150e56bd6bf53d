#include "cli/run.h"

#include "cli/frame/commands.h"
#include "cli/images/restart.h"
#include "cli/install/commands.h"
#include "cli/nodes/offers.h"

#include <utility>

namespace shoal::cli {

void add_commands(Program& program) {
    add_cluster_commands(program);
    add_token_commands(program);
    add_member_list_commands(program);
    add_join_command(program);
    add_status_command(program);
    add_node_commands(program);
    add_node_add_command(program);
    add_cluster_upgrade_command(program);
    add_rebalance_command(program);
    add_offers_commands(program);
    add_config_command(program);
    add_build_command(program);
    add_up_command(program);
    add_down_command(program);
    add_run_command(program);
    add_run_service_command(program);
    add_services_command(program);
    add_service_commands(program);
    add_ps_command(program);
    add_stats_command(program);
    add_inspect_command(program);
    add_scale_commands(program);
    add_restart_command(program);
    add_release_commands(program);
    add_abort_command(program);
    add_history_commands(program);
    add_rollback_command(program);
    add_job_commands(program);
    add_explain_command(program);
    add_image_commands(program);
    add_pull_command(program);
    add_login_commands(program);
    add_volume_accept_command(program, add_volume_commands(program));
    add_backup_commands(program);
    add_secret_commands(program);
    add_logs_command(program);
    add_exec_command(program);
    add_copy_command(program);
    add_kv_commands(program);
    add_events_command(program);
    add_audit_command(program);
    add_context_commands(program);
    add_isolation_commands(program);
    add_notify_commands(program);
    add_address_commands(program);
    add_route_commands(program);
    add_gateway_commands(program);
    add_ui_command(program);
    add_access_commands(program);
    add_doctor_command(program);
    add_version_command(program);
    add_completion_commands(program);
    add_manual_command(program);
    add_dial_stdio_command(program);
}

int run(World& world, std::vector<std::string> arguments) {
    Program program{world};
    add_commands(program);
    return program.run(std::move(arguments));
}

}  // namespace shoal::cli
