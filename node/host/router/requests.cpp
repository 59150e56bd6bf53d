#include "node/host/router/requests.h"

#include "node/api/json_depth.h"
#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/host/router/answers.h"

#include <string_view>
#include <utility>

namespace shoal::host {

using http::Request;
using http::Response;
using nlohmann::json;

Result<bool> flag_of(const Request& request, const std::string& name, bool bare) {
    const auto found = request.query.find(name);
    if (found == request.query.end()) return false;
    if (found->second.empty()) return bare;
    if (const auto flag = parse_bool(found->second)) return *flag;
    return fail(Errc::Malformed, name + ": true or false");
}

Result<WriteOptions> write_options_of(const Request& request) {
    WriteOptions out;
    if (const auto text = request.query.find("acks"); text != request.query.end()) {
        const auto acks = parse_number<std::uint32_t>(text->second);
        if (!acks || *acks > 1000) return fail(Errc::Malformed, "acks: a whole number up to 1000");
        out.acks = *acks;
    }
    const auto absent = flag_of(request, "if_absent", false);
    if (!absent) return fail(absent.error());
    out.if_absent = *absent;
    const auto submission = request.query.find("submission");
    if (submission == request.query.end()) return out;
    const auto id = parse_id<SubmissionTag>(submission->second);
    if (!id) return fail(Errc::Malformed, "submission: 32 hex digits");
    out.submission = *id;
    return out;
}

Result<json> body_of(const Request& request) {
    auto body = json::parse(request.body, nullptr, false);
    if (body.is_discarded()) return fail(Errc::Malformed, "the body is not JSON");
    if (api::is_deeper_than(request.body, api::kBodyLevelsMax)) {
        return fail(Errc::Malformed, "the body has more than 32 levels of lists and objects");
    }
    if (!body.is_object()) return fail(Errc::Malformed, "the body is not a JSON object");
    return body;
}

Response not_found(const std::string& what, const std::string& hint, Cause cause) {
    return http::json_error(404, "not-found", what, hint, {cause});
}

Response nothing_at(const std::string& path) {
    return not_found("there is nothing at " + path, "docs/reference/api.md lists what there is",
                     Cause::NoSuchRoute);
}

Response bad_method(const Request& request) {
    return http::json_error(405, "bad-method",
                            request.method + " is not possible on " + request.path, "",
                            {Cause::NoSuchRoute});
}

}  // namespace shoal::host
