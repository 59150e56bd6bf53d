#include "cli/data/kv_watch.h"

#include "cli/text/text.h"
#include "node/api/content.h"

#include <fmt/format.h>

#include <chrono>
#include <set>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

// Long enough to be quiet, short enough that a dead connection is noticed.
constexpr milliseconds kWait{20'000};
constexpr milliseconds kGrace{10'000};
constexpr milliseconds kRetryEvery{2'000};
constexpr const char* kWatch = "watch the values";
constexpr std::string_view kOfValues = "kv/";

Outcome<Answer> ask(Context& context, const std::string& prefix, const std::string& since) {
    Request request{.wanted = kWatch, .path = "/v1/watch", .timeout = kWait + kGrace};
    request.query = {{"prefix", std::string{kOfValues} + prefix},
                     {"since", since},
                     {"wait_ms", std::to_string(kWait.count())}};
    return context.client.call(request);
}

void print_line(Context& context, const std::string& key, const Json& value) {
    auto& out = context.world.out;
    const bool is_gone = value.is_null();
    const auto base64 = is_gone ? std::string{} : text_at(value, "value_base64");
    switch (context.flags.shape.format) {
        case Format::JsonText:
            out << dump(is_gone ? Json{{"key", key}, {"deleted", true}} : value) << '\n';
            return;
        case Format::YamlText:
            out << "---\n" << to_yaml(is_gone ? Json{{"key", key}, {"deleted", true}} : value);
            out << '\n';
            return;
        case Format::Names:
            out << printable(key) << '\n';
            return;
        case Format::Columns:
        case Format::WideColumns:
            out << printable(key)
                << (is_gone           ? " was deleted"
                    : !base64.empty() ? " = (bytes)"
                                      : " = " + printable(text_at(value, "value")))
                << '\n';
            return;
    }
}

// The keys that were last shown with a value.
using ShownKeys = std::set<std::string>;

// Those below the prefix; with `only`, the value of exactly that key.
Outcome<void> show_values(Context& context, ShownKeys& shown, const std::string& prefix,
                          bool only = false) {
    const auto all =
        context.client.call({.wanted = kWatch, .path = "/v1/kv", .query = {{"prefix", prefix}}});
    if (!all) return failed(all.error());
    // After a reset the node cannot say what was deleted; those keys are missing from the list.
    auto deleted = only ? ShownKeys{prefix} : shown;
    for (const auto& key : texts_of(all->body, "key")) {
        if (only && key != prefix) continue;
        deleted.erase(key);
        const auto value = context.client.call({.wanted = kWatch, .path = key_path(key)});
        // It was deleted after the list was made, which the next answer of the watch reports.
        if (!value && value.error().cause == Cause::NoSuchValue) continue;
        if (!value) return failed(value.error());
        print_line(context, key, value->body);
        shown.insert(key);
    }
    for (const auto& key : deleted) {
        print_line(context, key, nullptr);
        shown.erase(key);
    }
    return {};
}

// One answer's worth; `since` becomes what to ask for next.
Outcome<void> go_on(Context& context, ShownKeys& shown, const std::string& prefix,
                    std::string& since) {
    const auto answer = ask(context, prefix, since);
    if (!answer) return failed(answer.error());
    if (is_set(answer->body, "reset")) {
        if (auto done = show_values(context, shown, prefix); !done) return done;
    }
    for (const auto& key : texts_at(answer->body, "changed")) {
        auto done = show_values(context, shown, key.substr(kOfValues.size()), true);
        if (!done) return done;
    }
    since = text_at(answer->body, "next");
    context.world.out.flush();
    return {};
}

}  // namespace

// The API takes '/' in a key as it is; escaping each part keeps it readable in logs.
std::string key_path(const std::string& key) {
    std::string path = "/v1/kv";
    for (const auto part : split(key, '/')) {
        path += "/" + url_escaped(part);
    }
    return path;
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
            pause = kRetryEvery;
        }
        if (!context.world.pause(pause)) return Exit::Ok;
    }
}

}  // namespace shoal::cli
