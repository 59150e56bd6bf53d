#include "node/containerd/common/probe_transfer.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <cerrno>
#include <sys/socket.h>
#include <system_error>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using ProbeKind = job::HealthCheck::Kind;

constexpr std::size_t kProbeHeaderBytesMax = std::size_t{64} * 1024;
// A short body is read to its end, so that the server does not log a reset connection.
constexpr std::size_t kProbeBodyMax = std::size_t{10} * 1024;
constexpr std::size_t kGrpcPrefixBytes = 5;  // a compression flag and a big-endian length
constexpr int kProbeRedirectsMax = 10;

std::string url_part(CURLU* url, CURLUPart part) {
    char* text = nullptr;
    if (curl_url_get(url, part, &text, 0) != CURLUE_OK) return {};
    const std::unique_ptr<char, void (*)(void*)> owned{text, curl_free};
    return text;
}

// Resolves `location` against `base`. The result is empty unless it is HTTP or HTTPS at that host.
std::string url_on_same_host(const std::string& base, const std::string& location) {
    const std::unique_ptr<CURLU, void (*)(CURLU*)> url{curl_url(), curl_url_cleanup};
    if (curl_url_set(url.get(), CURLUPART_URL, base.c_str(), 0) != CURLUE_OK) return {};
    const auto host = url_part(url.get(), CURLUPART_HOST);
    if (curl_url_set(url.get(), CURLUPART_URL, location.c_str(), 0) != CURLUE_OK) return {};
    const auto scheme = url_part(url.get(), CURLUPART_SCHEME);
    if (scheme != "http" && scheme != "https") return {};
    if (url_part(url.get(), CURLUPART_HOST) != host) return {};
    return url_part(url.get(), CURLUPART_URL);
}

// Returns a HealthCheckRequest, whose only field is `string service = 1`, with gRPC's prefix.
std::string grpc_health_request(const std::string& service) {
    std::string message = "\x0a";
    auto size = service.size();
    for (; size >= 0x80; size >>= 7U) {
        message += static_cast<char>(size | 0x80U);
    }
    message += static_cast<char>(size);
    message += service;
    std::string out(1, '\0');
    for (const unsigned shift : {24U, 16U, 8U, 0U}) {
        out += static_cast<char>(message.size() >> shift);
    }
    return out + message;
}

}  // namespace

