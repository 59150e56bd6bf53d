// Runs all HTTP, HTTPS, TCP and gRPC probes of a node on one thread, which starts with the first
// probe. On the loop, TLS handshakes would delay the node's answers to its peers.
#pragma once

#include "node/job/health.h"
#include "placement/model/container.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

namespace shoal::host::ctrd {

class ProbeClient {
public:
    // It is called once, on any thread. The report has no ID and no number.
    using Done = std::function<void(placement::CheckReport)>;

    // Each probe holds a socket. Further probes wait, and their timeouts begin when they start. A
    // quarter of the process's limit of open files is a second bound.
    static constexpr std::size_t kAtOnceMax = 4096;

    explicit ProbeClient(std::size_t at_once = kAtOnceMax);
    ~ProbeClient();
    ProbeClient(const ProbeClient&) = delete;
    ProbeClient& operator=(const ProbeClient&) = delete;

    // `address` is an IPv4 address, and `check` uses_network().
    void probe(std::string address, job::HealthCheck check, Done done);

    // Ends the thread. Unfinished probes and all later ones have the outcome Unknown.
    void close();

private:
    class Worker;

    std::size_t at_once_;
    std::unique_ptr<Worker> worker_;
    bool closed_ = false;
};

}  // namespace shoal::host::ctrd
