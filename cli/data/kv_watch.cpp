#include "cli/data/kv_watch.h"

#include "cli/text/text.h"
#include "node/api/endpoints/services.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <chrono>
#include <set>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

// Long enough to be quiet, short enough that a dead connection is noticed.
constexpr milliseconds kWait{20'000};
constexpr milliseconds kWatchGrace{10'000};
constexpr milliseconds kWatchRetryEvery{2'000};
constexpr const char* kWatch = "watch the values";
constexpr std::string_view kOfValues = "kv/";

void print_line(Context& context, const std::string& key, const Received<api::StoredValue>& value) {
    auto& out = context.world.out;
    const bool is_gone = value.json.is_null();
    const Json document = is_gone ? Json{{"key", key}, {"deleted", true}} : value.json;
    switch (context.flags.shape.format) {
        case Format::JsonText:
            out << dump(document) << '\n';
            return;
        case Format::YamlText:
            out << "---\n" << to_yaml(document);
            out << '\n';
            return;
        case Format::Names:
            out << printable(key) << '\n';
            return;
        case Format::Columns:
        case Format::WideColumns:
            out << printable(key)
                << (is_gone              ? " was deleted"
                    : value.value_base64 ? " = (bytes)"
                                         : " = " + printable(or_empty(value.value)))
                << '\n';
            return;
    }
}

// The keys that were last shown with a value.
using ShownKeys = std::set<std::string>;

// Those below the prefix; with `only`, the value of exactly that key.
Outcome<void> show_values(Context& context, ShownKeys& shown, const std::string& prefix,
                          bool only = false) {
    const auto all = context.client.call(api::kListValues, {.wanted = kWatch, .query = {prefix}});
    if (!all) return failed(all.error());
    // After a reset the node cannot say what was deleted; those keys are missing from the list.
    auto deleted = only ? ShownKeys{prefix} : shown;
    for (const auto& key : column(*all, &api::ValueLine::key)) {
        if (only && key != prefix) continue;
        deleted.erase(key);
        const auto value = fetch_value(context.client, key, kWatch);
        // It was deleted after the list was made, which the next answer of the watch reports.
        if (!value && value.error().cause == Cause::NoSuchValue) continue;
        if (!value) return failed(value.error());
        print_line(context, key, *value);
        shown.insert(key);
    }
    for (const auto& key : deleted) {
        print_line(context, key, {});
        shown.erase(key);
    }
    return {};
}

// One answer's worth; `since` becomes what to ask for next.
Outcome<void> go_on(Context& context, ShownKeys& shown, const std::string& prefix,
                    std::string& since) {
    const auto answer =
        context.client.call(api::kWatch, {.wanted = kWatch,
                                          .query = {.prefix = std::string{kOfValues} + prefix,
                                                    .since = since,
                                                    .wait_ms = kWait.count()},
                                          .timeout = kWait + kWatchGrace});
    if (!answer) return failed(answer.error());
    if (answer->reset) {
        if (auto done = show_values(context, shown, prefix); !done) return done;
    }
    for (const auto& key : answer->changed) {
        auto done = show_values(context, shown, key.substr(kOfValues.size()), true);
        if (!done) return done;
    }
    since = answer->next;
    context.world.out.flush();
    return {};
}

}  // namespace

Outcome<Received<api::StoredValue>> fetch_value(Client& client, const std::string& key,
                                                const std::string& wanted) {
    return response_of(api::kShowValue, client.call(key_request(api::kShowValue, {wanted, key})));
}

Outcome<Exit> watch_values(Context& context, const std::string& prefix) {
    std::string since;
    ShownKeys shown;
    for (;;) {
        milliseconds pause{0};  // The node does the waiting; this is only a chance to stop.
        if (const auto gone = go_on(context, shown, prefix, since); !gone) {
            const auto& why = gone.error();
            const bool may_pass = why.exit == Exit::Unreachable || why.exit == Exit::TimedOut;
            if (since.empty() || !may_pass) return failed(why);
            print(why, context.world.err);
            pause = kWatchRetryEvery;
        }
        if (!context.world.pause(pause)) return Exit::Ok;
    }
}

}  // namespace shoal::cli
