#include "node/compat/consul/consul_values.h"

#include "node/agent/facts.h"
#include "node/api/content.h"
#include "node/api/endpoints/values.h"
#include "node/compat/consul/consul_parameters.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/features/values/operations.h"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace shoal::host::consul {
namespace {

using nlohmann::json;

struct Value {
    std::string key{};
    std::uint64_t index = 0;
    Blob body{};
};

// The same on all nodes, and higher for a later write to any key, as far as clocks agree. It is
// never 1, with which clients begin to watch.
std::uint64_t modify_index_of(const store::Version& version) {
    constexpr std::uint64_t kPerMs = 16;
    return static_cast<std::uint64_t>(version.wall.ms) * kPerMs + version.gen % kPerMs;
}

struct ValueIndexes {
    std::uint64_t newest = 0;  // the highest ModifyIndex
    // X-Consul-Index follows from the stored versions, so a restart of the agent keeps it. Unlike
    // `newest`, it also changes when an earlier write arrives late or wins a conflict. It begins
    // above the times in milliseconds that older agents have sent, so an upgrade does not lower it.
    std::uint64_t of_all = std::uint64_t{1} << 42U;

    void add(const store::Version& version) {
        constexpr std::uint64_t kPerGeneration = 65'536;
        newest = std::max(newest, modify_index_of(version));
        of_all += version.gen * kPerGeneration +
                  static_cast<std::uint64_t>(version.wall.ms) % kPerGeneration;
    }
};

// That one, or all that begin like it. `indexes` also counts the deleted ones.
std::vector<Value> values_of(const ClusterView& cluster, const std::string& key, bool all,
                             ValueIndexes* indexes = nullptr) {
    std::vector<Value> out;
    const std::string from = std::string{agent::kKvPrefix} + key;
    const auto& map = cluster.store().map();
    for (auto at = map.all().lower_bound(from);
         at != map.all().end() && at->first.starts_with(from); ++at) {
        if (!all && at->first != from) break;
        const auto* version = map.find(at->first);
        if (version == nullptr) continue;
        const auto index = modify_index_of(*version);
        if (indexes != nullptr) indexes->add(*version);
        if (version->tombstone) continue;
        out.push_back({at->first.substr(agent::kKvPrefix.size()), index, version->body});
    }
    return out;
}

json shown(const Value& value) {
    const auto body = to_text(value.body.view());
    return {
        {"Key", value.key}, {"Value", body.empty() ? json(nullptr) : json(api::to_base64(body))},
        {"Flags", 0},       {"LockIndex", 0},
        {"CreateIndex", 1}, {"ModifyIndex", value.index}};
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

// Go's clients put "/app/cfg" behind "/v1/kv/", and Consul drops that slash. A stored key that
// begins with one is still found.
std::string key_meant(const FaceCall& call, const std::string& key, bool all) {
    if (!key.starts_with('/') || !values_of(call.cluster(), key, all).empty()) return key;
    return key.substr(std::min(key.find_first_not_of('/'), key.size()));
}

// Answers the call, and returns true, if the caller may not use that key, or all keys below it.
bool refuses_key(const FaceCall& call, const api::Operation& operation, const std::string& key) {
    if (call.caller.grant.covers_key(key)) return false;
    const auto allowed = allow(call.caller, operation, key);
    if (!allowed) call.respond(plain(403, "Permission denied: " + allowed.error().detail));
    return !allowed;
}

void read(const FaceCall& call, const std::string& sent) {
    const bool names = is_on(call, "keys");
    const bool all = names || is_on(call, "recurse");
    auto key = key_meant(call, sent, all);
    // Consul also takes "a//b" for "a/b". Writes do not: they would change another key.
    if (key.find("//") != std::string::npos && values_of(call.cluster(), key, all).empty() &&
        !values_of(call.cluster(), single_slashes(key), all).empty()) {
        key = single_slashes(key);
    }
    if (key.empty() && !all) return call.respond(plain(400, "Missing key name"));
    if (!all && refuses_key(call, api::kShowValue, key)) return;
    const auto make = [&node = call.node, grant = call.caller.grant, key, all, names,
                       raw = !all && is_on(call, "raw"),
                       separator = call.word("separator")]() -> http::Response {
        auto values = values_of(node.member()->cluster(), key, all);
        std::erase_if(values,
                      [&grant](const Value& value) { return !grant.covers_key(value.key); });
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
    const auto indexes = [&node = call.node, key, all] {
        ValueIndexes out;
        values_of(node.member()->cluster(), key, all, &out);
        return out;
    };
    answer_when_new(
        call, {std::string{agent::kKvPrefix} + key},
        [make](const Directory::Respond& respond) { respond(make()); },
        call.has("index") ? indexes().newest : 0, [indexes] { return indexes().of_all; });
}

// Returns a callback for `count` writes. It answers after the last one, with an error if any
// failed.
WriteCallback answering_after(const FaceCall& call, std::size_t count) {
    const auto left = std::make_shared<std::size_t>(count);
    const auto wrong = std::make_shared<std::optional<OperationError>>();
    return [left, wrong, respond = call.respond](const OperationResult<WriteReceipt>& written) {
        if (!written) *wrong = written.error();
        if (--*left > 0) return;
        if (!*wrong) return respond(to_response(true));
        respond(plain((*wrong)->code == Errc::Denied ? 403 : 500, (*wrong)->detail));
    };
}

void put(const FaceCall& call, const std::string& sent) {
    if (call.has("flags") && call.word("flags") != "0") {
        return call.respond(plain(400, "flags: not supported; put the information into the value"));
    }
    const auto key = key_meant(call, sent, false);
    if (key.empty() || key.size() > values::kKeyMax) {
        return call.respond(
            plain(400, "a key of 1 to " + std::to_string(values::kKeyMax) + " bytes"));
    }
    const auto& body = call.request.body;
    if (body.size() > values::kValueMax) {
        return call.respond(
            plain(413, "Value exceeds " + std::to_string(values::kValueMax) + " byte limit"));
    }
    values::put(*call.node.member(), call.caller, {key, to_bytes(body)}, {},
                answering_after(call, 1));
}

void erase_values(const FaceCall& call, const std::string& sent) {
    const bool all = is_on(call, "recurse");
    const auto key = key_meant(call, sent, all);
    // "//" comes of a variable that is empty, and must not delete everything.
    if (key.empty() && (!all || !sent.empty())) return call.respond(plain(400, "Missing key name"));
    if (refuses_key(call, api::kDeleteValue, key)) return;
    const auto found = values_of(call.cluster(), key, all);
    if (found.empty()) return call.respond(to_response(true));
    const auto done = answering_after(call, found.size());
    for (const auto& value : found) {
        values::remove(*call.node.member(), call.caller, value.key, {}, done);
    }
}

}  // namespace

void answer_values(const FaceCall& call, const std::string& key) {
    const auto& method = call.request.method;
    if (method == "GET" || method == "HEAD") {
        return read(
            with_parameters(call, std::string{kReadParameters} + "recurse raw keys separator"),
            key);
    }
    if (method != "PUT" && method != "DELETE") {
        return call.respond(
            plain(405, std::string{method} + " is not allowed; use GET, PUT or DELETE"));
    }
    for (const auto* word : {"cas", "acquire", "release"}) {
        if (!call.has(word)) continue;
        return call.respond(
            plain(501, std::string{word} +
                           ": shoal has no leader that could order writes, so two clients "
                           "might hold the same lock. Use a store with a quorum for this"));
    }
    if (call.caller.read_only) {
        return call.respond(plain(403,
                                  "Permission denied: this API is read-only; enable writes with "
                                  "--face consul=ADDRESS,write"));
    }
    if (method == "PUT") return put(with_parameters(call, "flags"), key);
    erase_values(with_parameters(call, "recurse"), key);
}

}  // namespace shoal::host::consul
