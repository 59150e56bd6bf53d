#include "node/job/release_marks.h"

#include "node/job/spec.h"

#include <utility>

namespace shoal::job {
namespace {

// The previous version is stored without its template if the job has that template anyway.
const Template& template_of_generation(const Spec& spec, std::uint64_t generation) {
    const bool is_before = spec.before && spec.before->template_gen == generation;
    return is_before ? spec.before->container : spec.container;
}

}  // namespace

std::optional<Spec> previous_version(const Spec& spec) {
    if (!spec.marks || spec.marks->previous.empty()) return std::nullopt;
    auto out = decode(spec.marks->previous.view());
    if (!out || out->name != spec.name || out->marks || out->before) return std::nullopt;
    if (out->container.image.empty()) {
        out->container = template_of_generation(spec, out->template_gen);
    }
    return std::move(*out);
}

void set_previous_version(Spec& spec, Spec previous) {
    previous.marks.reset();
    previous.before.reset();
    previous.run = {};
    if (previous.container == template_of_generation(spec, previous.template_gen)) {
        previous.container = {};
    }
    spec.marks->previous = Blob{encode(previous)};
}

Result<void> validate_marks(const Spec& spec) {
    if (!spec.marks) return {};
    const auto previous = previous_version(spec);
    if (project_of(spec.name).empty() || spec.marks->rivals.size() > kReleaseMembersMax ||
        previous.has_value() == spec.marks->previous.empty()) {
        return fail(Errc::Malformed, "release: the job's marks are damaged");
    }
    if (auto good = validate(spec.marks->release); !good) return good;
    return previous ? validate(*previous) : Result<void>{};
}

}  // namespace shoal::job
