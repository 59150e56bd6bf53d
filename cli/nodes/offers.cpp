// `shoal offers` and `shoal offers accept`.
#include "node/api/endpoints/offers.h"

#include "cli/frame/commands.h"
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
    api::OfferQuery query;
    if (!arguments.cpus.empty()) query.cpus = arguments.cpus;
    if (!arguments.memory.empty()) query.memory = arguments.memory;
    const auto answer =
        context.client.call(api::kListOffers, {.wanted = "list the offers", .query = query});
    if (!answer) return failed(answer.error());
    Table table{{"NODE", "ZONE", "CPUS", "MEMORY", "LABELS"}};
    for (const auto& offer : *answer) {
        std::vector<std::string> pairs;
        pairs.reserve(offer.labels.size());
        for (const auto& [key, value] : offer.labels) {
            pairs.push_back(fmt::format("{}={}", key, value));
        }
        table.row({{offer.node},
                   {offer.zone},
                   {human_cpus(offer.free.cpus)},
                   {human_size(offer.free.memory)},
                   {join(pairs, ",")}});
    }
    return View{json_of(*answer), column(*answer, &api::Offer::node), context.printed(table), {}};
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
    auto request = write_request(context, request_for(api::kAcceptOffer, {wanted, arguments.node}));
    request.body = std::move(task);  // The agent refuses JSON that is not an object.
    const auto done = response_of(api::kAcceptOffer, context.client.call(request));
    if (!done) return failed(done.error());
    warn_of(context, {done->written});
    show_written(context, done->json, done->name,
                 printable(fmt::format("job '{}' placed on {}", done->name, done->node)));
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
