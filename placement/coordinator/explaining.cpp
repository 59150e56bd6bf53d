// What the coordinator says of a job: which replicas are missing, and why each node did not take
// them.
#include "placement/coordinator/coordinator.h"
#include "placement/rules/slots.h"

#include <map>
#include <string_view>
#include <utility>

namespace shoal::placement {
namespace {

// The longest sentence about a job; it is kept for each job and shown to people.
constexpr std::size_t kSentenceKept = 4000;

}  // namespace

void Coordinator::say_missing(const job::Spec& spec, Job& job, std::string text,
                              Effects& out) const {
    if (text == job.sentence) return;
    job.sentence = text;
    out.push_back(SlotDecided{{spec.name, 0}, SlotDecided::What::Pending, {}, std::move(text)});
}

// Says why each node did not take the missing replicas. `changes`: they are to replace others,
// which go on serving meanwhile.
void Coordinator::explain_missing(const job::Spec& spec, Job& job, std::size_t missing,
                                  bool changes, Effects& out) {
    const auto all = wanted_slots(view_, spec).size();
    std::string text = std::to_string(missing) + " of " + std::to_string(all) +
                       (changes ? " not changed yet: " : " not placed: ");
    std::size_t told = 0;
    for (const auto& [node, verdict] : job.verdicts) {
        if (verdict.bids) continue;
        if (told == 8) {
            text += "; and others";
            break;
        }
        if (told++ > 0) text += "; ";
        text += view_.name_of(node) + " ";
        for (std::size_t i = 0; i < verdict.reasons.size(); ++i) {
            if (i > 0) text += ", ";
            text += verdict.reasons[i].detail;
        }
    }
    if (told == 0)
        text += job.verdicts.empty() ? "no node is available" : "all eligible nodes are full";
    const auto victim = view_.preempted.lower_bound({spec.name, 0});
    if (!changes && victim != view_.preempted.end() && victim->first.job == spec.name)
        text += "; " + to_string(victim->first) + " was " + victim->second.detail;
    (changes ? job.not_changed : job.not_placed) = std::move(text);
    say_missing(spec, job, all_that_lacks(spec, job), out);
}

std::string Coordinator::all_that_lacks(const job::Spec& spec, const Job& job) const {
    std::string text;
    const auto add = [&](const std::string& more) {
        if (!more.empty()) text += (text.empty() ? "" : "; ") + more;
    };
    add(job.not_placed);
    if (!job.waiting.empty() && text.empty()) {
        text = std::to_string(job.waiting.size()) + " of " +
               std::to_string(wanted_slots(view_, spec).size()) + " not placed: ";
        text += who_waits(spec, job);
    } else {
        add(who_waits(spec, job));
    }
    add(job.not_changed);
    for (const auto& [index, why] : job.staying) {
        if (text.size() > kSentenceKept) break;
        add(shown(view_, spec, index) + why);
    }
    return text;
}

std::vector<Verdict> Coordinator::verdicts(const std::string& job) const {
    std::vector<Verdict> out;
    const Job* found = jobs_.find(job);
    if (found == nullptr) return out;
    for (const auto& [node, verdict] : found->verdicts) {
        out.push_back(verdict);
    }
    return out;
}

std::string Coordinator::sentence(const std::string& job) const {
    const Job* found = jobs_.find(job);
    return found == nullptr ? "" : found->sentence;
}

// Replicas that wait for the same thing are named together.
std::string Coordinator::who_waits(const job::Spec& spec, const Job& job) const {
    std::map<std::string_view, std::vector<std::uint32_t>> by_reason;
    for (const auto& [index, why] : job.waiting) {
        by_reason[why].push_back(index);
    }
    std::string text;
    for (const auto& [index, why] : job.waiting) {
        const auto& all = by_reason[why];
        if (all.front() != index) continue;
        if (!text.empty()) text += "; ";
        if (text.size() > kSentenceKept) return text + "and others";
        text += shown(view_, spec, index);
        if (all.size() > 2) text += " and " + std::to_string(all.size() - 1) + " others";
        if (all.size() == 2) text += " and " + shown(view_, spec, all.back());
        text += (all.size() == 1 ? " waits for " : " wait for ") + why;
    }
    return text;
}

// No bids are needed at the moment. If replicas wait for something or stay where they should not
// be, the first coordinator says so.
void Coordinator::tell_waiting(const std::string& name, const job::Spec& spec, Job& job,
                               Effects& out) {
    std::string text;
    const bool any = !job.waiting.empty() || !job.staying.empty();
    if (any) job.rank.refresh(view_, name);
    if (any && job.rank.is_first()) text = all_that_lacks(spec, job);
    if (text == job.sentence) return;
    job.sentence = text;
    const auto what = text.empty() ? SlotDecided::What::Satisfied : SlotDecided::What::Pending;
    out.push_back(SlotDecided{{name, 0}, what, {}, std::move(text)});
}

}  // namespace shoal::placement
