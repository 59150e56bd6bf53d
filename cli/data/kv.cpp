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
Outcome<std::string> bytes_of(const api::ValueContent& content, const std::string& wanted) {
    if (!content.value_base64) return or_empty(content.value);
    auto bytes = api::from_base64(*content.value_base64);
    if (!bytes) return failed({Exit::Failed, wanted, "the node returned invalid base64", {}});
    return std::move(*bytes);
}

bool has_value(const api::ValueContent& content) {
    return content.value || content.value_base64;
}

auto fetch_history(Client& client, const std::string& key, const std::string& wanted) {
    const auto request = key_request(api::kShowValueHistory, {wanted, key});
    return response_of(api::kShowValueHistory, client.call(request));
}

Outcome<Received<api::StoredValue>> fetch_past_value(Client& client, const KvArguments& arguments,
                                                     const std::string& wanted) {
    const auto versions = fetch_history(client, arguments.key, wanted);
    if (!versions) return failed(versions.error());
    for (const auto& version : *versions) {
        if (std::to_string(version.generation) == arguments.past && has_value(version.content))
            return Received<api::StoredValue>(version.json);
    }
    return failed({Exit::Failed, wanted,
                   fmt::format("generation {} is not in its history", arguments.past),
                   "shoal kv history KEY (lists the available generations)"});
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
    const auto body = is_utf8(value) ? api::ValueContent{.value = value}
                                     : api::ValueContent{.value_base64 = api::to_base64(value)};
    auto request =
        key_request(api::kPutValue, {.wanted = wanted, .name = arguments.key, .body = body});
    // The agent validates the text of the flag.
    if (!arguments.version.empty()) request.query = {{"if_generation", arguments.version}};
    return send_write(context, std::move(request), arguments.key,
                      fmt::format("'{}' written", printable(arguments.key)));
}

Outcome<Exit> get(Context& context, const KvArguments& arguments) {
    const auto wanted = "read value '" + arguments.key + "'";
    const auto found = arguments.past.empty() ? fetch_value(context.client, arguments.key, wanted)
                                              : fetch_past_value(context.client, arguments, wanted);
    if (!found) return failed(found.error());
    auto value = bytes_of(*found, wanted);
    if (!value) return failed(value.error());
    if (found->conflict) {
        warn(context,
             "CONFLICT: another version of '" + arguments.key + "' was written concurrently");
    }
    // Exactly the bytes that were put, so that a file comes back as it went; only a person at a
    // terminal gets a line end.
    if (context.world.out_is_terminal && !value->ends_with('\n')) *value += '\n';
    print(View{found->json, {arguments.key}, *value, *value}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

Outcome<View> history(Context& context, const std::string& key) {
    constexpr std::size_t kGlance = 40;
    const auto wanted = "read the history of value '" + key + "'";
    const auto answer = fetch_history(context.client, key, wanted);
    if (!answer) return failed(answer.error());
    std::vector<std::string> names;
    Table table{{"GENERATION", "AUTHOR", "AGE", "SIZE", "VALUE"}};
    for (const auto& one : *answer) {
        const auto value = bytes_of(one.content, wanted);
        if (!value) return failed(value.error());
        const bool is_known = has_value(one.content);
        names.push_back(std::to_string(one.generation));
        table.row({{names.back()},
                   {one.author},
                   {age_of(one.at, context.world.wall())},
                   {is_known ? human_size(value->size()) : ""},
                   {one.deleted         ? "(deleted)"
                    : !is_known         ? "(no longer kept)"
                    : one.content.value ? shortened(printable(*value), kGlance)
                                        : "(bytes)"}});
    }
    return View{json_of(*answer), names, context.printed(table), {}};
}

Outcome<View> kv_list(Context& context, const std::string& prefix) {
    const auto values =
        context.client.call(api::kListValues, {.wanted = "list the values", .query = {prefix}});
    if (!values) return failed(values.error());
    Table table{{"KEY", "SIZE", "GENERATION", "AUTHOR", "AGE", "NOTE"}};
    for (const auto& value : *values) {
        table.row({{value.key},
                   {human_size(value.size)},
                   {std::to_string(value.generation)},
                   {value.author},
                   {age_of(value.at, context.world.wall())},
                   {value.conflict ? "CONFLICT" : "", Tone::Bad}});
    }
    return View{
        json_of(*values), column(*values, &api::ValueLine::key), context.printed(table), {}};
}

Outcome<Exit> remove_key(Context& context, const KvArguments& arguments) {
    const auto wanted = "delete value '" + arguments.key + "'";
    return send_write(context, key_request(api::kDeleteValue, {wanted, arguments.key}),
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
