#include "cli/nodes/offers.h"

#include "cli/client/older_agent.h"
#include "cli/frame/write.h"
#include "cli/text/files.h"
#include "cli/text/human.h"
#include "cli/text/place_in_file.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct OfferArguments {
    std::string cpus{};
    std::string memory{};
    std::string node{};
    std::string file{};
};

Outcome<View> offer_list(Context& context, const OfferArguments& arguments) {
    Request request{.wanted = "list the offers", .path = "/v1/offers"};
    if (!arguments.cpus.empty()) request.query.emplace_back("cpus", arguments.cpus);
    if (!arguments.memory.empty()) request.query.emplace_back("memory", arguments.memory);
    const auto answer = context.client.call(request);
    if (!answer) return failed(naming_older_agent(answer.error()));
    Table table{{"NODE", "ZONE", "CPUS", "MEMORY", "LABELS"}};
    for (const auto& offer : answer->body) {
        const Json& labels = member(offer, "labels");
        std::vector<std::string> pairs;
        for (const auto& label : labels.items()) {
            pairs.push_back(
                fmt::format("{}={}", label.key(), text_at(labels, label.key().c_str())));
        }
        table.row({{text_at(offer, "node")},
                   {text_at(offer, "zone")},
                   {human_cpus(number_at(member(offer, "free"), "cpus"))},
                   {human_size(count_at(member(offer, "free"), "memory"))},
                   {join(pairs, ",")}});
    }
    return View{answer->body, texts_of(answer->body, "node"), context.printed(table), {}};
}

Outcome<Exit> run_offer_accept(Context& context, const OfferArguments& arguments) {
    const auto wanted = "accept the offer of '" + arguments.node + "'";
    if (!arguments.cpus.empty() || !arguments.memory.empty()) {
        return failed({Exit::Usage, wanted, "--cpus and --memory apply only to the list",
                       R"(set "cpus" and "memory" in the job)"});
    }
    const bool is_piped = arguments.file == "-";
    const auto read = is_piped ? read_all(context.world.in) : read_file(arguments.file);
    if (!read) return failed({Exit::Failed, wanted, read.error().detail, {}});
    const auto text = api::plain_text(*read);
    auto task = parse_json(text);
    if (!task) {
        const auto why = json_syntax_error(is_piped ? "standard input" : arguments.file, text);
        return failed({Exit::Failed, wanted, why, "see docs/guides/offers.md"});
    }
    const auto done =
        write(context, {.wanted = wanted,
                        .method = "POST",
                        .path = "/v1/offers/" + url_escaped(arguments.node) + "/accept",
                        .body = std::move(task)});
    if (!done) return failed(naming_older_agent(done.error()));
    const auto name = text_at(*done, "name");
    show_written(context, *done, name,
                 printable(fmt::format("job '{}' placed on {}", name, text_at(*done, "node"))));
    return Exit::Ok;
}

}  // namespace

void add_offers_commands(Program& program) {
    auto arguments = std::make_shared<OfferArguments>();
    const Query query = [arguments](Context& context) { return offer_list(context, *arguments); };
    auto list = program.command(
        program.root(), "offers", "list the nodes that have room for a task",
        [query](Context& context) { return show(context, query); }, {.watch = true});
    list.add_option("--cpus", arguments->cpus, "free CPUs that a node must have (default 0.05)")
        .type_name("N");
    list.add_option("--memory", arguments->memory,
                    "free memory that a node must have (default 64MiB)")
        .type_name("SIZE");
    auto accept = program.command(
        list.app(), "accept", "run a job with one replica on a node, or fail if the node declines",
        [arguments](Context& context) { return run_offer_accept(context, *arguments); });
    accept.add_option("NODE", arguments->node, "node name, ID or ID prefix").required();
    accept.add_option("FILE", arguments->file, "JSON file with the job, or '-' for standard input")
        .required();
}

}  // namespace shoal::cli
