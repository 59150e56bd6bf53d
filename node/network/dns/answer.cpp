#include "node/network/dns/answer.h"

#include "node/base/hash.h"
#include "node/network/dns/project_key.h"
#include "node/network/dns/records.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::host::dns {
namespace {

constexpr std::size_t kUdpPlain = 512;
constexpr std::uint16_t kUdpMost = 1232;  // fits into one packet everywhere
constexpr std::size_t kTcpMost = 65'535;
constexpr std::size_t kRecordLeast = 16;  // bytes

bool is_below(const std::string& name, std::string_view domain) {
    return name == domain || name.ends_with("." + std::string{domain});
}

Packet begin_answer(const ldns_pkt* question, ldns_pkt_rcode rcode) {
    Packet out{ldns_pkt_new()};
    ldns_pkt_set_id(out.get(), ldns_pkt_id(question));
    ldns_pkt_set_qr(out.get(), true);
    ldns_pkt_set_aa(out.get(), true);
    ldns_pkt_set_rd(out.get(), ldns_pkt_rd(question));
    ldns_pkt_set_ra(out.get(), true);
    ldns_pkt_set_rcode(out.get(), static_cast<std::uint8_t>(rcode));
    if (ldns_pkt_edns(question)) ldns_pkt_set_edns_udp_size(out.get(), kUdpMost);
    // With the letters as they came: some check that.
    ldns_pkt_push_rr(out.get(), LDNS_SECTION_QUESTION,
                     ldns_rr_clone(ldns_rr_list_rr(ldns_pkt_question(question), 0)));
    return out;
}

class Reply {
public:
    Reply(const Known& known, const Asked& asked, ldns_pkt* question)
        : known_(known), asked_(asked), question_(question) {
        const auto* one = ldns_rr_list_rr(ldns_pkt_question(question), 0);
        name_ = text_of(ldns_rr_owner(one));
        type_ = ldns_rr_get_type(one);
        known_here_ = find_in_zone(name_);
        if (known_here_ == nullptr)
            known_here_ = find_in_zone(catalog::canonical_consul_name(name_));
        near_ = find_near(name_);
        choose_host();
    }

    [[nodiscard]] bool is_unlikely() const {
        return is_below(name_, catalog::kConsulDomain) || name_.find('.') == std::string::npos;
    }

    // A container must find all that its host finds. Other callers may be the host's resolver
    // itself, which would ask again.
    [[nodiscard]] bool is_ours() const {
        return is_there() || is_below(name_, known_.domain) || has_newer_edns() ||
               (asked_.near == nullptr ? is_unlikely() : asked_.near->reserves(name_));
    }

    // C libraries do not follow an alias themselves: its addresses have to come with it.
    [[nodiscard]] bool lacks_addresses() const {
        return !host_.empty() && type_ != LDNS_RR_TYPE_CNAME && !is_below(host_, known_.domain) &&
               !is_below(host_, catalog::kConsulDomain);
    }

    [[nodiscard]] Forward forward() const {
        if (!lacks_addresses()) {
            return {{asked_.bytes.begin(), asked_.bytes.end()}, {}, is_unlikely()};
        }
        const Packet out{ldns_pkt_query_new(name_data(host_), type_, LDNS_RR_CLASS_IN, LDNS_RD)};
        ldns_pkt_set_id(out.get(), ldns_pkt_id(question_));
        ldns_pkt_set_edns_udp_size(out.get(), kUdpMost);
        return {bytes_of(out), host_};
    }

    // The zone may have changed since the upstream servers were asked for that host.
    void keep_host(const std::string& host) { host_ = host; }

    void add_addresses(const std::vector<std::string>& addresses) {
        for (const auto& address : addresses) {
            const bool is_v6 = address.find(':') != std::string::npos;
            if (wants(is_v6 ? LDNS_RR_TYPE_AAAA : LDNS_RR_TYPE_A)) records_.push_back({address});
        }
    }

    [[nodiscard]] Bytes bytes() {
        if (has_newer_edns()) return bad_version();
        if (!is_there() && !known_.has_cluster) return server_failure();
        if (is_there()) collect();
        const auto rcode = is_there() ? LDNS_RCODE_NOERROR : LDNS_RCODE_NXDOMAIN;
        const std::size_t most = room();
        for (auto count = std::min(records_.size(), most / kRecordLeast);; count = count * 3 / 4) {
            auto out = encode(rcode, count);
            if (out.size() <= most || count == 0) return out;
        }
    }

