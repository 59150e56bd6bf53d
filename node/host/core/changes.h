// What has changed lately of all that this node knows, for whoever waits for it.
//
// Each change has a number, higher than all before it, also before a restart. Only the last ones
// are remembered: whoever asks for changes since an older number hears that there were some.
#pragma once

#include "node/base/time.h"

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

class Changes {
public:
    // What the keys begin with: of the registry ("kv/a", "job/web", "alloc/web/0/1"), or "node/".
    using Prefixes = std::vector<std::string>;

    Changes(asio::io_context& loop, WallTime start);

    void note(const std::string& key);

    // The number of the last change of all.
    [[nodiscard]] std::uint64_t now() const { return number_; }

    // The number of the last change below the prefixes. For whoever keeps asking it stays the same
    // when that change is forgotten: clients take a new number for a reason to load all anew.
    [[nodiscard]] std::uint64_t last(const Prefixes& prefixes) const;

    // The keys below them that changed after `since`; nothing if that is not remembered.
    [[nodiscard]] std::optional<std::vector<std::string>> after(const Prefixes& prefixes,
                                                                std::uint64_t since) const;

    // Calls `then` once something below the prefixes changes after `since`, or the wait is over: on
    // the loop, never within this call.
    void await(Prefixes prefixes, std::uint64_t since, std::chrono::milliseconds wait,
               std::function<void()> then);

private:
    struct Change {
        std::uint64_t number = 0;
        std::string key{};
    };

    struct Asked {
        std::uint64_t last = 0;  // what last() answered,
        std::uint64_t at = 0;    // when this was the last change of all
    };

    struct Waiter {
        Prefixes prefixes{};
        std::shared_ptr<asio::steady_timer> timer{};
        bool told = false;
    };

    asio::io_context& loop_;
    std::uint64_t number_;     // of the last change
    std::uint64_t forgotten_;  // of the last one that is not remembered
    std::deque<Change> known_;
    mutable std::map<Prefixes, Asked> asked_;
    std::list<Waiter> waiters_;
    std::shared_ptr<Changes*> alive_;
};

}  // namespace shoal::host
