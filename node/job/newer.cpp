#include "node/job/newer.h"

#include "node/base/level.h"
#include "node/base/trace.h"
#include "node/job/members.h"

namespace shoal::job {
namespace {

struct Said {
    std::string name{};
    std::uint32_t level = 0;
    std::uint64_t value = 0;  // a hash of it
};

// Every member, those of objects in it as "process.user".
struct Collector {
    std::vector<Said>& out;
    std::string object{};

    void operator()(const Member& member, form::Sparse /*how*/, const auto& field) const {
        each_member(field, Collector{out, object + member.name + "."});
    }

    void operator()(const Member& member, const auto& /*how*/, const auto& field) const {
        TraceHash hash;
        hash.add(field);
        out.push_back({object + member.name, member.level, hash.value()});
    }
};

std::vector<Said> members_of(const Spec& spec) {
    std::vector<Said> out;
    each_member(spec, Collector{out});
    return out;
}

}  // namespace

std::vector<std::string> members_above(std::uint32_t level, const Spec& spec) {
    static const std::vector<Said> kUsual = members_of(Spec{});
    const auto said = members_of(spec);
    std::vector<std::string> out;
    for (std::size_t i = 0; i < said.size(); ++i) {
        if (said[i].level > level && said[i].value != kUsual[i].value) out.push_back(said[i].name);
    }
    if (level < kLevel && spec.on_partition == OnPartition::Run)
        out.emplace_back("on_partition: run");
    return out;
}

}  // namespace shoal::job
