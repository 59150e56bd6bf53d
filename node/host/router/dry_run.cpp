#include "node/host/router/dry_run.h"

#include "node/base/ascii.h"

namespace shoal::host {

std::optional<http::Response> refuse_dry_run(const http::Request& request) {
    if (request.method == "GET" || request.method == "HEAD") return std::nullopt;
    for (const auto& [name, value] : request.query) {
        const auto word = lower(name);
        if (word != "dry_run" && word != "dry-run" && word != "dryrun") continue;
        if (!parse_bool(value).value_or(true)) continue;
        return http::json_error(400, "malformed",
                                name + ": this parameter is not supported, so nothing was changed",
                                "leave it out to make the change");
    }
    return std::nullopt;
}

}  // namespace shoal::host