    [[nodiscard]] bool has_drawn() const { return !host_.empty() || records_.size() > 1; }

private:
    struct One {
        std::string address{};
        const catalog::PlaceRecord* place = nullptr;
        std::string name{};
    };

    [[nodiscard]] bool is_there() const { return known_here_ != nullptr || near_; }

    [[nodiscard]] bool has_newer_edns() const { return ldns_pkt_edns_version(question_) != 0; }

    [[nodiscard]] const catalog::Records* find_in_zone(const std::string& name) const {
        const auto* own = asked_.near == nullptr
                              ? nullptr
                              : known_.zone.find(project_key(asked_.near->project, name));
        return own != nullptr ? own : known_.zone.find(name);
    }

    [[nodiscard]] std::optional<catalog::Records> find_near(const std::string& name) const {
        return asked_.near == nullptr ? std::nullopt : asked_.near->find(name, known_.domain);
    }

    // A name can be the alias of one host only, and only where it has no address.
    void choose_host() {
        if (near_ || known_here_ == nullptr || !known_here_->addresses.empty()) return;
        const bool is_wanted =
            type_ == LDNS_RR_TYPE_A || type_ == LDNS_RR_TYPE_AAAA || type_ == LDNS_RR_TYPE_CNAME;
        const auto& hosts = known_here_->hosts;
        if (is_wanted && !hosts.empty()) host_ = hosts[mix(asked_.draw) % hosts.size()];
    }

    [[nodiscard]] bool wants(ldns_rr_type type) const {
        return type_ == type || type_ == LDNS_RR_TYPE_ANY;
    }

    // In another order each time, so that callers who take the first spread.
    void collect() {
        const auto& own = near_ ? *near_ : *known_here_;
        const auto* addressed = host_.empty() ? &own : find_in_zone(host_);
        if (addressed != nullptr) add_addresses(addressed->addresses);
        if (wants(LDNS_RR_TYPE_SRV)) {
            for (const auto& place : (known_here_ != nullptr ? *known_here_ : own).places) {
                records_.push_back({.place = &place});
            }
        }
        auto draw = asked_.draw;
        for (auto left = records_.size(); left > 1; --left) {
            draw = mix(draw);
            std::swap(records_[left - 1], records_[draw % left]);
        }
        if (!wants(LDNS_RR_TYPE_PTR) || own.name.empty()) return;
        // These keep their order, because glibc returns only the first.
        records_.push_back({.name = own.name});
        for (const auto& name : own.more_names) {
            records_.push_back({.name = name});
        }
    }

    [[nodiscard]] std::size_t room() const {
        if (asked_.by_tcp) return kTcpMost;
        if (!ldns_pkt_edns(question_)) return kUdpPlain;
        return std::clamp<std::size_t>(ldns_pkt_edns_udp_size(question_), kUdpPlain, kUdpMost);
    }

    // BADVERS is 16, of which the header holds the lower four bits (RFC 6891).
    [[nodiscard]] Bytes bad_version() const {
        const auto out = begin_answer(question_, LDNS_RCODE_NOERROR);
        ldns_pkt_set_edns_extended_rcode(out.get(), 1);
        return bytes_of(out);
    }

    // A resolver then asks its next server.
    [[nodiscard]] Bytes server_failure() const {
        const auto out = begin_answer(question_, LDNS_RCODE_SERVFAIL);
        ldns_pkt_set_aa(out.get(), false);
        return bytes_of(out);
    }

    [[nodiscard]] Bytes encode(ldns_pkt_rcode rcode, std::size_t count) const {
        const auto out = begin_answer(question_, rcode);
        ldns_pkt_set_tc(out.get(), count < records_.size());
        const auto apex = is_below(name_, catalog::kConsulDomain)
                              ? std::string{catalog::kConsulDomain}
                              : known_.domain;
        const auto add = [&](ldns_rr* one) {
            ldns_pkt_push_rr(out.get(), LDNS_SECTION_ANSWER, one);
        };
        if (!host_.empty()) add(name_record(name_, host_, LDNS_RR_TYPE_CNAME));
        if (name_ == apex && wants(LDNS_RR_TYPE_SOA)) add(authority(apex));
        if (name_ == apex && wants(LDNS_RR_TYPE_NS) && !known_.node.empty()) {
            add(name_record(apex, known_.node + ".node." + apex, LDNS_RR_TYPE_NS));
        }
        for (std::size_t i = 0; i < count; ++i) {
            push(out.get(), records_[i], count == records_.size());
        }
        if (records_.empty() && ldns_pkt_ancount(out.get()) == 0) {
            ldns_pkt_push_rr(out.get(), LDNS_SECTION_AUTHORITY, authority(apex));
        }
        return bytes_of(out);
    }

