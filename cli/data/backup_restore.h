// `shoal backup restore`, of a volume or of a whole cluster.
#pragma once

#include "cli/data/backup_task.h"

namespace shoal::cli {

Outcome<Exit> run_backup_restore(Context& context, BackupArguments arguments);

}  // namespace shoal::cli
