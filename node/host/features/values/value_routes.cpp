#include "node/host/features/values/value_routes.h"

#include "node/agent/facts.h"
#include "node/api/content.h"
#include "node/host/features/values/operations.h"
#include "node/host/features/values/value_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "store/codec.h"

#include <asio/post.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

// Nothing: the body has no value, or something besides.
std::optional<Bytes> value_in(const CallOf<api::kPutValue>& call) {
    const auto body = call.read_body({.is_exact = true});
    if (!body || body->value.has_value() == body->value_base64.has_value()) return std::nullopt;
    if (body->value) return to_bytes(*body->value);
    const auto plain = api::from_base64(*body->value_base64);
    return plain ? std::optional{to_bytes(*plain)} : std::nullopt;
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

void list_values(const CallOf<api::kListValues>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    call.reply(view_values(call.member().cluster(), query->prefix));
}

void show_value(const CallOf<api::kShowValue>& call) {
    auto found = view_value(call.member().cluster(), call.name);
    if (!found) return call.respond(error(values::no_such_value(call.name)));
    call.reply(std::move(*found));
}

void show_history(const CallOf<api::kShowValueHistory>& call) {
    const auto key = std::string{agent::kKvPrefix} + call.name;
    if (call.member().cluster().store().find(key) == nullptr)
        return call.respond(error(values::no_such_value(call.name)));
    recall(call, key, [node = &call.node, key, reply = call.reply](const auto& all) {
        if (node->member() == nullptr) return;  // it left meanwhile
        std::vector<api::PastValue> out;
        for (const auto& version : all) {
            out.push_back(view_version(node->member()->cluster(), key, version));
        }
        reply(std::move(out));
    });
}

void put_value(const CallOf<api::kPutValue>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    auto value = value_in(call);
    if (!value) {
        return call.respond(
            error(Errc::Malformed, "expected {\"value\": TEXT} or {\"value_base64\": BASE64}"));
    }
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    values::put(call.member(), call.caller, {call.name, std::move(*value), query->if_generation},
                *options, call.reply.after_write({.key = call.name}));
}

void delete_value(const CallOf<api::kDeleteValue>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    values::remove(call.member(), call.caller, call.name, *options,
                   call.reply.after_write({.key = call.name}));
}

}  // namespace shoal::host
