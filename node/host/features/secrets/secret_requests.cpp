#include "node/host/features/secrets/secret_requests.h"

#include "node/access/shared_names.h"
#include "node/agent/secret_content.h"
#include "node/api/content.h"
#include "node/base/ascii.h"
#include "node/host/core/member.h"
#include "node/job/text.h"
#include "node/platform/identity/limited_secret.h"
#include "placement/rules/slots.h"

namespace shoal::host {
namespace {

using placement::SecretRecord;

Result<Blob> read_secret_value(const api::SecretBody& body) {
    if (body.value.empty() == body.value_base64.empty()) {
        return fail(Errc::Malformed,
                    "value: expected exactly one of value and value_base64, and not empty");
    }
    if (body.value_base64.empty()) return to_blob(body.value);
    const auto bytes = api::from_base64(body.value_base64);
    if (!bytes) return fail(Errc::Malformed, "value_base64: expected base64");
    return to_blob(*bytes);
}

Result<std::vector<job::Constraint>> read_secret_constraints(const api::SecretBody& body) {
    std::vector<job::Constraint> out;
    for (const auto& text : api::or_empty(body.constraints)) {
        auto constraint = job::parse_constraint(text);
        if (!constraint || text.size() > job::kConstraintBytesMax) {
            return fail(Errc::Malformed,
                        "constraints: expected ATTRIBUTE == VALUE, ATTRIBUTE != VALUE or ATTRIBUTE "
                        "alone, of at most 512 characters, such as node.labels.vault");
        }
        out.push_back(std::move(*constraint));
    }
    return out;
}

// A secret that is replaced keeps its project, and its constraints unless the body has some: a
// rotation must not widen who can read it.
OperationResult<SecretRecord> secret_of_call(const Call& call, const api::SecretBody& body,
                                             const std::string& project,
                                             const std::optional<SecretRecord>& known) {
    const auto constraints = read_secret_constraints(body);
    if (!constraints) return reject(constraints.error());
    auto value = read_secret_value(body);
    if (!value) return reject(value.error());
    SecretRecord out{.project = known ? known->project : project,
                     .constraints = known && !body.constraints ? known->constraints : *constraints,
                     .value = std::move(*value)};
    if (out.value.size() > job::kSecretBytesMax) {
        return reject(Errc::TooLarge, "value: a secret can have at most 64 KiB (65536 bytes)");
    }
    if (const auto good = job::validate_constraints(out.constraints); !good) {
        return reject(good.error());
    }
    if (!project.empty() && project != out.project) {
        return reject(
            Errc::Conflict,
            "secret '" + call.name + "' exists, and does not belong to project " + project,
            "use another name, or remove the secret first");
    }
    return out;
}

OperationResult<void> check_new_secret(const Call& call) {
    const auto& cluster = call.member().cluster();
    const auto owned = access::check_new_secret_name(call.caller.grant, cluster.view(), call.name);
    if (!owned) return reject(owned.error());
    return {};
}

// The members that match, present or not, so that a node keeps a secret that is rotated while it
// reboots.
std::map<NodeId, PublicKey> secret_readers(const Sight& sight, const SecretRecord& record) {
    const auto& view = sight.cluster.view();
    std::map<NodeId, PublicKey> out;
    for (const auto& [node, facts] : view.facts) {
        if (sight.cluster.trust().list().exclusion_of(node) != Exclusion::None) continue;
        if (view.has_left(node) || !placement::holds_all(record.constraints, facts)) continue;
        const auto* log = sight.cluster.store().log(node);
        if (node == view.self) {
            out.emplace(node, sight.signer.public_key());
        } else if (log != nullptr && sight.signer.id_of(log->head().key) == node) {
            out.emplace(node, log->head().key);
        }
    }
    return out;
}

OperationResult<void> limit_secret(const Call& call, SecretRecord& record) {
    if (record.constraints.empty()) return {};
    const auto readers = secret_readers(call.member().sight(), record);
    if (readers.empty()) {
        return reject(Errc::Conflict,
                      "no node matches " + shoal::join(secret_constraints(record), " and "),
                      "shoal node label NODE KEY=VALUE");
    }
    if (readers.size() > placement::kSecretNodesMax) {
        return reject(Errc::TooLarge, "constraints: a secret can be limited to at most 1000 nodes");
    }
    if (const auto done = encrypt_secret(call.name, readers, record); !done) {
        return reject(done.error());
    }
    return {};
}

}  // namespace

std::vector<std::string> secret_constraints(const SecretRecord& record) {
    std::vector<std::string> out;
    out.reserve(record.constraints.size());
    for (const auto& constraint : record.constraints) {
        out.push_back(job::to_string(constraint));
    }
    return out;
}

OperationResult<SecretRecord> requested_secret(const Call& call, const api::SecretBody& body,
                                               const std::string& project) {
    const auto known = agent::find_secret(call.member().cluster().store(), call.name);
    auto record = secret_of_call(call, body, project, known);
    if (!record) return record;
    auto good = known ? OperationResult<void>{} : check_new_secret(call);
    if (good) good = limit_secret(call, *record);
    if (!good) return reject(good.error());
    return record;
}

}  // namespace shoal::host