ProbeTransfer::ProbeTransfer(const std::string& address, const job::HealthCheck& check)
    : kind_(check.kind), timeout_ms_(check.timeout_ms), follows_redirects_(check.follow_redirects) {
    const auto request = job::parse_probe_request(check);
    if (!request || !handle_) {
        local_failure_ = request ? "out of memory" : request.error().detail;
        return;
    }
    CURL* handle = handle_.get();
    url_ = (kind_ == ProbeKind::Https ? "https://" : "http://") + address + ":" +
           std::to_string(request->port);
    if (kind_ == ProbeKind::Tcp) {
        curl_easy_setopt(handle, CURLOPT_CONNECT_ONLY, 1L);
    } else if (kind_ == ProbeKind::Grpc) {
        url_ += "/grpc.health.v1.Health/Check";
        prepare_grpc(request->path);
    } else {
        url_ += request->path;
        prepare_http(*request);
    }
    curl_easy_setopt(handle, CURLOPT_URL, url_.c_str());
    curl_easy_setopt(handle, CURLOPT_PROXY, "");
    curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(handle, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(handle, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(handle, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout_ms_));
    curl_easy_setopt(handle, CURLOPT_USERAGENT, "shoal-probe");
    curl_easy_setopt(handle, CURLOPT_HTTPHEADER, headers_.get());
    curl_easy_setopt(handle, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    curl_easy_setopt(handle, CURLOPT_OPENSOCKETDATA, this);
    curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, on_header);
    curl_easy_setopt(handle, CURLOPT_HEADERDATA, this);
    curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(handle, CURLOPT_WRITEDATA, this);
}

void ProbeTransfer::add_header(const std::string& line) {
    headers_.reset(curl_slist_append(headers_.release(), line.c_str()));
}

void ProbeTransfer::prepare_http(const job::ProbeRequest& request) {
    CURL* handle = handle_.get();
    curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(handle, CURLOPT_PATH_AS_IS, 1L);
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
    curl_easy_setopt(handle, CURLOPT_SSL_SESSIONID_CACHE, 0L);
    // Loading the host's certificates would cost more than the probe.
    curl_easy_setopt(handle, CURLOPT_CAINFO, static_cast<const char*>(nullptr));
    curl_easy_setopt(handle, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    for (const auto& header : request.headers) {
        // "NAME;" is libcurl's spelling of a header with an empty value.
        add_header(header.name + (header.value.empty() ? ";" : ": " + header.value));
    }
    const auto is_connection = [](const auto& header) {
        return lower(header.name) == "connection";
    };
    if (std::ranges::none_of(request.headers, is_connection)) add_header("Connection: close");
}

void ProbeTransfer::prepare_grpc(const std::string& service) {
    CURL* handle = handle_.get();
    const auto http2 = static_cast<long>(CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE);
    if (curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, http2) != CURLE_OK) {
        local_failure_ = "gRPC needs a libcurl with HTTP/2";
    }
    const auto message = grpc_health_request(service);
    curl_easy_setopt(handle, CURLOPT_POSTFIELDSIZE, static_cast<long>(message.size()));
    curl_easy_setopt(handle, CURLOPT_COPYPOSTFIELDS, message.data());
    add_header("content-type: application/grpc");
    add_header("te: trailers");
}

curl_socket_t ProbeTransfer::open_socket(void* self, curlsocktype /*purpose*/,
                                         curl_sockaddr* address) {
    const int opened = ::socket(address->family, address->socktype | SOCK_CLOEXEC, 0);
    if (opened >= 0) return opened;
    static_cast<ProbeTransfer*>(self)->local_failure_ = std::generic_category().message(errno);
    return CURL_SOCKET_BAD;
}

std::size_t ProbeTransfer::on_header(char* data, std::size_t size, std::size_t count, void* self) {
    auto& transfer = *static_cast<ProbeTransfer*>(self);
    const std::string_view line{data, size * count};
    constexpr std::string_view kStatus = "grpc-status:";
    if (line.starts_with(kStatus))
        transfer.grpc_status_ = trim(line.substr(kStatus.size()), " \r\n");
    constexpr std::string_view kLocation = "location:";
    if (lower(std::string{line.substr(0, kLocation.size())}) == kLocation) {
        transfer.location_ = trim(line.substr(kLocation.size()), " \t\r\n");
    }
    transfer.header_bytes_ += line.size();
    return transfer.header_bytes_ <= kProbeHeaderBytesMax ? line.size() : 0;
}

std::size_t ProbeTransfer::on_body(char* data, std::size_t size, std::size_t count, void* self) {
    auto& body = static_cast<ProbeTransfer*>(self)->body_;
    body.append(data, std::min(size * count, kProbeBodyMax - body.size()));
    return body.size() < kProbeBodyMax ? size * count : 0;
}

long ProbeTransfer::number(CURLINFO which) const {
    long out = 0;
    curl_easy_getinfo(handle_.get(), which, &out);
    return out;
}

// Returns an empty string if the server has answered.
std::string ProbeTransfer::transport_failure(CURLcode result) const {
    if (header_bytes_ > kProbeHeaderBytesMax) return "the response has more than 64 KiB of headers";
    if (redirects_ == kProbeRedirectsMax) return "stopped after 10 redirects";
    if (result == CURLE_OK || body_.size() == kProbeBodyMax) return {};
    if (result == CURLE_OPERATION_TIMEDOUT) {
        return "took longer than " + std::to_string(timeout_ms_) + " ms";
    }
    const auto error = static_cast<int>(number(CURLINFO_OS_ERRNO));
    if (error != 0) return lower(std::generic_category().message(error));
    if (result == CURLE_GOT_NOTHING) return "connection closed without a response";
    if (result == CURLE_SSL_CONNECT_ERROR) return "the TLS handshake failed";
    if (result == CURLE_UNSUPPORTED_PROTOCOL) return "the response is not HTTP";
    return curl_easy_strerror(result);
}

// Returns an empty string if the service is SERVING.
std::string ProbeTransfer::grpc_failure() const {
    const auto code = parse_number<std::uint32_t>(grpc_status_);
    if (!code) return "the response is not gRPC";
    if (*code == 5) return "gRPC status NOT_FOUND: the server does not know the service";
    if (*code == 12) return "gRPC status UNIMPLEMENTED: the server has no grpc.health.v1.Health";
    if (*code != 0) return "gRPC status " + std::to_string(*code);
    // The only field of a HealthCheckResponse is `ServingStatus status = 1`.
    const auto message = body_.substr(std::min(kGrpcPrefixBytes, body_.size()));
    if (message.starts_with("\x08\x01")) return {};
    return message.starts_with("\x08\x02") ? "gRPC health NOT_SERVING" : "gRPC health UNKNOWN";
}

bool ProbeTransfer::follow_redirect(CURLcode result) {
    if (!follows_redirects_ || location_.empty() || !transport_failure(result).empty()) {
        return false;
    }
    const long status = number(CURLINFO_RESPONSE_CODE);
    if ((status < 301 || status > 303) && status != 307 && status != 308) return false;
    url_ = url_on_same_host(url_, std::exchange(location_, {}));
    if (url_.empty() || ++redirects_ == kProbeRedirectsMax) return false;
    header_bytes_ = 0;
    body_.clear();
    const long spent_ms =
        (std::chrono::steady_clock::now() - started_) / std::chrono::milliseconds{1};
    curl_easy_setopt(handle_.get(), CURLOPT_TIMEOUT_MS, std::max(1L, long{timeout_ms_} - spent_ms));
    curl_easy_setopt(handle_.get(), CURLOPT_URL, url_.c_str());
    return true;
}

placement::CheckReport ProbeTransfer::verdict(CURLcode result) const {
    using placement::CheckOutcome;
    if (!local_failure_.empty()) return {.output = "this node cannot probe: " + local_failure_};
    if (number(CURLINFO_OS_ERRNO) == EADDRNOTAVAIL) {
        return {.output = "this node cannot probe: it has no free port"};
    }
    auto output = transport_failure(result);
    if (output.empty() && kind_ == ProbeKind::Grpc) output = grpc_failure();
    bool passed = output.empty();
    if (passed && (kind_ == ProbeKind::Http || kind_ == ProbeKind::Https)) {
        const long status = number(CURLINFO_RESPONSE_CODE);
        passed = status >= 200 && status < 400;
        output = "HTTP " + std::to_string(status);
    }
    if (!passed && redirects_ > 0 && redirects_ < kProbeRedirectsMax) output += " after a redirect";
    return {.outcome = passed ? CheckOutcome::Passed : CheckOutcome::Failed, .output = output};
}

}  // namespace shoal::host::ctrd
