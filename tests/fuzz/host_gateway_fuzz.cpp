// What the gateway reads from secrets, from the servers of key sets, and from clients that log in.
#include "node/base/check.h"
#include "node/host/features/gateway/credentials.h"
#include "node/host/features/gateway/x509.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace shoal::host::gateway;  // NOLINT(google-build-using-namespace)
    const std::string text{data, data + size};
    (void)read_users(text);
    (void)read_tokens(text);
    (void)read_jwt_keys(text);
    (void)read_certificate(text, "shop.test");
    SHOAL_CHECK(!is_valid_login("user:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA=", "Basic " + text));
    return 0;
}
