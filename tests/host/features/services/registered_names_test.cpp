// The parts of the zone that are computed after each change add up to the zone of all
// registrations.
#include "node/compat/dns/registered_names.h"

#include "node/host/features/services/known_services.h"
#include "node/host/features/services/registrations.h"
#include "node/host/features/services/takeover_candidates.h"
#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <gtest/gtest.h>

namespace shoal::host {
namespace {

class RegistrationChanges : public testing::Test {
protected:
    RegistrationChanges() { (void)lone_.starts(); }

    std::string any_of(const std::vector<std::string>& all) {
        return all[random_.below(all.size())];
    }

    void publish(bool is_own, const std::string& name, const std::optional<std::string>& value) {
        const auto key = "service/" + name;
        const store::Fact fact{key, value ? std::optional{to_blob(*value)} : std::nullopt};
        (void)lone_.synced(is_own
                               ? lone_.step(agent::HostFacts{{fact}})
                               : lone_.hears(other_.id(), store::Message{other_.says(key, value)}));
        changes_.note(key);
    }

    std::string any_registration(const std::string& id) {
        return to_text(catalog::encode_registration(
            {.id = id,
             .name = any_of({"web", "Web", "0.web", "db", "db.shop", "shop-db", "pages"}),
             .address = any_of({"192.0.2.1", "192.0.2.2", "N1"}),
             .port = 80,
             .health = random_.below(4) == 0 ? catalog::Health::Critical : catalog::Health::Passing,
             .job = any_of({"", "", "", "web"}),
             .eureka = any_of({"", "", "", R"({"vipAddress":"db"})"})}));
    }

    void change_something(RegisteredNames& names) {
        const auto kind = random_.below(12);
        if (kind == 0) {
            options_.nodes["n1"] = any_of({"192.0.2.8", "192.0.2.9"});
            return names.node_name_changed("n1");
        }
        if (kind < 4) {
            job::Spec spec{.name = any_of({"web", "shop/db"})};
            if (kind == 1) spec.container.labels["shoal.name"] = "pages";
            view_.see(placement::JobChanged{spec.name, 1,
                                            kind == 3 ? std::nullopt : std::optional{spec}});
            return names.job_changed(view_, spec.name);
        }
        const auto id = any_of({"0", "a", "a-b", "ab", "db"});
        publish(kind % 2 == 0, id, kind < 6 ? std::nullopt : std::optional{any_registration(id)});
        names.registrations_changed(lone_.agent(), {id});
    }

    asio::io_context loop_;
    Changes changes_{loop_, {}};
    Random random_{1};
    agent::Lone lone_;
    store::Author other_{2};
    placement::View view_{.self = lone_.self()};
    catalog::ZoneOptions options_{.plain_name = plain_name};
};

TEST_F(RegistrationChanges, LeadToTheZoneOfAllRegistrations) {
    RegisteredNames names;
    RegisteredNames::Computed sum;
    std::size_t most_parts = 0;
    for (int step = 0; step < 1000; ++step) {
        change_something(names);
        const auto stale = names.take_stale();
        auto fresh = RegisteredNames::compute(options_, {}, view_, stale.facts);
        for (const auto& part : stale.parts) {
            sum.zones.erase(part);
            sum.by_job.erase(part);
        }
        sum.zones.merge(fresh.zones);
        sum.by_job.merge(fresh.by_job);
        const auto all =
            RegisteredNames::compute(options_, {}, view_, registrations_in(lone_.agent()));
        ASSERT_TRUE(sum.zones == all.zones && sum.by_job == all.by_job) << "step " << step;
        most_parts = std::max(most_parts, all.zones.size());
    }
    EXPECT_GE(most_parts, 4U);
}

TEST_F(RegistrationChanges, SelectWhatATakeoverCouldChange) {
    TakeoverCandidates candidates;
    const auto selected = [&] { return candidates.select(lone_.agent(), changes_).size(); };
    publish(true, "a", any_registration("a"));
    publish(false, "b", any_registration("b"));
    EXPECT_EQ(selected(), 1U) << "the other node is absent";
    (void)lone_.meets(other_.id());
    EXPECT_EQ(selected(), 0U);
    publish(false, "a", any_registration("a"));
    EXPECT_EQ(selected(), 2U);
    EXPECT_EQ(selected(), 2U) << "it stays contested without a further change";
    publish(true, "a", std::nullopt);
    EXPECT_EQ(selected(), 0U);
    const catalog::Revocation spent{.node = other_.id(), .id = "c"};
    publish(true, catalog::name_of(spent), to_text(catalog::encode_revocation(spent)));
    EXPECT_EQ(selected(), 1U);
}

}  // namespace
}  // namespace shoal::host
