// The encodings of this folder, and the signatures over them. Every decoder is bounded.
#pragma once

#include "node/base/bytes.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "trust/messages.h"
#include "trust/records.h"
#include "trust/signed_entry.h"
#include "trust/tickets.h"

#include <cstdint>

namespace shoal::trust {

[[nodiscard]] Bytes encode_message(const Message& message);
[[nodiscard]] Result<Message> decode_message(ByteView bytes);

[[nodiscard]] Bytes encode_join_reply(const JoinReply& reply);
[[nodiscard]] Result<JoinReply> decode_join_reply(ByteView bytes);

[[nodiscard]] Bytes encode_record(const Record& record);
[[nodiscard]] Result<Record> decode_record(ByteView bytes);

[[nodiscard]] Bytes encode_stored(const StoredRecord& stored);
[[nodiscard]] Result<StoredRecord> decode_stored(ByteView bytes);

[[nodiscard]] Bytes encode_signed(const Signed& value);
[[nodiscard]] Result<Signed> decode_signed(ByteView bytes);

[[nodiscard]] Bytes encode_entry(const EntryBody& entry);
[[nodiscard]] Result<EntryBody> decode_entry(ByteView bytes);

[[nodiscard]] Bytes encode_ticket(const Ticket& ticket);
[[nodiscard]] Result<Ticket> decode_ticket(ByteView bytes);

// A signature that was made for one purpose is invalid for any other.
enum class Purpose : std::uint8_t { Record, Entry };

[[nodiscard]] Signed sign(Purpose purpose, Bytes body, const Signer& signer);
[[nodiscard]] bool verify(Purpose purpose, const Signed& value, const PublicKey& by,
                          const Signer& signer);

// Sets `record.by` to the signer's key.
[[nodiscard]] Signed sign_record(Record record, const Signer& signer);

}  // namespace shoal::trust
