// The body and the query of a request, as any caller of the API may send them.
#include "node/api/fields/request.h"
#include "node/api/json_depth.h"
#include "node/base/check.h"
#include "tests/api/sample_request.h"

#include <cstddef>
#include <cstdint>

namespace {

namespace api = shoal::api;

// An accepted request must mean the same when a node passes it on.
void check_body(const nlohmann::json& body, const api::BodyRules& rules) {
    api::SampleRequest request;
    if (!api::read_body(api::table_of(request), body, rules)) return;
    SHOAL_CHECK(request.query.count <= 9);
    api::SampleRequest again;
    SHOAL_CHECK(api::read_body(api::table_of(again), api::write_json(request), {.is_exact = true})
                    .has_value());
    SHOAL_CHECK(again == request);
}

void check_parameter(const std::string& name, const std::string& value) {
    api::SampleQuery query;
    if (!api::read_query(api::table_of(query), {std::pair{name, value}})) return;
    SHOAL_CHECK(query.count <= 9);
    const auto written = api::write_query(api::table_of(query));
    api::SampleQuery again;
    SHOAL_CHECK(
        api::read_query(api::table_of(again), {written.begin(), written.end()}).has_value());
    SHOAL_CHECK(again == query);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(data, data + size);
    for (const char* name : {"name", "all", "force", "count", "wait_ms", "limit", "hint"}) {
        check_parameter(name, text);
    }
    const auto body = nlohmann::json::parse(text, nullptr, false);
    if (body.is_discarded() || api::is_deeper_than(text, api::kBodyLevelsMax)) return 0;
    for (const bool is_exact : {false, true}) {
        check_body(body, {is_exact, false});
        check_body(body, {is_exact, true});
    }
    return 0;
}
