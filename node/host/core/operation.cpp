#include "node/host/core/operation.h"

#include "node/host/core/node_names.h"

#include <nlohmann/json.hpp>

namespace shoal::host {
namespace {

OperationResult<WriteReceipt> result_of_write(const store::WriteDone& written, WriteReceipt receipt,
                                              const std::string& subject) {
    using nlohmann::json;
    switch (written.outcome) {
        case store::WriteOutcome::Done:
            return receipt;
        case store::WriteOutcome::Exists:
            return reject(Errc::Conflict, subject + " " + written.why);
        case store::WriteOutcome::NotEnough:
            return reject(
                Errc::TimedOut,
                "only " + std::to_string(written.acked) + " of " + std::to_string(written.wanted) +
                    " nodes have it on disk, missing " +
                    json(receipt.missing).dump(-1, ' ', false, json::error_handler_t::replace),
                "the write is in effect and continues to replicate");
        case store::WriteOutcome::TooLarge:
            return reject(Errc::TooLarge, written.why);
        case store::WriteOutcome::Failed:
            break;
    }
    return reject(Errc::Io, "the disk refused the write: " + written.why,
                  "nothing was accepted; free space on this node or ask another");
}

}  // namespace

bool was_written(const ClusterView& cluster, const std::string& key,
                 const SubmissionId& submission) {
    return cluster.store().map().made_by(submission, key) != nullptr;
}

std::function<void(const store::WriteDone&)> completing(ClusterView cluster,
                                                        const SubmissionId& submission,
                                                        std::string subject, WriteCallback done) {
    return [cluster, submission, subject = std::move(subject),
            done = std::move(done)](const store::WriteDone& written) {
        WriteReceipt receipt{submission, written.gen, written.acked, written.wanted};
        for (const auto& node : written.missing) {
            receipt.missing.push_back(display_name(cluster, node));
        }
        done(result_of_write(written, std::move(receipt), subject));
    };
}

}  // namespace shoal::host
