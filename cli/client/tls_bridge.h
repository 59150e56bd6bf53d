// Presents a TLS connection of libcurl as a plain socket, for the protocol of `shoal exec`.
#pragma once

#include "node/base/result.h"
#include "node/os/descriptor.h"

#include <curl/curl.h>
#include <memory>
#include <thread>

namespace shoal::cli {

class TlsBridge {
public:
    // `handle` is connected with CURLOPT_CONNECT_ONLY, and `remote` is its socket. A thread uses
    // the handle until the bridge is destroyed.
    [[nodiscard]] static Result<std::unique_ptr<TlsBridge>> start(CURL* handle, int remote);

    TlsBridge() = default;
    ~TlsBridge();
    TlsBridge(const TlsBridge&) = delete;
    TlsBridge& operator=(const TlsBridge&) = delete;
    TlsBridge(TlsBridge&&) = delete;
    TlsBridge& operator=(TlsBridge&&) = delete;

    // A non-blocking socket that carries the decrypted bytes.
    [[nodiscard]] int socket() const { return outer_.get(); }

private:
    os::Descriptor outer_;
    os::Descriptor inner_;
    std::thread thread_;
};

}  // namespace shoal::cli
