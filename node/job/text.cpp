#include "node/job/text.h"

#include "node/base/ascii.h"
#include "node/job/port_range.h"

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::job {
namespace {

std::optional<std::uint16_t> port_number(std::string_view text) {
    const auto number = parse_number<std::uint16_t>(text);
    if (!number || *number == 0) return std::nullopt;
    return number;
}

// "80" or "80-89"
std::optional<PortSpan> port_numbers(std::string_view text) {
    const auto dash = text.find('-');
    const auto first = port_number(text.substr(0, dash));
    const auto last = dash == std::string_view::npos ? first : port_number(text.substr(dash + 1));
    if (!first || !last || *last < *first) return std::nullopt;
    return PortSpan{.first = *first, .last = *last};
}

// Takes "/tcp" or "/udp" off the end of `text`.
std::optional<Protocol> take_protocol(std::string_view& text) {
    const auto slash = text.rfind('/');
    if (slash == std::string_view::npos) return Protocol::Tcp;
    const auto name = text.substr(slash + 1);
    text = text.substr(0, slash);
    return parse_protocol(name);
}

// What stands behind the last colon of `text`, which loses it.
std::string_view take_last(std::string_view& text) {
    const auto colon = text.rfind(':');
    const auto out = colon == std::string_view::npos ? text : text.substr(colon + 1);
    text = colon == std::string_view::npos ? std::string_view{} : text.substr(0, colon);
    return out;
}

}  // namespace

std::optional<Protocol> parse_protocol(std::string_view text) {
    for (const auto& [word, protocol] :
         {std::pair{std::string_view{"tcp"}, Protocol::Tcp}, {"udp", Protocol::Udp}}) {
        const bool same = std::equal(text.begin(), text.end(), word.begin(), word.end(),
                                     [](char a, char b) { return a == b || a == b - 'a' + 'A'; });
        if (same) return protocol;
    }
    return std::nullopt;
}

std::optional<PortWish> parse_port(std::string_view text) {
    const auto protocol = take_protocol(text);
    const bool is_published = text.find(':') != std::string_view::npos;
    const auto container = port_numbers(take_last(text));
    if (!protocol || !container) return std::nullopt;
    auto out = part_of_range({.container_port = container->first, .protocol = *protocol}, 0,
                             container->size());
    if (!is_published) return out;
    const bool has_address = text.find(':') != std::string_view::npos;
    const auto host_text = take_last(text);
    if (!host_text.empty() || !has_address) {  // "127.0.0.1::80" leaves the port to the node.
        const auto host = port_numbers(host_text);
        if (!host || (is_range(out) && host->size() != container->size())) return std::nullopt;
        out.host_port = host->first;
        if (host->size() != container->size()) out.host_port_last = host->last;
    }
    if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
    if (has_address && text.empty()) return std::nullopt;
    out.host_ip = std::string{text};
    return out;
}

std::string to_string(const PortWish& wish) {
    std::string out;
    if (!wish.host_ip.empty()) {
        const bool six = wish.host_ip.find(':') != std::string::npos;
        out = (six ? "[" + wish.host_ip + "]" : wish.host_ip) + ":";
    }
    if (wish.host_port != 0) out += numbers_of(span_at(wish.host_port, wish));
    if (wish.host_port_last != 0) out += "-" + std::to_string(wish.host_port_last);
    if (wish.host_port != 0 || !wish.host_ip.empty()) out += ":";
    out += numbers_of(span_at(wish.container_port, wish));
    return wish.protocol == Protocol::Udp ? out + "/udp" : out;
}

std::optional<PlainPort> parse_plain_port(std::string_view text) {
    const auto protocol = take_protocol(text);
    const auto number = port_number(text);
    if (!protocol || !number) return std::nullopt;
    return PlainPort{*number, *protocol};
}

std::optional<Constraint> parse_constraint(std::string_view text) {
    for (const auto& [sign, op] :
         {std::pair{"==", Constraint::Op::Equals}, std::pair{"!=", Constraint::Op::NotEquals}}) {
        const auto at = text.find(sign);
        if (at == std::string_view::npos) continue;
        return Constraint{std::string{trim(text.substr(0, at), " ")}, op,
                          std::string{trim(text.substr(at + 2), " ")}};
    }
    if (text.find('=') != std::string_view::npos) return std::nullopt;  // in no label's name
    return Constraint{std::string{trim(text, " ")}, Constraint::Op::Exists, ""};
}

std::string to_string(const Constraint& constraint) {
    switch (constraint.op) {
        case Constraint::Op::Equals:
            return constraint.attribute + " == " + constraint.value;
        case Constraint::Op::NotEquals:
            return constraint.attribute + " != " + constraint.value;
        case Constraint::Op::In:
            return constraint.attribute + " in (" + constraint.value + ")";
        case Constraint::Op::Exists:
            break;
    }
    return constraint.attribute;
}

std::optional<Mount> parse_mount(std::string_view text) {
    std::array<std::string_view, 3> parts{};
    std::size_t count = 0;
    for (bool more = true; more; ++count) {
        if (count == parts.size()) return std::nullopt;
        const auto colon = text.find(':');
        parts[count] = text.substr(0, colon);
        more = colon != std::string_view::npos;
        if (more) text.remove_prefix(colon + 1);
    }
    if (count == 1) return Mount{.target = std::string{parts[0]}};
    Mount out{.source = std::string{parts[0]}, .target = std::string{parts[1]}};
    if (out.source.starts_with('/')) out.kind = MountKind::Bind;
    auto options = parts[2];
    while (!options.empty()) {
        const auto option = options.substr(0, options.find(','));
        options.remove_prefix(std::min(options.size(), option.size() + 1));
        if (option == "ro") {
            out.read_only = true;
        } else if (option == "nocopy") {
            out.copy = false;
        } else if (option != "rw") {
            return std::nullopt;
        }
    }
    return out;
}

}  // namespace shoal::job
