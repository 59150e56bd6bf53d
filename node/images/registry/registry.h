// Images from registries, by the distribution specification: what a tag means, and blobs by digest.
//
// Calls block, so they belong on a thread of their own; several threads may use one Registry.
// Nothing a registry says is believed further than a digest proves it, and nothing it sends
// outgrows what was asked.
#pragma once

#include "node/api/image_name.h"
#include "node/base/result.h"
#include "node/runtime/oci/image.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::registry {

using Place = api::ImagePlace;

// The login for one host. With a token alone, `user` is empty.
struct Login {
    std::string user{};
    std::string password{};
    std::string identity_token{};
    bool from_request = false;  // it came with one request, and is not kept by this node
};

struct Asking {
    std::optional<Login> login{};
    // The login for a mirror, by the mirror's host. The registry's own login never goes there.
    std::function<std::optional<Login>(const std::string& host)> mirror_login =
        [](const std::string& /*host*/) { return std::nullopt; };
    bool insecure = false;             // plain HTTP and certificates of anybody will do
    std::string image_name = "IMAGE";  // as the user wrote it, for advice
    // Ends an error if the image is missing or out of reach, and nothing better can be advised.
    std::string last_resort{};
    // Asked every second at least; once it says no, the call ends with Unavailable.
    std::function<bool()> wanted = [] { return true; };
    // What a person who waits would want to know: "registry.example asks to wait until 10:04".
    std::function<void(const std::string&)> say = [](const std::string&) {};
    // So long it waits, in all, for a registry that asks to be left alone. If that asks for more,
    // the call ends with Unavailable at once, and further ones until that time is over as well,
    // without asking.
    std::chrono::seconds patience{60};
};

struct Settings {
    std::string hosts =
        "/etc/containerd/certs.d";  // mirrors and certificates, a folder for each host
    // Certificates for the registries that have none in `hosts`.
    std::string docker_certificates = "/etc/docker/certs.d";
    std::chrono::milliseconds connect_in{30'000};
    std::chrono::seconds stalled_after{30};  // with less than 1 KiB/s
    std::chrono::milliseconds pause{1'000};  // before a failed server is asked again; doubles
};

class Registry {
public:
    explicit Registry(Settings settings);
    ~Registry();
    Registry(const Registry&) = delete;
    Registry& operator=(const Registry&) = delete;

    // What the tag means now. NotFound: does not exist or needs a login; Denied: the login is
    // wrong; Unavailable: may pass, and when; Refused: the server is not proven to be who was
    // meant, or says what cannot be true; Malformed, Io: a file of `hosts`. The detail names the
    // host and what to do.
    [[nodiscard]] Result<oci::Descriptor> resolve(const Place& image, const Asking& asking);

    // Whether the registry of that host takes the login; the errors are those of resolve().
    [[nodiscard]] Result<void> try_login(const std::string& host, const Asking& asking);

    // Goes on where the file ends. Afterwards it holds exactly the blob; after a failure, what may
    // be gone on with. Manifests and indexes are blobs like others here; a size of 0 is unknown,
    // and as large as a document at most. A type that is not known may be left empty for them.
    // Full: the disk.
    [[nodiscard]] Result<void> fetch(const Place& image, const oci::Descriptor& blob,
                                     const std::string& file, const Asking& asking);

private:
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace shoal::host::registry
