// Derives certificates and credentials from the secrets of a snapshot. It keeps the results that
// the last snapshot has needed, because reading or making a key takes milliseconds.
#pragma once

#include "node/host/features/gateway/directory.h"
#include "node/host/features/gateway/snapshot.h"
#include "node/host/features/gateway/x509.h"

#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::gateway {

struct Derived {
    shoal::gateway::Materials materials{};
    // By host. A host whose certificate has yet to be issued is missing.
    std::map<std::string, Result<Certificate>> certificates{};
    std::set<std::string> kept{};  // the hosts whose previous certificate replaces an unusable one
};

// Keeps the values that were asked for since the last call of forget_unused().
template <class Value>
class Memo {
public:
    const Value& get(const std::string& key, const auto& compute) {
        if (auto known = earlier_.extract(key)) used_.insert(std::move(known));
        const auto found = used_.find(key);
        return found != used_.end() ? found->second : used_.emplace(key, compute()).first->second;
    }

    void forget_unused() { earlier_ = std::exchange(used_, {}); }

private:
    std::map<std::string, Value> used_;
    std::map<std::string, Value> earlier_;
};

class MaterialCache {
public:
    explicit MaterialCache(Directory directory) : directory_(std::move(directory)) {}

    [[nodiscard]] Derived derive(const Snapshot& snapshot);

private:
    const Result<Certificate>& issue(const std::string& ca, const std::vector<std::string>& names,
                                     WallTime now);
    void add_internal_certificates(const Snapshot& snapshot, Derived& out);
    void add_stored_certificates(const Snapshot& snapshot, Derived& out);
    void add_credentials(const Snapshot& snapshot, Derived& out);
    const Result<Certificate>& read(const std::string& pem, const std::string& host);
    const shoal::gateway::Credentials& read(const job::RouteAuth& auth, const std::string& secret);

    Directory directory_;
    std::map<std::string, std::string> usable_secrets_;  // the last ones, by the ID of the entry
    Memo<Result<Certificate>> certificates_;
    Memo<shoal::gateway::Credentials> credentials_;
    Memo<std::string> thumbprints_;
};

}  // namespace shoal::host::gateway
