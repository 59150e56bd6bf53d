#include "node/host/dns/answer.h"

#include "node/base/hash.h"
#include "node/host/dns/records.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::host::dns {
namespace {

constexpr std::size_t kUdpPlain = 512;
constexpr std::uint16_t kUdpMost = 1232;  // fits into one packet everywhere
constexpr std::size_t kTcpMost = 65'535;
constexpr std::size_t kRecordLeast = 16;  // bytes
constexpr std::string_view kConsul = "consul";

class Reply {
public:
    Reply(const Known& known, const Asked& asked, ldns_pkt* question)
        : known_(known), asked_(asked), question_(question) {
        const auto* one = ldns_rr_list_rr(ldns_pkt_question(question), 0);
        name_ = text_of(ldns_rr_owner(one));
        type_ = ldns_rr_get_type(one);
        known_here_ = find(known_.zone, name_);
        if (asked_.near != nullptr) near_ = find_near(*asked_.near);
        choose_host();
    }

    // Names without a dot are nobody's outside, and asking there would make some programs wait.
    [[nodiscard]] bool is_ours() const {
        return known_here_ != nullptr || near_ != nullptr || is_in_zone(name_) ||
               name_.find('.') == std::string::npos;
    }

    // C libraries do not follow an alias themselves: its addresses have to come with it.
    [[nodiscard]] bool lacks_addresses() const {
        return host_ != nullptr && type_ != LDNS_RR_TYPE_CNAME && !is_in_zone(*host_);
    }

    [[nodiscard]] Bytes question_for_host() const {
        const Packet out{ldns_pkt_query_new(name_data(*host_), type_, LDNS_RR_CLASS_IN, LDNS_RD)};
        ldns_pkt_set_id(out.get(), ldns_pkt_id(question_));
        ldns_pkt_set_edns_udp_size(out.get(), kUdpMost);
        return bytes_of(out);
    }

    void add_addresses(const std::vector<std::string>& addresses) {
        for (const auto& address : addresses) {
            const bool is_v6 = address.find(':') != std::string::npos;
            if (wants(is_v6 ? LDNS_RR_TYPE_AAAA : LDNS_RR_TYPE_A)) records_.push_back({address});
        }
    }

    [[nodiscard]] Bytes bytes() {
        const bool is_there = known_here_ != nullptr || near_ != nullptr;
        if (is_there) collect();
        const auto rcode = is_there ? LDNS_RCODE_NOERROR : LDNS_RCODE_NXDOMAIN;
        const std::size_t most = room();
        for (auto count = std::min(records_.size(), most / kRecordLeast);; count = count * 3 / 4) {
            auto out = encode(rcode, count);
            if (out.size() <= most || count == 0) return out;
        }
    }

private:
    struct One {
        std::string address{};
        const catalog::PlaceRecord* place = nullptr;
        std::string name{};
    };

    static const catalog::Records* find(const catalog::Zone& zone, const std::string& name) {
        const auto found = zone.find(name);
        return found == zone.end() ? nullptr : &found->second;
    }

    [[nodiscard]] const catalog::Records* find_near(const Near& near) const {
        const auto whole = "." + near.project + "." + known_.domain;
        if (!name_.ends_with(whole)) return find(near.zone, name_);
        return find(near.zone, name_.substr(0, name_.size() - whole.size()));
    }

    [[nodiscard]] bool is_in_zone(const std::string& name) const {
        const auto below = [&](std::string_view domain) {
            return name == domain || name.ends_with("." + std::string{domain});
        };
        return below(known_.domain) || below(kConsul);
    }

    // A name can be the alias of one host only, and only where it has no address.
    void choose_host() {
        if (near_ != nullptr || known_here_ == nullptr || !known_here_->addresses.empty()) return;
        const bool is_wanted =
            type_ == LDNS_RR_TYPE_A || type_ == LDNS_RR_TYPE_AAAA || type_ == LDNS_RR_TYPE_CNAME;
        const auto& hosts = known_here_->hosts;
        if (is_wanted && !hosts.empty()) host_ = &hosts[mix(asked_.draw) % hosts.size()];
    }

    [[nodiscard]] bool wants(ldns_rr_type type) const {
        return type_ == type || type_ == LDNS_RR_TYPE_ANY;
    }

    // In another order each time, so that callers who take the first spread.
    void collect() {
        const auto& own = near_ != nullptr ? *near_ : *known_here_;
        const auto* of_host = host_ == nullptr ? nullptr : find(known_.zone, *host_);
        add_addresses(of_host == nullptr ? own.addresses : of_host->addresses);
        if (wants(LDNS_RR_TYPE_SRV) && known_here_ != nullptr) {
            for (const auto& place : known_here_->places) {
                records_.push_back({.place = &place});
            }
        }
        if (wants(LDNS_RR_TYPE_PTR) && !own.name.empty()) records_.push_back({.name = own.name});
        auto draw = asked_.draw;
        for (auto left = records_.size(); left > 1; --left) {
            draw = mix(draw);
            std::swap(records_[left - 1], records_[draw % left]);
        }
    }

