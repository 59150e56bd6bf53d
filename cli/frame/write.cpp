#include "cli/frame/write.h"

#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::cli {
namespace {

std::string word_on_missing(const api::Written& receipt) {
    const auto acked = receipt.acked;
    const auto wanted = receipt.wanted;
    if (acked >= wanted) return {};
    auto missing = receipt.missing;
    if (missing.size() > api::kMissingNodesShownMax) missing.clear();
    return fmt::format("the write is stored on {} of {}{}; replication continues", acked,
                       counted(wanted, "node"),
                       missing.empty() ? "" : ", not yet on " + join(missing, ", "));
}

}  // namespace

Request write_request(const Context& context, Request request) {
    const bool has_one =
        std::any_of(request.query.begin(), request.query.end(),
                    [](const auto& parameter) { return parameter.first == "submission"; });
    if (!has_one) request.query.emplace_back("submission", context.world.draw_id());
    if (context.flags.acks) {
        request.query.emplace_back("acks", std::to_string(*context.flags.acks));
    }
    request.repeatable = true;
    return request;
}

std::string written(const api::Written& receipt) {
    const auto wanted = receipt.wanted;
    const auto acked = receipt.acked;
    return fmt::format("generation {}, stored on {}", receipt.generation,
                       acked < wanted ? fmt::format("{} of {}", acked, counted(wanted, "node"))
                                      : counted(acked, "node"));
}

void warn_of(Context& context, const std::vector<api::Written>& receipts) {
    std::set<std::string> said{""};
    for (const auto& receipt : receipts) {
        const auto word = word_on_missing(receipt);
        if (said.insert(word).second) warn(context, word);
    }
}

void warn_of_unkept(Context& context, const std::string& job,
                    const std::vector<std::string>& folders, const std::string& remedy) {
    if (folders.empty()) return;
    const bool one = folders.size() == 1;
    warn(context,
         fmt::format("{}: {} {} lost whenever a container restarts or is replaced: the "
                     "image declares {} as a volume, and nothing is mounted there; {}",
                     job, join(folders, ", "), one ? "is" : "are", one ? "it" : "them", remedy));
}

void show_written(Context& context, const Json& answer, const std::string& name,
                  const std::string& sentence) {
    const auto receipt = api::read_response<api::Written>(answer);
    print(View{answer, {name}, sentence + ": " + written(receipt) + "\n", {}}, context.flags.shape,
          context.world.out);
}

Outcome<Exit> send_write(Context& context, Request request, const std::string& name,
                         const std::string& sentence) {
    const auto answer = context.client.call(write_request(context, std::move(request)));
    if (!answer) return failed(answer.error());
    warn_of(context, {api::read_response<api::Written>(answer->body)});
    show_written(context, answer->body, name, sentence);
    return Exit::Ok;
}

}  // namespace shoal::cli
