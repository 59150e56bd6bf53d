// Looks whether a registered service answers, by HTTP or TCP. A slow check delays no other.
#pragma once

#include "node/catalog/registration.h"
#include "node/host/features/services/own_replicas.h"
#include "node/host/features/services/probes.h"
#include "node/images/registry/prober.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <functional>
#include <memory>

namespace shoal::host {

class Checker {
public:
    explicit Checker(asio::io_context& loop) : loop_(loop) {}

    // False: too many are under way, try again later. `done` is called on the loop, unless this has
    // gone before. The names of `host` resolve to its address.
    bool look(const catalog::Check& check, const ReplicaHost& host,
              std::function<void(Finding)> done);

private:
    asio::io_context& loop_;
    std::shared_ptr<std::size_t> under_way_ = std::make_shared<std::size_t>(0);
    registry::Prober prober_;
};

}  // namespace shoal::host
