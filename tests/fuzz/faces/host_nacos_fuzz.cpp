// Requests that anybody may send to the Nacos API.
#include "node/compat/nacos/nacos.h"
#include "tests/fuzz/faces/face_node.h"

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
    shoal::fuzz::isolate_network();
    return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static shoal::fuzz::FaceNode node;
    node.run(shoal::host::answer_nacos, data, size);
    return 0;
}
