#include "node/compat/nacos/nacos_configuration.h"

#include "node/agent/facts.h"
#include "node/api/endpoints/values.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/compat/nacos/nacos_instance.h"
#include "node/host/features/values/operations.h"
#include "node/host/router/answers.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <openssl/evp.h>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::host::nacos {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr char kEntryEnd = '\x01';
constexpr char kPartEnd = '\x02';

http::Response text_response(std::string text) {
    return {.content_type = "text/plain;charset=UTF-8", .body = std::move(text)};
}

bool is_wrong_in_name(unsigned char c) {
    return c < ' ' || c == '/';
}

OperationResult<std::string> requested_key(const FaceCall& call) {
    // Nacos ignores this parameter here, and so uses the configuration of another namespace.
    const Parameters from{call.request.query};
    const auto tenant = from.text("tenant", "public");
    if (from.text("namespaceId", tenant) != tenant) {
        return reject(Errc::Malformed,
                      "namespaceId: name the namespace of a configuration in tenant");
    }
    return permitted_key(call.caller, call.word("tenant"), call.word("group"), call.word("dataId"));
}

// A value that is not UTF-8 counts as missing. Clients hash the decoded text, so they would be told
// of a change without end.
std::optional<std::string> stored_text(const ClusterView& cluster, const std::string& key) {
    const auto* version = cluster.store().find(std::string{agent::kKvPrefix} + key);
    if (version == nullptr || version->tombstone) return std::nullopt;
    auto text = to_text(version->body.view());
    if (!is_utf8(text)) return std::nullopt;
    return text;
}

// The names below the key, if that is one of a mapping.
std::set<std::string> mapped_names(const ClusterView& cluster, const std::string& key) {
    if (split(key, '/').at(2) != kMappingGroup) return {};
    const auto prefix = std::string{agent::kKvPrefix} + key + "/";
    const auto& all = cluster.store().map().all();
    std::set<std::string> out;
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
        const auto* version = cluster.store().find(at->first);
        if (version != nullptr && !version->tombstone) out.insert(at->first.substr(prefix.size()));
    }
    return out;
}

std::set<std::string> names_in_list(const std::string& list) {
    std::set<std::string> out;
    for (const auto name : split(list, ',')) {
        if (!trim(name).empty()) out.emplace(trim(name));
    }
    return out;
}

// Nacos also confirms the removal of a configuration that does not exist.
WriteCallback confirming(const Respond& respond) {
    return [respond](const OperationResult<WriteReceipt>& written) {
        if (written || written.error().code == Errc::NotFound) return respond({.body = "true"});
        respond(error(written.error()));
    };
}

struct WatchedConfiguration {
    std::string md5{};
    std::string entry{};  // what names it in the response
};

struct LongPoll {
    std::map<std::string, WatchedConfiguration> watched{};  // by key
    steady_clock::time_point until{};
    Respond respond{};
};

OperationResult<void> add_watched(const Caller& caller, std::string_view entry, LongPoll& poll) {
    constexpr std::size_t kWatchedMax = 3'000;  // as many as Java's client sends at once
    const auto parts = split(entry, kPartEnd);
    if (parts.size() < 3 || parts.size() > 4 || poll.watched.size() == kWatchedMax) {
        return reject(Errc::Malformed,
                      "Listening-Configs: expected up to 3000 entries of the form "
                      "DATAID%02GROUP%02MD5[%02TENANT]%01");
    }
    const auto tenant = parts.size() == 4 ? parts[3] : std::string_view{};
    const auto key = permitted_key(caller, tenant, parts[1], parts[0]);
    if (!key) return reject(key.error());
    auto name = std::string{parts[0]} + kPartEnd + std::string{parts[1]};
    if (!tenant.empty()) name += kPartEnd + std::string{tenant};
    poll.watched[*key] = {std::string{parts[2]}, name + kEntryEnd};
    return {};
}

void answer_when_changed(Node& node, const std::shared_ptr<const LongPoll>& poll) {
    if (node.member() == nullptr) {
        return poll->respond(error(Errc::Unavailable, "this node has left its cluster"));
    }
    std::string changed;
    for (const auto& [key, known] : poll->watched) {
        if (md5_of(content_of(node.member()->cluster(), key)) != known.md5) changed += known.entry;
    }
    const auto left = std::chrono::ceil<milliseconds>(poll->until - steady_clock::now());
    if (!changed.empty() || left.count() <= 0) {
        return poll->respond(text_response(url_escaped(changed)));
    }
    node.changes().await({std::string{agent::kKvPrefix} + kKeyRoot}, node.changes().now(), left,
                         [&node, poll] { answer_when_changed(node, poll); });
}

}  // namespace

