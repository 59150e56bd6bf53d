// Requests that anybody may send to the Spring Cloud Config API. Those for "/v1/kv/" go to the
// Consul API instead, so that an input can store the values that it reads.
#include "node/compat/spring/spring.h"
#include "tests/fuzz/faces/face_node.h"

#include <cstddef>
#include <cstdint>

namespace {

void store_or_read(const shoal::host::FaceCall& call) {
    if (call.request.path.starts_with("/v1/kv/")) return shoal::host::answer_consul(call);
    shoal::host::answer_spring_config(call);
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
    shoal::fuzz::isolate_network();
    return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static shoal::fuzz::FaceNode node;
    node.run(store_or_read, data, size);
    return 0;
}
