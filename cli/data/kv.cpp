// `shoal kv put|get|ls|history|watch|rm`: small values, replicated everywhere.
#include "cli/data/kv_watch.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/text/files.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/base/utf8.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace shoal::cli {
namespace {

struct KvArguments {
    std::string key{};
    std::string value{};
    std::string prefix{};
    std::string version{};
    std::string past{};  // which version; empty: the one that counts
};

// Exactly the bytes of a value as the API gives it.
Outcome<std::string> bytes_of(const Json& value, const std::string& wanted) {
    const auto base64 = text_at(value, "value_base64");
    if (base64.empty()) return text_at(value, "value");
    auto bytes = api::from_base64(base64);
    if (!bytes) return failed({Exit::Failed, wanted, "the node returned invalid base64", {}});
    return std::move(*bytes);
}

bool has_value(const Json& value) {
    return value.contains("value") || value.contains("value_base64");
}

std::string history_path(const std::string& key) {
    return "/v1/history" + key_path(key).substr(std::string_view{"/v1/kv"}.size());
}

Outcome<Exit> put(Context& context, const KvArguments& arguments) {
    const auto wanted = "write value '" + arguments.key + "'";
    std::string value = arguments.value;
    if (value == "-") {
        auto text = read_all(context.world.in);
        if (!text)
            return failed({Exit::Failed, wanted, "standard input " + text.error().detail, {}});
        value = std::move(*text);
    }
    Json body =
        is_utf8(value) ? Json{{"value", value}} : Json{{"value_base64", api::to_base64(value)}};
    Request request{.wanted = wanted,
                    .method = "PUT",
                    .path = key_path(arguments.key),
                    .body = std::move(body)};
    if (!arguments.version.empty()) request.query = {{"if_generation", arguments.version}};
    return send_write(context, std::move(request), arguments.key,
                      fmt::format("'{}' written", printable(arguments.key)));
}

Outcome<Exit> get(Context& context, const KvArguments& arguments) {
    const auto wanted = "read value '" + arguments.key + "'";
    const bool is_past = !arguments.past.empty();
    auto answer = context.client.call(
        {.wanted = wanted,
         .path = is_past ? history_path(arguments.key) : key_path(arguments.key)});
    if (!answer) return failed(answer.error());
    auto found = std::move(answer->body);
    if (is_past) {
        const auto all = std::move(found);
        const auto one = std::find_if(all.begin(), all.end(), [&](const Json& version) {
            return std::to_string(count_at(version, "generation")) == arguments.past &&
                   has_value(version);
        });
        if (one == all.end()) {
            return failed({Exit::Failed, wanted,
                           fmt::format("generation {} is not in its history", arguments.past),
                           "shoal kv history KEY (lists the available generations)"});
        }
        found = *one;
    }
    auto value = bytes_of(found, wanted);
    if (!value) return failed(value.error());
    if (is_set(found, "conflict")) {
        warn(context,
             "CONFLICT: another version of '" + arguments.key + "' was written concurrently");
    }
    // Exactly the bytes that were put, so that a file comes back as it went; only a person at a
    // terminal gets a line end.
    if (context.world.out_is_terminal && !value->ends_with('\n')) *value += '\n';
    print(View{found, {arguments.key}, *value, *value}, context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<View> history(Context& context, const std::string& key) {
    constexpr std::size_t kGlance = 40;
    const auto wanted = "read the history of value '" + key + "'";
    auto answer = context.client.call({.wanted = wanted, .path = history_path(key)});
    if (!answer) return failed(answer.error());
    std::vector<std::string> names;
    Table table{{"GENERATION", "AUTHOR", "AGE", "SIZE", "VALUE"}};
    for (const auto& one : answer->body) {
        const auto value = bytes_of(one, wanted);
        if (!value) return failed(value.error());
        const bool is_known = has_value(one);
        names.push_back(std::to_string(count_at(one, "generation")));
        table.row({{names.back()},
                   {text_at(one, "author")},
                   {age_of(text_at(one, "at"), context.world.wall())},
                   {is_known ? human_size(value->size()) : ""},
                   {is_set(one, "deleted")  ? "(deleted)"
                    : !is_known             ? "(no longer kept)"
                    : one.contains("value") ? shortened(printable(*value), kGlance)
                                            : "(bytes)"}});
    }
    return View{answer->body, names, context.printed(table), {}};
}

Outcome<View> kv_list(Context& context, const std::string& prefix) {
    Request request{.wanted = "list the values", .path = "/v1/kv"};
    if (!prefix.empty()) request.query.emplace_back("prefix", prefix);
    auto answer = context.client.call(request);
    if (!answer) return failed(answer.error());
    const auto& values = answer->body;
    Table table{{"KEY", "SIZE", "GENERATION", "AUTHOR", "AGE", "NOTE"}};
    for (const auto& value : values) {
        table.row({{text_at(value, "key")},
                   {human_size(count_at(value, "size"))},
                   {std::to_string(count_at(value, "generation"))},
                   {text_at(value, "author")},
                   {age_of(text_at(value, "at"), context.world.wall())},
                   {is_set(value, "conflict") ? "CONFLICT" : "", Tone::Bad}});
    }
    return View{values, texts_of(values, "key"), context.printed(table), {}};
}

Outcome<Exit> remove_key(Context& context, const KvArguments& arguments) {
    return send_write(context,
                      {.wanted = "delete value '" + arguments.key + "'",
                       .method = "DELETE",
                       .path = key_path(arguments.key)},
                      arguments.key, fmt::format("'{}' deleted", printable(arguments.key)));
}

}  // namespace

void add_kv_commands(Program& program) {
    auto& group =
        program.group("kv", "manage the key-value store, which is replicated to all nodes");
    auto arguments = std::make_shared<KvArguments>();
    auto putting =
        program.command(group, "put", "set the value of a key",
                        [arguments](Context& context) { return put(context, *arguments); },
                        {.acks = true, .objects = Objects::Keys});
    putting.add_option("KEY", arguments->key, "key (at most 509 bytes)").required();
    putting
        .add_option("VALUE", arguments->value,
                    "value (at most 64 KiB), or '-' to read it from standard input")
        .required();
    putting.add_option("--if-version", arguments->version,
                       "write only if the key is still at this GENERATION (see 'kv ls'); 0 writes "
                       "only if the key does not exist");

    auto getting =
        program.command(group, "get", "print the value of a key, byte for byte",
                        [arguments](Context& context) { return get(context, *arguments); },
                        {.objects = Objects::Keys});
    getting.add_option("KEY", arguments->key, "key to read").required();
    getting.add_option("--at-version", arguments->past,
                       "print the value at this GENERATION, if 'kv history' still has it");

    auto looking_back = program.command(
        group, "history", "show the current and previous values of a key (the last six are kept)",
        [arguments](Context& context) {
            return show(context, [&](Context& c) { return history(c, arguments->key); });
        },
        {.objects = Objects::Keys});
    looking_back.add_option("KEY", arguments->key, "key to show").required();

    auto listing = program.command(
        group, "ls", "list keys",
        [arguments](Context& context) {
            return show(context, [&](Context& c) { return kv_list(c, arguments->prefix); });
        },
        {.watch = true, .objects = Objects::Keys});
    listing.add_option("PREFIX", arguments->prefix, "list only keys with this prefix");

    auto watching = program.command(
        group, "watch", "print the current values, then each change",
        [arguments](Context& context) { return watch_values(context, arguments->prefix); },
        {.objects = Objects::Keys});
    watching.add_option("PREFIX", arguments->prefix, "watch only keys with this prefix");

    auto removal =
        program.command(group, "rm", "delete a key",
                        [arguments](Context& context) { return remove_key(context, *arguments); },
                        {.acks = true, .objects = Objects::Keys});
    removal.add_option("KEY", arguments->key, "key to delete").required();
}

}  // namespace shoal::cli
