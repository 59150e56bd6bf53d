#include "node/host/router/status_json.h"

#include "node/api/released_texts.h"

namespace shoal::host {

void put_status(nlohmann::json& object, const std::string& name, const StatusText& status) {
    const auto coded = api::with_code(status);
    object[name] = coded.text;
    for (const char* member : {"cause", "output", "output_at"}) {
        object.erase(member);
    }
    if (!coded.empty()) object["cause"] = to_string(coded.code.cause);
    if (coded.output().empty()) return;
    object["output"] = coded.output();
    object["output_at"] = coded.code.output_at;
}

StatusText status_at(const nlohmann::json& object, const std::string& name) {
    return api::with_code({object.value(name, ""),
                           {parse_cause(object.value("cause", "")), object.value("output_at", 0U),
                            static_cast<std::uint32_t>(object.value("output", "").size())}});
}

}  // namespace shoal::host
