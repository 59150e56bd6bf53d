#include "node/compose/volume_drivers.h"

#include "node/compose/left_out_keys.h"
#include "node/compose/yaml/reading.h"
#include "node/job/shares.h"

#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::string_view kDriver =
    "a volume is a local directory on a node, or a share of the type nfs, nfs4, cifs or smb3; "
    "mount other file systems on the node and use a bind mount";

}  // namespace

std::string bound_folder(const Value& declared) {
    const auto& options = at(declared, "driver_opts");
    const auto words = "," + at(options, "o").text + ",";
    const bool binds =
        words.find(",bind,") != std::string::npos || words.find(",rbind,") != std::string::npos;
    return binds ? at(options, "device").text : std::string{};
}

job::Mount as_share(job::Mount mount, const Value& declared) {
    const auto& options = at(declared, "driver_opts");
    mount.kind = job::MountKind::Share;
    mount.fs_type = at(options, "type").text;
    mount.device = at(options, "device").text;
    mount.options = at(options, "o").text;
    return mount;
}

std::string share_refusal(const Value& declared) {
    const job::Mount share = as_share({}, declared);
    const auto& type = share.fs_type;
    if (!type.starts_with("nfs") && type != "cifs" && type != "smb3") return std::string{kDriver};
    for (const auto& option : at(declared, "driver_opts").members) {
        if (option.key != "type" && option.key != "device" && option.key != "o") {
            return "a share takes only type, device and o; write mount options in o";
        }
    }
    const auto& external = at(declared, "external");
    if (is_said(external) && !external.is_truth(false)) return "a share cannot be external";
    return job::share_fault(share);
}

std::vector<Finding> judge_volumes(const Value& root, const std::vector<Path>& ignored) {
    std::vector<Finding> out;
    for (const auto& volume : at(root, "volumes").members) {
        const auto& options = at(volume.value, "driver_opts");
        if (options.members.empty() || !bound_folder(volume.value).empty()) continue;
        const Path path{"volumes", volume.key, "driver_opts"};
        const auto& driver = at(volume.value, "driver").text;
        const bool is_local = driver.empty() || driver == "local" || driver == "default";
        if (is_local && options.members.size() == 1 && options.members.front().key == "size") {
            out.push_back(
                {path, options.mark, Treatment::Harmless, "shoal does not limit its size"});
        } else if (auto why = share_refusal(volume.value); !why.empty()) {
            out.push_back({path, options.mark, Treatment::Refused, std::move(why)});
        } else if (auto finding = left_out_as_before(path, options.mark, ignored)) {
            out.push_back(std::move(*finding));
        }
    }
    return out;
}

}  // namespace shoal::compose
