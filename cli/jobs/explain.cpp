// `shoal explain NAME[.N|@NODE]`: each node's price or reasons, and the sentence for each slot that
// waits.
#include "cli/jobs/explain.h"

#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/last_words.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/replicas.h"
#include "cli/jobs/settling.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::size_t kTroublesMax = 3;

std::string age_in_words(double seconds) {
    return short_age(std::chrono::milliseconds{static_cast<std::int64_t>(seconds * 1000)});
}

// The explanation with the troubles of this slot alone, and how the slot stands.
Explanation about_slot(Explanation explanation, const Replica& slot) {
    auto pending = read_list<Received<api::Pending>>(items_at(explanation.json, "pending"));
    std::erase_if(pending, [&](const api::Pending& one) { return one.index != slot.index; });
    explanation.json["pending"] = json_of(pending);
    explanation.json["slot"] = slot.json;
    return Explanation(std::move(explanation.json));
}

// Why a replica does not run that has a place: how it ended, and what it wrote before.
std::string trouble_of(Context& context, const std::string& job, const api::Slot& slot) {
    const bool waits = (slot.state == "starting" && !slot.detail.empty()) ||
                       (slot.state == "draining" && slot.detail.code.cause == Cause::Preempted);
    if (slot.state != "failed" && slot.state != "backoff" && slot.state != "unhealthy" && !waits)
        return {};
    const auto said = last_words(context, job, slot);
    return fmt::format("{} {} on {}: {}{}\n", printable(slot_name(job, slot)), slot.state,
                       printable(slot.node), printable(slot.detail.text),
                       said.empty() ? "" : "; last output:" + said);
}

// For a replica whose image is on its way: how far it is, and from which node or registry it comes.
std::string progress_of(const Context& context, const std::string& job, const api::Slot& slot) {
    if (slot.state != "pulling") return {};
    return fmt::format("{} pulling on {} for {}: {}\n", printable(slot_name(job, slot)),
                       printable(slot.node), age_of(slot.since, context.world.wall()),
                       printable(slot.detail.text));
}

// What is wrong with the first replicas that have a place and do not run yet, and with the first
// that are not well.
std::string troubles_of(Context& context, const api::Explanation& explanation) {
    const bool well = explanation.healthy >= explanation.wanted;
    if (well || !context.talkative()) return {};
    const auto job = fetch_job(context.client, explanation.name, "inspect " + explanation.name);
    if (!job) return {};
    std::string out;
    std::size_t coming = 0;
    std::size_t told = 0;
    for (const auto& slot : job->slots) {
        const auto progress = progress_of(context, explanation.name, slot);
        if (!progress.empty() && ++coming <= kTroublesMax) out += progress;
        const auto trouble = trouble_of(context, explanation.name, slot);
        out += trouble;
        if (!trouble.empty() && ++told == kTroublesMax) break;
    }
    return out;
}

// "priority 10, class batch, queued for 2m"; empty for an ordinary service that is not queued.
std::string rank_line(const api::Explanation& explanation) {
    const auto& [priority, work] = explanation.rank;
    if (priority == 0 && (work.empty() || work == "service") && !explanation.queued_s) return {};
    auto out = fmt::format("priority {}, class {}", priority, printable(work));
    if (explanation.queued_s) out += ", queued for " + age_in_words(*explanation.queued_s);
    return out + "\n";
}

Outcome<View> explain_view(Context& context, const std::string& word) {
    const auto subject = replica_or_pod(context, word);
    Replica slot;
    if (subject.is_one()) {
        auto found = find_replica(context, subject, "explain " + word);
        if (!found) return failed(found.error());
        slot = std::move(*found);
    }
    auto answer = ask_of_job(context, subject.job,
                             [&](const std::string& job) { return explanation(context, job); });
    if (!answer) return failed(answer.error());
    if (!subject.is_one()) {
        return View{answer->json,
                    {answer->name},
                    troubles_of(context, *answer) + explained(context, *answer),
                    {}};
    }
    auto told = about_slot(std::move(*answer), slot);
    const auto trouble = context.talkative() ? trouble_of(context, slot.job, slot) : std::string{};
    const std::vector<Replica> slots{slot};
    auto text = replica_table(context, slots) + "\n" + trouble + explained(context, told);
    return View{std::move(told.json), names_of(slots), std::move(text), {}};
}

}  // namespace

Outcome<Explanation> explanation(Context& context, const std::string& job) {
    const auto wanted = "explain job '" + job + "'";
    auto here = context.client.call(api::kExplainJob, {wanted, job});
    if (!here) return failed(here.error());
    if (!context.flags.node.empty() || here->coordinator.empty()) return here;
    // Only the coordinator has asked everybody; what others heard may have gaps.
    const auto status = fetch_status(context.client, wanted);
    if (status && status->node == here->coordinator) return here;
    auto there = context.client.call_at(here->coordinator, api::kExplainJob, {wanted, job});
    return there ? there : here;
}

std::vector<std::string> pending_sentences(const api::Explanation& explanation) {
    std::vector<std::string> out;
    std::map<std::string, std::size_t> counts;
    for (const auto& slot : explanation.pending) {
        ++counts[slot.sentence.text];
    }
    for (const auto& slot : explanation.pending) {
        const auto count = std::exchange(counts[slot.sentence.text], 0);
        if (count == 0) continue;
        const auto& owner = slot.of;
        auto which = owner.empty() ? fmt::format("replica {}", slot.index) : "on " + owner;
        if (count > 1) which += fmt::format(" and {} more", count - 1);
        out.push_back(which + ": " + slot.sentence.text);
    }
    return out;
}

std::string explained(const Context& context, const api::Explanation& explanation) {
    std::string text = fmt::format(
        "{}: {} of {} healthy, coordinated by {}\n", printable(explanation.name),
        explanation.healthy, counted(explanation.wanted, "replica"),
        explanation.coordinator.empty() ? "nobody" : printable(explanation.coordinator));
    text += rank_line(explanation);
    if (const auto& release = or_empty(explanation.release).summary.text; !release.empty()) {
        text += printable(release) + "\n";
    }
    for (const auto& sentence : pending_sentences(explanation)) {
        text += printable(sentence) + "\n";
    }
    if (const auto remark = explanation.remark; !remark.empty()) {
        text += printable(remark) + "\n";
    }
    if (explanation.nodes.empty()) return text + "no node has been asked yet\n";
    Table table{{"NODE", "BIDS", "PRICE", "HEARD", "REASONS"}};
    table.wrap_last_column(context.width());
    for (const auto& node : explanation.nodes) {
        const bool bids = node.bids;
        table.row({{node.node},
                   {bids ? "yes" : "no", bids ? Tone::Good : Tone::Warning},
                   {bids ? fmt::format("{:.6g}", static_cast<double>(node.price)) : "-"},
                   {age_in_words(node.age_s) + " ago"},
                   {join(node.reasons, "\n")}});
    }
    return text + "\n" + context.printed(table);
}

void add_explain_command(Program& program) {
    auto job = std::make_shared<std::string>();
    auto command = program.command(
        program.root(), "explain",
        "explain why a job's replicas run where they do, or why they are not running",
        [job](Context& context) {
            return show(context, [&](Context& c) { return explain_view(c, *job); });
        },
        {.watch = true, .objects = Objects::Jobs});
    command.add_option("NAME[.N]", *job, "job, or one of its replicas").required();
}

}  // namespace shoal::cli
