#include "node/host/features/ui/page.h"

#include "ui/assets.h"

#include <algorithm>

namespace shoal::host::ui {
namespace {

// xterm.js and Swagger UI need inline styles.
constexpr const char* kCommonPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' "
    "data:; "
    "base-uri 'none'; form-action 'none'; ";
constexpr const char* kPagePolicy =
    "connect-src 'self'; frame-src 'self'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";
// The frame shows the documents of services, so it has neither the page's origin nor a network.
constexpr const char* kFramePolicy = "sandbox allow-scripts; frame-ancestors 'self'";

const char* content_type_of(std::string_view name) {
    if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
    if (name.ends_with(".css")) return "text/css; charset=utf-8";
    return name.ends_with(".svg") ? "image/svg+xml" : "text/html; charset=utf-8";
}

}  // namespace

http::Response page_response(const http::Request& request) {
    if (!request.path.starts_with("/ui/")) {
        return {.status = 302, .content_type = "text/plain", .headers = {{"Location", "/ui/"}}};
    }
    const auto name = request.path == "/ui/" ? std::string{"index.html"} : request.path.substr(4);
    const auto all = shoal::ui::assets();
    const auto asset = std::ranges::find(all, name, &shoal::ui::Asset::name);
    if (asset == all.end())
        return http::json_error(404, "not-found", "the web page has no such file");
    const auto tag = "\"" + std::string{asset->digest} + "\"";
    http::Response out{.content_type = content_type_of(name),
                       .headers = {{"Cache-Control", "no-cache"},
                                   {"Content-Encoding", "gzip"},
                                   {"Content-Security-Policy",
                                    std::string{kCommonPolicy} +
                                        (name == "frame.html" ? kFramePolicy : kPagePolicy)},
                                   {"ETag", tag},
                                   {"Referrer-Policy", "same-origin"},
                                   {"X-Content-Type-Options", "nosniff"}}};
    const auto known = request.headers.find("if-none-match");
    if (known != request.headers.end() && known->second == tag) {
        out.status = 304;
    } else {
        out.body = asset->gzip;
    }
    return out;
}

}  // namespace shoal::host::ui
