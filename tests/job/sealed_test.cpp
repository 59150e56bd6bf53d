// The stored form of a job that older nodes must not run.
#include "node/job/sealed.h"

#include "node/base/level.h"
#include "node/job/stored_files.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::job {
namespace {

Spec job_to_seal() {
    Spec out{.name = "shop/web", .replicas = 2, .template_gen = 5, .template_hash = 6};
    out.container.image = "web:1";
    out.container.environment = {{"PASSWORD", "secret"}};
    out.container.labels = {{"team", "shop"}};
    out.container.process.unfiltered = true;
    out.container.ports = {{.host_port = 80, .container_port = 8000}};
    out.constraints = {{"node.zone", Constraint::Op::Equals, "west"}};
    out.naming.aliases = {"front"};
    return out;
}

TEST(Sealed, ANodeOfItsLevelSeesTheJobAsItWas) {
    const auto bytes = encode(seal(job_to_seal(), kSupportedLevel).value());
    EXPECT_EQ(decode(bytes).value(), job_to_seal());
    EXPECT_EQ(open(bytes, kSupportedLevel).value().sealed_at, kSupportedLevel);
    EXPECT_EQ(open(encode(job_to_seal()), kSupportedLevel).value().sealed_at, 0U);
}

TEST(Sealed, AnOlderNodeSeesAValidJobWithItsNamesAndPorts) {
    const auto seen = open(encode(seal(job_to_seal(), kLevel + 1).value()), kLevel).value();
    EXPECT_EQ(seen.sealed_at, 0U);
    EXPECT_EQ(seal_level(seen.spec), kLevel + 1);
    EXPECT_TRUE(validate(seen.spec));
    EXPECT_EQ(seen.spec.naming, job_to_seal().naming);
    EXPECT_EQ(seen.spec.container.ports, job_to_seal().container.ports);
    EXPECT_TRUE(seen.spec.container.files.at(0).secret);
}

TEST(Sealed, OnlyNodesOfItsLevelSeeItsServices) {
    auto spec = job_to_seal();
    spec.naming.services = {{"web", {{80, 8000}}}};
    spec.naming.name_space = "default";
    const auto sealed = seal(spec, kLevel).value();
    EXPECT_EQ(sealed.naming, job_to_seal().naming);
    EXPECT_EQ(decode(encode(sealed)).value(), spec);
}

TEST(Sealed, AClientCannotSubmitASealedJob) {
    EXPECT_TRUE(validate_submitted(job_to_seal()));
    EXPECT_FALSE(validate_submitted(seal(job_to_seal(), kSupportedLevel).value()));
}

TEST(Sealed, WhatAnOlderNodeChangesTakesEffect) {
    auto stored = seal(job_to_seal(), kSupportedLevel).value();
    auto expected = job_to_seal();
    for (Spec* spec : {&stored, &expected}) {
        spec->replicas = 0;
        spec->container.labels["stopped"] = "2";
        spec->template_gen = 9;
        spec->template_hash = 10;
    }
    EXPECT_EQ(decode(encode(stored)).value(), expected);
}

TEST(Sealed, IsNeverLargerThanOlderNodesAccept) {
    auto spec = job_to_seal();
    spec.container.command = {std::string(kSpecTextMax - 1024, 'x')};
    EXPECT_TRUE(validate(seal(spec, kSupportedLevel).value()));
    spec.container.command = {std::string(kSpecTextMax - 100, 'x')};
    EXPECT_FALSE(seal(spec, kSupportedLevel));
}

TEST(Sealed, ADamagedOrNestedOneIsAnError) {
    auto stored = seal(job_to_seal(), kSupportedLevel).value();
    EXPECT_FALSE(decode(encode(seal(stored, kSupportedLevel).value())));
    stored.container.files.at(0).content = to_blob("garbage");
    EXPECT_FALSE(decode(encode(stored)));
}

}  // namespace
}  // namespace shoal::job
