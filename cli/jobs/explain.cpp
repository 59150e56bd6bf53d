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

#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::size_t kTroublesMax = 3;

// The explanation with the troubles of this slot alone, and how the slot stands.
Json about_slot(Json explanation, const Json& slot) {
    Json pending = Json::array();
    for (const auto& one : items_at(explanation, "pending")) {
        if (count_at(one, "index") == count_at(slot, "index")) pending.push_back(one);
    }
    explanation["pending"] = std::move(pending);
    explanation["slot"] = slot;
    return explanation;
}

// Why a replica does not run that has a place: how it ended, and what it wrote before.
std::string trouble_of(Context& context, const std::string& job, const Json& slot) {
    const auto state = text_at(slot, "state");
    const bool waits = state == "starting" && !text_at(slot, "detail").empty();
    if (state != "failed" && state != "backoff" && state != "unhealthy" && !waits) return {};
    const auto said = last_words(context, job, slot);
    return fmt::format("{} {} on {}: {}{}\n", printable(slot_name(job, slot)), state,
                       printable(text_at(slot, "node")), printable(text_at(slot, "detail")),
                       said.empty() ? "" : "; last output:" + said);
}

// For a replica whose image is on its way: how far it is, and from which node or registry it comes.
std::string progress_of(const Context& context, const std::string& job, const Json& slot) {
    if (text_at(slot, "state") != "pulling") return {};
    return fmt::format("{} pulling on {} for {}: {}\n", printable(slot_name(job, slot)),
                       printable(text_at(slot, "node")),
                       age_of(text_at(slot, "since"), context.world.wall()),
                       printable(text_at(slot, "detail")));
}

// What is wrong with the first replicas that have a place and do not run yet, and with the first
// that are not well.
std::string troubles_of(Context& context, const Json& explanation) {
    const bool well = count_at(explanation, "healthy") >= count_at(explanation, "wanted");
    if (well || !context.talkative()) return {};
    const auto name = text_at(explanation, "name");
    const auto job = context.client.call({.wanted = "inspect " + name, .path = job_path(name)});
    if (!job) return {};
    std::string out;
    std::size_t coming = 0;
    std::size_t told = 0;
    for (const auto& slot : items_at(job->body, "slots")) {
        const auto progress = progress_of(context, name, slot);
        if (!progress.empty() && ++coming <= kTroublesMax) out += progress;
        const auto trouble = trouble_of(context, name, slot);
        out += trouble;
        if (!trouble.empty() && ++told == kTroublesMax) break;
    }
    return out;
}

Outcome<View> explain_view(Context& context, const std::string& word) {
    const auto subject = replica_word(word);
    Json slot;
    if (subject.is_one()) {
        auto found = find_replica(context, subject, "explain " + word);
        if (!found) return failed(found.error());
        slot = std::move(*found);
    }
    auto answer = ask_of_job(context, subject.job,
                             [&](const std::string& job) { return explanation(context, job); });
    if (!answer) return failed(answer.error());
    if (!subject.is_one()) {
        return View{*answer,
                    {text_at(*answer, "name")},
                    troubles_of(context, *answer) + explained(context, *answer),
                    {}};
    }
    auto told = about_slot(std::move(*answer), slot);
    const auto trouble =
        context.talkative() ? trouble_of(context, text_at(slot, "job"), slot) : std::string{};
    std::vector<Json> slots;  // Braces would take the slot for a list of slots.
    slots.push_back(std::move(slot));
    auto text = replica_table(context, slots) + "\n" + trouble + explained(context, told);
    return View{std::move(told), names_of(slots), std::move(text), {}};
}

}  // namespace

Outcome<Json> explanation(Context& context, const std::string& job) {
    const Request request{.wanted = "explain job '" + job + "'",
                          .path = job_path(job) + "/explain"};
    auto here = context.client.call(request);
    if (!here) return failed(here.error());
    const auto coordinator = text_at(here->body, "coordinator");
    if (!context.flags.node.empty() || coordinator.empty()) return std::move(here->body);
    // Only the coordinator has asked everybody; what others heard may have gaps.
    const auto status = context.client.call({.wanted = request.wanted, .path = "/v1/status"});
    if (status && text_at(status->body, "node") == coordinator) return std::move(here->body);
    auto there = context.client.call_at(coordinator, request);
    return there ? std::move(there->body) : std::move(here->body);
}

std::vector<std::string> pending_sentences(const Json& explanation) {
    std::vector<std::string> out;
    for (const auto& slot : items_at(explanation, "pending")) {
        const auto owner = text_at(slot, "of");
        const auto which =
            owner.empty() ? fmt::format("replica {}", count_at(slot, "index")) : "on " + owner;
        out.push_back(which + ": " + text_at(slot, "sentence"));
    }
    return out;
}

std::string explained(const Context& context, const Json& explanation) {
    const auto healthy = count_at(explanation, "healthy");
    const auto wanted = count_at(explanation, "wanted");
    const auto coordinator = text_at(explanation, "coordinator");
    std::string text =
        fmt::format("{}: {} of {} healthy, coordinated by {}\n",
                    printable(text_at(explanation, "name")), healthy, counted(wanted, "replica"),
                    coordinator.empty() ? "nobody" : printable(coordinator));
    if (const auto release = text_at(member(explanation, "release"), "summary"); !release.empty()) {
        text += printable(release) + "\n";
    }
    for (const auto& sentence : pending_sentences(explanation)) {
        text += printable(sentence) + "\n";
    }
    if (const auto remark = text_at(explanation, "remark"); !remark.empty()) {
        text += printable(remark) + "\n";
    }
    const auto& nodes = items_at(explanation, "nodes");
    if (nodes.empty()) return text + "no node has been asked yet\n";
    Table table{{"NODE", "BIDS", "PRICE", "HEARD", "REASONS"}};
    table.wrap_last_column(context.width());
    for (const auto& node : nodes) {
        const bool bids = is_set(node, "bids");
        const auto age =
            std::chrono::milliseconds{static_cast<std::int64_t>(number_at(node, "age_s") * 1000)};
        table.row({{text_at(node, "node")},
                   {bids ? "yes" : "no", bids ? Tone::Good : Tone::Warning},
                   {bids ? fmt::format("{:.6g}", number_at(node, "price")) : "-"},
                   {short_age(age) + " ago"},
                   {join(texts_at(node, "reasons"), "\n")}});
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
