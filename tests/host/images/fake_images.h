// A node that knows others, and what its runtime holds, as a test wants them.
#pragma once

#include "node/agent/facts.h"
#include "node/images/records.h"
#include "node/runtime/images.h"
#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::images {

inline std::string digest_of(char digit) {
    return "sha256:" + std::string(64, digit);
}

// `blobs`: their sizes by a digit; the first is the image's manifest.
inline HeldImage held_image(const std::map<char, std::int64_t>& blobs) {
    const auto& [first, size] = *blobs.begin();
    HeldImage out{.names = {std::string{first} + ":1@" + digest_of(first)},
                  .target = {.digest = digest_of(first), .size = size}};
    for (const auto& [digit, bytes] : blobs) {
        out.blobs[digest_of(digit)] = bytes;
        out.total += bytes;
    }
    return out;
}

class FakeImages : public Images {
public:
    void list(Done<std::vector<HeldImage>> done) override { done(held); }

    void load(const std::string& /*archive*/, const LoadOptions& /*options*/,
              Done<std::vector<HeldImage>> done) override {
        done(held);
    }

    void get(const std::string& image, const std::string& /*architecture*/,
             std::function<bool()> /*wanted*/, Done<void> done) override {
        asked.push_back(image);
        done({});
    }

    void get_unpacked(const std::string& image, std::function<bool()> wanted,
                      Done<void> done) override {
        get(image, {}, std::move(wanted), std::move(done));
    }

    void read_blob(const std::string& /*digest*/, std::uint64_t /*offset*/, std::size_t /*size*/,
                   Done<BlobPiece> done) override {
        done(BlobPiece{});
    }

    void remove(const std::string& digest, Done<void> done) override {
        if (while_removing) while_removing();
        std::erase_if(held, [&](const HeldImage& one) { return one.target.digest == digest; });
        done({});
    }

    [[nodiscard]] std::string storage() const override { return {}; }

    std::vector<HeldImage> held{};
    std::vector<std::string> asked{};  // what somebody wanted to be here
    std::function<void()> while_removing{};
};

}  // namespace shoal::host::images
