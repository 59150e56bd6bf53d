// Requests to the Marathon API, which also reach the reader of app definitions. The writes have an
// administrator's token.
#include "node/compat/marathon/marathon.h"
#include "tests/fuzz/faces/face_node.h"

#include <cstddef>
#include <cstdint>
#include <string>

namespace {

void answer_with_token(const shoal::host::FaceCall& call) {
    auto authenticated = call;
    authenticated.caller.has_token = !call.caller.read_only;
    shoal::host::answer_marathon(authenticated);
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
    shoal::fuzz::isolate_network();
    return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static shoal::fuzz::FaceNode node;
    node.run(answer_with_token, data, size);
    const auto listed =
        nlohmann::json::parse(node.send(answer_with_token, "GET /v2/apps", false).value().body);
    for (const auto& app : listed.at("apps")) {
        SHOAL_CHECK(!app.contains("env") && !app.contains("cmd") && !app.contains("args"));
        const auto removal = "DELETE /v2/apps" + app.at("id").get<std::string>();
        SHOAL_CHECK(node.send(answer_with_token, removal, true).value().status == 200);
    }
    return 0;
}
