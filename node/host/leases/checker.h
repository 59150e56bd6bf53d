// Looks whether a registered service answers: by HTTP on threads of its own, by TCP on the loop.
#pragma once

#include "node/catalog/registration.h"
#include "node/host/leases/probes.h"
#include "node/host/registry/transfer.h"

#include <asio/io_context.hpp>
#include <asio/thread_pool.hpp>

#include <cstddef>
#include <functional>
#include <memory>

namespace shoal::host {

class Checker {
public:
    explicit Checker(asio::io_context& loop);
    ~Checker();
    Checker(const Checker&) = delete;
    Checker& operator=(const Checker&) = delete;

    // False: too many are under way, try again later. `done` is called on the loop, unless this has
    // gone before.
    bool look(const catalog::Check& check, std::function<void(Finding)> done);

private:
    void ask_http(const catalog::Check& check, std::function<void(Finding)> done);
    void ask_tcp(const catalog::Check& check, std::function<void(Finding)> done);

    asio::io_context& loop_;
    std::size_t under_way_ = 0;
    registry::Transfer transfer_;
    asio::thread_pool threads_{4};
    std::shared_ptr<Checker*> alive_;
};

}  // namespace shoal::host
