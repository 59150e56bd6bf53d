#include "node/images/on_demand.h"

#include "node/api/image_name.h"

#include <asio/steady_timer.hpp>

#include <utility>

namespace shoal::host::images {
namespace {

using std::chrono::steady_clock;

// An answer is held back for so long, which is less than who asks waits for it.
constexpr std::chrono::seconds kPatience{10};
constexpr std::chrono::milliseconds kLookEvery{100};
// How long an image stays wanted after the last question for it. A node that asks no more is gone,
// or has the image from elsewhere.
constexpr std::chrono::minutes kWantedFor{1};
// How long a failure is the answer to all who ask, so that many questions do not become as many
// attempts.
constexpr std::chrono::seconds kFailedFor{30};

}  // namespace

struct OnDemand::Reading {
    std::string image{};
    std::string blob{};
    std::uint64_t offset = 0;
    std::size_t size = 0;
    Images::Done<BlobPiece> done{};
    std::shared_ptr<Getting> getting{};
    Moment until{};
};

OnDemand::OnDemand(asio::io_context& loop, Images& images, const Downloads& downloads)
    : loop_(loop),
      images_(images),
      downloads_(downloads),
      alive_(std::make_shared<OnDemand*>(this)) {}

void OnDemand::read(const std::string& image, const std::string& architecture, Piece piece,
                    Images::Done<BlobPiece> done) {
    look(std::make_shared<Reading>(Reading{.image = image,
                                           .blob = std::move(piece.blob),
                                           .offset = piece.offset,
                                           .size = piece.size,
                                           .done = std::move(done),
                                           .getting = get(image, architecture),
                                           .until = steady_clock::now() + kPatience}));
}

std::shared_ptr<OnDemand::Getting> OnDemand::get(const std::string& image,
                                                 const std::string& architecture) {
    const auto now = steady_clock::now();
    std::erase_if(all_, [&](const auto& one) {
        return one.second->ended && now - one.second->asked > kFailedFor;
    });
    auto& getting = all_[{image, architecture}];
    if (getting) {
        if (!getting->ended) getting->asked = now;
        return getting;
    }
    getting = std::make_shared<Getting>();
    getting->asked = now;
    images_.get(
        image, architecture,
        [getting] { return steady_clock::now() - getting->asked < kWantedFor; },
        [getting](const Result<void>& how) {
            getting->ended = true;
            getting->asked = steady_clock::now();
            if (!how) getting->why = how.error();
        });
    return getting;
}

void OnDemand::look(const std::shared_ptr<Reading>& reading) {
    const std::string digest{api::digest_in(reading->image)};
    const bool may_wait = steady_clock::now() < reading->until;
    // Many may wait for it, and containerd has other things to do.
    if (may_wait && downloads_.is_coming(digest, reading->blob)) return look_later(reading);
    // Asked before the blob is: it may arrive in between.
    const bool over = reading->getting->ended;
    images_.read_blob(
        reading->blob, reading->offset, reading->size,
        [this, weak = std::weak_ptr{alive_}, reading, digest, may_wait,
         over](Result<BlobPiece> got) {
            if (weak.expired()) return;
            if (got || got.error().code != Errc::NotFound) return reading->done(std::move(got));
            const auto& why = reading->getting->why.detail;
            if (over) return reading->done(fail(Errc::NotFound, why.empty() ? "not of it" : why));
            if (may_wait) return look_later(reading);
            reading->done(fail(Errc::Unavailable,
                               std::to_string(downloads_.bytes(digest)) + " bytes are here"));
        });
}

void OnDemand::look_later(const std::shared_ptr<Reading>& reading) {
    const auto timer = std::make_shared<asio::steady_timer>(loop_, kLookEvery);
    timer->async_wait(
        [this, weak = std::weak_ptr{alive_}, reading, timer](const std::error_code& /*error*/) {
            if (!weak.expired()) look(reading);
        });
}

}  // namespace shoal::host::images
