// Loads manifests from texts, and shows what was reported as lines.
#pragma once

#include "node/manifests/manifests.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::manifests {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;
using Lines = std::vector<std::string>;

inline Source source_of(std::string text) {
    return {.files = {{"app.yaml", std::move(text)}}, .directory = "/srv/shop/k8s"};
}

// One document. `rest` holds further members of its root, in flow style.
inline std::string object(const std::string& kind, const std::string& name,
                          const std::string& rest) {
    return "--- {apiVersion: v1, kind: " + kind + ", metadata: {name: " + name + "}, " + rest +
           "}\n";
}

// The parts end with a comma unless they are empty.
struct Parts {
    std::string kind = "Deployment";
    std::string name = "web";
    std::string spec{};
    std::string pod{};
    std::string container{};
    std::string other_containers{};
};

inline std::string pod_template(const Parts& parts) {
    return "template: {metadata: {labels: {app: " + parts.name + ", tier: all}}, spec: {" +
           parts.pod + " containers: [{" + parts.container + " name: main, image: 'app:1'}, " +
           parts.other_containers + "]}}";
}

inline std::string workload(const Parts& parts) {
    return object(parts.kind, parts.name, "spec: {" + parts.spec + " " + pod_template(parts) + "}");
}

inline Lines errors_of(const Source& source) {
    Lines out;
    const auto project = load(source);
    if (project) return out;
    for (const auto& problem : project.error()) {
        out.push_back(compose::to_string("", problem));
    }
    return out;
}

inline Lines errors_of(const std::string& text) {
    return errors_of(source_of(text));
}

inline compose::Project loaded(const Source& source) {
    auto project = load(source);
    EXPECT_TRUE(project) << testing::PrintToString(errors_of(source));
    return std::move(project).value_or(compose::Project{});
}

inline compose::Project loaded(const std::string& text) {
    return loaded(source_of(text));
}

inline job::Spec first_job(const std::string& text) {
    return loaded(text).services.at(0).job;
}

inline Lines paths_with(compose::Treatment treatment, const std::string& text) {
    Lines out;
    for (const auto& finding : loaded(text).findings) {
        if (finding.treatment == treatment) out.push_back(compose::to_string(finding.path));
    }
    return out;
}

inline Lines refused(const std::string& text) {
    return paths_with(compose::Treatment::Refused, text);
}

inline Lines warned(const std::string& text) {
    return paths_with(compose::Treatment::Warned, text);
}

}  // namespace shoal::manifests
