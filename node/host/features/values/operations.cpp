#include "node/host/features/values/operations.h"

#include "node/api/endpoints/values.h"
#include "node/base/cause.h"
#include "placement/rules/defaults/cut_off.h"

#include <utility>

namespace shoal::host::values {
namespace {

std::string stored_key(const std::string& key) {
    return std::string{agent::kKvPrefix} + key;
}

OperationResult<void> check_size(const std::string& what, std::size_t bytes, std::size_t most) {
    if (bytes <= most) return {};
    return reject(Errc::TooLarge,
                  what + ": " + std::to_string(bytes) + " bytes; at most " + std::to_string(most));
}

// Two nodes may accept the same condition at one moment. Both versions are then kept, as a
// conflict.
OperationResult<void> check_generation(const ClusterView& cluster, const PutRequest& request,
                                       const SubmissionId& submission) {
    const auto key = stored_key(request.key);
    if (!request.if_generation || was_written(cluster, key, submission)) return {};
    const auto* known = cluster.store().find(key);
    const auto now = known == nullptr || known->tombstone ? 0 : known->gen;
    if (now == *request.if_generation) return {};
    return reject(Errc::Conflict,
                  "'" + request.key + "' is at generation " + std::to_string(now) + ", not " +
                      std::to_string(*request.if_generation),
                  "read the value again, then retry with its current generation");
}

// The other side of a network partition would accept the same condition.
OperationResult<void> check_contact(const ClusterView& cluster, const PutRequest& request,
                                    const WriteOptions& options) {
    const bool is_conditional = request.if_generation || options.if_absent;
    if (!is_conditional || !cluster.view().is_cut_off() ||
        was_written(cluster, stored_key(request.key), options.submission)) {
        return {};
    }
    return reject(Errc::Unavailable,
                  placement::describe_reach(cluster.view()) + ", so it cannot check a condition",
                  std::string{"write through another node, "} + placement::kWayOutOfIsolation);
}

void write_value(Member& member, const std::string& key, std::optional<Blob> body,
                 const WriteOptions& options, const WriteCallback& done) {
    member.write({.key = stored_key(key),
                  .body = std::move(body),
                  .submission = options.submission,
                  .wall = member.clock().wall(),
                  .acks = options.acks,
                  .only_if_absent = options.if_absent},
                 completing(member.cluster(), options.submission, "key '" + key + "'", done));
}

}  // namespace

void put(Member& member, const Caller& caller, PutRequest request, const WriteOptions& options,
         const WriteCallback& done) {
    auto valid = allow(caller, api::kPutValue, request.key);
    if (valid) valid = check_size("key", request.key.size(), kKeyMax);
    if (valid) valid = check_size("value", request.value.size(), kValueMax);
    if (valid) valid = check_contact(member.cluster(), request, options);
    if (valid) valid = check_generation(member.cluster(), request, options.submission);
    if (!valid) return done(reject(valid.error()));
    write_value(member, request.key, Blob{std::move(request.value)}, options, done);
}

void remove(Member& member, const Caller& caller, const std::string& key,
            const WriteOptions& options, const WriteCallback& done) {
    const auto allowed = allow(caller, api::kDeleteValue, key);
    if (!allowed) return done(reject(allowed.error()));
    const auto* known = member.cluster().store().find(stored_key(key));
    const bool has_value = known != nullptr && !known->tombstone;
    if (!has_value && !was_written(member.cluster(), stored_key(key), options.submission)) {
        return done(reject(no_such_value(key)));
    }
    write_value(member, key, std::nullopt, options, done);
}

OperationError no_such_value(const std::string& key) {
    return {Errc::NotFound, "there is no value '" + key + "'", "shoal kv ls", Cause::NoSuchValue};
}

}  // namespace shoal::host::values
