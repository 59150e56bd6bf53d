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
std::optional<Bytes> value_in(const nlohmann::json& body) {
    if (body.size() != 1 || !body.begin()->is_string()) return std::nullopt;
    const auto text = body.begin()->get<std::string>();
    if (body.contains("value")) return to_bytes(text);
    if (!body.contains("value_base64")) return std::nullopt;
    const auto plain = api::from_base64(text);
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

void list_values(const Call& call) {
    const auto& query = call.request.query;
    const auto prefix = query.find("prefix");
    call.respond(
        answer(view_values(call.member().cluster(), prefix == query.end() ? "" : prefix->second)));
}

void show_value(const Call& call) {
    const auto found = view_value(call.member().cluster(), call.name);
    call.respond(found ? answer(*found) : error(values::no_such_value(call.name)));
}

void show_history(const Call& call) {
    const auto key = std::string{agent::kKvPrefix} + call.name;
    if (call.member().cluster().store().find(key) == nullptr)
        return call.respond(error(values::no_such_value(call.name)));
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
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    auto value = value_in(call.body);
    if (!value) {
        return call.respond(
            error(Errc::Malformed, "expected {\"value\": TEXT} or {\"value_base64\": BASE64}"));
    }
    values::PutRequest request{call.name, std::move(*value)};
    if (call.request.query.contains("if_generation")) {
        request.if_generation = number_of(call.request, "if_generation");
        if (!request.if_generation) {
            return call.respond(error(Errc::Malformed, "if_generation: a number; 0 for a new key"));
        }
    }
    values::put(call.member(), call.caller, std::move(request), *options,
                answering(call, "key", call.name));
}

void delete_value(const Call& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    values::remove(call.member(), call.caller, call.name, *options,
                   answering(call, "key", call.name));
}

}  // namespace shoal::host
