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

std::string word_on_missing(const Json& answer) {
    const auto acked = count_at(answer, "acked");
    const auto wanted = count_at(answer, "wanted");
    if (acked >= wanted) return {};
    auto missing = texts_at(answer, "missing");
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

std::string written(const Json& answer) {
    const auto wanted = count_at(answer, "wanted");
    const auto acked = count_at(answer, "acked");
    return fmt::format("generation {}, stored on {}", count_at(answer, "generation"),
                       acked < wanted ? fmt::format("{} of {}", acked, counted(wanted, "node"))
                                      : counted(acked, "node"));
}

Outcome<Json> send(Context& context, Request request) {
    auto answer = context.client.call(write_request(context, std::move(request)));
    if (!answer) return failed(answer.error());
    return std::move(answer->body);
}

void warn_of(Context& context, const std::vector<Json>& answers) {
    std::set<std::string> said{""};
    for (const auto& answer : answers) {
        const auto word = word_on_missing(answer);
        if (said.insert(word).second) warn(context, word);
    }
}

void warn_of_unkept(Context& context, const Json& answer, const std::string& remedy) {
    const auto folders = texts_at(answer, "unkept");
    if (folders.empty()) return;
    const bool one = folders.size() == 1;
    warn(context, fmt::format("{}: {} {} lost whenever a container restarts or is replaced: the "
                              "image declares {} as a volume, and nothing is mounted there; {}",
                              text_at(answer, "name"), join(folders, ", "), one ? "is" : "are",
                              one ? "it" : "them", remedy));
}

Outcome<Json> write(Context& context, Request request) {
    auto answer = send(context, std::move(request));
    if (answer) warn_of(context, std::vector<Json>(1, *answer));
    return answer;
}

void show_written(Context& context, const Json& answer, const std::string& name,
                  const std::string& sentence) {
    print(View{answer, {name}, sentence + ": " + written(answer) + "\n", {}}, context.flags.shape,
          context.world.out);
}

Outcome<Exit> send_write(Context& context, Request request, const std::string& name,
                         const std::string& sentence) {
    const auto answer = write(context, std::move(request));
    if (!answer) return failed(answer.error());
    show_written(context, *answer, name, sentence);
    return Exit::Ok;
}

}  // namespace shoal::cli
