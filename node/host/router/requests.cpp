#include "node/host/router/requests.h"

#include "node/api/json_depth.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/host/router/answers.h"

#include <string_view>
#include <utility>

namespace shoal::host {

using http::Request;
using http::Response;
using nlohmann::json;

std::optional<std::uint64_t> number_of(const Request& request, const std::string& name) {
    const auto found = request.query.find(name);
    if (found == request.query.end()) return 0;
    return parse_number<std::uint64_t>(found->second);
}

std::optional<std::uint64_t> milliseconds_of(const Request& request, const std::string& name) {
    if (const auto number = number_of(request, name)) return number;
    const auto duration = api::parse_duration(request.query.at(name));
    if (!duration) return std::nullopt;
    return static_cast<std::uint64_t>(duration->count());
}

Result<bool> flag_of(const Request& request, const std::string& name, bool bare) {
    const auto found = request.query.find(name);
    if (found == request.query.end()) return false;
    if (found->second.empty()) return bare;
    if (const auto flag = parse_bool(found->second)) return *flag;
    return fail(Errc::Malformed, name + ": true or false");
}

Result<WriteOptions> write_options_of(const Request& request) {
    WriteOptions out;
    const auto acks = number_of(request, "acks");
    if (!acks || *acks > 1000) return fail(Errc::Malformed, "acks: a whole number up to 1000");
    out.acks = static_cast<std::uint32_t>(*acks);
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

json receipt_json(const WriteReceipt& written, const std::string& label, const std::string& name) {
    return {{label, name},
            {"generation", written.generation},
            {"acked", written.acked},
            {"wanted", written.wanted},
            {"missing", written.missing},
            {"submission", to_hex(written.submission)}};
}

Response answer_write(const OperationResult<WriteReceipt>& written, const std::string& label,
                      const std::string& name, const json& more) {
    if (!written) return error(written.error());
    json out = receipt_json(*written, label, name);
    out.update(more);
    return answer(out);
}

WriteCallback answering(const Call& call, const std::string& label, const std::string& name) {
    return [respond = call.respond, label, name](const OperationResult<WriteReceipt>& written) {
        respond(answer_write(written, label, name));
    };
}

}  // namespace shoal::host
