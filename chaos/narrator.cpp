#include "chaos/narrator.h"

#include "node/base/overloaded.h"
#include "placement/model/copy_records.h"

#include <array>
#include <cstdio>
#include <string>

namespace shoal::chaos {
namespace {

std::string name(const placement::ContainerId& id) {
    return to_string(id.slot) + " epoch " + std::to_string(id.epoch);
}

std::string tell(const agent::Input& input) {
    return std::visit(
        Overloaded{
            [](const agent::Start&) { return std::string{"starts"}; },
            [](const agent::Leave&) { return std::string{"is told to leave"}; },
            [](const agent::PrepareShutdown&) { return std::string{"prepares to shut down"}; },
            [](const agent::PersistFailed& e) {
                return "journal refuses batch " + std::to_string(e.token);
            },
            [](const agent::RuntimeListed& e) {
                std::string out = "runtime lists";
                for (const auto& report : e.containers) {
                    out += " " + name(report.id) + ";";
                }
                return out;
            },
            [](const agent::RuntimeTroubled& e) {
                return "runtime: " + (e.why.empty() ? std::string{"well again"} : e.why);
            },
            [](const agent::SetVolume& e) {
                const auto volume = to_string(e.volume);
                return e.folder.empty() ? "removes volume " + volume
                                        : e.folder + " is volume " + volume;
            },
            [](const agent::RuntimeReported& e) {
                using placement::ContainerState;
                return "runtime: " + name(e.report.id) +
                       (e.report.state == ContainerState::Running   ? " runs"
                        : e.report.state == ContainerState::Pulling ? " waits for its image"
                                                                    : " ended");
            },
            [](const agent::CheckReported& e) {
                return e.report.outcome == placement::CheckOutcome::Failed
                           ? "check of " + name(e.report.id) + " fails"
                           : std::string{};
            },
            [](const agent::CopyRequest& e) {
                constexpr std::array kActions{"move",   "cancel",   "sync",    "use",
                                              "remove", "register", "distrust"};
                return std::string{"is asked to "} +
                       kActions.at(static_cast<std::size_t>(e.action)) + " " +
                       (e.copy == 0 ? placement::show_volumes(e.volumes)
                                    : placement::show_copy_id(e.copy));
            },
            [](const agent::ClientJob& e) {
                return "accepts job " + e.spec.name + " x" + std::to_string(e.spec.replicas);
            },
            [](const agent::ClientRelease& e) { return "accepts a release of " + e.project; },
            [](const agent::ClientWrite& e) {
                return e.body ? std::string{} : "accepts the end of " + e.key;
            },
            [](const auto&) { return std::string{}; },
        },
        input);
}

std::string tell(const agent::Effect& effect) {
    return std::visit(
        Overloaded{
            [](const agent::StartContainer& e) { return "  start " + name(e.id); },
            [](const agent::StopContainer& e) {
                return "  stop " + name(e.id) + ": " + std::string{to_string(e.reason)};
            },
            [](const agent::MemberChanged& e) {
                return "  sees " + to_short(e.node) + " " + std::string{to_string(e.after)} +
                       ", incarnation " + std::to_string(e.incarnation);
            },
            [](const agent::SlotDecided& e) {
                return "  decides " + to_string(e.slot) + ": " + e.sentence;
            },
            [](const trust::ListChanged&) { return std::string{"  has a new member list"}; },
            [](const trust::Done& e) { return e.error ? "  refuses: " + e.why : std::string{}; },
            [](const agent::CopyResponse& e) { return e.message.empty() ? "" : "  " + e.message; },
            [](const agent::MustStop&) { return std::string{"  must stop"}; },
            [](const store::Notice& e) {
                return "  notices of " + to_short(e.node) + ": " + e.detail;
            },
            [](const auto&) { return std::string{}; },
        },
        effect);
}

std::string tell_copy_fact(const agent::FactChanged& e) {
    const auto text = "  publishes " + e.key;
    if (!e.value) return text + ": removed";
    if (const auto group = placement::decode_group(e.value->view())) {
        constexpr std::array kPhases{"open", "sealed", "transferred", "replaced", "ended"};
        return text + ": " + kPhases.at(static_cast<std::size_t>(group->phase)) + ", round " +
               std::to_string(group->round) + " of " +
               placement::show_volumes(ids_of(group->volumes));
    }
    const auto copy = placement::decode_copy(e.value->view());
    if (!copy) return {};
    constexpr std::array kStates{"standby", "kept", "setting aside", "installing", "deleting"};
    return text + ": " + kStates.at(static_cast<std::size_t>(copy->state)) + ", round " +
           std::to_string(copy->round) + " of " + placement::show_copy_id(copy->history) + " " +
           copy->takeover_obstacle;
}

}  // namespace

void narrate(Instant now, const Machine& machine, const std::string& line) {
    if (line.empty()) return;
    std::printf("%10.6f %s %s\n", static_cast<double>(now.time_since_epoch().count()) / 1e6,
                machine.facts.name.c_str(), line.c_str());
}

void narrate(Instant now, const Machine& machine, const agent::Input& input,
             const agent::Effects& effects) {
    narrate(now, machine, tell(input));
    for (const auto& effect : effects) {
        narrate(now, machine, tell(effect));
        const auto* fact = std::get_if<agent::FactChanged>(&effect);
        if (fact != nullptr && fact->origin == machine.id && placement::is_copy_fact(fact->key)) {
            narrate(now, machine, tell_copy_fact(*fact));
        }
    }
}

}  // namespace shoal::chaos
