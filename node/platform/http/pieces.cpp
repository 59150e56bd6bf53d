#include "node/platform/http/pieces.h"

#include <algorithm>
#include <utility>

namespace shoal::host::http {
namespace {

constexpr std::size_t kPiece = 64U << 10U;

struct Job {
    std::shared_ptr<Pipe> pipe{};
    Bytes head{};
    std::string body{};
    std::size_t at = 0;  // in both together
    Pipe::Written done{};
    std::function<void()> progress{};
};

void write_next(const std::shared_ptr<Job>& job) {
    Bytes piece;
    auto skipped = job->at;
    const ByteView body{reinterpret_cast<const std::uint8_t*>(job->body.data()), job->body.size()};
    for (const ByteView whole : {ByteView{job->head}, body}) {
        const auto rest = whole.subspan(std::min(skipped, whole.size()));
        const auto taken = rest.first(std::min(kPiece - piece.size(), rest.size()));
        piece.insert(piece.end(), taken.begin(), taken.end());
        skipped -= whole.size() - rest.size();
    }
    job->at += piece.size();
    job->pipe->write(std::move(piece), [job](const Result<void>& written) {
        if (!written || job->at == job->head.size() + job->body.size()) return job->done(written);
        if (job->progress) job->progress();
        write_next(job);
    });
}

}  // namespace

void write_pieces(std::shared_ptr<Pipe> pipe, Bytes head, std::string body, Pipe::Written done,
                  std::function<void()> progress) {
    write_next(std::make_shared<Job>(Job{std::move(pipe), std::move(head), std::move(body), 0,
                                         std::move(done), std::move(progress)}));
}

}  // namespace shoal::host::http
