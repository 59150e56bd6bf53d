// One HTTP, HTTPS, TCP or gRPC probe as a transfer of libcurl: its request, and its verdict.
#pragma once

#include "node/job/probes.h"
#include "placement/model/container.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <curl/curl.h>
#include <memory>
#include <string>

namespace shoal::host::ctrd {

class ProbeTransfer {
public:
    // `address` is an IPv4 address. No other host is contacted, whatever the response says.
    ProbeTransfer(const std::string& address, const job::HealthCheck& check);
    ProbeTransfer(const ProbeTransfer&) = delete;
    ProbeTransfer& operator=(const ProbeTransfer&) = delete;

    // Null if the transfer cannot be made; verdict() then says why.
    [[nodiscard]] CURL* handle() const { return local_failure_.empty() ? handle_.get() : nullptr; }

    // If the finished transfer has a redirect to follow, prepares the handle for that request and
    // returns true.
    [[nodiscard]] bool follow_redirect(CURLcode result);

    // The report has no ID and no number. Its outcome is Unknown if this node is at fault.
    [[nodiscard]] placement::CheckReport verdict(CURLcode result) const;

private:
    void add_header(const std::string& line);
    void prepare_http(const job::ProbeRequest& request);
    void prepare_grpc(const std::string& service);
    [[nodiscard]] std::string transport_failure(CURLcode result) const;
    [[nodiscard]] std::string grpc_failure() const;
    [[nodiscard]] long number(CURLINFO which) const;

    static curl_socket_t open_socket(void* self, curlsocktype purpose, curl_sockaddr* address);
    static std::size_t on_header(char* data, std::size_t size, std::size_t count, void* self);
    static std::size_t on_body(char* data, std::size_t size, std::size_t count, void* self);

    job::HealthCheck::Kind kind_;
    std::uint32_t timeout_ms_;
    bool follows_redirects_;
    std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    int redirects_ = 0;
    std::string url_;
    std::string location_;
    std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers_{nullptr, curl_slist_free_all};
    std::unique_ptr<CURL, void (*)(CURL*)> handle_{curl_easy_init(), curl_easy_cleanup};
    std::string local_failure_;
    std::size_t header_bytes_ = 0;
    std::string body_;
    std::string grpc_status_;
};

}  // namespace shoal::host::ctrd
