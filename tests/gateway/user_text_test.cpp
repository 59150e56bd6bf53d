// Users' text never becomes configuration of HAProxy, or a command on its socket.
#include "tests/gateway/cluster_fixture.h"
#include "tests/support/seeds.h"

#include <random>

namespace shoal::gateway {
namespace {

// All generated text has this word. It is no hex number, and no word of HAProxy.
constexpr std::string_view kMarker = "zq";
constexpr std::string_view kWordCharacters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

// The characters that mean something to HAProxy stand between two markers.
std::string hostile_text(std::mt19937_64& random) {
    using std::string_view_literals::operator""sv;
    constexpr auto kSpecial = "\n\r\t \"'\\#;$%{}[](),:=<@*/!|&\0\x7f\xc3"sv;
    std::string out{kMarker};
    for (auto count = random() % 4; count != 0; --count) {
        out += kSpecial[random() % kSpecial.size()];
    }
    return out.append(kMarker);
}

using Change = void (*)(job::Route&, const std::string&);

constexpr auto kTextFields = std::to_array<Change>({
    [](job::Route& r, const std::string& t) { r.host = t + ".test"; },
    [](job::Route& r, const std::string& t) { r.path = "/" + t, r.strip_path = true; },
    [](job::Route& r, const std::string& t) { r.path = "/" + t, r.prefix = r.strip_path = true; },
    [](job::Route& r, const std::string& t) {
        r.path = "/" + t, r.rewrite_redirects = r.strip_path = true;
    },
    [](job::Route& r, const std::string& t) { r.shard = "header:" + t; },
    [](job::Route& r, const std::string& t) { r.shard = "query:" + t; },
    [](job::Route& r, const std::string& t) { r.allow = {"10.0.0.0/8" + t}; },
    [](job::Route& r, const std::string& t) { r.rate = t + "1/s"; },
    [](job::Route& r, const std::string& t) { r.request_headers[t] = "x"; },
    [](job::Route& r, const std::string& t) { r.request_headers["x"] = t; },
    [](job::Route& r, const std::string& t) { r.response_headers[t] = ""; },
    [](job::Route& r, const std::string& t) { r.response_headers["x"] = t; },
    [](job::Route& r, const std::string& t) {
        r.respond = {200, t, t};
    },
    [](job::Route& r, const std::string& t) { r.redirect = "https://" + t; },
    [](job::Route& r, const std::string& t) { r.auth = {.basic = t}; },
    [](job::Route& r, const std::string& t) { r.auth = {.bearer = t}; },
    [](job::Route& r, const std::string& t) {
        r.auth = {.jwt_keys = "k", .jwt_issuer = t, .jwt_audience = t};
    },
    [](job::Route& r, const std::string& t) { r.auth = {.forward_job = t}; },
    [](job::Route& r, const std::string& t) {
        r.auth = {.forward_job = "a", .forward_path = "/" + t};
    },
    [](job::Route& r, const std::string& t) {
        r.auth = {.forward_job = "a", .forward_headers = {t}};
    },
});

// A header's name may appear, but only as one word of harmless characters.
void expect_no_text(const std::string& output, const std::string& text) {
    if (text.find_first_not_of(kWordCharacters) == std::string::npos) return;
    EXPECT_EQ(output.find(kMarker), std::string::npos) << testing::PrintToString(text) << " in\n"
                                                       << output;
}

class UserText : public GatewayTest {
protected:
    // Returns false if the route is rejected. It is not validated first, as if a node had sent it.
    bool expect_harmless(Change change, const std::string& text) {
        job::Route route{.host = "a.test", .port = 80};
        change(route, text);
        submit("web", {route});
        auto all = wanted();
        all.maintenance[route.host] = text;
        Materials materials;
        for (const auto& [key, entry] : all.table.entries) {
            materials.credentials[entry.id] = {.users = text, .token_digests = {text}};
        }
        const auto after = render(all, materials, {});
        for (const auto& [name, content] : files_of(after)) {
            expect_no_text(name, text);
            if (!name.ends_with(".html") && !name.ends_with(".body")) expect_no_text(content, text);
        }
        auto empty = after;
        for (auto& [name, backend] : empty.backends) {
            backend = {.rules = backend.rules};
        }
        std::set<std::string> retired;
        for (const auto& command : commands_for(empty, after, retired)) {
            expect_no_text(command.text, text);
        }
        return all.table.rejected.empty();
    }
};

TEST_F(UserText, AppearsOnlyAsHexOrAsTheContentOfAPage) {
    run("web", 0);
    int served = 0;
    for (const auto seed : tests::seeds(200)) {
        SCOPED_TRACE(tests::replay(seed));
        std::mt19937_64 random{seed};
        for (const auto change : kTextFields) {
            served += expect_harmless(change, hostile_text(random)) ? 1 : 0;
        }
    }
    EXPECT_GT(served, 0);
}

}  // namespace
}  // namespace shoal::gateway
