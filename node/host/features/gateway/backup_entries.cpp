#include "node/host/features/gateway/backup_entries.h"

#include "node/agent/secret_content.h"
#include "node/gateway/admission.h"

#include <fmt/format.h>

namespace shoal::host::gateway {
namespace {

// The suffix of a secret in a backup that no revocation had outdated.
constexpr const char* kCurrentSuffix = "-current";

bool is_own_secret(const std::string& key) {
    return key == agent::secret_key(kCaSecret) || key == agent::secret_key(kAccountSecret) ||
           key.starts_with(agent::secret_key(kCertificateSecretPrefix));
}

// A secret with another suffix is outdated. It loses its tag, and so stays outdated everywhere.
void replace_tag_suffix(BackupEntries& entries, const std::string& from, const std::string& to) {
    for (auto& [key, value] : entries) {
        if (!is_own_secret(key)) continue;
        auto record = placement::decode_secret(value.view());
        if (!record) continue;
        auto& tag = record->project;
        tag = tag.ends_with(from) ? tag.substr(0, tag.size() - from.size()).append(to) : "outdated";
        value = Blob{placement::encode_secret(*record)};
    }
}

Result<Settings> merge_settings(const ClusterView& cluster, const Settings& saved,
                                std::vector<std::string>& notes) {
    auto out = read_settings(cluster);
    const auto present = shoal::gateway::setting_texts(out);
    const auto defaults = shoal::gateway::setting_texts({});
    for (const auto& [name, value] : shoal::gateway::setting_texts(saved)) {
        if (present.at(name) == value || name == "acme-dns") continue;  // It has its own entry.
        if (present.at(name) == defaults.at(name)) {
            if (auto done = apply_setting(out, name, value); !done) return fail(done.error());
            continue;
        }
        const bool is_one_line = value.find('\n') == std::string::npos;
        notes.push_back(
            fmt::format("gateway setting {} differs from the backup, and is left as it is{}", name,
                        is_one_line ? "; the backup has '" + value + "'" : ""));
    }
    return shoal::gateway::admit_settings({cluster.view(), out}).transform([&] { return out; });
}

}  // namespace

void prepare_export(const ClusterView& cluster, BackupEntries& entries) {
    std::erase_if(entries,
                  [](const auto& entry) { return entry.first.starts_with(kPendingTxtPrefix); });
    replace_tag_suffix(entries, revocation_suffix(cluster), kCurrentSuffix);
}

std::vector<std::string> prepare_restore(const ClusterView& cluster, BackupEntries& entries) {
    std::vector<std::string> notes;
    replace_tag_suffix(entries, kCurrentSuffix, revocation_suffix(cluster));
    std::erase_if(entries, [&](const auto& entry) {
        const auto& [key, value] = entry;
        if (!is_own_secret(key) && !key.starts_with(kKeySetPrefix)) return false;
        const auto* version = cluster.store().find(key);
        if (version == nullptr || version->tombstone) return false;
        if (key == agent::secret_key(kCaSecret) && version->body != value) {
            notes.emplace_back(
                "this cluster has another CA than the backup, and keeps it; 'shoal cert ca' prints "
                "the certificate that clients have to trust");
        }
        return true;
    });
    const auto saved = entries.extract(kSettingsKey);
    if (!saved) return notes;
    const auto merged = merge_settings(cluster, decode_settings(saved.mapped()), notes);
    if (!merged) {
        notes.push_back("the gateway settings are not restored: " + merged.error().detail);
    } else if (*merged != read_settings(cluster)) {
        entries[kSettingsKey] = encode_settings(*merged);
    }
    return notes;
}

}  // namespace shoal::host::gateway
