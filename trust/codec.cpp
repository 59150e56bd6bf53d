#include "trust/codec.h"

#include "node/base/wire.h"

#include <utility>

namespace shoal::trust {
namespace {

constexpr wire::Limits kRecordLimits{kRecordBytesMax, kEpochNodesMax, 8};
constexpr wire::Limits kStoredLimits{kRecordBytesMax + 1024, 16, 4};
constexpr wire::Limits kEntryLimits{kEntryBytesMax, kHeadsMax, 4};
constexpr wire::Limits kJoinReplyLimits{kJoinReplyBytesMax, 65'536, 6};
constexpr wire::Limits kTicketLimits{1024, 32, 4};

Bytes with_purpose(Purpose purpose, ByteView body) {
    Bytes out = to_bytes(purpose == Purpose::Record ? "shoal list record 1" : "shoal entry 1");
    out.insert(out.end(), body.begin(), body.end());
    return out;
}

}  // namespace

Bytes encode_message(const Message& message) {
    return wire::encode(message);
}

Result<Message> decode_message(ByteView bytes) {
    return wire::decode<Message>(bytes);
}

Bytes encode_join_reply(const JoinReply& reply) {
    return wire::encode(reply);
}

Result<JoinReply> decode_join_reply(ByteView bytes) {
    return wire::decode<JoinReply>(bytes, kJoinReplyLimits);
}

Bytes encode_record(const Record& record) {
    return wire::encode(record);
}

Result<Record> decode_record(ByteView bytes) {
    return wire::decode<Record>(bytes, kRecordLimits);
}

Bytes encode_stored(const StoredRecord& stored) {
    return wire::encode(stored);
}

Result<StoredRecord> decode_stored(ByteView bytes) {
    return wire::decode<StoredRecord>(bytes, kStoredLimits);
}

Bytes encode_signed(const Signed& value) {
    return wire::encode(value);
}

Result<Signed> decode_signed(ByteView bytes) {
    return wire::decode<Signed>(bytes, kStoredLimits);
}

Bytes encode_entry(const EntryBody& entry) {
    return wire::encode(entry);
}

Result<EntryBody> decode_entry(ByteView bytes) {
    return wire::decode<EntryBody>(bytes, kEntryLimits);
}

Bytes encode_ticket(const Ticket& ticket) {
    return wire::encode(ticket);
}

Result<Ticket> decode_ticket(ByteView bytes) {
    return wire::decode<Ticket>(bytes, kTicketLimits);
}

Signed sign(Purpose purpose, Bytes body, const Signer& signer) {
    const Signature signature = signer.sign(with_purpose(purpose, body));
    return {Blob{std::move(body)}, signature};
}

bool verify(Purpose purpose, const Signed& value, const PublicKey& by, const Signer& signer) {
    return signer.verify(by, with_purpose(purpose, value.body.view()), value.signature);
}

Signed sign_record(Record record, const Signer& signer) {
    record.by = signer.public_key();
    return sign(Purpose::Record, encode_record(record), signer);
}

}  // namespace shoal::trust

// node/agent/recording.cpp uses these too.
template void shoal::wire::pack(Packer&, const trust::Message&);
template void shoal::wire::unpack(const msgpack::object&, trust::Message&);
