#include "node/agent/secret_content.h"

#include "placement/rules/released_secret.h"

#include <utility>

namespace shoal::agent {
namespace {

Result<Blob> secret_value(const std::string& name, const std::string& job_name,
                          const std::optional<placement::SecretRecord>& record, const NodeId& self,
                          const DecryptSecret& decrypt) {
    const auto waiting = [](const std::string& why) {
        return fail(Errc::Unavailable, "waiting, because this node " + why);
    };
    if (!record) return waiting(placement::secret_obstacle(name, nullptr, job_name, self));
    const auto scope = placement::scope_of(*record);
    const auto why = placement::secret_obstacle(name, &scope, job_name, self);
    if (!why.empty()) return waiting(why);
    if (record->boxes.empty()) return record->value;
    auto value = decrypt(name, *record);
    if (!value) return waiting("cannot decrypt secret '" + name + "'; put it again");
    return std::move(*value);
}

}  // namespace

std::string secret_key(const std::string& name) {
    return std::string{placement::kSecretPrefix} + name;
}

std::optional<placement::SecretRecord> find_secret(store::StoreView store,
                                                   const std::string& name) {
    const store::Version* version = store.find(secret_key(name));
    if (version == nullptr || version->tombstone) return std::nullopt;
    auto record = placement::decode_secret(version->body.view());
    if (!record || !placement::is_well_formed(*record)) return std::nullopt;
    return std::move(*record);
}

Result<void> load_secrets(placement::StartContainer& request, store::StoreView store,
                          const placement::View& view, const placement::Ledger& ledger,
                          const DecryptSecret& decrypt) {
    const placement::Promise* promise = ledger.find(placement::replica_id(request.id));
    const job::Spec* version = promise == nullptr ? nullptr : &promise->spec;
    for (const job::SecretMount& mount : request.container.secrets) {
        auto record = find_secret(store, mount.source);
        if (record) record = placement::secret_for(view, *record, version);
        auto value = secret_value(mount.source, request.id.slot.job, record, view.self, decrypt);
        if (!value) return fail(value.error());
        request.container.files.push_back({.target = mount.target,
                                           .content = std::move(*value),
                                           .uid = mount.uid,
                                           .gid = mount.gid,
                                           .mode = mount.mode,
                                           .secret = true,
                                           .user_owned = mount.user_owned});
    }
    return {};
}

}  // namespace shoal::agent
