#include "node/host/router/answers.h"

#include "node/base/ascii.h"
#include "node/platform/sys/contain.h"

namespace shoal::host {

using nlohmann::json;

http::Response answer(const json& body, int status) {
    // Names and values of strangers may hold bytes that are not UTF-8.
    return {.status = status,
            .body = body.dump(-1, ' ', false, json::error_handler_t::replace) + "\n"};
}

api::Written written_of(const WriteReceipt& receipt) {
    return {.generation = receipt.generation,
            .acked = receipt.acked,
            .wanted = receipt.wanted,
            .missing = receipt.missing,
            .submission = to_hex(receipt.submission)};
}

WriteCallback answering_write(std::function<void(http::Response)> respond, json body) {
    return [respond = std::move(respond),
            body = std::move(body)](const OperationResult<WriteReceipt>& written) {
        if (!written) return respond(error(written.error()));
        auto out = body;
        out.update(api::write_json(written_of(*written)));
        respond(answer(out));
    };
}

http::Response error(Errc code, const std::string& message, const std::string& hint, Cause cause) {
    const http::ErrorCodes more{cause, field_and_problem({code, message}).first};
    switch (code) {
        case Errc::Malformed:
            return http::json_error(400, "malformed", message, hint, more);
        case Errc::TooLarge:
            return http::json_error(413, "too-large", message, hint, more);
        case Errc::NotFound:
            return http::json_error(404, "not-found", message, hint, more);
        case Errc::Conflict:
            return http::json_error(409, "conflict", message, hint, more);
        case Errc::Refused:
        case Errc::Denied:
            return http::json_error(403, "forbidden", message, hint, more);
        case Errc::Unavailable:
            return http::json_error(503, "unavailable", message, hint, more);
        case Errc::TimedOut:
            return http::json_error(504, "timeout", message, hint, more);
        case Errc::Full:
        case Errc::Io:
            return http::json_error(507, "disk", message, hint, more);
    }
    return http::json_error(507, "disk", message, hint, more);
}

http::Response error(const Error& why) {
    return error(why.code, why.detail, "", why.cause);
}

http::Response error(const OperationError& why) {
    return error(why.code, why.detail, why.hint, why.cause);
}

http::Response with_ignored(http::Response response, const std::vector<std::string>& names) {
    const auto list = join(names, ", ");
    if (list.empty()) return response;
    auto& header = response.headers["X-Shoal-Ignored"];
    header = in_one_line(header.empty() ? list : list + ", " + header);
    return response;
}

}  // namespace shoal::host
