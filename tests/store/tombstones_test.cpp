// What a log keeps count of equals what a walk over its records finds.
#include "node/base/random.h"
#include "store/own_log.h"
#include "tests/support/seeds.h"
#include "tests/support/signer.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace shoal::store {
namespace {

std::size_t expect_counts_as_walked(const OriginLog& log, const Signer& signer) {
    OriginLog::Tombstones tombstones;
    std::size_t all = 0;
    std::size_t of_tombstones = 0;
    Bytes digests;
    for (const auto& [key, stored] : log.records()) {
        all += weight(key, stored.record.value);
        digests.insert(digests.end(), stored.digest.bytes.begin(), stored.digest.bytes.end());
        if (!stored.record.tombstone) continue;
        EXPECT_GT(stored.record.seq, log.head().floor);
        tombstones.emplace(stored.record.seq, key);
        of_tombstones += weight(key, stored.record.value);
    }
    EXPECT_EQ(log.tombstones(), tombstones);
    EXPECT_EQ(log.weight_of_tombstones(), of_tombstones);
    EXPECT_EQ(log.head().content, signer.digest(digests));
    return all;
}

Instant first_to_expire(const OriginLog& log, const std::map<std::string, Instant>& expiries) {
    Instant out = kNever;
    for (const auto& [seq, key] : log.tombstones()) {
        out = std::min(out, expiries.at(key));
    }
    return out;
}

Fact some_fact(Random& random) {
    Fact fact{.key = std::to_string(random.below(12))};
    if (random.below(2) == 0) fact.value = Blob{Bytes(random.below(9))};
    return fact;
}

TEST(Tombstones, AreCountedAsAWalkWouldAfterAnyChanges) {
    const tests::TestSigner signer{1};
    const OwnLog::Limits limits{.tombstone_bytes = 300, .tombstones_for = Duration{40}};
    for (const auto seed : tests::seeds(10)) {
        SCOPED_TRACE(tests::replay(seed));
        Random random{seed};
        OwnLog own{signer.id_of(signer.public_key()), signer, limits};
        std::map<std::string, Instant> expiries;
        for (Instant now{}; now < Instant{Duration{2000}}; now += Duration{5}) {
            (void)own.publish({some_fact(random)});
            own.sweep(now);
            if (random.below(100) == 0) own.rise_from(own.log().head().log_epoch);
            if (!own.ready() || random.below(2) == 0) continue;
            const OriginLog before = own.log();
            (void)own.stage(now);
            const Delta delta = own.commit().delta;
            ASSERT_EQ(before.weight_with(delta), expect_counts_as_walked(own.log(), signer));
            ASSERT_LE(own.log().weight_of_tombstones(),
                      std::max(limits.tombstone_bytes, weight(delta)));
            for (const Record& record : delta.records) {
                expiries[record.key] = now + limits.tombstones_for;
            }
            ASSERT_EQ(own.next_sweep(), first_to_expire(own.log(), expiries));
        }
    }
}

}  // namespace
}  // namespace shoal::store
