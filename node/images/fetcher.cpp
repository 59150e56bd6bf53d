#include "node/images/fetcher.h"

#include "node/api/endpoints/image_transfers.h"
#include "node/runtime/oci/blob_file.h"

#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <utility>

namespace shoal::host::images {
namespace {

using std::chrono::steady_clock;

constexpr int kTriesOfEach = 3;  // on end
// Pieces shrink by this factor, so that the third attempt at the only holder asks for the smallest.
constexpr std::uint64_t kSlower = 8;

}  // namespace

// Kept alive by the answers it waits for.
class Fetcher::Transfer : public std::enable_shared_from_this<Transfer> {
public:
    Transfer(asio::io_context& loop, std::weak_ptr<Shared> shared, std::string image,
             oci::Descriptor blob, std::function<bool()> wanted,
             std::function<void(Result<void>)> done)
        : loop_(loop),
          shared_(std::move(shared)),
          image_(std::move(image)),
          blob_(std::move(blob)),
          wanted_(std::move(wanted)),
          done_(std::move(done)) {}

    void start(const std::string& path) {
        const auto shared = shared_.lock();
        if (!shared) return;
        for (const auto& source : shared->world.sources(image_, blob_.architecture)) {
            sources_.push_back(source);
        }
        place_ = path;
        const auto open = [path, limit = limit()]() -> Result<std::shared_ptr<BlobFile>> {
            auto opened = BlobFile::open(path);
            if (!opened) return fail(opened.error());
            if (opened->size() > limit) {
                if (const auto cut = opened->restart(); !cut) return fail(cut.error());
            }
            return std::make_shared<BlobFile>(std::move(*opened));
        };
        on_disk("opening a blob", open, [](auto& self, std::shared_ptr<BlobFile> file) {
            self.file_ = std::move(file);
            self.read_what_is_there();
        });
    }

private:
    [[nodiscard]] std::uint64_t limit() const {
        return blob_.size > 0 ? static_cast<std::uint64_t>(blob_.size) : oci::kDocumentMax;
    }

    // Goes on with `then` on the loop. Meanwhile the file belongs to the thread that works on it.
    template <class Work, class Then>
    void on_disk(const char* what, Work work, Then then) {
        const auto shared = shared_.lock();
        if (!shared) return;
        shared->world.disks->run({place_, what}, std::move(work),
                                 [self = shared_from_this(), then](auto done) {
                                     if (!done) return self->end_later(fail(done.error()));
                                     then(*self, std::move(*done));
                                 });
    }

    // What an earlier attempt left counts, but has to be hashed: in steps, so that it can end.
    void read_what_is_there() {
        const auto hash = [file = file_] { return file->hash_some(kPieceMax); };
        on_disk("reading a blob", hash, [](auto& self, bool more) {
            if (more) return self.read_what_is_there();
            // A document may be whole although nobody said how large it is.
            const auto& file = *self.file_;
            if (file.size() > 0 && file.digest() == self.blob_.digest) return self.end_later({});
            self.next_piece();
        });
    }

    void keep(std::string piece, bool last, std::uint64_t wanted) {
        auto append = [file = file_, piece = std::move(piece)]() -> Result<bool> {
            const auto kept = file->append(piece);
            return kept ? Result<bool>{true} : fail(kept.error());
        };
        on_disk("writing a blob", std::move(append), [last, wanted](auto& self, bool /*kept*/) {
            if (last) return self.finish();
            self.go_on_in_time(wanted);
        });
    }

    void next_piece() {
        if (file_->size() == limit()) return finish();
        const auto shared = shared_.lock();
        if (!shared) return;
        if (!wanted_()) return end_later(fail(Errc::Unavailable, "not wanted any more"));
        if (sources_.empty()) return end_later(fail(Errc::NotFound, nobody()));
        const auto source = sources_.front();
        const auto wanted = std::min(shared->piece, limit() - file_->size());
        http::Request request{.method = "GET", .path = api::kReadBlob.path_for(blob_.digest)};
        request.query["offset"] = std::to_string(file_->size());
        request.query["length"] = std::to_string(wanted);
        if (source.pulls) request.query["image"] = image_;
        if (source.pulls && job::architecture_name(blob_.architecture) != job::kAmd64) {
            request.query["architecture"] = blob_.architecture;
        }
        asked_at_ = steady_clock::now();
        shared->world.ask(
            source.node, request,
            [self = shared_from_this(), source, wanted](Result<http::Response> answer) {
                self->answered(source, wanted, std::move(answer));
            });
    }