    void push(ldns_pkt* out, const One& one, bool whole) const {
        if (!one.name.empty()) {
            ldns_pkt_push_rr(out, LDNS_SECTION_ANSWER,
                             name_record(name_, one.name, LDNS_RR_TYPE_PTR));
        } else if (one.place != nullptr) {
            push_place(out, *one.place, whole);
        } else {
            push_address(out, LDNS_SECTION_ANSWER, host_.empty() ? name_ : host_, one.address);
        }
    }

    // Where the name of a replica leads the asker to the replica itself, the port is the replica's.
    void push_place(ldns_pkt* out, catalog::PlaceRecord place, bool with_addresses) const {
        const auto near = find_near(place.host);
        if (near) place.port = place.container_port;
        ldns_pkt_push_rr(out, LDNS_SECTION_ANSWER, place_record(name_, place));
        // Where that host is: it saves the next question.
        const auto* host = near ? &*near : find_in_zone(place.host);
        if (!with_addresses || host == nullptr) return;
        for (const auto& address : host->addresses) {
            push_address(out, LDNS_SECTION_ADDITIONAL, place.host, address);
        }
    }

    static void push_address(ldns_pkt* out, ldns_pkt_section where, const std::string& owner,
                             const std::string& address) {
        for (const auto type : {LDNS_RR_TYPE_A, LDNS_RR_TYPE_AAAA}) {
            if (auto* one = address_record(owner, address, type)) ldns_pkt_push_rr(out, where, one);
        }
    }

    const Known& known_;
    const Asked& asked_;
    ldns_pkt* question_;
    std::string name_{};
    const catalog::Records* known_here_ = nullptr;  // what the zone has for that name,
    std::optional<catalog::Records> near_{};        // and this asker
    std::string host_{};                            // whose alias the name is in this answer
    ldns_rr_type type_ = LDNS_RR_TYPE_A;
    std::vector<One> records_{};
};

// Null: it is not one question.
Packet question_in(const Asked& asked) {
    auto out = read_packet(asked.bytes);
    const bool good = out && !ldns_pkt_qr(out.get()) &&
                      ldns_pkt_get_opcode(out.get()) == LDNS_PACKET_QUERY &&
                      ldns_rr_list_rr_count(ldns_pkt_question(out.get())) == 1;
    if (!good) out.reset();
    return out;
}

}  // namespace

std::optional<Bytes> answer(const Known& known, const Asked& asked, bool* is_constant) {
    const auto question = question_in(asked);
    if (!question) return std::nullopt;
    Reply reply{known, asked, question.get()};
    if (!reply.is_ours() || reply.lacks_addresses()) return Bytes{};
    auto out = reply.bytes();
    if (is_constant != nullptr) *is_constant = !out.empty() && !reply.has_drawn();
    return out;
}

Forward forward_of(const Known& known, const Asked& asked) {
    const auto question = question_in(asked);
    return question ? Reply{known, asked, question.get()}.forward() : Forward{};
}

Bytes answer_with(const Known& known, const Asked& asked, const Forward& forward, Bytes upstream) {
    const auto question = question_in(asked);
    if (!question) return {};
    Reply reply{known, asked, question.get()};
    const auto said = read_packet(upstream);
    if (!forward.host.empty()) {
        reply.keep_host(forward.host);
        if (said) reply.add_addresses(addresses_in(said));
        return reply.bytes();
    }
    // Resolvers refuse such names in many ways, and would have "no such name" cached for long.
    if (forward.is_unlikely && (!said || ldns_pkt_get_rcode(said.get()) != LDNS_RCODE_NOERROR)) {
        return reply.bytes();
    }
    return upstream.empty() ? failure(asked.bytes, Failure::Server) : std::move(upstream);
}

// Go's resolver and c-ares ignore an answer that does not repeat the question.
Bytes failure(ByteView question, Failure code) {
    const auto asked = question_in({question});
    if (!asked) return {};
    const auto out = begin_answer(asked.get(), static_cast<ldns_pkt_rcode>(code));
    ldns_pkt_set_aa(out.get(), false);
    return bytes_of(out);
}

}  // namespace shoal::host::dns