OperationResult<std::string> permitted_key(const Caller& caller, std::string_view tenant,
                                           std::string_view group, std::string_view data_id) {
    std::string key = kKeyRoot;
    for (const auto& [name, part] : {std::pair{"tenant", tenant.empty() ? "public" : tenant},
                                     std::pair{"group", group}, std::pair{"dataId", data_id}}) {
        if (part.empty()) {
            return reject(Errc::Malformed,
                          std::string{name} + ": required, in the query or in a URL-encoded form");
        }
        if (std::ranges::any_of(part, is_wrong_in_name)) {
            return reject(
                Errc::Malformed,
                std::string{name} + ": expected a name without '/' or control characters");
        }
        key.append(part).append("/");
    }
    key.pop_back();
    if (key.size() > values::kKeyMax) {
        return reject(Errc::Malformed, "tenant, group and dataId: their key is longer than " +
                                           std::to_string(values::kKeyMax) + " bytes");
    }
    if (caller.grant.covers_key(key)) return key;
    return allow(caller, api::kShowValue, key).transform([&key] { return key; });
}

std::optional<std::string> content_of(const ClusterView& cluster, const std::string& key) {
    auto text = stored_text(cluster, key);
    auto names = mapped_names(cluster, key);
    if (names.empty()) return text;
    names.merge(names_in_list(text.value_or("")));
    return join({names.begin(), names.end()}, ",");
}

std::string md5_of(const std::optional<std::string>& content) {
    std::array<std::uint8_t, 16> digest{};
    const bool is_hashed = content && EVP_Digest(content->data(), content->size(), digest.data(),
                                                 nullptr, EVP_md5(), nullptr) == 1;
    return is_hashed ? hex_encode(digest) : std::string{};
}

Respond after_all(std::size_t count, const Respond& respond) {
    const auto result = std::make_shared<http::Response>(http::Response{.body = "true"});
    if (count == 0) respond(*result);
    return [left = std::make_shared<std::size_t>(count), result, respond](http::Response one) {
        if (one.status != 200) *result = std::move(one);
        if (--*left == 0) respond(*result);
    };
}

void read_configuration(const FaceCall& call) {
    const auto key = requested_key(call);
    if (!key) return call.respond(error(key.error()));
    auto content = content_of(call.cluster(), *key);
    if (!content) {
        return call.respond(error(
            Errc::NotFound, "the key '" + *key + "' does not exist, or its value is not UTF-8"));
    }
    call.respond(text_response(std::move(*content)));
}

void publish_configuration(const FaceCall& call) {
    const auto key = requested_key(call);
    if (!key) return call.respond(error(key.error()));
    if (!call.has("content")) {
        return call.respond(error(Errc::Malformed, "content: this parameter is required"));
    }
    values::put(*call.node.member(), call.caller, {*key, to_bytes(call.word("content"))}, {},
                confirming(call.respond));
}

void add_to_mapping(const FaceCall& call) {
    constexpr std::size_t kNamesMax = 256;
    const auto key = requested_key(call);
    if (!key) return call.respond(error(key.error()));
    const auto content = call.word("content");
    auto names = names_in_list(content);
    if (names.empty() || names.size() > kNamesMax ||
        std::ranges::any_of(content, is_wrong_in_name)) {
        return call.respond(error(Errc::Malformed,
                                  "content: the group 'mapping' is Dubbo's; expected up to 256 "
                                  "names of applications, separated by commas"));
    }
    for (const auto& known : mapped_names(call.cluster(), *key)) {
        names.erase(known);
    }
    const auto done = confirming(after_all(names.size(), call.respond));
    for (const auto& name : names) {
        values::put(*call.node.member(), call.caller, {*key + "/" + name, to_bytes(name)}, {},
                    done);
    }
}

void remove_configuration(const FaceCall& call) {
    const auto key = requested_key(call);
    if (!key) return call.respond(error(key.error()));
    const auto names = mapped_names(call.cluster(), *key);
    const auto done = confirming(after_all(names.size() + 1, call.respond));
    for (const auto& name : names) {
        values::remove(*call.node.member(), call.caller, *key + "/" + name, {}, done);
    }
    values::remove(*call.node.member(), call.caller, *key, {}, done);
}

void listen_to_configuration(const FaceCall& call) {
    constexpr milliseconds kLongPollMax{60'000};
    constexpr milliseconds kEarlier{500};  // Some clients give up at the time that they name.
    Parameters headers{call.request.headers};
    const milliseconds wait{headers.number("long-pulling-timeout", 0, INT32_MAX, 0)};
    const bool at_once = headers.flag("long-pulling-timeout-no-hangup", false);
    if (!headers.error().empty()) return call.respond(error(Errc::Malformed, headers.error()));
    LongPoll poll{.until = steady_clock::now(), .respond = call.respond};
    if (!at_once) poll.until += std::min(wait - kEarlier, kLongPollMax);
    auto entries = call.word("Listening-Configs");
    if (entries.ends_with(kEntryEnd)) entries.pop_back();
    for (const auto entry : split(entries, kEntryEnd)) {
        const auto added = add_watched(call.caller, entry, poll);
        if (!added) return call.respond(error(added.error()));
    }
    answer_when_changed(call.node, std::make_shared<const LongPoll>(std::move(poll)));
}

}  // namespace shoal::host::nacos
