#include "cli/nodes/checks.h"

#include "cli/nodes/programs.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/containerd_version.h"
#include "node/api/shell_word.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

using State = Check::State;

constexpr std::uint64_t kMiB = 1U << 20U;
constexpr std::uint64_t kFreeMin = 256 * kMiB;      // less, and the journal itself is at risk
constexpr std::uint64_t kFreeEnough = 2048 * kMiB;  // less, and a few images fill it
constexpr std::int64_t kClockErrorMax = 1'000'000;  // us; ages shown would be wrong by more
constexpr std::int64_t kYearMin = 2024;             // before this was written
constexpr std::string_view kStart = "sudo systemctl start shoal, or: sudo shoal agent";

Check ok(std::string name, std::string finding) {
    return {std::move(name), State::Ok, std::move(finding), {}};
}

Check warning(std::string name, std::string finding, std::string fix) {
    return {std::move(name), State::Warning, std::move(finding), std::move(fix)};
}

Check bad(std::string name, std::string finding, std::string fix) {
    return {std::move(name), State::Failed, std::move(finding), std::move(fix)};
}

bool has_line(std::string_view text, std::string_view word) {
    const auto lines = split(text, '\n');
    return std::any_of(lines.begin(), lines.end(),
                       [&](std::string_view line) { return trimmed(line).ends_with(word); });
}

std::vector<std::string> warnings_of_kind(const Status& status, std::string_view kind) {
    std::vector<std::string> out;
    for (const auto& one : status.warning_details) {
        if (one.kind == kind) out.push_back(one.text);
    }
    return out;
}

Check silent_agent(const Patient& patient) {
    const auto& path = patient.question.agent_socket;
    const auto& facts = patient.facts;
    if (path.empty() || facts.agent.error == 0) {
        const auto& silence = patient.silence;
        return bad("agent", silence ? silence->happened : "it does not answer",
                   silence && !silence->hint.empty() ? silence->hint : std::string{kStart});
    }
    switch (facts.agent.error) {
        case EACCES:
        case EPERM: {
            const auto& group = facts.agent.group;
            const bool shared = !group.empty() && group != "root";
            return bad(
                "agent", path + ": " + facts.user + " may not use this socket",
                shared ? fmt::format("sudo usermod -aG {} {}, then log in again", group, facts.user)
                       : "sudo shoal doctor; or create the group 'shoal' (sudo groupadd shoal) and "
                         "restart the agent");
        }
        case ENOENT:
            return bad("agent", path + ": no such socket; the agent is not running",
                       std::string{kStart});
        case ECONNREFUSED:
            return bad("agent", path + ": connection refused; the agent has exited",
                       std::string{kStart});
        default:
            return bad("agent", path + ": cannot connect to the socket", std::string{kStart});
    }
}

Check agent(const Patient& patient) {
    const auto& status = patient.status;
    if (status.json.is_null()) return silent_agent(patient);
    const auto says = fmt::format("{} answers, version {}", status.node, status.version);
    if (status.state == "member") return ok("agent", says);
    if (status.state == "idle") {
        return warning("agent", says + ", in no cluster", "shoal init, or shoal join ADDR");
    }
    return warning("agent", says + ", " + status.state, "shoal status");
}

Check data_dir(const Patient& patient) {
    const auto& path = patient.question.data_dir;
    const auto& folder = patient.facts.data;
    if (folder.error == ENOENT && patient.status.json.is_null()) {
        return ok("data", path + " does not exist yet; the agent creates it");
    }
    if (folder.error != 0 || !folder.is_folder) {
        return folder.error == EACCES
                   ? warning("data",
                             path + ": " + patient.facts.user + " has no permission to read it",
                             "sudo shoal doctor")
                   : bad("data", path + " is not a directory",
                         "choose another directory with --data-dir");
    }
    if (folder.read_only) {
        return bad("data", path + " is on a read-only filesystem",
                   "sudo mount -o remount,rw, after checking the disk for errors");
    }
    if ((folder.mode & 077U) != 0) {
        return bad("data",
                   fmt::format("{} is accessible to other users (mode {:04o}) and contains secrets",
                               path, folder.mode),
                   "sudo chmod 700 " + api::shell_word(path));
    }
    const auto complaints = warnings_of_kind(patient.status, "database");
    if (!complaints.empty()) {
        return warning("data", join(complaints, "\n"),
                       "see \"A damaged database\" in docs/guides/troubleshooting.md");
    }
    return ok("data", fmt::format("{}, mode {:04o}, owned by {}", path, folder.mode, folder.owner));
}

