#include "node/job/sealed.h"

#include <charconv>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::job {
namespace {

// No node has a name with spaces. Older nodes show the constraint in `explain` and `inspect`.
constexpr std::string_view kSealMark = "a node with a newer shoal, level ";
constexpr std::string_view kSealedFile = "/shoal-sealed-job";
// Leaves room for the label that `stop` adds.
constexpr std::size_t kSealedBytesMax = kSpecTextMax - 64;

// The part that older nodes need to list the job, to reach its replicas, and to decide about
// replicas of its earlier versions.
Spec outline_of(const Spec& spec) {
    Spec out;
    out.name = spec.name;
    out.replicas = spec.replicas;
    out.global = spec.global;
    out.restart = spec.restart;
    out.reconcile = spec.reconcile;
    out.template_gen = spec.template_gen;
    out.template_hash = spec.template_hash;
    out.naming = spec.naming;
    out.naming.services.clear();  // Older nodes do not serve these names.
    out.naming.name_space.clear();
    out.after = spec.after;
    out.container.image = spec.container.image;
    out.container.labels = spec.container.labels;
    out.container.ports = spec.container.ports;
    out.container.process.host_network = spec.container.process.host_network;
    // A node that has lost its ledger adopts containers under this job, and must not restart them.
    out.container.entrypoint = {std::string{kSealedFile}};
    for (Mount mount : spec.container.mounts) {
        if (mount.kind != MountKind::Volume) continue;
        // Containers of a pod may use the same target, which older nodes would reject.
        if (!mount.container.empty()) {
            mount.target = "/shoal-sealed-mount/" + std::to_string(out.container.mounts.size());
        }
        mount.container.clear();
        mount.subpath.clear();
        out.container.mounts.push_back(std::move(mount));
    }
    return out;
}

}  // namespace

std::optional<Spec> seal(const Spec& spec, std::uint32_t level) {
    Spec inner = spec;
    inner.container.labels.clear();
    inner.before.reset();
    inner.release = {};
    inner.marks.reset();
    File file;
    file.target = kSealedFile;
    file.content = Blob{encode(inner)};
    file.secret = true;
    Spec out = outline_of(spec);
    out.container.files.push_back(std::move(file));
    out.constraints.push_back(
        {"node.name", Constraint::Op::Equals, std::string{kSealMark} + std::to_string(level)});
    if (encode(out).size() > kSealedBytesMax) return std::nullopt;
    out.before = spec.before;  // These do not count towards the size of the job.
    out.release = spec.release;
    out.marks = spec.marks;
    return out;
}

std::uint32_t seal_level(const Spec& stored) {
    const auto& files = stored.container.files;
    if (stored.constraints.size() != 1 || files.size() != 1) return 0;
    const std::string& mark = stored.constraints.front().value;
    if (files.front().target != kSealedFile || !mark.starts_with(kSealMark)) return 0;
    std::uint32_t level = 0;
    std::from_chars(mark.data() + kSealMark.size(), mark.data() + mark.size(), level);
    return level;
}

}  // namespace shoal::job
