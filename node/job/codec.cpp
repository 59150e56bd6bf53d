#include "node/base/level.h"
#include "node/job/sealed.h"
#include "node/job/wire_codecs.h"

#include <utility>

namespace shoal::job {

Bytes encode(const Spec& spec) {
    return wire::encode(spec);
}

Result<Opened> open(ByteView bytes, std::uint32_t level) {
    auto stored = wire::decode<Spec>(bytes);
    if (!stored) return fail(stored.error());
    const auto sealed_at = seal_level(*stored);
    if (sealed_at == 0 || sealed_at > level) return Opened{std::move(*stored)};
    auto inner = wire::decode<Spec>(stored->container.files.front().content.view());
    if (!inner || seal_level(*inner) != 0) return fail(Errc::Malformed, "a sealed job is damaged");
    // An older node changes these when it scales, stops, starts or restarts the job.
    inner->replicas = stored->replicas;
    inner->container.labels = std::move(stored->container.labels);
    if (inner->on_change.reloads() && inner->template_gen != stored->template_gen) {
        inner->on_change.min_generation = stored->template_gen;
    }
    inner->template_gen = stored->template_gen;
    inner->template_hash = stored->template_hash;
    inner->before = std::move(stored->before);
    inner->release = std::move(stored->release);
    inner->marks = std::move(stored->marks);
    return Opened{std::move(*inner), sealed_at};
}

Result<Spec> decode(ByteView bytes) {
    auto opened = open(bytes, kLevel);
    if (!opened) return fail(opened.error());
    return std::move(opened->spec);
}

}  // namespace shoal::job

template void shoal::wire::pack(Packer&, const job::Spec&);
template void shoal::wire::pack(Packer&, const job::Template&);
template void shoal::wire::unpack(const msgpack::object&, job::Spec&);
template void shoal::wire::unpack(const msgpack::object&, job::Template&);
template void shoal::TraceHash::add(const job::Spec&);
template void shoal::TraceHash::add(const job::Template&);
