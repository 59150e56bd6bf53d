// The result of a transfer, alike with all versions of libcurl.
#pragma once

#include <curl/curl.h>

namespace shoal::host::registry {

// A body without a length ends with its connection, which many servers close without TLS's
// close_notify. The libcurl of Debian 12 accepts that, and that of Debian 13 reports an error.
[[nodiscard]] inline CURLcode transfer_result(CURL* handle, CURLcode code) {
    if (code != CURLE_RECV_ERROR) return code;
    const auto number = [handle](CURLINFO which) {
        long out = 0;
        curl_easy_getinfo(handle, which, &out);
        return out;
    };
    const auto has_header = [handle](const char* name) {
        curl_header* found = nullptr;
        return curl_easy_header(handle, name, 0, CURLH_HEADER, -1, &found) == CURLHE_OK;
    };
    const bool ends_with_connection = number(CURLINFO_RESPONSE_CODE) >= 200 &&
                                      number(CURLINFO_HTTP_VERSION) <= CURL_HTTP_VERSION_1_1 &&
                                      !has_header("content-length") &&
                                      !has_header("transfer-encoding");
    return ends_with_connection && number(CURLINFO_OS_ERRNO) == 0 ? CURLE_OK : code;
}

}  // namespace shoal::host::registry
