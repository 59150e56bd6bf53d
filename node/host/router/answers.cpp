#include "node/host/router/answers.h"

#include "node/host/sys/contain.h"

namespace shoal::host {

using nlohmann::json;

http::Response answer(const json& body, int status) {
    // Names and values of strangers may hold bytes that are not UTF-8.
    return {.status = status,
            .body = body.dump(-1, ' ', false, json::error_handler_t::replace) + "\n"};
}

http::Response error(Errc code, const std::string& message) {
    switch (code) {
        case Errc::Malformed:
            return http::json_error(400, "malformed", message);
        case Errc::TooLarge:
            return http::json_error(413, "too-large", message);
        case Errc::NotFound:
            return http::json_error(404, "not-found", message);
        case Errc::Conflict:
            return http::json_error(409, "conflict", message);
        case Errc::Refused:
        case Errc::Denied:
            return http::json_error(403, "forbidden", message);
        case Errc::Unavailable:
            return http::json_error(503, "unavailable", message);
        case Errc::TimedOut:
            return http::json_error(504, "timeout", message);
        case Errc::Full:
        case Errc::Io:
            return http::json_error(507, "disk", message);
    }
    return http::json_error(507, "disk", message);
}

http::Response error(const Error& why) {
    return error(why.code, why.detail);
}

http::Response with_ignored(http::Response response, const std::vector<std::string>& names) {
    std::string list;
    for (const auto& name : names) {
        list.append(list.empty() ? "" : ", ").append(name);
    }
    if (!list.empty()) response.headers["X-Shoal-Ignored"] = in_one_line(list);
    return response;
}

}  // namespace shoal::host
