// The disk key, and the database that is encrypted with it.
#include "node/platform/identity/disk_key.h"

#include "node/host/core/journal.h"
#include "node/platform/sys/files.h"
#include "tests/support/folder.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

namespace shoal::host {
namespace {

SharedDiskKey random_disk_key() {
    return std::make_shared<const DiskKey>(Secret::random(DiskKey::kBytes), "test.key");
}

TEST(DiskKeyTest, DecryptsWhatItEncryptedWithAFreshNonce) {
    const auto key = random_disk_key();
    for (const Bytes& clear : {Bytes{}, to_bytes("secret")}) {
        const Bytes stored = key->encrypt("name", clear);
        EXPECT_EQ(stored.size(), clear.size() + DiskKey::kOverhead);
        EXPECT_NE(stored, key->encrypt("name", clear));
        EXPECT_EQ(key->decrypt("name", stored).value(), clear);
    }
}

TEST(DiskKeyTest, TellsAnotherKeyFromDamage) {
    const auto key = random_disk_key();
    const Bytes stored = key->encrypt("name", to_bytes("secret"));
    EXPECT_EQ(random_disk_key()->decrypt("name", stored).error().code, Errc::Refused);
    EXPECT_EQ(key->decrypt("other", stored).error().code, Errc::Malformed);
    for (std::size_t at = 0; at < stored.size(); ++at) {
        Bytes changed = stored;
        ++changed[at];
        EXPECT_FALSE(key->decrypt("name", changed).has_value()) << at;
        EXPECT_FALSE(key->decrypt("name", ByteView{stored}.first(at)).has_value()) << at;
    }
}

TEST(DiskKeyTest, ReadsOnlyAFileOf64HexadecimalDigits) {
    const shoal::tests::Folder folder;
    const std::string path = (folder.path() / "key").string();
    EXPECT_EQ(DiskKey::read(path).error().code, Errc::NotFound);
    const std::string digits(64, 'a');
    for (const std::string& text : {digits, digits + "\n", digits + "\r\n"}) {
        ASSERT_TRUE(write_private_file(path, to_bytes(text)).has_value());
        EXPECT_TRUE(DiskKey::read(path).has_value()) << text;
    }
    for (const std::string& text : {digits.substr(2), digits + "aa", digits + "x", "x" + digits}) {
        ASSERT_TRUE(write_private_file(path, to_bytes(text)).has_value());
        EXPECT_FALSE(DiskKey::read(path).has_value()) << text;
    }
}

TEST(DiskKeyTest, EncryptsADatabaseOfSeveralBatchesWithoutLosingARow) {
    const shoal::tests::Folder folder;
    const std::string path = (folder.path() / "db").string();
    Snapshot rows{Row{Table::Meta, "empty", to_blob("")}};
    for (int i = 10; i < 30; ++i) {
        rows.push_back({Table::Map, std::to_string(i), to_blob(std::string(256U << 10U, 'v'))});
    }
    store::RocksJournal::open(path).value()->write(rows);
    const auto key = random_disk_key();
    ASSERT_TRUE(encrypt_journal(path, key).has_value());
    EXPECT_EQ(open_journal(path, random_disk_key(), WallTime{}).error().code, Errc::Refused);
    const auto journal = open_journal(path, key, WallTime{});
    ASSERT_TRUE(journal.has_value()) << journal.error().detail;
    EXPECT_TRUE(journal->rows == rows);
    EXPECT_TRUE(journal->remarks.empty());
}

}  // namespace
}  // namespace shoal::host
