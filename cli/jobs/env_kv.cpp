#include "cli/jobs/env_kv.h"

#include "cli/data/kv_watch.h"
#include "node/api/endpoints/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

bool is_kv_variable_name(const std::string& name) {
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    const auto is_allowed = [&](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || is_digit(c);
    };
    return !name.empty() && !is_digit(name.front()) &&
           std::all_of(name.begin(), name.end(), is_allowed);
}

Outcome<std::string> read_kv_text(Context& context, const std::string& key) {
    const auto wanted = "read value '" + key + "'";
    const auto answer = fetch_value(context.client, key, wanted);
    if (!answer) return failed(answer.error());
    auto text = or_empty(answer->value);
    if (!answer->value || text.find('\0') != std::string::npos) {
        return failed({Exit::Failed, wanted,
                       "a variable must be UTF-8 text without NUL bytes, and this value is binary",
                       "store the value as base64, or move it to another prefix"});
    }
    if (answer->conflict) {
        warn(context, "CONFLICT: another version of '" + key + "' was written concurrently");
    }
    return text;
}

Outcome<void> add_kv_variables(Context& context, const std::string& prefix, Environment& out) {
    const auto wanted = "read the variables below '" + prefix + "'";
    const auto listed =
        context.client.call(api::kListValues, {.wanted = wanted, .query = {prefix}});
    if (!listed) return failed(listed.error());
    bool found = false;
    for (const auto& key : column(*listed, &api::ValueLine::key)) {
        if (!key.starts_with(prefix)) continue;
        const auto name = key.substr(prefix.size());
        if (name.find('/') != std::string::npos) continue;  // It belongs to another prefix.
        if (!is_kv_variable_name(name)) {
            warn(context, fmt::format("--env-kv: key '{}' is ignored, because '{}' is not a "
                                      "variable name",
                                      key, name));
            continue;
        }
        auto text = read_kv_text(context, key);
        if (!text) return failed(text.error());
        out[name] = std::move(*text);
        found = true;
    }
    if (found) return {};
    // A mistyped prefix must not deploy the project with empty variables.
    return failed({Exit::Failed, wanted,
                   "the key-value store has no variable there that you may read",
                   "shoal kv ls; shoal kv put " + prefix + "NAME VALUE"});
}

}  // namespace

Outcome<Environment> read_kv_variables(Context& context, const std::vector<std::string>& prefixes) {
    Environment out;
    for (auto prefix : prefixes) {
        if (prefix.empty()) {
            return failed(
                {Exit::Usage, {}, "--env-kv: the prefix is empty", "--env-kv prod/shop/"});
        }
        if (!prefix.ends_with('/')) prefix += '/';
        const auto added = add_kv_variables(context, prefix, out);
        if (!added) return failed(added.error());
    }
    return out;
}

}  // namespace shoal::cli
