#include "node/containerd/exec/exec_caller.h"

#include <string_view>
#include <utility>

namespace shoal::host::ctrd {
namespace {

Awaitable<bool> write_to(Pipe& pipe, Bytes bytes) {
    const auto good = std::make_shared<bool>(false);
    co_await suspend([&](Wake wake) {
        const auto shared = std::make_shared<Wake>(std::move(wake));
        pipe.write(std::move(bytes), [good, shared](const Result<void>& written) {
            *good = written.has_value();
            (*shared)();
        });
    });
    co_return *good;
}

// Empty: he has finished, or the connection broke.
Awaitable<Bytes> read_from(Pipe& pipe) {
    const auto bytes = std::make_shared<Bytes>();
    co_await suspend([&](Wake wake) {
        const auto shared = std::make_shared<Wake>(std::move(wake));
        pipe.read([bytes, shared](Result<Bytes> got) {
            if (got) *bytes = std::move(*got);
            (*shared)();
        });
    });
    co_return std::move(*bytes);
}

}  // namespace

Awaitable<void> ExecCaller::tell(api::ExecFrame frame) {
    const auto place = co_await turn_.enter();
    if (!pipe_ || finished_) co_return;
    telling_ = true;
    auto bytes = to_bytes(api::encode(frame));
    const bool told = co_await write_to(*pipe_, std::move(bytes));
    telling_ = false;
    if (!told) hang_up();
}

Awaitable<std::optional<api::ExecFrame>> ExecCaller::hear() {
    while (pipe_) {
        auto frame = reader_.next();
        if (!frame) break;
        if (*frame) co_return std::move(*frame);
        const auto bytes = co_await read_from(*pipe_);
        if (bytes.empty()) break;
        reader_.push({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
    }
    hang_up();
    co_return std::nullopt;
}

void ExecCaller::finish() {
    finished_ = true;
    if (pipe_) pipe_->finish();
}

void ExecCaller::hang_up() {
    // After the last word a pipe is dropped, not closed: it still has that word to deliver.
    if (pipe_ && !finished_) pipe_->close();
    pipe_.reset();
}

}  // namespace shoal::host::ctrd
