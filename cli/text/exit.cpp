#include "cli/text/exit.h"

namespace shoal::cli {

Exit exit_of(std::string_view api_code) {
    if (api_code == "conflict") return Exit::Conflict;
    if (api_code == "no-place") return Exit::NotPlaced;
    if (api_code == "unavailable") return Exit::Unreachable;
    if (api_code == "timeout") return Exit::TimedOut;
    if (api_code == "not-started") return Exit::NotStarted;
    if (api_code == "no-program") return Exit::NoProgram;
    return Exit::Failed;
}

}  // namespace shoal::cli
