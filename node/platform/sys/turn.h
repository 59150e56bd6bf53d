// Measures how long the loop is busy with one piece of work, and logs what takes long. Meanwhile
// the node answers nobody, and others might take it for dead.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

namespace shoal::host {

class Turn;

// Watches the thread that made it, for as long as it lives.
class TurnWatch {
public:
    using Moment = std::chrono::steady_clock::time_point;

    struct World {
        std::function<Moment()> now = [] { return std::chrono::steady_clock::now(); };
        // `work` is what kind of work it was, the line tells all.
        std::function<void(Moment now, const std::string& work, const std::string& line)> say{};
    };

    static constexpr std::chrono::milliseconds kLong{100};

    explicit TurnWatch(World world);
    ~TurnWatch();
    TurnWatch(const TurnWatch&) = delete;
    TurnWatch& operator=(const TurnWatch&) = delete;

private:
    friend class Turn;

    World world_;
    Turn* innermost_ = nullptr;
    std::chrono::steady_clock::duration told_{};  // of all that took too long
};

// One piece of work, from here to the end of the scope. Pieces may be nested. Does nothing on
// threads without a TurnWatch.
class Turn {
public:
    // Both texts live as long as this does. `which` says more than the kind: a request's path.
    explicit Turn(std::string_view work, std::string_view which = {});
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

private:
    void tell(TurnWatch::Moment now, std::chrono::milliseconds took) const;

    TurnWatch* watch_;
    std::string_view work_;
    std::string_view which_;
    Turn* around_ = nullptr;
    TurnWatch::Moment began_{};
    std::chrono::steady_clock::duration told_before_{};
};

}  // namespace shoal::host
