// The rights of each role, and what keeps a deploy token within its projects.
#include "node/access/policy.h"

#include "node/access/shared_names.h"
#include "node/api/endpoints/job_writes.h"
#include "node/api/endpoints/logs.h"
#include "node/api/endpoints/maintenance.h"
#include "node/api/endpoints/release_writes.h"
#include "node/api/endpoints/releases.h"
#include "node/api/endpoints/replicas.h"
#include "node/api/endpoints/secrets.h"
#include "node/api/endpoints/status.h"
#include "node/api/endpoints/values.h"
#include "node/api/endpoints/volumes.h"
#include "placement/rules/registered_names.h"
#include "tests/support/codec.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::access {
namespace {

class Policy : public testing::Test {
protected:
    static job::Spec named(const std::string& name) {
        job::Spec spec{.name = name};
        spec.container.image = "example/web";
        return spec;
    }

    static job::Spec mounting(const std::string& name, const std::string& volume) {
        auto spec = named(name);
        spec.container.mounts.push_back({.source = volume, .target = "/data"});
        return spec;
    }

    void store_job(const job::Spec& spec) { view_.see(placement::JobChanged{spec.name, 1, spec}); }

    placement::VolumeRecord& store_volume(const std::string& name) {
        return view_.volumes[job::VolumeId{name, 0}][NodeId{1, 1}];
    }

    // The initials of the roles that may make the request.
    [[nodiscard]] std::string roles_for(Request request) const {
        request.inventory = &inventory_;
        std::string out;
        for (const Grant* grant : {&admin_, &deploy_, &read_, &service_}) {
            if (allow(*grant, request)) out += role_name(grant->role).front();
        }
        return out;
    }

    [[nodiscard]] std::string roles_for(const api::Operation& endpoint, std::string_view name,
                                        Request request = {}) const {
        const auto path = endpoint.path_for(name);
        request.method = endpoint.method;
        request.path = path;
        request.permission = endpoint.permission;
        request.name = name;
        return roles_for(request);
    }

    [[nodiscard]] bool may_write(const job::Spec& spec) const {
        return check_job(deploy_, inventory_, spec).has_value();
    }

