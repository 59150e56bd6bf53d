#include "cli/run.h"

#include "cli/frame/commands.h"

#include <utility>

namespace shoal::cli {

void add_commands(Program& program) {
#define SHOAL_CALL(add) add(program);
    SHOAL_COMMANDS(SHOAL_CALL)
#undef SHOAL_CALL
}

int run(World& world, std::vector<std::string> arguments) {
    Program program{world};
    add_commands(program);
    return program.run(std::move(arguments));
}

}  // namespace shoal::cli
