// Bytes from the network into each side of a handshake at each of its stages, and into the pair
// cipher.
#include "node/base/check.h"
#include "node/platform/net/octets.h"
#include "node/platform/net/pair_cipher.h"
#include "tests/host/net/handshake_party.h"

#include <algorithm>

namespace {

using namespace shoal;        // NOLINT(google-build-using-namespace)
using namespace shoal::host;  // NOLINT(google-build-using-namespace)
using shoal::host::tests::Party;

// The input is a series of frames, each a type, a length and a payload, from a peer with the keys.
void send_frames(Party& sender, Party& receiver, ByteView bytes) {
    OctetReader reader{bytes};
    while (!reader.rest().empty()) {
        const auto type = static_cast<FrameType>(reader.u8());
        const std::size_t size = reader.u8();
        Bytes frame;
        sender.session.seal->seal(type, reader.bytes(size), frame);
        receiver.receive(frame);
    }
}

// The first byte chooses the protocol, the receiver, the kind of input, and how far the genuine
// handshake gets before it.
void fuzz_handshake(unsigned mode, ByteView bytes) {
    Party caller{1};
    Party answerer{2};
    if ((mode & 1U) != 0) caller.config.proto = ProtoRange{2, 3};
    caller.call();
    for (unsigned flight = 0; flight < (mode >> 3U) % 7; ++flight) {
        if (flight % 2 == 0) {
            answerer.receive(caller.take_output());
        } else {
            caller.receive(answerer.take_output());
        }
    }
    Party& receiver = (mode & 2U) != 0 ? caller : answerer;
    Party& sender = (mode & 2U) != 0 ? answerer : caller;
    if ((mode & 4U) != 0 && sender.session.seal) {
        send_frames(sender, receiver, bytes);
        SHOAL_CHECK(!receiver.handshake.done() ||
                    receiver.session.peer.from == sender.identity.id());
        return;
    }
    const bool was_done = receiver.handshake.done();
    receiver.receive(bytes);
    SHOAL_CHECK(receiver.handshake.done() == was_done);
}

// A genuine datagram opens, and it does not once the input has changed any byte of it.
void fuzz_pair_cipher(ByteView bytes) {
    static Party sender{1};
    static Party receiver{2};
    static PairCipher sealing{sender.config, sender.keys, sender.identity};
    static PairCipher opening{receiver.config, receiver.keys, receiver.identity};
    SHOAL_CHECK(!opening.open(bytes));
    sealing.note_identity(receiver.identity.public_key());
    const auto payload = bytes.first(std::min(bytes.size(), kDatagramPayloadMax));
    const Datagram sent{receiver.identity.id(), sender.identity.id(), 5, 6,
                        Bytes(payload.begin(), payload.end())};
    const auto sealed = sealing.seal(sent);
    SHOAL_CHECK(sealed.has_value() && opening.open(*sealed) == sent);
    Bytes changed = *sealed;
    for (std::size_t i = 0; i < payload.size(); ++i) {
        changed[i] = static_cast<std::uint8_t>(changed[i] ^ payload[i]);
    }
    SHOAL_CHECK(opening.open(changed).has_value() == (changed == *sealed));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    const auto bytes = ByteView{data, size}.subspan(1);
    fuzz_handshake(data[0], bytes);
    fuzz_pair_cipher(bytes);
    return 0;
}