Check clock(const Patient& patient) {
    const auto& facts = patient.facts.clock;
    const std::string fix =
        "sudo timedatectl set-ntp true, or: " + install_advice(patient.facts, "chrony");
    if (!facts.monotonic) {
        return bad("clock", "the monotonic clock was seen to run backwards",
                   "select another clock source in /sys/devices/system/clocksource/clocksource0");
    }
    if (facts.year < kYearMin) {
        return bad("clock", fmt::format("the system clock is set to the year {}", facts.year), fix);
    }
    if (!facts.known) {
        return warning("clock", "the kernel does not report whether the clock is synchronized",
                       fix);
    }
    if (!facts.synchronised) {
        return warning("clock", "not synchronized; ages and times may be wrong", fix);
    }
    if (facts.error_us > kClockErrorMax) {
        return warning("clock", fmt::format("it may be {} ms off", facts.error_us / 1000), fix);
    }
    return ok("clock", fmt::format("synchronized to within {} ms", facts.error_us / 1000));
}

// Sentences of the agent that speak of what does not arrive.
std::vector<std::string> complaints_of_net(const Status& status) {
    auto out = warnings_of_kind(status, "connection");
    for (const auto& seed : status.seeds) {
        if (!seed.error.empty()) out.push_back(seed.address + ": " + seed.error);
    }
    const auto silent = value_in(status.nodes, "unreachable");
    if (silent > 0) out.push_back(counted(silent, "node") + " cannot be reached from here");
    return out;
}

Check port(const Patient& patient) {
    const auto number = patient.question.port;
    if (patient.status.json.is_null()) {
        if (patient.facts.port_free) {
            return ok("port", fmt::format("{} is free for UDP and TCP", number));
        }
        return bad("port", fmt::format("{} is in use, and not by an agent that answers", number),
                   fmt::format("sudo ss -lntup 'sport = :{0}' shows which process uses it; --port "
                               "selects another port",
                               number));
    }
    if (const auto lost = warnings_of_kind(patient.status, "address"); !lost.empty()) {
        return bad("port", lost.front(),
                   "see \"Advertised address\" in docs/reference/configuration.md");
    }
    if (patient.status.state == "revoked" || patient.status.state == "excluded") {
        return warning("port", "not checked, because the other nodes refuse this node",
                       "shoal status");
    }
    if (!patient.status.disputes.empty()) {
        return warning("port", "not checked, because the member lists differ", "shoal status");
    }
    const auto complaints = complaints_of_net(patient.status);
    if (complaints.empty()) {
        const bool alone = value_in(patient.status.nodes, "alive") <= 1;
        return ok("port", alone ? "no other node to reach yet"
                                : "the nodes reach each other over UDP and TCP");
    }
    return warning("port", join(complaints, "\n"),
                   fmt::format("allow UDP and TCP port {} between all nodes", number));
}

Check containerd(const Patient& patient) {
    const auto& path = patient.question.containerd_socket;
    const auto& facts = patient.facts;
    const bool needed = patient.status.runtime == "containerd";
    const auto complain = [&](std::string finding, std::string fix) {
        return needed ? bad("containerd", std::move(finding), std::move(fix))
                      : warning("containerd", std::move(finding), std::move(fix));
    };
    if (facts.containerd.error == EACCES) {
        return warning("containerd", path + ": " + facts.user + " has no permission to connect",
                       "sudo shoal doctor");
    }
    if (facts.containerd.error != 0) {
        const bool installed = !facts.containerd_version.empty();
        return complain(installed ? path + ": containerd is not running" : "it is not installed",
                        installed ? "sudo systemctl enable --now containerd"
                                  : install_advice(facts, "containerd"));
    }
    const auto& version = facts.containerd_version;
    if (version.empty()) return ok("containerd", path + " answers; its version is not known");
    const auto verdict = api::judge_containerd(version);
    if (!verdict.usable) return complain(verdict.remark, install_advice(facts, "containerd"));
    if (!verdict.remark.empty()) return ok("containerd", path + ": " + verdict.remark);
    return ok("containerd", path + ", version " + version);
}

