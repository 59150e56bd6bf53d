#include "node/compat/consul/consul_parameters.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compat/callers.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/router/answers.h"
#include "node/platform/http/text.h"

#include <cstdint>
#include <string>
#include <utility>

namespace shoal::host::consul {
namespace {

std::string header_or_parameter(const FaceCall& call, const std::string& name) {
    const auto header = call.request.headers.find(name);
    const bool is_header = name.starts_with("x-") && header != call.request.headers.end();
    return is_header ? header->second : call.word(name);
}

std::optional<http::Response> refuse_scope(const FaceCall& call) {
    for (const auto* name : {"dc", "datacenter"}) {
        const auto wanted = lower(call.word(name));
        if (wanted.empty() || wanted == kDatacenter) continue;
        return plain(500, std::string{"No path to datacenter: this cluster is "} + kDatacenter);
    }
    for (const std::string name :
         {"ns", "namespace", "partition", "x-consul-namespace", "x-consul-partition"}) {
        const auto wanted = header_or_parameter(call, name);
        if (wanted == "*" || is_default_scope(wanted)) continue;
        return plain(400, name + ": only 'default' exists");
    }
    for (const std::string name : {"peer", "sameness-group"}) {
        if (!call.word(name).empty()) return plain(400, name + ": this cluster has no peers");
    }
    if (const auto segment = call.word("segment"); !segment.empty() && segment != "_all") {
        return plain(400, "segment: this cluster has no network segments");
    }
    return std::nullopt;
}

}  // namespace

std::optional<http::Response> refuse_parameters(const FaceCall& call) {
    if (auto refusal = refuse_scope(call)) return refusal;
    if (!call.word("filter").empty()) {
        return plain(400, "filter: not supported; select by name, tag, node-meta and passing");
    }
    if (!call.word("hash").empty())
        return plain(400, "hash: not supported; use index for blocking queries");
    // Spring begins with the index -1.
    const auto index = call.word("index");
    if (!index.empty() && index != "-1" && !parse_number<std::uint64_t>(index)) {
        return plain(400, "Invalid index: expected a number");
    }
    for (const std::string name : {"passing", "enable", "replace-existing-checks"}) {
        if (!parse_switch(call.word(name))) return plain(400, name + ": expected true or false");
    }
    if (is_on(call, "stale") && is_on(call, "consistent")) {
        return plain(400, "stale and consistent exclude each other");
    }
    return std::nullopt;
}

FaceCall with_parameters(const FaceCall& call, std::string_view own) {
    constexpr std::string_view kCommon =
        "dc datacenter ns namespace partition peer sameness-group segment filter hash pretty ";
    FaceCall out = call;
    out.respond = [respond = call.respond, pretty = call.has("pretty"),
                   ignored = unknown_parameters(call, std::string{kCommon}.append(own))](
                      http::Response response) {
        if (pretty && response.content_type == "application/json" && !response.body.empty()) {
            response.body = nlohmann::json::parse(response.body).dump(4) + "\n";
        }
        respond(with_ignored(std::move(response), ignored));
    };
    return out;
}

}  // namespace shoal::host::consul
