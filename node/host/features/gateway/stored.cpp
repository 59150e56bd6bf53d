#include "node/host/features/gateway/stored.h"

#include "node/agent/secret_content.h"
#include "node/gateway/text.h"
#include "node/host/features/gateway/keys.h"
#include "node/job/cidr.h"
#include "placement/rules/released_secret.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace shoal::host::gateway {
namespace {

// Empty if the key is missing.
Blob stored_body(const ClusterView& cluster, const std::string& key) {
    const auto* version = cluster.store().find(key);
    return version == nullptr || version->tombstone ? Blob{} : version->body;
}

// Returns the strings of a JSON object.
std::map<std::string, std::string> decode_texts(const Blob& stored) {
    if (stored.view().empty()) return {};
    const auto object = nlohmann::json::parse(to_text(stored.view()), nullptr, false);
    std::map<std::string, std::string> out;
    for (const auto& [name, value] : object.items()) {
        if (value.is_string()) out[name] = value.get<std::string>();
    }
    return out;
}

Blob encode_texts(const std::map<std::string, std::string>& texts) {
    return to_blob(
        nlohmann::json(texts).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

}  // namespace

Settings read_settings(const ClusterView& cluster) {
    auto out = decode_settings(stored_body(cluster, kSettingsKey));
    const auto zones = to_text(stored_body(cluster, kDnsZonesKey).view());
    if (!zones.empty()) (void)shoal::gateway::apply_setting(out, "acme-dns", zones);
    return out;
}

Settings decode_settings(const Blob& stored) {
    Settings out;
    for (const auto& [name, value] : decode_texts(stored)) {
        (void)shoal::gateway::apply_setting(out, name, value);  // It may be a newer node's.
    }
    return out;
}

Blob encode_settings(const Settings& settings) {
    auto texts = shoal::gateway::setting_texts(settings);
    const auto defaults = shoal::gateway::setting_texts({});
    std::erase_if(texts, [&](const auto& item) { return defaults.at(item.first) == item.second; });
    texts.erase("acme-dns");
    return encode_texts(texts);
}

std::map<std::string, std::string> read_entries(const ClusterView& cluster,
                                                const std::string& prefix) {
    std::map<std::string, std::string> out;
    const auto& all = cluster.store().map().all();
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
        const auto* version = cluster.store().find(at->first);
        if (version == nullptr || version->tombstone) continue;
        out[at->first.substr(prefix.size())] = to_text(version->body.view());
    }
    return out;
}

std::map<std::string, WallTime> read_blocks(const ClusterView& cluster) {
    std::map<std::string, WallTime> out;
    for (const auto& [range, end] : read_entries(cluster, kBlockPrefix)) {
        if (job::parse_cidr(range) == range)
            out[range] = {parse_number<std::int64_t>(end).value_or(0)};
    }
    return out;
}

std::string key_set_key(const std::string& url) {
    return kKeySetPrefix + hex_encode(shoal::gateway::bytes_of(sha256_of(url)));
}

KeySet read_key_set(const ClusterView& cluster, const std::string& url) {
    auto texts = decode_texts(stored_body(cluster, key_set_key(url)));
    return {texts["body"], texts["error"]};
}

Blob encode_key_set(const KeySet& set) {
    return encode_texts({{"body", set.body}, {"error", set.error}});
}

std::map<std::string, PendingTxt> read_pending_txt(const ClusterView& cluster) {
    std::map<std::string, PendingTxt> out;
    for (const auto& [value, body] : read_entries(cluster, kPendingTxtPrefix)) {
        auto texts = decode_texts(to_blob(body));
        out[kPendingTxtPrefix + value] = {parse_id<NodeTag>(texts["node"]).value_or(NodeId{}),
                                          texts["host"],
                                          texts["provider"],
                                          texts["name"],
                                          value,
                                          {parse_number<std::int64_t>(texts["added"]).value_or(0)}};
    }
    return out;
}

Blob encode_pending_txt(const PendingTxt& txt) {
    return encode_texts({{"node", to_hex(txt.node)},
                         {"host", txt.host},
                         {"provider", txt.provider},
                         {"name", txt.name},
                         {"added", std::to_string(txt.added.ms)}});
}

Result<std::string> read_route_secret(const ClusterView& cluster, const std::string& job,
                                      const std::string& name) {
    const auto& view = cluster.view();
    auto record = agent::find_secret(cluster.store(), name);
    if (record)
        record = placement::secret_for(view, *record, placement::serving_version(view, job));
    const auto subject = "the secret '" + name + "' ";
    if (!record) return fail(Errc::NotFound, subject + "is missing; shoal secret put " + name);
    if (!placement::scope_of(*record).allows_job(job)) {
        return fail(Errc::Denied, subject + "belongs to another project");
    }
    if (record->boxes.empty()) return to_text(record->value.view());
    return fail(Errc::Denied, subject + "is limited to some nodes; store it with --all-nodes");
}

Result<AccountBinding> read_account_binding(const ClusterView& cluster, const Settings& settings) {
    if (settings.acme_eab.empty()) return AccountBinding{};
    const auto value = read_route_secret(cluster, "", settings.acme_eab);
    if (!value) return fail(value.error().code, "acme-eab: " + value.error().detail);
    const std::string text{trim(*value, " \r\n")};
    const auto colon = text.rfind(':');
    auto key = from_base64url(text.substr(colon + 1)).value_or("");
    if (colon == 0 || colon == std::string::npos || key.empty()) {
        return fail(Errc::Malformed,
                    "acme-eab: the secret '" + settings.acme_eab +
                        "' must contain KEY_ID:HMAC_KEY, with the key in base64url");
    }
    return AccountBinding{text.substr(0, colon), std::move(key)};
}

OwnSecret read_own_secret(const ClusterView& cluster, const std::string& name) {
    const auto record = agent::find_secret(cluster.store(), name);
    return record ? OwnSecret{to_text(record->value.view()), record->project} : OwnSecret{};
}

std::string revocation_suffix(const ClusterView& cluster) {
    return "-" + std::to_string(cluster.trust().list().revoked().size());
}

void write_entry(Member& member, const std::string& key, std::optional<Blob> body,
                 std::function<void()> done) {
    member.write({.key = key,
                  .body = std::move(body),
                  .submission = {random_u64(), random_u64()},
                  .wall = member.clock().wall()},
                 [done = std::move(done)](const store::WriteDone& /*result*/) {
                     if (done) done();
                 });
}

void end_orphaned_maintenance(Member& member, const job::Spec& spec) {
    const ClusterView& cluster = member.cluster();
    const auto keeps_host = [&](const std::string& name) {
        return name == spec.name || !cluster.view().is_expired(*cluster.view().spec(name));
    };
    for (const job::Route& route : spec.routes) {
        const auto host = job::served_host(spec.name, route);
        const auto* page = cluster.store().find(kMaintenancePrefix + host);
        if (page == nullptr || page->tombstone) continue;
        if (std::ranges::any_of(cluster.view().names.at_host(host), keeps_host)) continue;
        write_entry(member, kMaintenancePrefix + host, std::nullopt);
    }
}

}  // namespace shoal::host::gateway
