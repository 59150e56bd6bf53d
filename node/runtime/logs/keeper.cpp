#include "node/runtime/logs/keeper.h"

#include "node/platform/sys/contain.h"
#include "node/platform/sys/period.h"
#include "node/runtime/logs/attachment.h"
#include "node/runtime/logs/folder_watch.h"
#include "node/runtime/logs/layout.h"
#include "node/runtime/logs/log_stream.h"

#include <asio/post.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <optional>
#include <sys/stat.h>
#include <utility>

namespace shoal::host::logs {

// What the thread works with. The loop may only look at `busy` and `ending`.
class Keeper::Work {
public:
    explicit Work(Birth birth) : birth_(std::move(birth)) {}

    std::atomic<bool> busy = false;
    std::atomic<bool> ending = false;
    Containers live{};

    // Containers that have just ended are due too: their last output came after the last look.
    void take(const LiveNews& news) {
        due_.merge(take_news(live, news));
        due_.insert(news.containers.begin(), news.containers.end());
    }

    void note() {
        // A user has only 128 inotify instances by default, and a few files are cheap to check.
        constexpr std::size_t kPolledMax = 16;
        watch_.take_changes(due_);
        std::erase_if(due_, [&](const placement::ContainerId& id) {
            if (ending) return false;
            const bool is_watched =
                live.size() > kPolledMax && watch_.watch(id, folder_of(birth_.root, id));
            const bool was_full = note(id);
            if (live.contains(id)) return is_watched && !was_full;
            forget(id);
            return true;
        });
        std::erase_if(readers_, [&](const auto& one) { return !live.contains(one.first); });
    }

    // After a restart of the agent, what was written meanwhile.
    void note_all() {
        for (const auto& id : all_containers(birth_.root)) {
            if (ending) return;
            note(id);
            forget(id);
        }
    }

    void sweep(std::int64_t now_ms, std::chrono::steady_clock::time_point now) {
        const auto uptime = std::chrono::duration_cast<std::chrono::milliseconds>(now - started_);
        Keeping keeping = birth_.keeping;
        keeping.age_max_ms = age_limit_.at(now_ms, uptime.count(), birth_.keeping);
        logs::sweep(birth_.root, live, keeping, now_ms, [this] { return !ending; });
    }

    Page read(const Question& question, std::int64_t now_ms) {
        if (follows_one(question)) return follow(question, now_ms);
        auto page = read_page(birth_.root, question, live, now_ms);
        if (!question.raw || !question.cursor) return page;
        // A reader that comes back with a cursor has received everything before it.
        for (const auto& known : page.containers) {
            const auto position = question.cursor->find({known.id.slot.index, known.id.epoch});
            if (known.attachment && position != question.cursor->end()) {
                readers_[known.id] = {position->second};
            }
        }
        return page;
    }

private:
    struct Look {
        std::int64_t size = -1;
        std::int64_t changed_s = 0;
        std::int64_t changed_ns = 0;
        friend bool operator==(const Look&, const Look&) = default;
    };

    struct Reader {
        std::array<std::uint64_t, 2> received{};
        std::chrono::steady_clock::time_point last_request = std::chrono::steady_clock::now();
    };

    // The last page of a container that had nothing new, and how its files looked then.
    struct Idle {
        std::array<Look, 2> files{};
        Page page{};
    };

    static Look look_at(const std::string& path) {
        struct stat facts {};

        if (::lstat(path.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode)) return {};
        return {facts.st_size, facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec};
    }

    static bool follows_one(const Question& question) {
        return question.cursor && question.slot && question.epoch && !question.raw &&
               !question.first_epoch && !question.last_epoch;
    }

