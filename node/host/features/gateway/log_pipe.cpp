#include "node/host/features/gateway/log_pipe.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <chrono>
#include <sys/ioctl.h>
#include <unistd.h>

namespace shoal::host::gateway {

void LogPipe::begin() {
    (void)drain();
    read();
}

// Each line is written atomically, so the content of the pipe ends with a whole one.
std::string LogPipe::drain() const {
    int available = 0;
    (void)::ioctl(pipe_.get(), FIONREAD, &available);
    std::string text(static_cast<std::size_t>(available), '\0');
    const auto size = ::read(pipe_.get(), text.data(), text.size());
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return text;
}

void LogPipe::read() {
    constexpr std::chrono::milliseconds kBusyInterval{10};
    const auto text = drain();
    const auto lines = split(trim(text, "\n"), '\n');
    std::ranges::for_each(lines, on_line_);
    if (lines.size() > 1) return pause_.set_in(kBusyInterval, [this] { read(); });
    waiting_.assign(pipe_.release());
    waiting_.async_wait(asio::posix::descriptor_base::wait_read,
                        [weak = weak_from_this()](const asio::error_code& failed) {
                            const auto self = weak.lock();
                            if (!self || failed) return;
                            self->pipe_ = os::Descriptor{self->waiting_.release()};
                            self->read();
                        });
}

}  // namespace shoal::host::gateway
