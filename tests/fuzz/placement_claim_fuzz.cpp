// What nodes write where everybody reads: claims and their keys, facts, specs; and promises, which
// come back from a disk that may have gone bad.
#include "placement/model/copy_records.h"
#include "placement/model/ledger.h"
#include "placement/model/node_settings.h"
#include "placement/model/secret_record.h"
#include "placement/rules/release_record.h"
#include "tests/fuzz/feed.h"

#include <algorithm>
#include <string>

namespace {

using namespace shoal;  // NOLINT(google-build-using-namespace)

void key(const std::string& text) {
    const auto parsed = placement::parse_claim_key(text);
    if (!parsed) return;
    // One slot and epoch, one key: or a claim could be taken back under another name.
    SHOAL_CHECK(placement::claim_key(parsed->slot, parsed->epoch) == text);
}

// The decoders refuse other records, which the raw and the damaged input still reach.
auto with_valid_volumes(auto record) {
    if (!placement::is_valid_group(ids_of(record.volumes))) record.volumes = {{.id = {"data", 0}}};
    for (auto& volume : record.volumes) {
        volume.record.version = std::min(volume.record.version, placement::kVersionMax);
    }
    return record;
}

void copy_records(const std::uint8_t* data, std::size_t size) {
    fuzz::fuzz_decoder<placement::GroupRecord>(
        data, size, [](const auto& v) { return placement::encode_group(with_valid_volumes(v)); },
        [](ByteView bytes) { return placement::decode_group(bytes); });
    fuzz::fuzz_decoder<placement::CopyRecord>(
        data, size, [](const auto& v) { return placement::encode_copy(with_valid_volumes(v)); },
        [](ByteView bytes) { return placement::decode_copy(bytes); });
    fuzz::fuzz_decoder<placement::BackupRecord>(
        data, size, [](const auto& v) { return placement::encode_backup(v); },
        [](ByteView bytes) { return placement::decode_backup(bytes); });
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::fuzz_decoder<placement::Claim>(
        data, size, [](const auto& v) { return placement::encode_claim(v); },
        [](ByteView bytes) { return placement::decode_claim(bytes); });
    fuzz::fuzz_decoder<placement::NodeFacts>(
        data, size, [](const auto& v) { return placement::encode_facts(v); },
        [](ByteView bytes) { return placement::decode_facts(bytes); });
    fuzz::fuzz_decoder<placement::NodeSettings>(
        data, size, [](const auto& v) { return placement::encode_settings(v); },
        [](ByteView bytes) {
            auto settings = placement::decode_settings(bytes);
            if (settings) (void)placement::check_labels(settings->labels);
            return settings;
        });
    fuzz::fuzz_decoder<placement::Webhook>(
        data, size, [](const auto& v) { return placement::encode_webhook(v); },
        [](ByteView bytes) { return placement::decode_webhook(bytes); });
    fuzz::fuzz_decoder<placement::SecretRecord>(
        data, size, [](const auto& v) { return placement::encode_secret(v); },
        [](ByteView bytes) {
            auto record = placement::decode_secret(bytes);
            if (record && placement::is_well_formed(*record)) {
                const auto scope = placement::scope_of(*record);
                SHOAL_CHECK(scope.nodes.empty() == record->constraints.empty());
                for (const auto& box : record->boxes) {
                    SHOAL_CHECK(scope.allows_node(box.node));
                }
            }
            return record;
        });
    fuzz::fuzz_decoder<job::Spec>(
        data, size, [](const auto& v) { return job::encode(v); },
        [](ByteView bytes) {
            auto spec = job::decode(bytes);
            if (spec) (void)job::validate(*spec);
            return spec;
        });
    fuzz::fuzz_decoder<placement::ReleaseRecord>(
        data, size, [](const auto& v) { return placement::encode_release_record(v); },
        [](ByteView bytes) { return placement::decode_release_record(bytes); });
    fuzz::fuzz_decoder<placement::Promise>(
        data, size, [](const auto& v) { return placement::encode_promise(v); },
        [](ByteView bytes) { return placement::decode_promise(bytes); });
    fuzz::fuzz_decoder<placement::Note>(
        data, size, [](const auto& v) { return placement::encode_note(v); },
        [](ByteView bytes) {
            auto note = placement::decode_note(bytes);
            if (note) {
                const auto joined = placement::join(*note, {});
                SHOAL_CHECK(placement::join(joined, *note) == joined);
            }
            return note;
        });
    copy_records(data, size);
    key(std::string{data, data + size});
    key("alloc/" + std::string{data, data + size});
    fuzz::Feed feed{data, size};
    const auto slot = feed.any<placement::SlotId>();
    if (!slot.job.empty()) {
        const auto again = placement::parse_claim_key(placement::claim_key(slot, size));
        SHOAL_CHECK(again.has_value() && again->slot == slot && again->epoch == size);
    }
    return 0;
}
