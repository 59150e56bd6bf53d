#include "node/base/status_text.h"

#include "node/base/cause.h"

#include <utility>

namespace shoal {

std::string_view StatusText::output() const {
    if (code.output_at >= text.size()) return {};
    return std::string_view{text}.substr(code.output_at, code.output_size);
}

StatusText own_words(std::string text, Cause cause) {
    if (text.empty()) return {};
    return {std::move(text), {cause}};
}

StatusText quotation(std::string text, Cause cause) {
    auto out = own_words(std::move(text), cause);
    out.code.output_size = static_cast<std::uint32_t>(out.text.size());
    return out;
}

StatusText own_words(std::string text) {
    return own_words(std::move(text), Cause::Other);
}

StatusText quotation(std::string text) {
    return quotation(std::move(text), Cause::Other);
}

StatusText with_code(StatusText status) {
    return status.code.cause == Cause::Unknown ? quotation(std::move(status.text)) : status;
}

StatusText operator+(StatusText first, const StatusText& second) {
    if (first.empty()) return second;
    if (second.empty()) return first;
    StatusCode& code = first.code;
    if (code.cause == Cause::Unknown || second.code.cause == Cause::Unknown) {
        return {first.text + second.text};
    }
    if (code.cause == Cause::Other) code.cause = second.code.cause;
    code.output_size = static_cast<std::uint32_t>(first.output().size());
    if (code.output_size == 0 && !second.output().empty()) {
        code.output_at = static_cast<std::uint32_t>(first.text.size()) + second.code.output_at;
        code.output_size = second.code.output_size;
    }
    first.text += second.text;
    return first;
}

StatusText with_reason(StatusText what, const StatusText& why) {
    if (why.empty()) return what;
    return std::move(what) + own_words(": ") + why;
}

}  // namespace shoal
