#include "node/network/dns/records.h"

#include <cstdlib>

namespace shoal::host::dns {
namespace {

constexpr std::uint32_t kLife = 1;  // seconds; a replica may be gone in the next

ldns_rr* record(const std::string& owner, ldns_rr_type type) {
    auto* out = ldns_rr_new();
    ldns_rr_set_owner(out, name_data(owner));
    ldns_rr_set_type(out, type);
    ldns_rr_set_class(out, LDNS_RR_CLASS_IN);
    ldns_rr_set_ttl(out, kLife);
    return out;
}

// Empty: it does not fit so into the answer that every asker takes.
Bytes uncompressed(const Packet& packet) {
    constexpr std::size_t kRoom = 512;
    constexpr std::size_t kRecordsMost = 8;
    if (ldns_pkt_ancount(packet.get()) > kRecordsMost) return {};
    const std::unique_ptr<ldns_buffer, decltype(&ldns_buffer_free)> buffer{ldns_buffer_new(kRoom),
                                                                           &ldns_buffer_free};
    const bool good = buffer && ldns_pkt2buffer_wire_compress(buffer.get(), packet.get(),
                                                              nullptr) == LDNS_STATUS_OK;
    const std::size_t size = good ? ldns_buffer_position(buffer.get()) : 0;
    Bytes out(size > kRoom ? 0 : size);
    if (!out.empty()) ldns_buffer_read_at(buffer.get(), 0, out.data(), out.size());
    return out;
}

}  // namespace

Packet read_packet(ByteView bytes) {
    ldns_pkt* read = nullptr;
    const auto status = ldns_wire2pkt(&read, bytes.data(), bytes.size());
    Packet out{read};
    if (status != LDNS_STATUS_OK) out.reset();
    return out;
}

Bytes bytes_of(const Packet& packet) {
    // Compressing names takes half of the time of a short answer.
    if (auto plain = uncompressed(packet); !plain.empty()) return plain;
    std::uint8_t* data = nullptr;
    std::size_t size = 0;
    if (ldns_pkt2wire(&data, packet.get(), &size) != LDNS_STATUS_OK) return {};
    Bytes out{data, data + size};
    std::free(data);
    return out;
}

// By hand: ldns calls printf for each letter.
std::string text_of(const ldns_rdf* name) {
    std::string out;
    ByteView rest{ldns_rdf_data(name), ldns_rdf_size(name)};
    out.reserve(rest.size());
    while (!rest.empty() && rest[0] != 0 && rest[0] < rest.size()) {
        if (!out.empty()) out += '.';
        for (const std::uint8_t c : rest.subspan(1, rest[0])) {
            if (c == '.') out += '\\';  // within a part it does not divide
            out += static_cast<char>(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
        }
        rest = rest.subspan(rest[0] + 1U);
    }
    if (out.empty()) out += '.';
    return out;
}

// Of what is no name, the root: ldns itself would fall over nothing.
ldns_rdf* name_data(const std::string& name) {
    auto* out = ldns_dname_new_frm_str((name + ".").c_str());
    return out != nullptr ? out : ldns_dname_new_frm_str(".");
}

ldns_rr* address_record(const std::string& owner, const std::string& address, ldns_rr_type type) {
    const bool is_v6 = address.find(':') != std::string::npos;
    if (is_v6 != (type == LDNS_RR_TYPE_AAAA)) return nullptr;
    ldns_rdf* data = nullptr;
    const auto status =
        is_v6 ? ldns_str2rdf_aaaa(&data, address.c_str()) : ldns_str2rdf_a(&data, address.c_str());
    if (status != LDNS_STATUS_OK) return nullptr;
    auto* out = record(owner, type);
    ldns_rr_push_rdf(out, data);
    return out;
}

ldns_rr* place_record(const std::string& owner, const catalog::PlaceRecord& place) {
    auto* out = record(owner, LDNS_RR_TYPE_SRV);
    for (const std::uint16_t number : {std::uint16_t{0}, place.weight, place.port}) {
        ldns_rr_push_rdf(out, ldns_native2rdf_int16(LDNS_RDF_TYPE_INT16, number));
    }
    ldns_rr_push_rdf(out, name_data(place.host));
    return out;
}

ldns_rr* name_record(const std::string& owner, const std::string& name, ldns_rr_type type) {
    auto* out = record(owner, type);
    ldns_rr_push_rdf(out, name_data(name));
    return out;
}

ldns_rr* authority(const std::string& domain) {
    auto* out = record(domain, LDNS_RR_TYPE_SOA);
    for (const auto* name : {"ns.", "hostmaster."}) {
        ldns_rr_push_rdf(out, name_data(name + domain));
    }
    for (const std::uint32_t number : {1U, 60U, 60U, 3600U, kLife}) {
        ldns_rr_push_rdf(out, ldns_native2rdf_int32(LDNS_RDF_TYPE_INT32, number));
    }
    return out;
}

std::vector<std::string> addresses_in(const Packet& answer) {
    std::vector<std::string> out;
    const auto* all = ldns_pkt_answer(answer.get());
    for (std::size_t i = 0; i < ldns_rr_list_rr_count(all); ++i) {
        const auto* data = ldns_rr_a_address(ldns_rr_list_rr(all, i));
        if (data == nullptr) continue;
        const std::unique_ptr<char, decltype(&std::free)> text{ldns_rdf2str(data), &std::free};
        if (text) out.emplace_back(text.get());
    }
    return out;
}

}  // namespace shoal::host::dns
