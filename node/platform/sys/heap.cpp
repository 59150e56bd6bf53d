#include "node/platform/sys/heap.h"

#include <cstdlib>
#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace shoal::host {

#ifdef __GLIBC__
void keep_large_pieces() {
    constexpr int kMapped = 32 << 20;
    constexpr int kFreeMax = 64 << 20;
    ::mallopt(M_MMAP_THRESHOLD, kMapped);
    ::mallopt(M_TRIM_THRESHOLD, kFreeMax);
}

void give_back_memory() {
    ::malloc_trim(0);
}
#else
void keep_large_pieces() {}

void give_back_memory() {}
#endif

}  // namespace shoal::host
