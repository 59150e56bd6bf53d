#include "node/api/job_json.h"
#include "node/api/quantities.h"
#include "node/base/no_words.h"
#include "node/job/members.h"
#include "node/job/text.h"

#include <string>
#include <utility>
#include <vector>

namespace shoal::api {
namespace {

using json = nlohmann::ordered_json;
namespace form = job::form;

json show(form::Plain /*as it is*/, const auto& field) {
    return field;
}

json show(form::Plain /*as it is*/, const std::map<std::string, job::Ulimit>& limits) {
    json out = json::object();
    for (const auto& [name, limit] : limits) {
        out[name] = {{"soft", limit.soft}, {"hard", limit.hard}};
    }
    return out;
}

template <class T, std::size_t N>
json show(const form::Words<T, N>& words, const T& field) {
    for (const auto& [word, meaning] : words.all) {
        if (meaning == field) return word;
    }
    return nullptr;
}

json show(form::Cores /*cores*/, std::uint32_t milli) {
    return static_cast<double>(milli) / 1000.0;
}

json show(form::Ratio /*millionths*/, std::uint32_t ratio) {
    return static_cast<double>(ratio) / static_cast<double>(job::kRatioOne);
}

json show(form::Size /*bytes*/, std::uint64_t bytes) {
    return bytes;
}

json show(form::Span /*milliseconds*/, std::uint32_t ms) {
    return ms;
}

json show(form::Octal /*mode*/, std::uint32_t mode) {
    return octal(mode);
}

json show(form::Capabilities /*names*/, const std::vector<std::string>& names) {
    return names;
}

json show(form::ProgramWords /*words*/, const std::vector<std::string>& words) {
    return are_none(words) ? json("") : json(words);
}

json texts_of(const auto& items, const auto& is_told) {
    json out = json::array();
    for (const auto& item : items) {
        if (is_told(item)) out.push_back(to_string(item));
    }
    return out;
}

json show(form::Constraints /*texts*/, const std::vector<job::Constraint>& constraints) {
    return texts_of(constraints, [](const job::Constraint& /*each*/) { return true; });
}

json show(form::Published /*ports*/, const std::vector<job::PortWish>& ports) {
    return texts_of(
        ports, [](const job::PortWish& wish) { return wish.reach == job::PortReach::Published; });
}

json show(form::Exposed /*ports*/, const std::vector<job::PortWish>& ports) {
    return texts_of(
        ports, [](const job::PortWish& wish) { return wish.reach == job::PortReach::Exposed; });
}

// Nothing where the job did not say.
json show(form::NewPrivileges /*or not said*/, const job::ProcessWish& wish) {
    using job::NewPrivileges;
    if (wish.new_privileges == NewPrivileges::Never) return true;
    const bool asked = wish.new_privileges == NewPrivileges::Asked ||
                       (wish.new_privileges == NewPrivileges::AsBefore && !wish.no_new_privileges);
    return asked ? json(false) : json(nullptr);
}

// Nothing where the image says.
json show(form::CheckTest /*its first word says how*/, const job::HealthCheck& check) {
    using Kind = job::HealthCheck::Kind;
    if (check.kind == Kind::Image) return nullptr;
    json out = json::array();
    for (const auto& [word, kind] : form::CheckTest::kKinds) {
        if (kind == check.kind) out.push_back(word);
    }
    for (const auto& word : check.test) {
        out.push_back(word);
    }
    return out;
}

// What nobody said is not told: whoever writes the job again would say it.
bool is_said(const auto& /*item*/) {
    return true;
}

bool is_said(const job::Mount& mount) {
    return !mount.implied;
}

bool is_unset(const auto& /*how*/, const auto& /*field*/) {
    return false;
}

bool is_unset(form::Span /*milliseconds*/, std::uint32_t ms) {
    return ms == job::kUnset;
}

class Writer {
public:
    explicit Writer(const TellContent& tell_content) : tell_content_(tell_content) {}

    template <class T>
    [[nodiscard]] json object(const T& value) const {
        // The members have constant keys, so an object copies all of them when it grows.
        std::size_t count = 0;
        job::each_member(value, [&](const auto&... /*member*/) { ++count; });
        json::object_t out;
        out.reserve(count);
        job::each_member(value, [&](const job::Member& member, const auto& how, const auto& field) {
            if (!is_unset(how, field)) out.emplace_back(member.name, show_member(how, field));
        });
        return out;
    }

    // What differs from the default.
    template <class T>
    [[nodiscard]] json sparse_object(const T& value) const {
        static const json kUsual = object(T{});
        json all = object(value);
        json out = json::object();
        for (auto member = all.begin(); member != all.end(); ++member) {
            const auto usual = kUsual.find(member.key());
            const bool is_usual = usual == kUsual.end() ? member->is_null() : *member == *usual;
            if (!is_usual) out[member.key()] = std::move(*member);
        }
        return out;
    }

private:
    json show_member(const auto& how, const auto& field) const { return show(how, field); }

    template <class T>
    json show_member(form::Sparse /*how*/, const T& value) const {
        return sparse_object(value);
    }

    template <class Item>

    requires requires(const Item& item) {
        job::each_member(item, [](const auto&...) {});
    }

    json show_member(form::Plain /*how*/, const std::vector<Item>& items) const {
        json out = json::array();
        for (const auto& item : items) {
            if (is_said(item)) out.push_back(object(item));
        }
        return out;
    }

    json show_member(form::Plain /*how*/, const std::vector<job::Route>& routes) const {
        json out = json::array();
        for (const auto& route : routes) {
            out.push_back(sparse_object(route));
        }
        return out;
    }

    json show_member(form::Plain /*how*/, const std::vector<job::File>& files) const {
        json out = json::array();
        for (const auto& file : files) {
            json one = object(file);
            one.erase("content");
            tell_content_(file, one);
            out.push_back(std::move(one));
        }
        return out;
    }

    json show_member(form::Content /*told by its file*/, const Blob& /*content*/) const {
        return nullptr;
    }

    const TellContent& tell_content_;
};

}  // namespace

json to_json(const job::Spec& spec, const TellContent& tell_content) {
    json out = Writer{tell_content}.object(spec);
    // Older agents refuse these members, even with their default values.
    if (spec.priority == 0) out.erase("priority");
    if (spec.preempts) out.erase("preempts");
    if (!spec.separate_volumes) out.erase("separate_volumes");
    if (!spec.zero_oom_score) return out;
    out["process"].emplace("oom_score_adj", 0);  // Any other score is there already, and stays.
    for (json& container : out["containers"]) {
        container["process"].emplace("oom_score_adj", 0);
    }
    return out;
}

json to_json(const job::Route& route) {
    const TellContent no_files;
    return Writer{no_files}.sparse_object(route);
}

}  // namespace shoal::api
