// The one executable: daemon and command line.
#include "cli/agent_command.h"
#include "cli/frame/program.h"
#include "cli/run.h"
#include "node/containerd/mounts/share_child.h"
#include "node/volumes/copier/copier.h"

#include <fcntl.h>
#include <initializer_list>
#include <unistd.h>

namespace {

// The next descriptor would get the number of a closed stream, and gRPC opens one before main().
// With the opposite access mode, a use of the stream still fails.
[[gnu::constructor(101)]] void reserve_closed_streams() {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (::fcntl(stream, F_GETFD) != -1) continue;
        (void)::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
    }
}

}  // namespace

int main(int count, char** words) {
    if (count == 2 && words[1] == shoal::host::ctrd::kShareSubcommand) {
        return shoal::host::ctrd::share_child_main();
    }
    namespace copier = shoal::host::copier;
    if (count == 2 && words[1] == copier::kSubcommand) copier::child_main();
    auto world = shoal::cli::real_world();
    shoal::cli::Program program{world};
    shoal::cli::add_agent_command(program);
    shoal::cli::add_commands(program);
    return program.run({words + (count > 0 ? 1 : 0), words + count});
}