    [[nodiscard]] std::size_t room() const {
        if (asked_.by_tcp) return kTcpMost;
        if (!ldns_pkt_edns(question_)) return kUdpPlain;
        return std::clamp<std::size_t>(ldns_pkt_edns_udp_size(question_), kUdpPlain, kUdpMost);
    }

    [[nodiscard]] Bytes encode(ldns_pkt_rcode rcode, std::size_t count) const {
        const Packet out{ldns_pkt_new()};
        ldns_pkt_set_id(out.get(), ldns_pkt_id(question_));
        ldns_pkt_set_qr(out.get(), true);
        ldns_pkt_set_aa(out.get(), true);
        ldns_pkt_set_rd(out.get(), ldns_pkt_rd(question_));
        ldns_pkt_set_ra(out.get(), true);
        ldns_pkt_set_rcode(out.get(), static_cast<std::uint8_t>(rcode));
        ldns_pkt_set_tc(out.get(), count < records_.size());
        if (ldns_pkt_edns(question_)) ldns_pkt_set_edns_udp_size(out.get(), kUdpMost);
        // With the letters as they came: some check that.
        ldns_pkt_push_rr(out.get(), LDNS_SECTION_QUESTION,
                         ldns_rr_clone(ldns_rr_list_rr(ldns_pkt_question(question_), 0)));
        if (host_ != nullptr) {
            ldns_pkt_push_rr(out.get(), LDNS_SECTION_ANSWER,
                             name_record(name_, *host_, LDNS_RR_TYPE_CNAME));
        }
        for (std::size_t i = 0; i < count; ++i) {
            push(out.get(), records_[i], count == records_.size());
        }
        if (records_.empty() && host_ == nullptr) {
            ldns_pkt_push_rr(out.get(), LDNS_SECTION_AUTHORITY, authority(known_.domain));
        }
        return bytes_of(out);
    }

    void push(ldns_pkt* out, const One& one, bool whole) const {
        if (!one.name.empty()) {
            ldns_pkt_push_rr(out, LDNS_SECTION_ANSWER,
                             name_record(name_, one.name, LDNS_RR_TYPE_PTR));
        } else if (one.place != nullptr) {
            ldns_pkt_push_rr(out, LDNS_SECTION_ANSWER, place_record(name_, *one.place));
            // Where that host is: it saves the next question.
            const auto host = known_.zone.find(one.place->host);
            if (!whole || host == known_.zone.end()) return;
            for (const auto& address : host->second.addresses) {
                push_address(out, LDNS_SECTION_ADDITIONAL, host->first, address);
            }
        } else {
            push_address(out, LDNS_SECTION_ANSWER, host_ == nullptr ? name_ : *host_, one.address);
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
    const catalog::Records* known_here_ = nullptr;  // what all are told of that name,
    const catalog::Records* near_ = nullptr;        // and this asker
    const std::string* host_ = nullptr;             // whose alias the name is in this answer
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

std::optional<Bytes> answer(const Known& known, const Asked& asked) {
    const auto question = question_in(asked);
    if (!question) return std::nullopt;
    Reply reply{known, asked, question.get()};
    return reply.is_ours() && !reply.lacks_addresses() ? reply.bytes() : Bytes{};
}

Bytes question_for_others(const Known& known, const Asked& asked) {
    const auto question = question_in(asked);
    if (!question) return {};
    const Reply reply{known, asked, question.get()};
    return reply.lacks_addresses() ? reply.question_for_host()
                                   : Bytes{asked.bytes.begin(), asked.bytes.end()};
}

Bytes answer_with(const Known& known, const Asked& asked, Bytes of_others) {
    const auto question = question_in(asked);
    if (!question) return {};
    Reply reply{known, asked, question.get()};
    if (!reply.lacks_addresses()) {
        return of_others.empty() ? failure(asked.bytes) : std::move(of_others);
    }
    if (const auto said = read_packet(of_others)) reply.add_addresses(addresses_in(said));
    return reply.bytes();
}

// By hand: a question whose answer nobody knows may be one that ldns does not know either.
Bytes failure(ByteView question) {
    constexpr std::size_t kHead = 12;
    constexpr std::uint8_t kAnswer = 0x80;
    constexpr std::uint8_t kRecursion = 0x80;
    constexpr std::uint8_t kServerFailure = 2;
    if (question.size() < kHead) return {};
    Bytes out{question.begin(), question.begin() + kHead};
    out[2] |= kAnswer;
    out[3] = kRecursion | kServerFailure;
    std::fill(out.begin() + 4, out.end(), std::uint8_t{0});
    return out;
}

}  // namespace shoal::host::dns
