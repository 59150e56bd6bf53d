// The codecs and the hashes of a job are large, so codec.cpp compiles them once. Include this
// header in a source that encodes, decodes or hashes a job, or a struct that contains one.
#pragma once

#include "node/base/trace.h"
#include "node/base/wire.h"
#include "node/job/spec.h"

extern template void shoal::wire::pack(Packer&, const job::Spec&);
extern template void shoal::wire::pack(Packer&, const job::Template&);
extern template void shoal::wire::unpack(const msgpack::object&, job::Spec&);
extern template void shoal::wire::unpack(const msgpack::object&, job::Template&);
extern template void shoal::TraceHash::add(const job::Spec&);
extern template void shoal::TraceHash::add(const job::Template&);
