// Registries, asked on threads of their own: their answers may take minutes. Callers live on the
// loop, and are answered there.
#pragma once

#include "node/images/logins.h"
#include "node/images/records.h"
#include "node/images/registry/registry.h"
#include "node/platform/sys/alarm.h"
#include "node/runtime/images.h"

#include <asio/io_context.hpp>
#include <asio/thread_pool.hpp>

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace shoal::host::images {

// An image somebody asks for, with what only they can say of its registry.
struct PullWish {
    std::string image{};
    std::optional<registry::Login> login{};
    bool insecure = false;
    std::optional<ImageRecord> known{};  // what the name means until now
    std::string last_resort{};           // see registry::Asking
};

class TagChecker;
struct TagStatus;

class Puller {
public:
    // Gets what a user who waits should see, such as a registry's request to wait. May be empty.
    using Notify = std::function<void(const std::string&)>;

    // `folder` is for documents on their way.
    Puller(asio::io_context& loop, std::string folder, Logins logins, registry::Settings settings);
    // What is under way is given up and not answered any more. Takes a second at most.
    ~Puller();
    Puller(const Puller&) = delete;
    Puller& operator=(const Puller&) = delete;

    // What the name means now. The wish's login and `insecure` also serve to fetch the blobs of the
    // image that is found, for an hour and in memory. They serve no other look-up or image.
    void look_up(const PullWish& wish, Notify notify, Images::Done<ImageRecord> done);

    // Compares NAME:TAG@DIGEST with what the tag means now. It stores nothing.
    void check_tag(const std::string& pinned, Images::Done<TagStatus> done);

    // Asks the host's registry whether it takes the login, and keeps it here if so.
    void log_in(const std::string& host, const KeptLogin& login, Images::Done<void> done);

    [[nodiscard]] Logins& logins() { return logins_; }

    struct Caller {
        std::function<bool()> wanted{};
        Notify notify{};
    };

    // A blob of the image `name`, as FetchBlob has it.
    void fetch(const std::string& name, const oci::Descriptor& blob, const std::string& file,
               Caller caller, Images::Done<void> done);

private:
    struct Task;

    struct Known {  // what came with the request for an image
        std::optional<registry::Login> login{};
        bool insecure = false;
        std::chrono::steady_clock::time_point until{};
    };

    [[nodiscard]] registry::Asking asking(Notify notify);
    void remember(const std::string& image, const PullWish& wish);
    void add_logins(registry::Asking& asking, const std::string& host) const;
    std::shared_ptr<Task> begin(std::function<bool()> wanted);
    void heed(const std::shared_ptr<Task>& task);

    asio::io_context& loop_;
    std::string folder_;
    Logins logins_;
    registry::Registry registry_;
    std::shared_ptr<TagChecker> tags_;
    std::map<std::string, Known> known_;  // by HOST/REPOSITORY@DIGEST
    // Held weakly by answers on their way, and by tasks: gone with this object.
    std::shared_ptr<std::atomic<bool>> open_ = std::make_shared<std::atomic<bool>>(true);
    asio::thread_pool workers_;
};

}  // namespace shoal::host::images
