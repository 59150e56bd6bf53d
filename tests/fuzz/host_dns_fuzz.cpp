// What anybody may send to the name server.
#include "node/base/check.h"
#include "node/network/dns/answer.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace shoal::host::dns;  // NOLINT(google-build-using-namespace)
    static const Known known = [] {
        shoal::catalog::Zone zone;
        auto& web = zone["web.shoal.internal"];
        web.addresses = {"192.0.2.1", "2001:db8::1"};
        web.places = {{80, 1, "web.shoal.internal"}, {81, 1, "nobody.shoal.internal"}};
        zone["web.service.consul"] = web;
        zone["1.2.0.192.in-addr.arpa"].name = "web.shoal.internal";
        zone["app.shoal.internal"].hosts = {"app.example"};
        Known out{.domain = "shoal.internal", .node = "n1"};
        out.zone.replace("", std::move(zone));
        return out;
    }();
    for (const bool by_tcp : {false, true}) {
        const auto out = answer(known, {{data, size}, by_tcp, size});
        SHOAL_CHECK(!out || by_tcp || out->size() <= 1232);  // It fits into one packet.
    }
    (void)forward_of(known, {{data, size}});
    // The same bytes as the /etc/hosts of a container, which its programs may write.
    const Near near{.hosts = shoal::to_text({data, size}), .project = "shop"};
    (void)answer(known, {{data, size}, false, size, &near});
    (void)near.find("1.2.0.192.in-addr.arpa", known.domain);
    // The same bytes as what another name server says of the host.
    using namespace std::string_view_literals;
    static const auto alias =
        shoal::to_bytes("\0\1\1\0\0\1\0\0\0\0\0\0\3app\5shoal\10internal\0\0\1\0\1"sv);
    SHOAL_CHECK(
        answer_with(known, {alias}, forward_of(known, {alias}), {data, data + size}).size() <= 512);
    (void)failure({data, size}, Failure::Server);
    return 0;
}
