// `shoal version`: of this program and of the agent that answers. Without an agent: exit 7, so that
// a script can wait for one.
#include "node/base/version.h"

#include "cli/frame/commands.h"
#include "cli/text/text.h"
#include "node/api/endpoints/status.h"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

std::string agent_line(const api::AgentVersion& agent) {
    return fmt::format("agent  {}, protocol {} to {}\n", printable(agent.version), agent.proto_min,
                       agent.proto_max);
}

Outcome<Exit> version(Context& context) {
    const auto agent = context.client.call(api::kShowVersion, {"get the agent's version"});
    const Json own = {{"version", build_version()}};
    View view{{{"shoal", own}, {"agent", agent ? agent->json : Json{}}},
              {build_version()},
              fmt::format("shoal  {}\n", build_version()),
              {}};
    if (agent) view.text += agent_line(*agent);
    print(view, context.flags.shape, context.world.out);
    if (!agent) return failed(agent.error());
    return Exit::Ok;
}

}  // namespace

void add_version_command(Program& program) {
    program.command(program.root(), "version", "show the versions of this program and of the agent",
                    version);
}

}  // namespace shoal::cli
