#include "cli/deploy/build_platforms.h"

#include <algorithm>

namespace shoal::cli {

Outcome<job::Architectures> architectures_of_nodes(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    job::Architectures out;
    for (const auto& node : *nodes) {
        if (!node.runtime || node.standing == "left") continue;
        job::add_architecture(out, job::architecture_of_platform(node.platform));
    }
    return out;
}

job::Architectures architectures_to_build(const compose::Service& service,
                                          const job::Architectures& nodes, const std::string& own) {
    const job::Architectures all{job::kArchitectures.begin(), job::kArchitectures.end()};
    auto out = job::allowed_architectures(service.job.constraints, nodes.empty() ? all : nodes);
    const auto& listed = service.build->architectures;
    auto wanted = out;
    std::erase_if(wanted, [&](const auto& one) { return std::ranges::count(listed, one) == 0; });
    if (!wanted.empty()) return wanted;
    if (std::ranges::count(out, own) != 0) return {own};
    if (out.size() > 1) out.resize(1);
    return out;
}

Outcome<void> check_built_platforms(const Json& images, const job::Architectures& architectures,
                                    const std::string& wanted) {
    for (const auto& image : images) {
        const auto built = texts_at(image, "platforms");
        for (const auto& platform : job::platform_names(architectures)) {
            if (std::ranges::count(built, platform) != 0) continue;
            return failed({Exit::Failed, wanted, "the build tool has made no image for " + platform,
                           "remove '--platform' from the last FROM of the Dockerfile, or select "
                           "another tool with SHOAL_BUILDER"});
        }
    }
    return {};
}

}  // namespace shoal::cli
