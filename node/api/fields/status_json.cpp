#include "node/api/fields/status_json.h"

namespace shoal::api {

void put_status(nlohmann::json& object, const std::string& name, const StatusText& status) {
    const auto coded = with_code(status);
    object[name] = coded.text;
    if (!coded.empty()) object["cause"] = to_string(coded.code.cause);
    if (coded.output().empty()) return;
    object["output"] = coded.output();
    object["output_at"] = coded.code.output_at;
}

}  // namespace shoal::api
