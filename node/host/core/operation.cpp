#include "node/host/core/operation.h"

#include "node/api/limits.h"
#include "node/base/cause.h"
#include "node/host/core/node_names.h"

namespace shoal::host {
namespace {

std::string too_few_copies(const store::WriteDone& written, const WriteReceipt& receipt) {
    std::string names;
    for (const auto& name : receipt.missing) {
        if (!names.empty()) names += ", ";
        names += name;
    }
    if (receipt.missing.size() > api::kMissingNodesShownMax) names = "the other nodes";
    return "the write has taken effect, but is stored on only " + std::to_string(written.acked) +
           " of the " + std::to_string(written.wanted) + " required nodes; " +
           (names.empty() ? "no other node is available" : "replication continues to " + names);
}

OperationResult<WriteReceipt> result_of_write(const store::WriteDone& written, WriteReceipt receipt,
                                              const std::string& subject) {
    switch (written.outcome) {
        case store::WriteOutcome::Done:
            return receipt;
        case store::WriteOutcome::Exists:
            return reject(Error{Errc::Conflict, subject + " " + written.why, Cause::AlreadyExists});
        case store::WriteOutcome::NotEnough:
            return reject(Errc::TimedOut, too_few_copies(written, receipt), "shoal node ls");
        case store::WriteOutcome::TooLarge:
            return reject(Errc::TooLarge, written.why);
        case store::WriteOutcome::Failed:
            break;
    }
    return reject(Errc::Io, "the disk refused the write: " + written.why,
                  "free disk space on this node, or use another node; nothing was written");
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
        if (written.outcome == store::WriteOutcome::Failed && cluster.trust().is_excluded()) {
            return done(reject({Errc::Conflict, written.why, "shoal status", Cause::NodeExcluded}));
        }
        WriteReceipt receipt{submission, written.gen, written.acked, written.wanted};
        for (const auto& node : written.missing) {
            receipt.missing.push_back(display_name(cluster, node));
        }
        done(result_of_write(written, std::move(receipt), subject));
    };
}

}  // namespace shoal::host
