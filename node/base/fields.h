// A struct says once which fields travel; encoding, decoding, hashing, recording and the round-trip
// tests follow from it:
//
//     auto fields(Is<Claim> auto& claim) {
//         return std::tie(claim.about, claim.incarnation, claim.health);
//     }
//
// Only this header is needed beside the struct; node/base/wire.h (msgpack) and node/base/trace.h
// (hashing) belong in the few sources that turn structs into something else. Fields are only ever
// added last and never change meaning.
#pragma once

#include <concepts>
#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

namespace shoal {

template <class Reference, class Struct>
concept Is = std::same_as<std::remove_cvref_t<Reference>, Struct>;

template <class T>
concept HasFields = requires(T& value) {
    fields(value);
};

// A struct may say how many of its fields the last release knew. Later ones are neither written nor
// hashed while they have their defaults, so a value that uses none has the bytes and the hash that
// it has in that release.
template <class T>
concept HasLaterFields = requires {
    T::kReleasedFields;
};

// How many fields count: the released ones, and all up to the last that differs from its default.
template <HasLaterFields T>
std::size_t fields_in_use(const T& value) {
    const T defaults{};
    const auto own = fields(value);
    const auto usual = fields(defaults);
    std::size_t out = T::kReleasedFields;
    [&]<std::size_t... I>(std::index_sequence<I...> /*all*/) {
        ((out = I < out || std::get<I>(own) == std::get<I>(usual) ? out : I + 1), ...);
    }
    (std::make_index_sequence<std::tuple_size_v<decltype(own)>>{});
    return out;
}

template <HasLaterFields T>
void each_field_in_use(const T& value, const auto& see) {
    const auto count = fields_in_use(value);
    std::size_t index = 0;
    std::apply([&](const auto&... field) { ((index++ < count ? see(field) : void()), ...); },
               fields(value));
}

}  // namespace shoal
