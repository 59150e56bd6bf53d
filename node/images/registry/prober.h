// Runs the requests of health checks and webhooks, all on one thread, which starts with the first
// of them. It is in this library because it needs libcurl.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::registry {

struct ProbeRequest {
    std::string url{};
    std::vector<std::string> headers{};   // a redirect to another server drops them
    std::chrono::milliseconds timeout{};  // for everything, redirects included
    bool connect_only = false;            // with https, up to the end of the TLS handshake
    bool head = false;
    bool follow_redirects = true;
    bool insecure = false;
    // Is asked before each connection with the IP address: why it is forbidden, or nothing.
    std::function<std::string(const std::string&)> guard{};
    std::string body{};                // if it is not empty, the method is POST
    bool secret_url = false;           // no error names the host or its address
    std::vector<std::string> names{};  // host names that are not looked up
    std::string address_of_names{};
};

struct ProbeResult {
    long status = 0;      // of HTTP
    std::string error{};  // empty: it succeeded
};

class Prober {
public:
    Prober();
    ~Prober();
    Prober(const Prober&) = delete;
    Prober& operator=(const Prober&) = delete;

    // `done` and the guard are called on the prober's thread, and never after its destruction.
    void start(ProbeRequest request, std::function<void(ProbeResult)> done);

private:
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace shoal::host::registry
