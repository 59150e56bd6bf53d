// The encryption of a secret for some nodes.
#include "node/platform/identity/limited_secret.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace shoal::host {
namespace {

SodiumSigner new_secret_reader() {
    return SodiumSigner::from_seed(Secret::random(SodiumSigner::kSeedBytes)).value();
}

TEST(LimitedSecret, OpensOnlyForItsNodesAndUnderItsNameAndProject) {
    const auto reader = new_secret_reader();
    const auto stranger = new_secret_reader();
    placement::SecretRecord record{.project = "shop", .value = to_blob("hunter2")};
    ASSERT_TRUE(encrypt_secret("key", {{reader.id(), reader.public_key()}}, record));
    EXPECT_EQ(to_text(placement::encode_secret(record)).find("hunter2"), std::string::npos);
    EXPECT_EQ(to_text(decrypt_secret(reader, "key", record).value_or(Blob{}).view()), "hunter2");
    EXPECT_FALSE(decrypt_secret(reader, "other", record));
    EXPECT_FALSE(decrypt_secret(stranger, "key", record));

    auto changed = record;
    changed.boxes.at(0).node = stranger.id();
    EXPECT_FALSE(decrypt_secret(stranger, "key", changed));
    changed = record;
    changed.project.clear();
    EXPECT_FALSE(decrypt_secret(reader, "key", changed));
    changed = record;
    changed.boxes.at(0).key = to_blob("short");
    EXPECT_FALSE(decrypt_secret(reader, "key", changed));
    changed = record;
    changed.value = to_blob("short");
    EXPECT_FALSE(decrypt_secret(reader, "key", changed));
}

TEST(LimitedSecret, IsRefusedForAnInvalidKey) {
    placement::SecretRecord record{.value = to_blob("hunter2")};
    EXPECT_FALSE(encrypt_secret("key", {{NodeId{1, 1}, PublicKey{}}}, record));
}

}  // namespace
}  // namespace shoal::host
