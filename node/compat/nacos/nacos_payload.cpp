#include "node/compat/nacos/nacos_payload.h"

#include "node/base/ascii.h"

#include <cstdint>
#include <vector>

namespace shoal::host::nacos {
namespace {

// The field numbers of nacos_grpc_service.proto. Both an Any and an entry of a map have a Value.
enum class Field : std::uint8_t {
    Metadata = 2,
    Body = 3,
    Type = 3,
    Headers = 7,
    Key = 1,
    Value = 2
};

constexpr std::uint64_t tag_of(Field field) {
    return static_cast<std::uint64_t>(field) << 3U | 2U;
}

struct ProtobufReader {
    bool is_valid = true;

    std::uint64_t varint(std::string_view& bytes) {
        std::uint64_t out = 0;
        for (unsigned shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
            const std::uint64_t byte = static_cast<std::uint8_t>(bytes.front());
            bytes.remove_prefix(1);
            out |= (byte & 0x7FU) << shift;
            if (byte < 0x80) return out;
        }
        is_valid = false;
        return 0;
    }

    // The bytes of a field that remain after its tag and its varint, if it has one.
    std::uint64_t size_of(std::uint64_t wire_type, std::string_view& bytes) {
        if (wire_type == 1) return 8;
        if (wire_type == 5) return 4;
        const auto number = varint(bytes);
        if (wire_type == 2) return number;
        return wire_type == 0 ? 0 : UINT64_MAX;
    }

    std::vector<std::string_view> all(std::string_view bytes, Field field) {
        std::vector<std::string_view> out;
        while (is_valid && !bytes.empty()) {
            const auto tag = varint(bytes);
            const auto size = size_of(tag & 7U, bytes);
            is_valid = is_valid && size <= bytes.size();
            if (!is_valid) break;
            if (tag == tag_of(field)) out.push_back(bytes.substr(0, size));
            bytes.remove_prefix(size);
        }
        return out;
    }

    std::string_view last(std::string_view bytes, Field field) {
        const auto found = all(bytes, field);
        return found.empty() ? "" : found.back();
    }
};

std::string encode_field(Field field, std::string_view value) {
    std::string out(1, static_cast<char>(tag_of(field)));
    auto size = value.size();
    for (; size >= 0x80; size >>= 7U) {
        out += static_cast<char>(size | 0x80U);
    }
    out += static_cast<char>(size);
    out += value;
    return out;
}

}  // namespace

std::optional<Payload> decode_payload(std::string_view bytes) {
    ProtobufReader reader;
    const auto metadata = reader.last(bytes, Field::Metadata);
    Payload out;
    out.type = reader.last(metadata, Field::Type);
    out.body = reader.last(reader.last(bytes, Field::Body), Field::Value);
    for (const auto header : reader.all(metadata, Field::Headers)) {
        if (lower(reader.last(header, Field::Key)) != "accesstoken") continue;
        out.token = reader.last(header, Field::Value);
    }
    if (!reader.is_valid) return std::nullopt;
    return out;
}

std::string encode_payload(std::string_view type, std::string_view body) {
    return encode_field(Field::Metadata, encode_field(Field::Type, type)) +
           encode_field(Field::Body, encode_field(Field::Value, body));
}

}  // namespace shoal::host::nacos
