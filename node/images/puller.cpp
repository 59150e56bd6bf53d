#include "node/images/puller.h"

#include "node/images/look_up.h"
#include "node/images/tag_checker.h"
#include "node/platform/sys/contained.h"

#include <asio/post.hpp>
#include <spdlog/spdlog.h>

#include <filesystem>
#include <utility>

namespace shoal::host::images {
namespace {

using std::chrono::steady_clock;

constexpr std::size_t kAtOnce = 4;
constexpr std::chrono::milliseconds kHeedEvery{500};
constexpr std::chrono::seconds kTagCheckTimeout{15};
constexpr std::chrono::hours kLoginLife{1};

// The same for all tags under which an image is pinned.
std::string content_key(const std::string& pinned) {
    const auto place = api::place_of(pinned);
    return place.host + "/" + place.repository + "@" + std::string{api::digest_in(pinned)};
}

}  // namespace

// The one who asked lives on the loop, and the work does not: whether it is still wanted passes
// through `goes_on`.
struct Puller::Task {
    Task(asio::io_context& loop, std::function<bool()> asked)
        : wanted(std::move(asked)), alarm(loop) {}

    std::function<bool()> wanted;
    Alarm alarm;
    std::atomic<bool> goes_on{true};
};

Puller::Puller(asio::io_context& loop, std::string folder, Logins logins,
               registry::Settings settings)
    : loop_(loop),
      folder_(std::move(folder)),
      logins_(std::move(logins)),
      registry_(std::move(settings)),
      tags_(std::make_shared<TagChecker>(registry_, folder_)),
      workers_(kAtOnce) {}

Puller::~Puller() {
    *open_ = false;
    workers_.join();
}

registry::Asking Puller::asking(Notify notify) {
    registry::Asking out;
    out.wanted = [open = open_] { return open->load(); };
    out.say = [this, notify = std::move(notify)](const std::string& line) {
        spdlog::info("{}", line);
        asio::post(loop_, [open = std::weak_ptr{open_}, notify, line] {
            if (notify && !open.expired()) notify(line);
        });
    };
    return out;
}

void Puller::remember(const std::string& image, const PullWish& wish) {
    const auto now = steady_clock::now();
    std::erase_if(known_, [&](const auto& one) { return one.second.until <= now; });
    if (wish.login || wish.insecure) {
        known_[content_key(image)] = {wish.login, wish.insecure, now + kLoginLife};
    }
}

// On a worker: they are in a file. What came with a request for an image counts before them.
void Puller::add_logins(registry::Asking& asking, const std::string& host) const {
    auto kept = logins_.all();
    if (!kept) spdlog::warn("logins at registries: {}", kept.error().detail);
    const auto logins =
        std::make_shared<Logins::ByHost>(kept ? std::move(*kept) : Logins::ByHost{});
    asking.mirror_login = [logins](const std::string& mirror) {
        const auto found = logins->find(mirror);
        return found == logins->end() ? std::nullopt : std::optional{found->second.login};
    };
    const auto own = logins->find(host);
    if (own == logins->end()) return;
    if (!asking.login) asking.login = own->second.login;
    asking.insecure = asking.insecure || own->second.insecure;
}

std::shared_ptr<Puller::Task> Puller::begin(std::function<bool()> wanted) {
    auto task = std::make_shared<Task>(loop_, std::move(wanted));
    heed(task);
    return task;
}

void Puller::heed(const std::shared_ptr<Task>& task) {
    task->goes_on = task->wanted();
    if (!task->goes_on) return;
    task->alarm.set_in(kHeedEvery, [this, weak = std::weak_ptr{task}, open = std::weak_ptr{open_}] {
        const auto still = weak.lock();
        if (still && !open.expired()) heed(still);
    });
}

void Puller::look_up(const PullWish& wish, Notify notify, Images::Done<ImageRecord> done) {
    auto image = api::parse_image_name(wish.image);
    if (!image) return done(fail(image.error()));
    auto asking = this->asking(std::move(notify));
    asking.login = wish.login;
    asking.insecure = wish.insecure;
    asking.image_name = wish.image;
    asking.last_resort = wish.last_resort;
    asio::post(workers_, [this, image = std::move(*image), wish, asking = std::move(asking),
                          open = std::weak_ptr{open_}, done = std::move(done)]() mutable {
        auto found = contained("asking a registry", [&] {
            add_logins(asking, api::place_of(image.name).host);
            std::error_code ignored;
            std::filesystem::create_directories(folder_, ignored);
            return images::look_up(registry_, image, wish.known, asking, folder_);
        });
        asio::post(loop_, [this, name = image.name, wish, open, found = std::move(found),
                           done = std::move(done)]() mutable {
            if (open.expired()) return;
            if (found) remember(api::pinned(name, found->digest), wish);
            done(std::move(found));
        });
    });
}

void Puller::check_tag(const std::string& pinned, Images::Done<TagStatus> done) {
    auto image = api::parse_image_name(pinned);
    if (!image) return done(fail(image.error()));
    asio::post(workers_, [this, image = std::move(*image), open = std::weak_ptr{open_},
                          done = std::move(done)]() mutable {
        const auto host = api::place_of(image.name).host;
        const auto deadline = steady_clock::now() + kTagCheckTimeout;
        registry::Asking asking{.image_name = image.name, .patience = {}};
        asking.wanted = [&] { return open_->load() && steady_clock::now() < deadline; };
        auto found = contained("asking a registry", [&] {
            add_logins(asking, host);
            return tags_->check(image, asking);
        });
        if (!found && !asking.wanted()) {
            found = fail(Errc::Unavailable, host + " has not answered in time");
        }
        asio::post(loop_, [open, found = std::move(found), done = std::move(done)]() mutable {
            if (!open.expired()) done(std::move(found));
        });
    });
}

void Puller::log_in(const std::string& host, const KeptLogin& login, Images::Done<void> done) {
    auto asking = this->asking({});
    asking.login = login.login;
    asking.insecure = login.insecure;
    asio::post(workers_, [this, host, login, asking = std::move(asking),
                          open = std::weak_ptr{open_}, done = std::move(done)]() mutable {
        auto taken =
            contained("asking a registry", [&] { return registry_.try_login(host, asking); });
        asio::post(loop_, [this, host, login, open, taken = std::move(taken),
                           done = std::move(done)]() mutable {
            if (open.expired()) return;
            done(taken ? logins_.keep(host, login) : std::move(taken));
        });
    });
}

void Puller::fetch(const std::string& name, const oci::Descriptor& blob, const std::string& file,
                   Caller caller, Images::Done<void> done) {
    const auto place = api::place_of(name);
    const auto task = begin(std::move(caller.wanted));
    auto asking = this->asking(std::move(caller.notify));
    asking.image_name = name;
    const auto known = known_.find(content_key(name));
    if (known != known_.end() && known->second.until > steady_clock::now()) {
        asking.login = known->second.login;
        asking.insecure = known->second.insecure;
    }
    asking.wanted = [task = task.get(), open = open_] { return open->load() && task->goes_on; };
    asio::post(workers_, [this, place, blob, file, task, asking = std::move(asking),
                          open = std::weak_ptr{open_}, done = std::move(done)]() mutable {
        auto fetched = contained("asking a registry", [&] {
            add_logins(asking, place.host);
            return registry_.fetch(place, blob, file, asking);
        });
        // The task goes with the answer: its alarm belongs to the loop.
        asio::post(loop_, [open, task = std::move(task), fetched = std::move(fetched),
                           done = std::move(done)]() mutable {
            if (!open.expired()) done(std::move(fetched));
        });
    });
}

}  // namespace shoal::host::images
