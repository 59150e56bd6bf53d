// A status text in a response: the sentence, with the members of the shape `Cause` beside it.
#pragma once

#include "node/api/json.h"
#include "node/base/status_text.h"

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::api {

void put_status(nlohmann::json& object, const std::string& name, const StatusText& status);

[[nodiscard]] StatusText status_at(const AnyJson auto& object, std::string_view name) {
    return with_code({text_at(object, name),
                      {parse_cause(text_at(object, "cause")),
                       static_cast<std::uint32_t>(count_at(object, "output_at")),
                       static_cast<std::uint32_t>(text_at(object, "output").size())}});
}

}  // namespace shoal::api
