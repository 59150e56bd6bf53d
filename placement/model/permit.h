// What a job may reach beyond its containers on one node, by the word of somebody on that node.
//
// Who may use a node's UNIX socket is as good as root there, so a job that comes that way needs no
// setting of the agent. The node says so in its log, under "permit/JOB"; others only read it.
//
// A permit is for a job's name. On a node with --strict-permits it is only for the templates that
// it lists, and a job also needs one for a volume that is a directory of the host.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "placement/model/job_words.h"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

struct View;

struct Permit {
    std::vector<std::string> reach{};  // as job::reach_of() names it
    std::vector<Digest> templates{};
    friend bool operator==(const Permit&, const Permit&) = default;

    static constexpr std::size_t kReleasedFields = 1;  // see fields_in_use()
};

auto fields(Is<Permit> auto& v) {
    return std::tie(v.reach, v.templates);
}

[[nodiscard]] Bytes encode_permit(const Permit& permit);
[[nodiscard]] Result<Permit> decode_permit(ByteView bytes);

// Some node's permit for a job (also our own, echoed by the store); nothing: it was taken back.
struct PermitSeen {
    NodeId node{};
    std::string job{};
    std::optional<Permit> permit{};
};

auto fields(Is<PermitSeen> auto& v) {
    return std::tie(v.node, v.job, v.permit);
}

// All permits that are known.
class Permits {
public:
    void see(const PermitSeen& seen);

    // Null: the node has none for the job.
    [[nodiscard]] const Permit* find(const std::string& job, const NodeId& node) const;

    // Whether the job may reach on the node what its processes ask for.
    [[nodiscard]] bool cover(const job::Spec& spec, const NodeId& node) const;

    // Until it has a signer, which must outlive it, no permit lists any template.
    void use_signer(const Signer& signer) { signer_ = &signer; }

    // Unlike job::template_hash(), it cannot be forged.
    [[nodiscard]] std::optional<Digest> digest_of(const job::Template& container) const;

    [[nodiscard]] bool lists(const std::string& job, const job::Template& container,
                             const NodeId& node) const;

private:
    std::map<std::string, std::map<NodeId, Permit>> of_jobs_{};
    const Signer* signer_ = nullptr;
};

inline constexpr std::string_view kNoStrictPermit =
    "has --strict-permits, and this version of the job was not submitted on its socket";

// Whether the node has --strict-permits, and the job has access to the host there that the node
// does not allow to all jobs.
[[nodiscard]] bool needs_strict_permit(const View& view, const job::Spec& spec, const NodeId& node);

// Whether the job needs such a permit, and the node has none for the job's template.
[[nodiscard]] bool lacks_strict_permit(const View& view, const job::Spec& spec, const NodeId& node);

// Adds what --strict-permits requires to the permit for a job that this node's socket has received.
// The template to which a failed release returns stays permitted if it was.
void pin_templates(const View& view, const job::Spec& spec, Permit& permit);

}  // namespace shoal::placement
