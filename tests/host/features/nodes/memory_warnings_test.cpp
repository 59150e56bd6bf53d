// Jobs with memory settings on nodes without the memory controller.
#include "node/host/features/nodes/memory_warnings.h"

#include <gmock/gmock.h>

namespace shoal::host {
namespace {

TEST(MemoryWarnings, NameTheJobsOfEachProjectThatRunOnSuchANode) {
    placement::View view;
    view.facts[view.self].name = "pi";
    const auto add = [&](const std::string& name, const job::Template& container,
                         placement::ClaimState state = placement::ClaimState::Healthy) {
        view.see(placement::JobChanged{name, 1, job::Spec{.name = name, .container = container}});
        view.claims.set({name, 0}, {view.self, 1}, placement::Claim{.state = state});
    };
    constexpr job::Resources kMemory{0, 1U << 26U};
    add("blog/web", {.containers = {job::PodContainer{.need = kMemory}}});
    add("shop/db", {.reservation = kMemory});
    add("shop/failed", {.need = kMemory}, placement::ClaimState::Failed);
    add("shop/plain", {.need = {500, 0}});
    add("shop/web", {.need = kMemory});
    EXPECT_THAT(memory_controller_warnings(view), testing::IsEmpty());

    view.facts[view.self].lacks_memory_controller = true;
    const auto warning = [](const std::string& jobs, const std::string& first) {
        const auto text = "node pi does not enforce the memory settings of " + jobs + ", because";
        return testing::FieldsAre("memory-controller", testing::StartsWith(text), first, "");
    };
    EXPECT_THAT(memory_controller_warnings(view),
                testing::ElementsAre(warning("blog/web", "blog/web"),
                                     warning("shop/db, shop/web", "shop/db")));
}

}  // namespace
}  // namespace shoal::host
