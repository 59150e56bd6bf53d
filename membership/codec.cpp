#include "membership/codec.h"

#include "node/base/wire.h"

namespace shoal::membership {

Bytes encode_message(const Message& message) {
    return wire::encode(message);
}

Result<Message> decode_message(ByteView bytes) {
    return wire::decode<Message>(bytes);
}

Bytes encode_claim(const Claim& claim) {
    return wire::encode(claim);
}

Result<Claim> decode_claim(ByteView bytes) {
    return wire::decode<Claim>(bytes, wire::kDatagram);
}

}  // namespace shoal::membership

// node/agent/recording.cpp uses these too.
template void shoal::wire::pack(Packer&, const membership::Message&);
template void shoal::wire::unpack(const msgpack::object&, membership::Message&);
