// A job as JSON, as any caller of the API may send it.
#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/base/check.h"

#include <cstddef>
#include <cstdint>

namespace {

void write_content(const shoal::job::File& file, nlohmann::ordered_json& out) {
    out["content_base64"] = shoal::api::to_base64(shoal::to_text(file.content.view()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace shoal;  // NOLINT(google-build-using-namespace)
    const auto body = nlohmann::json::parse(data, data + size, nullptr, false);
    if (body.is_discarded()) return 0;
    const auto spec = api::parse_job(body);
    if (!spec) {
        SHOAL_CHECK(!spec.error().detail.empty());
        return 0;
    }
    // Other nodes must be able to read an accepted job.
    const auto stored = job::decode(job::encode(*spec));
    SHOAL_CHECK(stored.has_value() && *stored == *spec);
    // A caller who submits what the API shows must change nothing.
    const auto shown = api::to_json(*spec, write_content).dump();
    const auto again = api::parse_job(nlohmann::json::parse(shown));
    SHOAL_CHECK(again.has_value() && *again == *spec);
    return 0;
}
