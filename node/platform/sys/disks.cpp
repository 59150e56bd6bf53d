#include "node/platform/sys/disks.h"

#include <asio/execution/outstanding_work.hpp>
#include <asio/post.hpp>
#include <asio/prefer.hpp>

#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <new>
#include <system_error>
#include <thread>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kLastMoment{1};
constexpr std::chrono::milliseconds kRetryAfter{10};

std::atomic<std::size_t> busy_threads{0};

}  // namespace

// What the threads have in common. It outlives its Disks for as long as one of them hangs.
struct Disks::Threads {
    struct Piece {
        Task task{};
        std::function<void()> tell{};
    };

    std::mutex mutex{};
    std::condition_variable left{};
    std::map<std::string, std::deque<Piece>> places{};  // those that have a thread
    bool closed = false;

    // Runs on a thread of its own as long as there is work for `place`.
    void serve(const std::string& place) {
        std::unique_lock lock{mutex};
        for (auto& queue = places[place]; !queue.empty();) {
            auto piece = std::move(queue.front());
            queue.pop_front();
            lock.unlock();
            piece.task();
            piece.task = {};  // With the files it may have open.
            lock.lock();
            report(piece, lock);
        }
        places.erase(place);
        --busy_threads;
        left.notify_all();
    }

    // Posting the result needs memory, and the caller waits for it, so a shortage is waited out.
    void report(const Piece& piece, std::unique_lock<std::mutex>& lock) {
        while (!closed) {
            try {
                return piece.tell();
            } catch (const std::bad_alloc&) {
                left.wait_for(lock, kRetryAfter);
            }
        }
    }

    // False: the system gives no thread for it.
    static bool hand_over(const std::shared_ptr<Threads>& self, const std::string& place,
                          Piece piece) {
        const std::lock_guard lock{self->mutex};
        const auto [queue, first] = self->places.try_emplace(place);
        queue->second.push_back(std::move(piece));
        if (!first) return true;
        ++busy_threads;
        try {
            std::thread{[self, place] { self->serve(place); }}.detach();
        } catch (const std::system_error&) {
            --busy_threads;
            self->places.erase(queue);
            return false;
        }
        return true;
    }
};

Disks::Disks(asio::any_io_executor loop)
    : loop_(std::move(loop)),
      threads_(std::make_shared<Threads>()),
      alive_(std::make_shared<Disks*>(this)) {}

Disks::~Disks() {
    close();
}

std::size_t Disks::busy() {
    return busy_threads;
}

void Disks::ask(Errand errand, Task task, Answer answer) {
    if (!alive_) return;
    const auto ticket = ++last_;
    Waiting waiting{.answer = std::move(answer),
                    .loop = asio::prefer(loop_, asio::execution::outstanding_work.tracked)};
    if (errand.patience.count() > 0) {
        waiting.end = std::make_unique<asio::steady_timer>(loop_, errand.patience);
        waiting.end->async_wait([weak = std::weak_ptr{alive_}, ticket, what = errand.what,
                                 place = errand.place](const std::error_code& error) {
            const auto self = weak.lock();
            const Error late{Errc::TimedOut, what + ": the disk of " + place + " does not answer"};
            if (self && !error) (*self)->finish(ticket, &late);
        });
    }
    waiting_.emplace(ticket, std::move(waiting));
    Threads::Piece piece{std::move(task), [loop = loop_, weak = std::weak_ptr{alive_}, ticket] {
                             asio::post(loop, [weak, ticket] {
                                 if (const auto self = weak.lock()) {
                                     (*self)->finish(ticket, nullptr);
                                 }
                             });
                         }};
    if (Threads::hand_over(threads_, errand.place, std::move(piece))) return;
    asio::post(loop_, [weak = std::weak_ptr{alive_}, ticket, what = errand.what] {
        const Error none{Errc::Unavailable, what + ": cannot create a thread"};
        if (const auto self = weak.lock()) (*self)->finish(ticket, &none);
    });
}

void Disks::finish(std::uint64_t ticket, const Error* unfinished) {
    auto waiting = waiting_.extract(ticket);
    if (waiting) waiting.mapped().answer(unfinished);
}

void Disks::close() {
    if (!std::exchange(alive_, nullptr)) return;
    {
        std::unique_lock lock{threads_->mutex};
        threads_->left.wait_for(lock, kLastMoment, [&] { return threads_->places.empty(); });
        threads_->closed = true;
        for (auto& [place, queue] : threads_->places) {
            queue.clear();
        }
    }
    // Moved out first: destroying what waits may destroy the owner of this object, too.
    const auto dropped = std::exchange(waiting_, {});
}

}  // namespace shoal::host
