#include "node/images/registry/refusal.h"

#include "node/api/json.h"

#include <nlohmann/json.hpp>

namespace shoal::host::registry {
namespace {

using Json = nlohmann::json;

}  // namespace

std::string errors_in(std::string_view body) {
    const auto document = Json::parse(body, nullptr, false);
    if (!document.is_object()) return {};
    const auto errors = document.find("errors");
    if (errors == document.end()) {
        // Token servers have formats of their own.
        for (const auto* name : {"details", "error_description", "message", "error"}) {
            if (const auto text = api::text_at(document, name); !text.empty())
                return presentable(text);
        }
        return {};
    }
    if (!errors->is_array() || errors->empty()) return {};
    const auto& first = errors->front();
    if (!first.is_object()) return {};
    const auto code = api::text_at(first, "code");
    const auto message = api::text_at(first, "message");
    return presentable(code.empty() || message.empty() ? code + message : code + ": " + message);
}

std::string quoted_reason(const Answer& answer) {
    auto words = errors_in(answer.body);
    if (words.empty() && media_type(answer.headers.get("content-type")) == "text/plain") {
        words = presentable(answer.body.substr(0, answer.body.find_first_of("\r\n")));
    }
    return words.empty() ? words : " (" + words + ")";
}

Trouble refusal(const Answer& answer, const std::string& what) {
    const auto number = std::to_string(answer.status);
    const auto make = [&](Why why, const std::string& text, Remedy remedy = Remedy::None) {
        const auto detail = answer.server + ": " + text + quoted_reason(answer);
        return Trouble{why, detail, answer.wait, {}, answer.elsewhere ? Remedy::None : remedy};
    };
    const bool names_wait = answer.wait.count() > 0;
    if (answer.status == 429) {
        return make(names_wait ? Why::Busy : Why::Limited, "too many requests", Remedy::Login);
    }
    if (answer.status == 503 && names_wait) return make(Why::Busy, "is busy");
    if (answer.status >= 500 || answer.status == 408) {
        return make(Why::Broken, "failed with status " + number);
    }
    if (answer.status == 404) return make(Why::Absent, what + " does not exist, or needs a login");
    if (answer.status != 401 && answer.status != 403) {
        return make(Why::Wrong, "is not responding like a registry: status " + number);
    }
    // Leave to read there comes with the redirect, and ends soon.
    if (answer.elsewhere)
        return make(Why::Broken, "denies access to the content that the registry redirects to");
    return make(Why::Absent, what + " does not exist, or needs a login that may read it",
                Remedy::Login);
}

}  // namespace shoal::host::registry
