// The record of an access token, the grant of a relayed request, and any path against the policy.
#include "node/access/policy.h"
#include "node/base/check.h"

#include <cstddef>
#include <cstdint>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace rights = shoal::access;
    const shoal::ByteView bytes{data, size};
    if (const auto record = rights::decode_token_record(bytes)) {
        SHOAL_CHECK(rights::decode_token_record(rights::encode_token_record(*record)) == *record);
    }
    if (const auto grant = rights::decode_grant(bytes)) {
        SHOAL_CHECK(rights::decode_grant(rights::encode_grant(*grant)) == *grant);
    }
    const std::string name = shoal::to_text(bytes);
    const std::string path = "/v1/" + name;
    const rights::Grant reader{"view", rights::Role::Read};
    for (const char* method : {"PUT", "POST", "DELETE"}) {
        SHOAL_CHECK(!rights::allow(reader, {method, path}).has_value());
        SHOAL_CHECK(
            !rights::allow(reader, {.method = method, .path = path, .is_unknown_route = true}));
    }
    // A rule in tests/house/endpoints.py keeps the permissions to view away from writes.
    using enum shoal::Permission;
    for (const auto permission : {Administer, MountHostPath, Register, Deploy, ManageJob,
                                  ManageProject, ManageVolume, ManageSecret, ListKeys, UseKey}) {
        SHOAL_CHECK(!rights::allow(reader, {"POST", path, permission, name}).has_value());
    }
    return 0;
}
