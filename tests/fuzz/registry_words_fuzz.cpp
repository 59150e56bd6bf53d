// What registries say in headers and documents, and what hosts.toml may hold.
#include "node/base/check.h"
#include "node/images/registry/challenge.h"
#include "node/images/registry/documents.h"
#include "node/images/registry/headers.h"
#include "node/images/registry/hosts_file.h"
#include "node/images/registry/refusal.h"
#include "node/images/registry/token_request.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace {

using namespace shoal::host::registry;  // NOLINT(google-build-using-namespace)

bool is_line(std::string_view text) {
    return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

void read_headers(std::string_view text) {
    Headers headers;
    while (!text.empty()) {
        const auto line = text.substr(0, text.find('\n') + 1);
        const auto taken = line.empty() ? text : line;
        if (!headers.add(taken)) break;
        text.remove_prefix(taken.size());
    }
    for (const auto header : headers.all("www-authenticate")) {
        for (const auto& challenge : parse_challenges(header)) {
            SHOAL_CHECK(!challenge.scheme.empty());
        }
    }
    (void)part_begin(headers.get("content-range"));
    SHOAL_CHECK(is_line(presentable(headers.get("server"))));
}

// Whatever the file holds, a header stays one, and every address is that of a web server.
void read_hosts(std::string_view text) {
    const auto read = parse_hosts(text, "/hosts/hosts.toml");
    if (!read) {
        SHOAL_CHECK(read.error().detail.starts_with("/hosts/hosts.toml:"));
        return;
    }
    SHOAL_CHECK(!read->empty() && read->back().registry);
    for (const auto& endpoint : *read) {
        SHOAL_CHECK(endpoint.scheme == "https" || endpoint.scheme == "http");
        for (const auto& header : endpoint.headers) {
            SHOAL_CHECK(header.find_first_of("\r\n") == std::string::npos);
        }
    }
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer looks for it
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    const std::string_view text{reinterpret_cast<const char*>(data + 1), size - 1};
    switch (data[0] % 3) {
        case 0:
            read_headers(text);
            break;
        case 1:
            read_hosts(text);
            break;
        default:
            SHOAL_CHECK(is_line(parse_token(text).value));
            SHOAL_CHECK(is_line(errors_in(text)));
            (void)type_of_document(text);
    }
    return 0;
}
