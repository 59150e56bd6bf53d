// `shoal up` for jobs that an earlier release has stored.
#include "node/compose/pods.h"
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class StoredJobs : public Compose {
protected:
    auto up(const std::string& keys) {
        node_takes_everything();
        return run({"up", "-y", "-d", "-"}, file_with(keys));
    }

    static std::string file_with(const std::string& keys) {
        return "{name: shop, services: {web: {image: web, " + keys + "}}}";
    }
};

class ReleasedCompanions : public StoredJobs {
protected:
    auto up_with_companion(const std::string& image = "seed") {
        node_takes_everything();
        return run({"up", "-y", "-d", "-"}, file_with_companion(image));
    }

    static std::string file_with_companion(const std::string& image, const std::string& more = {}) {
        return "{name: shop, services: {web: {image: web, restart: always}, seed: {image: " +
               image + ", network_mode: 'service:web'" + more + "}}}";
    }
};

TEST_F(ReleasedCompanions, KeepItUntilTheirContainersAreReplaced) {
    const auto project = compose::loaded(file_with_companion("seed", ", restart: always"));
    auto stored = compose::job_of(project, compose::assemble_pods(project.services).at(0), {});
    stored["generation"] = 3;
    node_has({stored});
    const auto ran = up_with_companion();
    EXPECT_THAT(ran.err, HasSubstr("until a change replaces its containers"));
    EXPECT_THAT(writes(), IsEmpty());
    const auto changed = up_with_companion("seed2");
    ASSERT_EQ(changed.exit, Exit::Ok) << changed.err;
    EXPECT_THAT(releases().at(0).dump(), HasSubstr(R"("restart":"on-failure")"));
}

TEST_F(StoredJobs, ChangeOnlyWhereAValueIsCorrected) {
    node_has(running(jobs_of(file_with("cpus: 1"))));
    EXPECT_EQ(up("cpus: 1, deploy: {resources: {reservations: {cpus: 1}}}").exit, Exit::Ok);
    EXPECT_THAT(writes(), IsEmpty());
    EXPECT_THAT(up("cpus: 1, deploy: {resources: {reservations: {cpus: 0.5}}}").err,
                HasSubstr("cpu_reservation"));
}

TEST_F(StoredJobs, AnAllowedPathWhoseKeyWouldTakeEffectIsAnError) {
    const std::string volumes =
        "volumes: {v: {driver_opts: {type: none, o: bind, device: /srv}}}\n";
    for (const auto& [keys, path] : std::vector<std::pair<std::string, std::string>>{
             {"volumes: ['v:/d']", "volumes.v.driver_opts"},
             {"volumes: ['./data:/d']", "services.web.volumes"},
             {"network_mode: host", "services.web.network_mode"},
             {"devices: [/dev/null]", "services.*.devices"}}) {
        const auto services = "services: {web: {image: web, " + keys + "}}";
        const auto file = write("shop/compose.yaml", volumes + services);
        const auto ran = run({"up", "-y", "--allow-ignored", path, file});
        EXPECT_EQ(ran.exit, Exit::Usage) << path;
        EXPECT_THAT(ran.err, HasSubstr("no key at this path is unsupported or ignored"));
    }
    EXPECT_THAT(writes(), IsEmpty());
}

}  // namespace
}  // namespace shoal::cli
