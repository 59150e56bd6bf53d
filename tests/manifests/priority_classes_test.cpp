// PriorityClasses, with and without --priority-classes.
#include "tests/manifests/loading.h"

namespace shoal::manifests {
namespace {

Source with_priority_classes(const std::string& text) {
    auto source = source_of(text);
    source.priority_classes = true;
    return source;
}

std::string classes_and_pod(const std::string& pod) {
    return object("PriorityClass", "high", "value: 1e+06, description: sites") +
           object("PriorityClass", "patient", "value: 50, preemptionPolicy: Never") +
           workload({.pod = pod});
}

std::pair<std::int32_t, bool> priority_and_policy(const Source& source) {
    const auto spec = loaded(source).services.at(0).job;
    return {spec.priority, spec.preempts};
}

TEST(PriorityClasses, AreIgnoredWithoutTheFlag) {
    const auto source = source_of(classes_and_pod("priorityClassName: patient, priority: 50,"));
    EXPECT_THAT(priority_and_policy(source), Pair(0, true));
    const auto findings = loaded(source).findings;
    EXPECT_EQ(findings.size(), 4U);
    for (const auto& finding : findings) {
        EXPECT_EQ(finding.treatment, compose::Treatment::Harmless);
        EXPECT_THAT(finding.why, HasSubstr("--priority-classes"));
    }
    EXPECT_THAT(errors_of(workload({.pod = "priorityClassName: missing,"})), IsEmpty());
}

TEST(PriorityClasses, GiveAPodItsPriorityAndPolicy) {
    const auto of = [](const std::string& pod) {
        const auto source = with_priority_classes(classes_and_pod(pod));
        EXPECT_THAT(loaded(source).findings, IsEmpty());
        return priority_and_policy(source);
    };
    EXPECT_THAT(of(""), Pair(0, true));
    EXPECT_THAT(of("priorityClassName: high,"), Pair(1'000'000, true));
    EXPECT_THAT(of("priorityClassName: patient,"), Pair(50, false));
    EXPECT_THAT(of("priorityClassName: system-cluster-critical,"), Pair(2'000'000'000, true));
    EXPECT_THAT(of("priorityClassName: system-node-critical,"), Pair(2'000'001'000, true));
    EXPECT_THAT(of("priority: -3, preemptionPolicy: Never,"), Pair(-3, false));
}

TEST(PriorityClasses, HaveTheLowestGlobalDefault) {
    const auto source = with_priority_classes(
        object("PriorityClass", "a", "value: 5, globalDefault: true") +
        object("PriorityClass", "b", "value: -5, globalDefault: true") + workload({}));
    EXPECT_THAT(priority_and_policy(source), Pair(-5, true));
    EXPECT_FALSE(loaded(source).services.at(0).says_priority);
}

TEST(PriorityClasses, MustExistAndBeValid) {
    EXPECT_THAT(errors_of(with_priority_classes(classes_and_pod("priorityClassName: missing,"))),
                ElementsAre(HasSubstr("the PriorityClass 'missing' is not in the manifests")));
    for (const char* keys : {"description: none", "value: 0.5", "value: 3000000000"}) {
        EXPECT_THAT(
            errors_of(with_priority_classes(object("PriorityClass", "a", keys) + workload({}))),
            ElementsAre(HasSubstr("expected a whole number")));
    }
}

TEST(PriorityClasses, AreLeftOutByAllowIgnored) {
    for (const char* path : {"PriorityClass/high", "*.spec.template.spec.priorityClassName"}) {
        auto source = with_priority_classes(classes_and_pod("priorityClassName: high,"));
        source.ignored.push_back(compose::parse_path(path).value());
        EXPECT_THAT(priority_and_policy(source), Pair(0, true));
        EXPECT_EQ(loaded(source).findings.size(), 1U);
    }
}

}  // namespace
}  // namespace shoal::manifests
