#include "node/images/registry/curl_words.h"

#include "node/images/registry/server_url.h"

#include <cstring>
#include <memory>

namespace shoal::host::registry {
namespace {

// What OpenSSL says of a certificate: X509_V_ERR_... in its x509_vfy.h. libcurl looks at the name
// before it asks, and has 1 until then.
constexpr long kNotAsked = 1;
constexpr long kNotYetValid = 9;
constexpr long kExpired = 10;

struct FreeUrl {
    void operator()(CURLU* url) const { curl_url_cleanup(url); }
};

using Url = std::unique_ptr<CURLU, FreeUrl>;

Url parse(const std::string& text) {
    Url out{curl_url()};
    if (curl_url_set(out.get(), CURLUPART_URL, text.c_str(), CURLU_NON_SUPPORT_SCHEME) !=
        CURLUE_OK) {
        out.reset();
    }
    return out;
}

std::string part(const Url& url, CURLUPart which, unsigned flags = 0) {
    char* text = nullptr;
    if (!url || curl_url_get(url.get(), which, &text, flags) != CURLUE_OK) return {};
    std::string out{text};
    curl_free(text);
    return out;
}

std::string untrusted(CURL* handle, const Failure& failure) {
    const auto& identity = failure.question.identity;
    long verdict = 0;
    curl_easy_getinfo(handle, CURLINFO_SSL_VERIFYRESULT, &verdict);
    if (verdict == kExpired) {
        return "its certificate has expired; it has to be renewed there, unless this machine's "
               "clock "
               "is wrong";
    }
    if (verdict == kNotYetValid) {
        return "its certificate is not valid yet; is this machine's clock right?";
    }
    if (verdict <= kNotAsked) return "its certificate is for another name (" + failure.text + ")";
    return "its certificate is signed by an unknown authority; put the CA certificate into " +
           identity.place;
}

bool wants_certificate(const std::string& text) {
    return text.find("certificate required") != std::string::npos ||
           text.find("alert bad certificate") != std::string::npos;
}

std::string system_words(CURL* handle, const std::string& otherwise) {
    long error = 0;
    curl_easy_getinfo(handle, CURLINFO_OS_ERRNO, &error);
    return error == 0 ? otherwise : presentable(std::strerror(static_cast<int>(error)));
}

}  // namespace

Trouble in_words(CURL* handle, CURLcode code, const Failure& failure) {
    const auto make = [&](Why why, const std::string& words, Remedy remedy = Remedy::None) {
        return Trouble{why, failure.server + ": " + words, {}, Errc::Malformed, remedy};
    };
    double sent = 0;
    curl_easy_getinfo(handle, CURLINFO_PRETRANSFER_TIME, &sent);
    const auto text = presentable(failure.text.empty() ? curl_easy_strerror(code) : failure.text);
    if (wants_certificate(text)) {
        return make(Why::Untrusted,
                    "requires a client certificate; configure the certificate and key beside " +
                        failure.question.identity.place + ", as 'client' or in *.cert and *.key");
    }
    // For a header line beyond 100 KB, libcurl before 8.6 reports a lack of memory. Later versions
    // report CURLE_TOO_LARGE, which older headers do not define.
    constexpr int kTooLarge = 100;
    if (code == CURLE_OUT_OF_MEMORY || static_cast<int>(code) == kTooLarge) {
        return make(Why::Wrong, "sends too many headers");
    }
    switch (code) {
        case CURLE_ABORTED_BY_CALLBACK:
            return {Why::Ended, "cancelled", {}, {}};
        case CURLE_COULDNT_RESOLVE_HOST:
            return make(Why::Unreached, "no such host");
        case CURLE_COULDNT_RESOLVE_PROXY:
            return make(Why::Unreached, "cannot resolve the proxy: " + text);
        case CURLE_COULDNT_CONNECT:
            return make(Why::Unreached, system_words(handle, text));
        case CURLE_OPERATION_TIMEDOUT:
            if (sent > 0) {
                return make(Why::Broken,
                            "sent almost no data for " +
                                std::to_string(failure.question.stalled_after.count()) + " s");
            }
            return make(Why::Unreached, "connection timed out");
        case CURLE_PEER_FAILED_VERIFICATION:
            return make(Why::Untrusted, untrusted(handle, failure));
        case CURLE_SSL_CERTPROBLEM:
        case CURLE_SSL_CACERT_BADFILE:
            return make(Why::Here, text);
        case CURLE_SSL_CONNECT_ERROR:
            return make(Why::Unreached, "no TLS there: " + text, Remedy::Insecure);
        case CURLE_GOT_NOTHING:
        case CURLE_RECV_ERROR:
        case CURLE_SEND_ERROR:
        case CURLE_PARTIAL_FILE:
            return make(Why::Broken, "the connection was lost");
        case CURLE_UNSUPPORTED_PROTOCOL:
        case CURLE_WEIRD_SERVER_REPLY:
            return make(Why::Wrong, "is not responding like a registry: " + text);
        default:
            return make(Why::Broken, text);
    }
}

std::string server_of(const std::string& url) {
    const auto parsed = parse(url);
    const auto port = part(parsed, CURLUPART_PORT);
    return part(parsed, CURLUPART_HOST) + (port.empty() ? "" : ":" + port);
}

bool is_same_server(const std::string& one, const std::string& other) {
    const auto a = parse(one);
    const auto b = parse(other);
    return a && b && part(a, CURLUPART_SCHEME) == part(b, CURLUPART_SCHEME) &&
           part(a, CURLUPART_HOST) == part(b, CURLUPART_HOST) &&
           part(a, CURLUPART_PORT, CURLU_DEFAULT_PORT) ==
               part(b, CURLUPART_PORT, CURLU_DEFAULT_PORT);
}

bool may_follow(const std::string& from, const std::string& to, bool anybody) {
    const auto scheme = part(parse(to), CURLUPART_SCHEME);
    return scheme == "https" ||
           (scheme == "http" && (anybody || part(parse(from), CURLUPART_SCHEME) == "http"));
}

bool leads_here(const std::string& url) {
    return is_loopback(part(parse(url), CURLUPART_HOST));
}

std::string without_query(const std::string& url) {
    return presentable(url.substr(0, url.find_first_of("?#")));
}

}  // namespace shoal::host::registry
