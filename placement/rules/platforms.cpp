#include "placement/rules/platforms.h"

#include "node/base/mutant.h"
#include "node/job/pod.h"

#include <algorithm>

namespace shoal::placement {

bool has_variant(const job::Spec& spec, const NodeFacts& facts) {
    return job::has_architecture(spec.container.architectures, facts.architecture) ||
           SHOAL_MUTANT(AnyArchitecture);
}

std::string missing_variant(const job::Spec& spec, const NodeFacts& facts) {
    return std::string{"runs "}
        .append(job::platform_name(facts.architecture))
        .append(", and the job's image is for ")
        .append(job::show_platforms(spec.container.architectures));
}

job::Architectures node_architectures(const View& view) {
    job::Architectures out;
    for (const auto& [node, facts] : view.facts) {
        if (facts.runtime && !view.has_left(node)) job::add_architecture(out, facts.architecture);
    }
    return out;
}

job::Architectures architectures_to_store(const View& view, const job::Spec& spec,
                                          const std::optional<job::Architectures>& of_image) {
    const job::Spec* stored = view.spec(spec.name);
    job::Architectures out{job::kArchitectures.begin(), job::kArchitectures.end()};
    if (of_image) {
        out = job::or_amd64(*of_image);
    } else if (stored != nullptr &&
               job::pod_images(stored->container) == job::pod_images(spec.container)) {
        return stored->container.architectures;
    }
    return out == job::or_amd64({}) ? job::Architectures{} : out;
}

Result<void> check_platform(const View& view, const job::Spec& spec) {
    const auto nodes = node_architectures(view);
    if (nodes.empty()) return {};
    const auto image = job::or_amd64(spec.container.architectures);
    const auto usable = job::allowed_architectures(spec.constraints, nodes);
    const auto has = [&](const std::string& one) { return job::has_architecture(image, one); };
    if (std::ranges::any_of(usable, has)) return {};
    if (usable.empty()) {
        return fail(Errc::Conflict,
                    "the job's platform excludes all nodes, which run " +
                        job::show_platforms(nodes) +
                        "; remove 'platform' and constraints on node.platform.arch, or add a node "
                        "of that platform");
    }
    const auto& name = spec.container.image;
    return fail(
        Errc::Conflict,
        "image " + name.substr(0, name.find('@')) + " is for " + job::show_platforms(image) +
            (usable == nodes ? ", and the nodes run " : ", and the job asks for ") +
            job::show_platforms(usable) + "; build it with '--platform " +
            job::platform_name(usable.front()) + "', use an image that has this variant, or " +
            (usable == nodes ? "add a node of its platform"
                             : "remove 'platform' and constraints on node.platform.arch"));
}

}  // namespace shoal::placement
