// Requests to the Prometheus API, about services whose labels a Consul client has chosen.
#include "tests/fuzz/faces/face_node.h"

#include <cstddef>
#include <cstdint>

namespace {

void answer(const shoal::host::FaceCall& call) {
    const bool registers = call.request.path == "/v1/agent/service/register";
    (registers ? shoal::host::answer_consul : shoal::host::answer_prometheus)(call);
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
    shoal::fuzz::isolate_network();
    return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static shoal::fuzz::FaceNode node;
    node.run(answer, data, size);
    return 0;
}
