// `shoal node forget NAME`: gives up a node that will not come back.
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/frame/context.h"
#include "cli/frame/write.h"
#include "cli/nodes/node.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

// The standby that takes over; null if there is none.
const api::VolumeCopy* newest_standby(const Volume& volume) {
    const api::VolumeCopy* out = nullptr;
    for (const auto& copy : volume.standbys) {
        if (!copy.usable || is_left_out_of_standbys(volume)) continue;
        if (out == nullptr || copy.age_s.value_or(0) < out->age_s.value_or(0)) out = &copy;
    }
    return out;
}

std::string fate_of_volume(const Volume& volume) {
    const api::VolumeCopy* copy = newest_standby(volume);
    auto out = fmt::format("volume {} has no standby, so its data would be lost", volume.name);
    if (copy != nullptr) {
        out = fmt::format("volume {} continues from the copy on {}, which is {} old", volume.name,
                          copy->node, copy_age(copy->age_s));
    }
    const auto& backup = or_empty(volume.backup);
    if (!backup.age_s) return out;
    if (copy != nullptr && copy->age_s.value_or(0) <= backup.age_s.value_or(0)) return out;
    return out + fmt::format("; its backup is {} old: shoal backup restore {}",
                             copy_age(backup.age_s), volume.name);
}

// A failure to list them is left to the request itself.
void warn_of_lost_volumes(Context& context, const std::string& wanted, const std::string& node) {
    for (const auto& volume : main_volume_rows(context, wanted).value_or(std::vector<Volume>{})) {
        if (is_on_node(volume, node) && !is_on_present_node(volume) && volume.used) {
            warn(context, fate_of_volume(volume));
        }
    }
}

struct ForgetArguments {
    std::string name{};
    bool abandon_volumes = false;
};

Outcome<Exit> forget(Context& context, const ForgetArguments& arguments) {
    const auto& name = arguments.name;
    auto request =
        request_for(api::kForgetNode, {.wanted = "forget node '" + name + "'",
                                       .name = name,
                                       .query = {.abandon_volumes = arguments.abandon_volumes}});
    warn_of_lost_volumes(context, request.wanted, name);
    const auto sure = confirm(
        context, request.wanted,
        "its replicas are rescheduled immediately, and its volumes are treated as lost: a standby "
        "takes over where there is one, and a volume without any copy starts empty, except that "
        "replicas wait for a host directory or an external volume until you provide it again; to "
        "return, the node needs a new join token");
    if (!sure) return failed(sure.error());
    return send_write(context, std::move(request), name,
                      fmt::format("node '{}' forgotten", printable(name)));
}

}  // namespace

void add_forget_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<ForgetArguments>();
    auto command = program.command(
        group, "forget",
        "forget a node that is permanently down, and everything that it had published",
        [arguments](Context& context) { return forget(context, *arguments); },
        {.acks = true, .objects = Objects::Nodes});
    command.add_option("NAME", arguments->name, "node name, ID or ID prefix").required();
    command.add_flag("--abandon-volumes", arguments->abandon_volumes,
                     "forget it even if it has the only copy of a volume");
}

}  // namespace shoal::cli
