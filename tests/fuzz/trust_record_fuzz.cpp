// The decoders of trust/, and a member list that gets arbitrary records with valid signatures.
#include "tests/fuzz/feed.h"
#include "tests/trust/signers.h"
#include "trust/join_token.h"

#include <algorithm>

namespace {

using namespace shoal;         // NOLINT(google-build-using-namespace)
using namespace shoal::trust;  // NOLINT(google-build-using-namespace)

void fuzz_list(fuzz::Feed feed) {
    const fuzz::Words words{{kAnn, kBob, kCid, kDee, kEve}, {}};
    MemberList list = list_of_three();
    Hashes epochs = list.heads();
    for (int step = 0; step < 32 && !feed.empty(); ++step) {
        const NodeId author = feed.pick(words.nodes);
        auto change = feed.any<Record>(words).change;
        if (auto* epoch = std::get_if<Epoch>(&change)) epoch->members.push_back(author);
        const Hashes after = feed.chance(2) ? list.heads() : Hashes(1, feed.pick(epochs));
        const auto revoked = list.revoked();
        const bool was_member = list.is_member(author);
        const bool accepted = offer(list, signed_by(author, after, change)) == Acceptance::Accepted;
        SHOAL_CHECK(was_member || !accepted);
        for (const NodeId& node : revoked) {
            SHOAL_CHECK(list.exclusion_of(node) == Exclusion::Revoked);
        }
        epochs.push_back(list.heads().back());
    }
    MemberList copy;
    for (const StoredRecord& stored : list.records()) {
        SHOAL_CHECK(offer(copy, stored.record) == Acceptance::Accepted);
    }
    SHOAL_CHECK(copy.fingerprint(any_signer()) == list.fingerprint(any_signer()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::fuzz_decoder<Message>(data, size, encode_message, decode_message);
    fuzz::fuzz_decoder<Record>(data, size, encode_record, decode_record, kRecordBytesMax);
    fuzz::fuzz_decoder<StoredRecord>(data, size, encode_stored, decode_stored, kRecordBytesMax);
    fuzz::fuzz_decoder<Signed>(data, size, encode_signed, decode_signed, kRecordBytesMax);
    fuzz::fuzz_decoder<EntryBody>(data, size, encode_entry, decode_entry, kEntryBytesMax);
    fuzz::fuzz_decoder<Ticket>(data, size, encode_ticket, decode_ticket, 1024);
    const ByteView bytes{data, size};
    (void)decode_join_reply(bytes);
    (void)open_entry(list_of_three(), "ticket/00000001", bytes, any_signer());
    (void)parse_ticket_key("ticket/" + to_text(bytes));
    (void)parse_join_token("shoal2-" + to_text(bytes.first(std::min<std::size_t>(size, 76))));
    fuzz_list(fuzz::Feed{data, size});
    return 0;
}
