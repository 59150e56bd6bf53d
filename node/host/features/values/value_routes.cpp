#include "node/host/features/values/value_routes.h"

#include "node/agent/facts.h"
#include "node/api/content.h"
#include "node/host/features/values/value_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "store/codec.h"

#include <asio/post.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

http::Response too_large(const std::string& what, std::size_t bytes, std::size_t most) {
    return error(Errc::TooLarge,
                 what + ": " + std::to_string(bytes) + " bytes; at most " + std::to_string(most));
}

http::Response no_value(const Call& call) {
    return not_found("there is no value '" + call.name + "'", "shoal kv ls lists them");
}

// Nothing: the body has no value, or something besides.
std::optional<Bytes> value_in(const nlohmann::json& body) {
    if (body.size() != 1 || !body.begin()->is_string()) return std::nullopt;
    const auto text = body.begin()->get<std::string>();
    if (body.contains("value")) return to_bytes(text);
    if (!body.contains("value_base64")) return std::nullopt;
    const auto plain = api::from_base64(text);
    return plain ? std::optional{to_bytes(*plain)} : std::nullopt;
}

// The answer to somebody who wants to change the value as he has read it, if it is another by now.
// Two nodes may accept such changes at one moment: then both versions are kept, as a conflict.
std::optional<http::Response> changed_since(const Call& call, const SubmissionId& submission) {
    if (!call.request.query.contains("if_generation")) return std::nullopt;
    const auto wanted = number_of(call.request, "if_generation");
    if (!wanted) return error(Errc::Malformed, "if_generation: a number; 0 for a new key");
    const auto& cluster = call.member().cluster();
    const auto key = std::string{agent::kKvPrefix} + call.name;
    if (was_written(cluster, key, submission)) return std::nullopt;
    const auto* known = cluster.store().find(key);
    const auto now = known == nullptr || known->tombstone ? 0 : known->gen;
    if (now == *wanted) return std::nullopt;
    return http::json_error(409, "conflict",
                            "'" + call.name + "' has generation " + std::to_string(now) +
                                " by now, not " + std::to_string(*wanted),
                            "read it again");
}

agent::ClientWrite write_of(const Call& call, const Wishes& wishes) {
    return {.key = std::string{agent::kKvPrefix} + call.name,
            .submission = wishes.submission,
            .wall = call.clock().wall(),
            .acks = wishes.acks,
            .only_if_absent = wishes.if_absent};
}

// Finds all remembered versions of a key, the current one first. Those that the database has
// forgotten are bare.
void recall(const Call& call, const std::string& key,
            std::function<void(std::vector<store::Version>)> done) {
    std::map<store::VersionId, store::Version> known;
    if (const auto* held = call.member().cluster().store().map().held(key)) known = held->versions;
    Batch bare;
    for (const auto& [id, version] : known) {
        if (version.bare) bare.push_back(store::erased_version_row(key, id));
    }
    call.member().database().read(
        std::move(bare), [&loop = call.loop, key, known = std::move(known),
                          done = std::move(done)](const Batch& rows) mutable {
            for (const auto& row : rows) {
                auto found = store::read_version(row);
                if (found && !found->version.bare) {
                    known[store::version_id(key, found->version)] = std::move(found->version);
                }
            }
            std::vector<store::Version> out;
            for (auto& [id, version] : known) {
                out.push_back(std::move(version));
            }
            std::sort(out.begin(), out.end(),
                      [](const auto& a, const auto& b) { return store::precedence(a, b) > 0; });
            asio::post(loop, [out = std::move(out), done = std::move(done)] { done(out); });
        });
}

}  // namespace

void list_values(const Call& call) {
    const auto& query = call.request.query;
    const auto prefix = query.find("prefix");
    call.respond(
        answer(view_values(call.member().cluster(), prefix == query.end() ? "" : prefix->second)));
}

void show_value(const Call& call) {
    const auto found = view_value(call.member().cluster(), call.name);
    call.respond(found ? answer(*found) : no_value(call));
}

void show_history(const Call& call) {
    const auto key = std::string{agent::kKvPrefix} + call.name;
    if (call.member().cluster().store().find(key) == nullptr) return call.respond(no_value(call));
    recall(call, key, [node = &call.node, key, respond = call.respond](const auto& all) {
        if (node->member() == nullptr) return;  // it left meanwhile
        auto out = nlohmann::json::array();
        for (const auto& version : all) {
            out.push_back(view_version(node->member()->cluster(), key, version));
        }
        respond(answer(out));
    });
}

void put_value(const Call& call) {
    const auto wishes = wishes_of(call.request);
    if (!wishes) return call.respond(error(wishes.error()));
    auto value = value_in(call.body);
    if (!value) {
        return call.respond(
            error(Errc::Malformed, "expected {\"value\": TEXT} or {\"value_base64\": BASE64}"));
    }
    if (call.name.size() > kKeyMax) {
        return call.respond(too_large("key", call.name.size(), kKeyMax));
    }
    if (value->size() > kValueMax) {
        return call.respond(too_large("value", value->size(), kValueMax));
    }
    if (const auto changed = changed_since(call, wishes->submission)) return call.respond(*changed);
    auto write = write_of(call, *wishes);
    write.body = Blob{std::move(*value)};
    call.member().write(std::move(write), told_of_write(call, wishes->submission, "key"));
}

void delete_value(const Call& call) {
    const auto wishes = wishes_of(call.request);
    if (!wishes) return call.respond(error(wishes.error()));
    auto write = write_of(call, *wishes);
    const auto& cluster = call.member().cluster();
    if (!view_value(cluster, call.name) && !was_written(cluster, write.key, wishes->submission)) {
        return call.respond(no_value(call));
    }
    call.member().write(std::move(write), told_of_write(call, wishes->submission, "key"));
}

}  // namespace shoal::host
