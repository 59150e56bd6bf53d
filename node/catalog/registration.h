// A service that shoal did not start: somebody registered it with a node, which checks it and says
// so to all others in its log, under "service/ID".
//
// Nodes of release 0.2.0 read the same record. They skip the fields that were added since, and
// reject a record whose `id` or `name` has other characters than they allow. So those two stay
// portable, and what the client sent is kept beside them.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/result.h"
#include "node/base/time.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::catalog {

enum class Health : std::uint8_t { Passing = 0, Warning = 1, Critical = 2 };

[[nodiscard]] constexpr bool valid(Health health) {
    return health <= Health::Critical;
}

// A word that only newer nodes know.
[[nodiscard]] constexpr Health if_unknown(Health /*health*/) {
    return Health::Critical;
}

// How its node finds out whether it is well.
struct Check {
    enum class Kind : std::uint8_t {
        None = 0,  // it is taken for well
        Ttl = 1,   // it has to say so itself
        Http = 2,
        Tcp = 3,
    };

    Kind kind = Kind::None;
    std::string target{};             // a URL, or ADDRESS:PORT; of Ttl what its client calls it
    std::uint32_t every_ms = 10'000;  // between two looks, or between two words of its own
    std::uint32_t timeout_ms = 5'000;
    std::uint32_t drop_after_ms = 0;  // it is forgotten when it was critical for so long; 0: 3 days
    std::vector<std::string> headers{};  // of Http: "Name: value"
    bool insecure = false;               // of Http: any certificate will do
    // Added after release 0.2.0:
    std::string id{};  // empty: see Registration::check_id()
    std::string name{};
    std::string notes{};
    std::string protocol{};        // of Tcp: "tls" for a handshake; "grpc", "h2ping" as a label
    bool head = false;             // of Http: HEAD instead of GET
    bool no_redirects = false;     // of Http
    bool no_loopback = false;      // it was not registered from this host
    std::uint32_t pass_after = 0;  // consecutive successes until it is passing
    std::uint32_t warn_after = 0;  // consecutive failures until it is warning
    std::uint32_t fail_after = 0;  // consecutive failures until it is critical
    std::uint32_t output_max = 0;  // 0: kOutputMax
    friend bool operator==(const Check&, const Check&) = default;

    [[nodiscard]] friend constexpr bool valid(Kind one) { return one <= Kind::Tcp; }

    [[nodiscard]] friend constexpr Kind if_unknown(Kind /*kind*/) { return Kind::None; }
};

auto fields(Is<Check> auto& v) {
    return std::tie(v.kind, v.target, v.every_ms, v.timeout_ms, v.drop_after_ms, v.headers,
                    v.insecure, v.id, v.name, v.notes, v.protocol, v.head, v.no_redirects,
                    v.no_loopback, v.pass_after, v.warn_after, v.fail_after, v.output_max);
}

struct CheckResult {
    Health health = Health::Critical;
    std::string output{};
    friend bool operator==(const CheckResult&, const CheckResult&) = default;
};

auto fields(Is<CheckResult> auto& v) {
    return std::tie(v.health, v.output);
}

// The container that has registered itself (binding.h). It runs on the node that has the record.
struct Binding {
    std::string api{};  // "consul", "eureka" or "nacos"
    std::string job{};
    std::uint32_t index = 0;
    std::uint64_t epoch = 0;
    WallTime started{};  // A container that is started again keeps its epoch.
    bool is_unhealthy = false;
    friend bool operator==(const Binding&, const Binding&) = default;
};

auto fields(Is<Binding> auto& v) {
    return std::tie(v.api, v.job, v.index, v.epoch, v.started, v.is_unhealthy);
}

struct Registration {
    std::string id{};  // unique on its node
    std::string name{};
    std::string address{};
    std::uint16_t port = 0;
    std::vector<std::string> tags{};
    std::map<std::string, std::string> labels{};
    std::uint32_t weight = 1;
    Check check{};
    Health health = Health::Critical;
    std::string output{};      // what the check said when that last changed
    WallTime since{};          // in this health
    bool maintenance = false;  // somebody wants it to get nothing new
    std::uint32_t moves = 0;   // how often another node has taken it over
    std::vector<Check> more_checks{};
    // Added after release 0.2.0:
    bool is_complete = false;            // false: such a node wrote the record, without these
    std::string sent_id{};               // the client's, if `id` differs from it
    std::string sent_name{};             // the client's, if `name` differs from it
    std::vector<CheckResult> results{};  // of each check, if there are several
    std::string reason{};                // for the maintenance; Eureka's overridden status
    std::string job{};                   // the job whose replica registered itself
    std::string consul{};                // a JSON object: fields that only Consul's API returns
    std::string eureka{};                // the same for Eureka's API
    std::string owner{};                 // the access token that registered it, if any
    std::string nacos{};                 // a JSON object: fields that only Nacos' API returns
    // Added after release 0.3.0:
    std::optional<Binding> binding{};
    friend bool operator==(const Registration&, const Registration&) = default;

    [[nodiscard]] bool is_well() const { return health != Health::Critical && !maintenance; }

    [[nodiscard]] bool has_unhealthy_replica() const { return binding && binding->is_unhealthy; }

    [[nodiscard]] const std::string& client_id() const { return sent_id.empty() ? id : sent_id; }

    [[nodiscard]] const std::string& client_name() const {
        return sent_name.empty() ? name : sent_name;
    }

    // Takes any text as the ID and the name, and derives `id` and `name` from it.
    void identify(const std::string& any_id, const std::string& any_name);

    // `check`, which may be of no kind, and then the others.
    [[nodiscard]] std::vector<Check> checks() const;
    // One for each of checks().
    [[nodiscard]] std::vector<CheckResult> check_results() const;
    // The check's own ID, or Consul's default: "service:ID", or "service:ID:2" among several.
    [[nodiscard]] std::string check_id(std::size_t index) const;
    // Replaces the checks. The health becomes the worst result, and passing without a check.
    void set_checks(std::vector<Check> all, std::vector<CheckResult> found);
};

auto fields(Is<Registration> auto& v) {
    return std::tie(v.id, v.name, v.address, v.port, v.tags, v.labels, v.weight, v.check, v.health,
                    v.output, v.since, v.maintenance, v.moves, v.more_checks, v.is_complete,
                    v.sent_id, v.sent_name, v.results, v.reason, v.job, v.consul, v.eureka, v.owner,
                    v.nacos, v.binding);
}

// Letters, digits, '-', '_', '.' and ':', up to 255 of them.
[[nodiscard]] bool is_portable_name(const std::string& text);

// Returns the text if it is portable, and else a portable name that is derived from it. With a
// scope the name is always derived, and differs from that in any other scope.
[[nodiscard]] std::string portable_name(const std::string& text, const std::string& scope = "");

// What all portable names of the text begin with.
[[nodiscard]] std::string portable_prefix(const std::string& text);

[[nodiscard]] Bytes encode_registration(const Registration& registration);
[[nodiscard]] Result<Registration> decode_registration(ByteView bytes);

inline constexpr std::size_t kServiceNameMax = 255;
inline constexpr std::size_t kTextMax = 512;
inline constexpr std::size_t kOutputMax = 1024;
inline constexpr std::size_t kChecksMax = 8;
inline constexpr std::uint32_t kCheckEveryLeast = 1'000;
inline constexpr std::uint32_t kCheckTimeoutMost = 60'000;

// Malformed or TooLarge: says which member, and what would be valid.
[[nodiscard]] Result<void> validate(const Registration& registration);

}  // namespace shoal::catalog
