#include "node/images/supply.h"

#include "node/api/image_name.h"
#include "node/images/records.h"
#include "node/images/sources.h"
#include "node/platform/sys/secret.h"

#include <chrono>
#include <utility>

namespace shoal::host::images {

Supply::Supply(asio::io_context& loop, const std::string& spool, Logins logins, World world)
    : loop_(loop),
      world_(std::move(world)),
      downloads_(loop, world_.disks),
      puller_(loop, spool, std::move(logins), registry::Settings{}),
      fetcher_(loop, fetch_world()) {}

void Supply::begin(Images& images, const Copier::World& copies, Waiting::Tell tell) {
    on_demand_ = std::make_unique<OnDemand>(loop_, images, downloads_);
    copier_ = std::make_unique<Copier>(loop_, world_.cluster(), images, Copier::Settings{}, copies);
    copier_->begin();
    waiting_ = std::make_unique<Waiting>(loop_, world_.cluster(), downloads_, std::move(tell));
    waiting_->begin();
}

Fetcher::World Supply::fetch_world() {
    return {.sources =
                [this](const std::string& image, const std::string& architecture) {
                    return sources_of(world_.cluster(), image, architecture,
                                      [](std::vector<NodeId>& holders) {
                                          // So that many who fetch at once do not all ask the same
                                          // one.
                                          for (std::size_t i = holders.size(); i > 1; --i) {
                                              std::swap(holders[i - 1], holders[random_u64() % i]);
                                          }
                                      });
                },
            .rate = [this](const std::string& image) { return copier_ ? copier_->rate(image) : 0; },
            .came_from =
                [this](const std::string& image, const NodeId& node) {
                    downloads_.comes_from(std::string{api::digest_in(image)}, world_.name_of(node));
                },
            .name_of = world_.name_of,
            .ask = world_.ask,
            .disks = world_.disks};
}

// From whoever has it. Its registry is asked for what no node has, if the name came from there:
// what was loaded out of an archive is nobody else's.
void Supply::fetch(const std::string& image, const oci::Descriptor& blob, const std::string& file,
                   std::function<bool()> wanted, std::function<void(Result<void>)> done) {
    const std::string digest{api::digest_in(image)};
    downloads_.begins(digest, blob, file, std::chrono::steady_clock::now());
    const auto end = [this, digest, blob, done = std::move(done)](const Result<void>& how) {
        downloads_.ended(digest, blob, how.has_value());
        done(how);
    };
    fetcher_.fetch(
        image, blob, file, wanted, [this, image, blob, file, wanted, end](const Result<void>& got) {
            const bool nobody = !got && got.error().code == Errc::NotFound;
            const bool pulls = nobody && is_from_registry(world_.cluster(), image);
            if (!pulls) return end(got);
            downloads_.comes_from(std::string{api::digest_in(image)}, api::place_of(image).host);
            const auto notify = [this, digest = std::string{api::digest_in(image)},
                                 blob](const std::string& line) {
                downloads_.note(digest, blob, line);
            };
            puller_.fetch(image, blob, file, {wanted, notify}, end);
        });
}

}  // namespace shoal::host::images
