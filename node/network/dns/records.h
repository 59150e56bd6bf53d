// Packets, names and records as ldns has them. A record belongs to the packet it is pushed into.
#pragma once

#include "node/base/bytes.h"
#include "node/catalog/zone.h"

#include <memory>
#include <string>
#include <vector>

// Without this, ldns makes macros of bool, true and false for all that is compiled after it.
#define HAVE_STDBOOL_H 1
#include <ldns/ldns.h>

namespace shoal::host::dns {

struct FreePacket {
    void operator()(ldns_pkt* packet) const { ldns_pkt_free(packet); }
};

using Packet = std::unique_ptr<ldns_pkt, FreePacket>;

// Null: the bytes are no packet.
[[nodiscard]] Packet read_packet(ByteView bytes);
[[nodiscard]] Bytes bytes_of(const Packet& packet);

// In lower case, without the last dot.
[[nodiscard]] std::string text_of(const ldns_rdf* name);
[[nodiscard]] ldns_rdf* name_data(const std::string& name);

// Null: the address is of the other kind.
[[nodiscard]] ldns_rr* address_record(const std::string& owner, const std::string& address,
                                      ldns_rr_type type);
[[nodiscard]] ldns_rr* place_record(const std::string& owner, const catalog::PlaceRecord& place);
// PTR or CNAME.
[[nodiscard]] ldns_rr* name_record(const std::string& owner, const std::string& name,
                                   ldns_rr_type type);
// Says for how long "there is none" may be believed.
[[nodiscard]] ldns_rr* authority(const std::string& domain);

// The addresses that an answer ends at, whatever aliases lead there.
[[nodiscard]] std::vector<std::string> addresses_in(const Packet& answer);

}  // namespace shoal::host::dns
