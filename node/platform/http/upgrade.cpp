#include "node/platform/http/upgrade.h"

#include <asio/post.hpp>

#include <utility>

namespace shoal::host::http {
namespace {

class UpgradedPipe final : public Pipe {
public:
    UpgradedPipe(asio::io_context& loop, std::shared_ptr<Pipe> pipe, Bytes first,
                 std::function<void()> gone)
        : loop_(loop), pipe_(std::move(pipe)), first_(std::move(first)), gone_(std::move(gone)) {}

    ~UpgradedPipe() override {
        if (gone_) asio::post(loop_, std::move(gone_));
    }

    UpgradedPipe(const UpgradedPipe&) = delete;
    UpgradedPipe& operator=(const UpgradedPipe&) = delete;

    [[nodiscard]] NodeId peer() const override { return pipe_->peer(); }

    void read(Read done) override {
        if (first_.empty()) return pipe_->read(std::move(done));
        asio::post(loop_, [done = std::move(done), first = std::exchange(first_, {})]() mutable {
            done(std::move(first));
        });
    }

    void write(Bytes bytes, Written done) override {
        pipe_->write(std::move(bytes), std::move(done));
    }

    void finish() override { pipe_->finish(); }

    void close() override { pipe_->close(); }

private:
    asio::io_context& loop_;
    std::shared_ptr<Pipe> pipe_;
    Bytes first_;
    std::function<void()> gone_;
};

void break_both(const std::shared_ptr<Pipe>& one, const std::shared_ptr<Pipe>& other) {
    one->close();
    other->close();
}

void pass_on(const std::shared_ptr<Pipe>& from, const std::shared_ptr<Pipe>& to) {
    from->read([from, to](Result<Bytes> got) {
        if (!got) return break_both(from, to);
        if (got->empty()) return to->finish();
        to->write(std::move(*got), [from, to](const Result<void>& written) {
            written ? pass_on(from, to) : break_both(from, to);
        });
    });
}

}  // namespace

std::shared_ptr<Pipe> upgraded(asio::io_context& loop, std::shared_ptr<Pipe> pipe, Bytes first,
                               std::function<void()> gone) {
    return std::make_shared<UpgradedPipe>(loop, std::move(pipe), std::move(first), std::move(gone));
}

void join(const std::shared_ptr<Pipe>& one, const std::shared_ptr<Pipe>& other) {
    pass_on(one, other);
    pass_on(other, one);
}

}  // namespace shoal::host::http