    // A follower asks several times a second, so files that have not changed are not opened.
    Page follow(const Question& question, std::int64_t now_ms) {
        constexpr std::int64_t kIdleMs = 2'000;  // An unfinished line has been returned by then.
        const placement::ContainerId id{
            {question.job, *question.slot}, *question.epoch, question.container};
        if (!live.contains(id)) return read_page(birth_.root, question, live, now_ms);
        const auto folder = folder_of(birth_.root, id);
        const std::array files{look_at(folder + kStreams[0]), look_at(folder + kStreams[1])};
        const auto known = idle_.find(id);
        if (known != idle_.end() && known->second.files == files &&
            known->second.page.next == *question.cursor) {
            return known->second.page;
        }
        auto page = read_page(birth_.root, question, live, now_ms);
        const bool is_idle = page.lines.empty() && page.gaps.empty() &&
                             std::ranges::all_of(page.containers, [&](const Known& one) {
                                 return !one.attachment && now_ms - one.written_ms > kIdleMs;
                             });
        if (is_idle) idle_[id] = {files, page};
        return page;
    }

    // The offset from which a stream must be kept, if a reader is attached to it.
    std::optional<std::uint64_t> unread(const placement::ContainerId& id, std::size_t stream) {
        const auto attachment = attachment_of(folder_of(birth_.root, id));
        if (!attachment || attachment->state == "damaged") return std::nullopt;
        const auto& reader = readers_[id];
        const auto idle = std::chrono::steady_clock::now() - reader.last_request;
        if (idle >= birth_.reader_timeout) return std::nullopt;
        return reader.received.at(stream);
    }

    void forget(const placement::ContainerId& id) {
        watch_.forget(id);
        seen_.erase(id);
        idle_.erase(id);
    }

    // Returns whether a file was too large. Its rotation may have to wait for a reader.
    bool note(const placement::ContainerId& id) {
        bool was_full = false;
        const auto folder = folder_of(birth_.root, id);
        for (std::size_t stream = 0; stream < kStreams.size(); ++stream) {
            const auto path = folder + kStreams[stream];
            const Look now = look_at(path);
            if (now.size < 0) continue;
            auto& before = seen_[id].at(stream);
            const bool is_full = static_cast<std::uint64_t>(now.size) > birth_.generation_max;
            if (now == before && !is_full) continue;
            before = now;
            was_full |= is_full;
            LogStream{path}.tend(birth_.generation_max,
                                 is_full ? unread(id, stream) : std::nullopt);
        }
        return was_full;
    }

    Birth birth_;
    std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    AgeLimit age_limit_{};
    Containers due_{};  // Every other live container has a watch.
    FolderWatch watch_{};
    std::map<placement::ContainerId, std::array<Look, 2>> seen_{};
    std::map<placement::ContainerId, Reader> readers_{};
    std::map<placement::ContainerId, Idle> idle_{};
};

Keeper::Keeper(asio::io_context& loop, Birth birth)
    : loop_(loop), birth_(std::move(birth)), alarm_(loop), work_(std::make_shared<Work>(birth_)) {
    asio::post(thread_,
               [work = work_] { contain("checking all logs", [&] { work->note_all(); }); });
    arm();
}

Keeper::~Keeper() {
    work_->ending = true;
    thread_.stop();
    thread_.join();
}

void Keeper::arm() {
    alarm_.set_at(period_end(birth_.note_every), [this] {
        look_after();
        arm();
    });
}

void Keeper::pass_news() {
    asio::post(thread_, [work = work_, news = birth_.live()] {
        contain("listing containers", [&] { work->take(news); });
    });
}

void Keeper::look_after() {
    if (work_->busy) return;  // The disk is slow: the next look will do.
    work_->busy = true;
    const auto now = std::chrono::steady_clock::now();
    const bool sweeps = now >= next_sweep_;
    if (sweeps) next_sweep_ = now + birth_.sweep_every;
    pass_news();
    asio::post(thread_, [work = work_, wall = birth_.wall_ms(), now, sweeps] {
        contain("checking the logs", [&] {
            work->note();
            if (sweeps) work->sweep(wall, now);
        });
        work->busy = false;
    });
}

void Keeper::read(Question question, std::function<void(Page)> done) {
    pass_news();
    asio::post(thread_, [work = work_, &loop = loop_, question = std::move(question),
                         wall = birth_.wall_ms(), done = std::move(done)] {
        Page page{.next = question.cursor.value_or(Cursor{})};
        contain("reading logs", [&] { page = work->read(question, wall); });
        asio::post(loop, [work, done, page = std::move(page)]() mutable {
            if (!work->ending) done(std::move(page));
        });
    });
}

}  // namespace shoal::host::logs
