// What operations share. An operation changes the cluster for a caller, whichever API that caller
// speaks: routes and compatible APIs only translate its arguments and its result.
#pragma once

#include "node/base/cause_fwd.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/platform/sys/secret.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

struct OperationError {
    Errc code = Errc::Io;
    std::string detail{};
    std::string hint{};  // what the caller can do about it; may be empty
    Cause cause{};
};

template <class T>
using OperationResult = std::expected<T, OperationError>;

[[nodiscard]] inline std::unexpected<OperationError> reject(OperationError why) {
    return std::unexpected<OperationError>{std::move(why)};
}

[[nodiscard]] inline std::unexpected<OperationError> reject(Errc code, std::string detail,
                                                            std::string hint = {}) {
    return reject(OperationError{code, std::move(detail), std::move(hint)});
}

[[nodiscard]] inline std::unexpected<OperationError> reject(const Error& why) {
    return reject(OperationError{why.code, why.detail, {}, why.cause});
}

struct WriteOptions {
    // A client that repeats a write with the same ID gets the same result.
    SubmissionId submission{random_u64(), random_u64()};
    std::uint32_t acks = 0;  // the number of nodes that must have it on disk; 0: the default
    bool if_absent = false;
};

struct WriteReceipt {
    SubmissionId submission{};
    std::uint64_t generation = 0;
    std::uint32_t acked = 0;
    std::uint32_t wanted = 0;
    std::vector<std::string> missing{};  // the names of the nodes that have not confirmed it
};

// Called once, at once or later, unless the node leaves its cluster first.
using WriteCallback = std::function<void(const OperationResult<WriteReceipt>&)>;

// Whether the write was made already, by an earlier attempt of the same client.
[[nodiscard]] bool was_written(const ClusterView& cluster, const std::string& key,
                               const SubmissionId& submission);

// Adapts a callback to Member::write and Member::submit. `subject` names what is written in error
// messages, such as "key 'a/b'".
[[nodiscard]] std::function<void(const store::WriteDone&)> completing(
    ClusterView cluster, const SubmissionId& submission, std::string subject, WriteCallback done);

}  // namespace shoal::host