    Grant admin_{.name = "ops"};
    Grant deploy_{"ci", Role::Deploy, {"shop"}, {"shop/"}};
    Grant read_{"view", Role::Read};
    Grant service_{"app", Role::Service, {}, {"app/"}};
    placement::View view_;
    std::map<std::string, std::string> owners_;
    Inventory inventory_{view_, [this](const std::string& volume) { return owners_[volume]; }};
};

TEST_F(Policy, GivesEachRoleItsRoutes) {
    EXPECT_EQ(roles_for(api::kShowStatus, ""), "adr");
    EXPECT_EQ(roles_for(api::kDrainNode, "a"), "a");
    EXPECT_EQ(roles_for(api::kRunCommand, "shop/web.0"), "ad");
    EXPECT_EQ(roles_for(api::kAttachInput, "shop/web.0"), "ad");
    EXPECT_EQ(roles_for(api::kAttachInput, "blog/web.0"), "a");
    EXPECT_EQ(roles_for(api::kShowLogs, "blog/web"), "a");
    EXPECT_EQ(roles_for(api::kShowLogs, "shop/../blog/web"), "a");
    EXPECT_EQ(roles_for(api::kPutJob, "shopping/web"), "a");
    EXPECT_EQ(roles_for(api::kScaleJob, "shop"), "a");
    EXPECT_EQ(roles_for(api::kShowValue, "shop/a"), "ad");
    EXPECT_EQ(roles_for(api::kShowValue, "app/a"), "a");
    EXPECT_EQ(roles_for(api::kShowValue, "app/a", {.listener = "consul"}), "as");
    EXPECT_EQ(roles_for(api::kPutSecret, "key"), "a");
    EXPECT_EQ(roles_for(api::kPutSecret, "key", {.project = "shop"}), "ad");
}

TEST_F(Policy, KeepsAReleaseInItsProject) {
    EXPECT_EQ(roles_for(api::kReleaseProject, "shop"), "ad");  // The route checks the project.
    EXPECT_EQ(roles_for(api::kAbortRelease, "shop"), "ad");
    EXPECT_EQ(roles_for(api::kShowRollout, "shop"), "adr");
    EXPECT_EQ(roles_for(api::kShowRollout, "blog"), "ar");
}

TEST_F(Policy, RefusesWhatItDoesNotList) {
    EXPECT_EQ(roles_for({"GET", "/v1/new"}), "");
    EXPECT_EQ(roles_for({"GET", "/v1/jobs/shop/web/new"}), "");
    EXPECT_EQ(
        roles_for({.method = "GET", .path = "/v1/new", .api = "consul", .listener = "consul"}), "");
    EXPECT_EQ(roles_for({.method = "GET", .path = "/v1/new", .is_unknown_route = true}), "a");
}

TEST_F(Policy, TellsAProjectFromAJobOfTheSameName) {
    EXPECT_EQ(roles_for(api::kDiffReleases, "shop"), "ad");
    store_job(named("shop"));
    EXPECT_EQ(roles_for(api::kDiffReleases, "shop"), "a");
    EXPECT_EQ(roles_for(api::kListReleases, "shop"), "ar");
    EXPECT_EQ(roles_for(api::kDiffReleases, "shop/"), "ad");
    auto hook = named("shop/verify");
    hook.hooks.kind = job::HookKind::Verify;
    EXPECT_FALSE(may_write(hook));
}

TEST_F(Policy, AllowsAOneOffJobOnlyWithItsService) {
    EXPECT_TRUE(may_write(named("shop/web/run-0123abcd")));
    auto service = named("shop/web");
    service.container.process.device_cgroup_rules = {"c 188:* rw"};
    EXPECT_FALSE(may_write(service));
    store_job(service);
    EXPECT_FALSE(may_write(named("shop/web/run-0123abcd")));
}

TEST_F(Policy, KeepsADeployTokenAwayFromTheHost) {
    auto privileged = named("shop/agent");
    privileged.container.process.host_network = true;
    EXPECT_FALSE(may_write(privileged));
    auto bound = named("shop/web");
    bound.container.mounts.push_back({job::MountKind::Bind, "/srv", "/srv"});
    EXPECT_FALSE(may_write(bound));
    bound.container.mounts = {
        {.kind = job::MountKind::Share, .fs_type = "nfs", .device = "nas:/x"}};
    EXPECT_FALSE(may_write(bound));
    auto unconfined = named("shop/web");
    unconfined.container.process.apparmor = "unconfined";
    EXPECT_FALSE(may_write(unconfined));
    auto pod = named("shop/web");
    pod.container.containers = {{.name = "proxy"}};
    EXPECT_TRUE(may_write(pod));
    for (const auto& process : {unconfined.container.process, privileged.container.process}) {
        pod.container.containers[0].process = process;
        EXPECT_FALSE(may_write(pod));
    }
    owners_["shop.data"] = "shop";
    store_volume("shop.data").path = "/srv/data";
    EXPECT_FALSE(may_write(mounting("shop/web", "shop.data")));
    EXPECT_EQ(roles_for(api::kDeleteVolume, "shop.data.0"), "a");

    store_job(privileged);
    EXPECT_FALSE(may_write(named("shop/agent")));
    EXPECT_EQ(roles_for(api::kRunCommand, "shop/agent.0"), "a");
    EXPECT_EQ(roles_for(api::kRollBack, "shop"), "a");
}

TEST_F(Policy, GivesAJobOnlyTheSecretsOfItsProject) {
    auto spec = named("shop/web");
    spec.container.secrets.push_back({.source = "key", .target = "/run/secrets/key"});
    const auto may_mount_secret_of = [&](const char* project) {
        view_.secrets.see({.name = "key", .scope = placement::SecretScope{.project = project}});
        return may_write(spec);
    };
    EXPECT_FALSE(may_write(spec));
    EXPECT_TRUE(may_mount_secret_of("shop"));
    EXPECT_FALSE(may_mount_secret_of(""));
    store_job(spec);  // as an administrator would
    EXPECT_TRUE(may_write(spec));
    EXPECT_TRUE(may_mount_secret_of("blog")) << "the write adds nothing";
    spec.name = "shop/second";
    EXPECT_TRUE(may_mount_secret_of(""));
    EXPECT_FALSE(may_mount_secret_of("blog"));
}

TEST_F(Policy, KeepsAJobFromWaitingForAJobOfAnotherProject) {
    auto spec = named("shop/report");
    spec.after.push_back({.job = "shop/db"});
    EXPECT_TRUE(may_write(spec));
    spec.after.push_back({.job = "blog/wipe"});
    EXPECT_FALSE(may_write(spec));
    store_job(spec);  // as an administrator would
    EXPECT_TRUE(may_write(spec));
    spec.after.back().condition = job::After::Condition::Complete;
    EXPECT_FALSE(may_write(spec));
}

TEST_F(Policy, KeepsAJobOffThePublishedPortsOfOthers) {
    const auto publishing = [](const char* name, std::uint16_t port) {
        auto spec = named(name);
        spec.container.ports.push_back({.host_port = port, .container_port = 80});
        return spec;
    };
    store_job(publishing("blog/web", 443));
    store_job(publishing("shop/old", 8080));
    EXPECT_TRUE(may_write(publishing("shop/web", 8080)));
    EXPECT_FALSE(may_write(publishing("shop/web", 443)));
    store_job(publishing("shop/web", 443));  // as an administrator would
    EXPECT_TRUE(may_write(publishing("shop/web", 443)));
}

TEST_F(Policy, GivesAVolumeToTheProjectThatFirstUsedIt) {
    EXPECT_TRUE(may_write(mounting("shop/db", "data")));
    store_job(mounting("blog/db", "data"));
    EXPECT_FALSE(may_write(mounting("shop/db", "data")));
    EXPECT_FALSE(may_write(mounting("shop/db", "blog_uploads")));
    store_volume("left");
    EXPECT_FALSE(may_write(mounting("shop/db", "left")));
    EXPECT_EQ(roles_for(api::kDeleteVolume, "left.0"), "a");
    owners_["left"] = "shop";
    EXPECT_TRUE(may_write(mounting("shop/db", "left")));
    EXPECT_EQ(roles_for(api::kDeleteVolume, "left.0"), "ad");
}

TEST_F(Policy, KeepsAJobOutOfTheNetworksAndNamesOfOthers) {
    auto proxy = named("edge/proxy");
    proxy.naming.networks = {"front"};
    store_job(proxy);
    auto web = named("shop/web");
    for (const char* network : {"front", "blog_default"}) {
        web.naming.networks = {network};
        EXPECT_FALSE(may_write(web)) << network;
    }
    web.naming.networks = {"front"};
    store_job(web);  // as an administrator would
    EXPECT_TRUE(may_write(web));
    web.naming.links["proxy"] = "edge/proxy";
    EXPECT_FALSE(may_write(web));
    auto impostor = named("shop/other");
    impostor.container.labels["shoal.name"] = "edge-proxy";
    EXPECT_FALSE(may_write(impostor));
}

TEST_F(Policy, LetsNoJobHideWhatAnotherProjectsReplicaHasRegistered) {
    placement::Claim claim{.slot = {"bank/api", 0}, .epoch = 1};
    for (const char* name : {"pay", "shop-web"}) {
        claim.registered.names[placement::registered_key(name, "test")] = true;
    }
    view_.see(placement::ClaimSeen{NodeId{1, 1}, claim.slot, claim.epoch, claim});
    auto web = named("shop/web");
    EXPECT_TRUE(may_write(web));
    web.container.labels["shoal.name"] = "cart";
    EXPECT_TRUE(may_write(web));
    web.container.labels["shoal.name"] = "pay";
    EXPECT_FALSE(may_write(web));
}

TEST_F(Policy, GivesAnImageNameToTheProjectThatLoadedIt) {
    const auto may_change = [this](const ImageUse& image) {
        return check_image_change(deploy_, image).has_value();
    };
    EXPECT_TRUE(may_change({.projects = {"shop"}}));
    EXPECT_FALSE(may_change({.projects = {"blog"}, .jobs = {"shop/web"}}));
    EXPECT_TRUE(may_change({.jobs = {"shop/web"}}));
    EXPECT_FALSE(may_change({.from_registry = true, .jobs = {"shop/web"}}));
    EXPECT_FALSE(may_change({.jobs = {"blog/web"}}));
    EXPECT_FALSE(may_change({.name = "unused"}));
}

TEST_F(Policy, KeepsNewTagsForTheOwnersOfAnImageName) {
    const auto may_add = [&](const std::vector<ImageUse>& tags) {
        return check_new_image_name(deploy_, view_, "app:2", tags).has_value();
    };
    const ImageUse foreign{.projects = {"blog"}, .jobs = {"shop/web"}};
    EXPECT_TRUE(may_add({}));
    EXPECT_FALSE(may_add({foreign}));
    EXPECT_FALSE(may_add({ImageUse{.jobs = {"blog/web"}}}));
    EXPECT_TRUE(may_add({foreign, {.projects = {"shop"}}}));
    EXPECT_TRUE(may_add({foreign, {.from_registry = true}}));
    store_job(named("blog/web"));
    EXPECT_FALSE(check_new_image_name(deploy_, view_, "blog/api:1", {}));
    EXPECT_TRUE(check_new_image_name(deploy_, view_, "blog-x.example/api:1", {}));
}

TEST_F(Policy, LimitsKeysToThoseOfBothTheTokenAndTheListener) {
    using Prefixes = std::vector<std::string>;
    EXPECT_EQ(with_key_limit(admin_, Prefixes(1, "a/")).kv_prefixes, Prefixes(1, "a/"));
    EXPECT_EQ(with_key_limit(service_, Prefixes(1, "app/x")).kv_prefixes, Prefixes(1, "app/x"));
    EXPECT_EQ(with_key_limit(service_, Prefixes(1, "a")).kv_prefixes, Prefixes(1, "app/"));
    EXPECT_FALSE(with_key_limit(service_, Prefixes(1, "b/")).covers_key("b/c"));
    EXPECT_FALSE(with_key_limit(read_, Prefixes(1, "b/")).covers_key("b/c"));
}

TEST_F(Policy, DecodesOnlyValidRecords) {
    const TokenRecord record{.grant = deploy_, .created = {5}, .expires = {9}};
    EXPECT_TRUE(decode_token_record(encode_token_record(record)) == record);
    tests::expect_only_whole(encode_token_record(record), decode_token_record);
    EXPECT_FALSE(record.has_expired({8}));
    EXPECT_TRUE(record.has_expired({9}));
    EXPECT_FALSE(decode_grant(encode_grant({})));
    EXPECT_FALSE(decode_grant(encode_grant({"ci", Role::Deploy})));
    EXPECT_FALSE(decode_grant(encode_grant({"ci", static_cast<Role>(9)})));
}

}  // namespace
}  // namespace shoal::access