Check cgroups(const Patient& patient) {
    bool one = false;
    bool two = false;
    for (const auto line : split(patient.facts.mounts, '\n')) {
        const auto words = split(line, ' ');
        if (words.size() < 3) continue;
        one = one || words[2] == "cgroup";
        two = two || words[2] == "cgroup2";
    }
    const std::string kernel = "add systemd.unified_cgroup_hierarchy=1 to the kernel command line";
    if (!one && !two)
        return bad("cgroups", "none are mounted", "sudo mount -t cgroup2 none /sys/fs/cgroup");
    if (one && two) return ok("cgroups", "hybrid: v1 is in use, and v2 is also mounted");
    if (one) return warning("cgroups", "v1 only, which is deprecated", kernel);
    std::vector<std::string> missing;
    const auto have = split(patient.facts.controllers, ' ');
    for (const auto* wanted : {"cpu", "memory", "pids"}) {
        if (std::find(have.begin(), have.end(), wanted) == have.end()) missing.emplace_back(wanted);
    }
    if (!missing.empty()) {
        const char* effect = missing == std::vector<std::string>{"memory"}
                                 ? "memory is neither limited nor measured"
                                 : "containers cannot start";
        return warning("cgroups", "v2, without " + join(missing, ", ") + ": " + effect,
                       "add cgroup_enable=" + missing.front() +
                           " to the kernel command line (on a Raspberry Pi, in "
                           "/boot/firmware/cmdline.txt), and reboot");
    }
    return ok("cgroups", "v2");
}

Check network(const Patient& patient) {
    const auto& facts = patient.facts;
    const auto complaints = warnings_of_kind(patient.status, "container-network");
    if (!complaints.empty()) {
        return bad("network", join(complaints, "\n"),
                   facts.nft.empty() ? install_advice(facts, "nftables")
                                     : "run the agent as root, on a kernel with nf_tables");
    }
    if (facts.nft.empty()) {
        return warning("network", "nft is not installed; published ports need it",
                       install_advice(facts, "nftables"));
    }
    if (!facts.ip_forward.value_or(false)) {
        return ok("network", facts.nft + "; IP forwarding is off until a container needs it");
    }
    return ok("network", facts.nft + "; IP forwarding is enabled");
}

Check disk(const Patient& patient) {
    const auto& data = patient.facts.data;
    const auto finding = fmt::format("{} of {} free under {}", human_size(data.bytes_free),
                                     human_size(data.bytes), patient.question.data_dir);
    const std::string fix = "free space there, or give --data-dir a larger disk";
    if (data.bytes_free < kFreeMin) return bad("disk", finding, fix);
    if (data.bytes_free < kFreeEnough) return warning("disk", finding, fix);
    return ok("disk", finding);
}

Check overlay(const Patient& patient) {
    if (has_line(patient.facts.filesystems, "overlay")) {
        return ok("overlay", "the kernel has overlay filesystems");
    }
    return warning("overlay", "the kernel has no overlay filesystem loaded",
                   "sudo modprobe overlay, and add 'overlay' to /etc/modules to load it at boot");
}

// A copy is made within minutes, where there is a place for it.
Check images(const Patient& patient) {
    const auto& alone = patient.status.lone_images;
    if (alone.empty()) return ok("images", "no image that jobs need is stored on only one node");
    const auto& first = alone.front();
    const auto others = alone.size() - 1;
    return warning("images",
                   fmt::format("{} is only on {}, and jobs need it{}", first.image, first.node,
                               others == 0 ? "" : fmt::format("; {} more like it", others)),
                   "a copy is made within 5 minutes on a node with 20 % of its disk free");
}

}  // namespace

std::string_view to_string(State state) {
    switch (state) {
        case State::Ok:
            return "ok";
        case State::Warning:
            return "warning";
        case State::Failed:
            break;
    }
    return "failed";
}

std::vector<Check> checks_of(const Patient& patient) {
    std::vector<Check> out{agent(patient),      data_dir(patient), clock(patient),   port(patient),
                           containerd(patient), cgroups(patient),  network(patient), disk(patient),
                           overlay(patient),    images(patient)};
    if (const auto near = warnings_of_kind(patient.status, "state-full"); !near.empty()) {
        out.push_back(warning("limits", join(near, "\n"), "see docs/reference/limits.md"));
    }
    if (const auto low = warnings_of_kind(patient.status, "memory-short"); !low.empty()) {
        out.push_back(warning("memory", join(low, "\n"),
                              "shoal stats shows what the containers use; reserve that much"));
    }
    return out;
}

}  // namespace shoal::cli
