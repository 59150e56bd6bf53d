#include "node/host/faces/consul_values.h"

#include "node/agent/facts.h"
#include "node/api/content.h"
#include "node/host/daemon/value_routes.h"
#include "node/host/faces/consul_words.h"
#include "node/host/identity/secret.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace shoal::host::consul {
namespace {

using nlohmann::json;

struct Value {
    std::string key{};
    std::uint64_t gen = 0;
    Blob body{};
};

// That one, or all that begin like it.
std::vector<Value> values_of(const agent::Agent& agent, const std::string& key, bool all) {
    std::vector<Value> out;
    const std::string from = std::string{agent::kKvPrefix} + key;
    const auto& map = agent.store().map();
    for (auto at = map.all().lower_bound(from);
         at != map.all().end() && at->first.starts_with(from); ++at) {
        if (!all && at->first != from) break;
        const auto* version = map.find(at->first);
        if (version == nullptr || version->tombstone) continue;
        out.push_back({at->first.substr(agent::kKvPrefix.size()), version->gen, version->body});
    }
    return out;
}

json shown(const Value& value) {
    const auto body = to_text(value.body.view());
    return {
        {"Key", value.key}, {"Value", body.empty() ? json(nullptr) : json(api::to_base64(body))},
        {"Flags", 0},       {"LockIndex", 0},
        {"CreateIndex", 1}, {"ModifyIndex", value.gen}};
}

// Names as a list of a folder has them: up to the separator behind the prefix.
json keys_of(const std::vector<Value>& values, const std::string& prefix,
             const std::string& separator) {
    json out = json::array();
    for (const auto& value : values) {
        auto name = value.key;
        const auto end =
            separator.empty() ? std::string::npos : name.find(separator, prefix.size());
        if (end != std::string::npos) name.resize(end + separator.size());
        if (out.empty() || out.back() != name) out.push_back(std::move(name));
    }
    return out;
}

void read(const FaceCall& call, const std::string& key) {
    const bool names = call.has("keys");
    const bool all = names || call.has("recurse");
    const auto make = [&node = call.node, key, all, names, raw = call.has("raw"),
                       separator = call.word("separator")]() -> http::Response {
        const auto values = values_of(node.member()->agent(), key, all);
        if (values.empty()) return plain(404, "");
        if (names) return to_response(keys_of(values, key, separator));
        if (raw) {
            return {.content_type = "application/octet-stream",
                    .body = to_text(values.front().body.view())};
        }
        json out = json::array();
        for (const auto& value : values) {
            out.push_back(shown(value));
        }
        return to_response(out);
    };
    answer_when_new(call, {std::string{agent::kKvPrefix} + key}, make);
}

// Each write, then what became of the last.
void write(const FaceCall& call, std::vector<std::string> keys, std::optional<Blob> body) {
    if (keys.empty()) return call.respond(to_response(true));
    const auto left = std::make_shared<std::size_t>(keys.size());
    const auto wrong = std::make_shared<std::string>();
    for (const auto& key : keys) {
        call.node.member()->write(
            {.key = std::string{agent::kKvPrefix} + key,
             .body = body,
             .submission = {random_u64(), random_u64()},
             .wall = call.node.clock().wall()},
            [left, wrong, respond = call.respond](const store::WriteDone& done) {
                if (done.outcome != store::WriteOutcome::Done) *wrong = done.why;
                if (--*left > 0) return;
                respond(wrong->empty() ? to_response(true) : plain(500, *wrong));
            });
    }
}

}  // namespace

void answer_values(const FaceCall& call, const std::string& key) {
    const auto& method = call.request.method;
    if (method == "GET" || method == "HEAD") return read(call, key);
    if (method != "PUT" && method != "DELETE") return call.respond(plain(405, "GET, PUT, DELETE"));
    for (const auto* word : {"cas", "acquire", "release"}) {
        if (!call.has(word)) continue;
        return call.respond(plain(
            501, std::string{word} +
                     ": this registry has no leader that could decide who was first, so a lock "
                     "might be held by two. Use a program with a quorum for it"));
    }
    if (!call.writes) {
        return call.respond(
            plain(403, "Permission denied: this face only reads; --face consul=ADDRESS,write"));
    }
    if (method == "PUT") {
        if (call.has("flags") && call.word("flags") != "0") {
            return call.respond(plain(400, "flags: values have none here; put it into the value"));
        }
        if (key.empty() || key.size() > kKeyMax) {
            return call.respond(plain(400, "a key of 1 to " + std::to_string(kKeyMax) + " bytes"));
        }
        const auto& body = call.request.body;
        if (body.size() > kValueMax) {
            return call.respond(
                plain(413, "Value exceeds " + std::to_string(kValueMax) + " byte limit"));
        }
        return write(call, {key}, Blob{to_bytes(body)});
    }
    std::vector<std::string> keys;
    for (auto& value : values_of(call.agent(), key, call.has("recurse"))) {
        keys.push_back(std::move(value.key));
    }
    write(call, std::move(keys), std::nullopt);
}

}  // namespace shoal::host::consul