    void answered(const Source& source, std::uint64_t wanted, Result<http::Response> answer) {
        const auto& node = source.node;
        if (!answer) {
            if (answer.error().code == Errc::TimedOut) came_late(wanted);
            return failed(node, answer.error().detail);
        }
        if (source.pulls && answer->status == kOnItsWay) return comes(node, answer->body);
        if (answer->status != 200) {
            return failed(node, "it answers " + std::to_string(answer->status));
        }
        if (answer->body.size() > wanted) return failed(node, "it sends more than was asked for");
        if (answer->body.empty()) {
            if (blob_.size > 0) return failed(node, "it has only a part of it");
            return finish();
        }
        const bool last = blob_.size == 0 && answer->body.size() < wanted;
        from_ = node;
        tries_.erase(node);
        came_in_time(wanted);
        if (const auto shared = shared_.lock(); shared && shared->world.came_from) {
            shared->world.came_from(image_, node);
        }
        keep(std::move(answer->body), last, wanted);
    }

    // Another node is getting the image. It might be waiting for this node in turn, so it is waited
    // for only as long as it makes progress.
    void comes(const NodeId& node, const std::string& so_far) {
        if (std::exchange(so_far_, so_far) == so_far) {
            return failed(node, "its download from the registry makes no progress");
        }
        asio::post(loop_, [self = shared_from_this()] { self->next_piece(); });
    }

    void go_on_in_time(std::uint64_t got) {
        const auto shared = shared_.lock();
        const auto rate = shared && shared->world.rate ? shared->world.rate(image_) : 0;
        if (rate == 0) return next_piece();
        const auto due = asked_at_ + std::chrono::milliseconds{got * 1000 / rate};
        const auto timer = std::make_shared<asio::steady_timer>(loop_, due);
        timer->async_wait([self = shared_from_this(), timer](const std::error_code& /*error*/) {
            self->next_piece();
        });
    }

    // A piece came too late: smaller ones are asked of all nodes, since this node's own link may be
    // the slow one. The size grows again only slowly, because each late piece is thrown away.
    void came_late(std::uint64_t wanted) {
        if (const auto shared = shared_.lock()) {
            shared->piece = std::max<std::uint64_t>(kPieceMin, wanted / kSlower);
        }
    }

    void came_in_time(std::uint64_t wanted) {
        const auto shared = shared_.lock();
        if (!shared || wanted < shared->piece) return;
        shared->piece = std::min<std::uint64_t>(kPieceMax, wanted + kPieceMin);
    }

    void finish() {
        if (file_->digest() == blob_.digest) return end_later({});
        const auto restart = [file = file_]() -> Result<bool> {
            const auto cut = file->restart();
            return cut ? Result<bool>{true} : fail(cut.error());
        };
        on_disk("emptying a blob", restart, [](auto& self, bool /*cut*/) { self.begin_anew(); });
    }

    void begin_anew() {
        const auto node = std::exchange(from_, std::nullopt);
        if (!node) return next_piece();  // The wrong bytes were in an old file.
        tries_[*node] = kTriesOfEach;
        failed(*node, "its bytes have another digest");
    }

    void failed(const NodeId& node, const std::string& why) {
        reasons_[node] = why;
        if (!sources_.empty() && sources_.front().node == node) {
            const auto source = sources_.front();
            sources_.pop_front();
            if (++tries_[node] < kTriesOfEach) sources_.push_back(source);
        }
        asio::post(loop_, [self = shared_from_this()] { self->next_piece(); });
    }

    [[nodiscard]] std::string nobody() const {
        if (reasons_.empty()) return "no node that can be reached holds it";
        std::string out;
        const auto shared = shared_.lock();
        for (const auto& [node, why] : reasons_) {
            out += (out.empty() ? "" : "; ") +
                   (shared ? shared->world.name_of(node) : to_short(node)) + ": " + why;
        }
        return out;
    }

    void end_later(Result<void> how) {
        asio::post(loop_, [self = shared_from_this(), how = std::move(how)] {
            if (self->shared_.expired() || !self->done_) return;
            std::exchange(self->done_, {})(how);
        });
    }

    asio::io_context& loop_;
    std::weak_ptr<Shared> shared_;
    std::string image_;
    oci::Descriptor blob_;
    std::function<bool()> wanted_;
    std::function<void(Result<void>)> done_;
    std::string place_{};
    std::shared_ptr<BlobFile> file_;
    std::deque<Source> sources_;
    std::map<NodeId, int> tries_;
    std::map<NodeId, std::string> reasons_;
    std::optional<NodeId> from_;  // who sent the last piece
    std::string so_far_{};        // what who pulls said last
    steady_clock::time_point asked_at_{};
};

Fetcher::Fetcher(asio::io_context& loop, World world)
    : loop_(loop), shared_(std::make_shared<Shared>()) {
    shared_->world = std::move(world);
}

Fetcher::~Fetcher() = default;

void Fetcher::fetch(const std::string& image, const oci::Descriptor& blob, const std::string& file,
                    std::function<bool()> wanted, std::function<void(Result<void>)> done) {
    std::make_shared<Transfer>(loop_, shared_, image, blob, std::move(wanted), std::move(done))
        ->start(file);
}

}  // namespace shoal::host::images
