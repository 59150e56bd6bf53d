// The owner of a file descriptor, which closes it on destruction.
#pragma once

#include <cerrno>
#include <unistd.h>
#include <utility>

namespace shoal::os {

class Descriptor {
public:
    Descriptor() = default;

    // A negative number, as a failed system call returns it, gives a descriptor that is not open.
    explicit Descriptor(int number) : number_(number) {}

    Descriptor(Descriptor&& other) noexcept : number_(other.release()) {}

    Descriptor& operator=(Descriptor&& other) noexcept {
        const Descriptor previous{std::exchange(number_, other.release())};
        return *this;
    }

    Descriptor(const Descriptor&) = delete;
    Descriptor& operator=(const Descriptor&) = delete;

    // Preserves errno, so that a function can return early and its caller still sees the cause.
    ~Descriptor() {
        if (!open()) return;
        const int error = errno;
        (void)::close(number_);
        errno = error;
    }

    [[nodiscard]] int get() const { return number_; }

    [[nodiscard]] bool open() const { return number_ >= 0; }

    // Passes the ownership to the caller.
    [[nodiscard]] int release() { return std::exchange(number_, -1); }

private:
    int number_ = -1;
};

}  // namespace shoal::os
