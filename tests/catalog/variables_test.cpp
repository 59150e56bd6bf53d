// What a program finds in its environment of the services beside it.
#include "node/catalog/variables.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::catalog {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

TEST(Variables, NameTheServicesOfTheProjectWhereThatIsAskedFor) {
    placement::View view;
    const auto submit = [&](job::Spec spec) {
        view.see({.job = spec.name, .gen = 1, .spec = spec});
    };
    submit({.name = "shop/my-db", .container = {.ports = {{.container_port = 5432}}}});
    submit({.name = "other/cache"});
    submit({.name = "shop/web"});
    EXPECT_THAT(variables_for(view, "shop/web"), IsEmpty());
    submit({.name = "shop/web", .container = {.labels = {{kVariablesLabel, "true"}}}});
    EXPECT_THAT(variables_for(view, "shop/web"),
                ElementsAre(Pair("MY_DB_SERVICE_HOST", "my-db"), Pair("MY_DB_SERVICE_PORT", "5432"),
                            Pair("WEB_SERVICE_HOST", "web")));
}

TEST(Variables, OfAServiceNameTakePrecedenceAndNeverNameKubernetes) {
    placement::View view;
    job::Spec web{.name = "shop/web"};
    web.container = {.labels = {{kVariablesLabel, "true"}}, .ports = {{.container_port = 8080}}};
    web.naming.services = {{"web", {{80, 8080}, {443, 8443}}}, {"kubernetes", {{443, 8443}}}};
    view.see({.job = web.name, .gen = 1, .spec = web});
    EXPECT_THAT(variables_for(view, web.name),
                ElementsAre(Pair("WEB_SERVICE_HOST", "web"), Pair("WEB_SERVICE_PORT", "80")));
}

TEST(Variables, AreAwaitedWhileTheJobsOfTheReleaseAreWritten) {
    placement::View view;
    const auto submit = [&](const std::string& name, std::uint64_t release, std::int64_t ms) {
        job::Spec spec{.name = name,
                       .release = {.number = release, .id = {0, release}, .at = {ms}}};
        if (name == "shop/web") spec.container.labels[kVariablesLabel] = "true";
        view.see({.job = name, .gen = 1, .spec = spec});
    };
    submit("shop/web", 1, 10'000);
    EXPECT_TRUE(awaits_variables(view, "shop/web", {11'000}));
    EXPECT_FALSE(awaits_variables(view, "shop/web", {12'000}));
    EXPECT_FALSE(awaits_variables(view, "shop/web", {1'000})) << "this clock is far behind";
    submit("shop/db", 1, 11'000);
    submit("shop/cache", 2, 13'000);
    EXPECT_TRUE(awaits_variables(view, "shop/web", {12'000}));
    EXPECT_FALSE(awaits_variables(view, "shop/web", {13'000}));
    EXPECT_FALSE(awaits_variables(view, "shop/db", {11'000})) << "it has no variables";
}

}  // namespace
}  // namespace shoal::catalog
