// How the agent's memory is taken from the system and given back.
#pragma once

namespace shoal::host {

// Once, before there are threads. Pieces of images are some MiB each; glibc would map and unmap
// memory for every one, which costs more than sending it.
void keep_large_pieces();

// Gives memory that transfers have freed back to the system.
void give_back_memory();

}  // namespace shoal::host
