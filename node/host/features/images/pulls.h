// Images that somebody asked this node for: looked up in their registry, named for the cluster, and
// fetched.
#pragma once

#include "node/api/endpoints/image_transfers.h"
#include "node/api/image_name.h"
#include "node/host/router/typed_call.h"
#include "node/images/puller.h"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace shoal::host {

// Pins a job's image to a digest. If the cluster knows the name, it keeps its meaning; else the
// registry is asked, and the answer is written down for the cluster. NotFound: neither knows it;
// says what can be done.
void find_image(Member& member, const images::PullWish& wish, WallTime wall,
                Images::Done<std::string> done);

// Pins the images of job::pod_images() with find_image(), one after the other from `index` on.
void pin_images(Member& member, job::Template pod, const Images::Done<job::Template>& done,
                std::size_t index = 0);

// The name an image is kept under: one with a digest means that digest and nothing else.
[[nodiscard]] std::string kept_name(const api::ImageName& image);

class Pulls {
public:
    explicit Pulls(const Clock& clock) : clock_(clock) {}

    void begin(Member& member, const api::NewPull& body, const Reply<api::Identifier>& reply);
    void tell(const CallOf<api::kShowPull>& call) const;

private:
    using Moment = std::chrono::steady_clock::time_point;

    struct Pull {
        std::string name{};
        bool known = false;                           // somebody has it already, or has named it
        std::optional<images::ImageRecord> before{};  // what the name meant
        images::ImageRecord record{};  // without a digest: its registry has not answered yet
        std::string note{};            // the last thing that the registry said while it was asked
        bool named = false;            // a job of that name will find it
        bool ended = false;
        Error error{};  // why, if it ended without the image; else no detail
        Moment touched{};
    };

    void looked_up(Member& member, const std::string& id, Result<images::ImageRecord> found);
    void named(Member& member, const std::string& id, const Result<void>& written);
    void end(const std::string& id, const Result<void>& how);

    const Clock& clock_;
    std::map<std::string, Pull> all_;
};

}  // namespace shoal::host
