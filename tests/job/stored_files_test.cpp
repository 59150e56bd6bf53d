// Which files leave their job, and what the job says in their place.
#include "node/job/stored_files.h"

#include "node/base/wire.h"
#include "tests/support/signer.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace shoal::job {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

Spec job_with_files(const std::vector<std::size_t>& sizes) {
    Spec out{.name = "web"};
    out.container.image = "web:1";
    auto& files = out.container.files;
    for (const auto size : sizes) {
        files.push_back({.target = "/" + std::to_string(files.size()),
                         .content = to_blob(std::string(size, 'x'))});
    }
    return out;
}

TEST(StoredFiles, AJobThatFitsExactlyIsLeftAsItIs) {
    const auto room = kSpecTextMax - text_size(job_with_files({0}));
    auto spec = job_with_files({room});
    EXPECT_THAT(store_files(spec, tests::TestSigner{1}), IsEmpty());
    EXPECT_EQ(spec, job_with_files({room}));
    spec = job_with_files({room + 1});
    EXPECT_THAT(store_files(spec, tests::TestSigner{1}), SizeIs(1));
}

TEST(StoredFiles, AFileInItsJobIsEncodedAsReleasedNodesDoIt) {
    constexpr std::uint8_t kArrayOfSix = 0x96;
    EXPECT_EQ(wire::encode(job_with_files({3}).container.files.at(0)).at(0), kArrayOfSix);
}

TEST(StoredFiles, FilesThatAreTooLargeTogetherLeaveTheJobAndEqualOnesAreStoredOnce) {
    auto spec = job_with_files({40'000, 40'000, 0, kPieceBytes + 1});
    EXPECT_TRUE(validate_submitted(spec));
    EXPECT_FALSE(validate(spec));
    const auto pieces = store_files(spec, tests::TestSigner{1});
    ASSERT_THAT(pieces, SizeIs(3));
    EXPECT_EQ(pieces[1].bytes.size(), kPieceBytes);
    EXPECT_EQ(pieces[2].bytes.size(), 1U);
    EXPECT_THAT(piece_keys(spec),
                ElementsAre(pieces[0].key, pieces[0].key, pieces[1].key, pieces[2].key));
    EXPECT_TRUE(validate(spec));
    const auto read = decode(encode(spec));
    ASSERT_TRUE(read);
    EXPECT_EQ(*read, spec);
}

TEST(StoredFiles, TheContentIsPartOfTheTemplateHash) {
    const auto hash_with = [](char byte) {
        auto spec = job_with_files({0});
        spec.container.files[0].content = to_blob(std::string(100'000, 'x') + byte);
        (void)store_files(spec, tests::TestSigner{1});
        return template_hash(spec.container);
    };
    EXPECT_EQ(hash_with('a'), hash_with('a'));
    EXPECT_NE(hash_with('a'), hash_with('b'));
}

TEST(StoredFiles, HaveLimitsOfTheirOwnAndRaiseNoOther) {
    EXPECT_TRUE(validate_submitted(job_with_files(std::vector(8, kFileBytesMax))));
    const auto refusal = [](const Spec& spec) {
        const auto valid = validate_submitted(spec);
        return valid || valid.error().code != Errc::TooLarge ? "" : valid.error().detail;
    };
    EXPECT_THAT(refusal(job_with_files({kFileBytesMax + 1})), HasSubstr("'/0' has 1048577 bytes"));
    EXPECT_THAT(refusal(job_with_files(std::vector(9, kFileBytesMax))), HasSubstr("8 MiB"));
    auto spec = job_with_files({1});
    spec.container.environment["A"] = std::string(kSpecTextMax, 'x');
    EXPECT_THAT(refusal(spec), HasSubstr("64 KiB of text"));
}

}  // namespace
}  // namespace shoal::job
