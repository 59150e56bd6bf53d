#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/api/json.h"
#include "node/api/nearest.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/no_words.h"
#include "node/job/members.h"
#include "node/job/platform.h"
#include "node/job/shares.h"
#include "node/job/stored_files.h"
#include "node/job/text.h"
#include "node/job/words.h"

#include <algorithm>
#include <concepts>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::api {
namespace {

using nlohmann::json;
namespace form = job::form;

// A value and where it stands: "replicas", "process.user", "mounts[1].target".
struct Said {
    const json& value;
    std::string where;
};

Result<void> expected(const Said& said, const std::string& what) {
    return fail(Errc::Malformed, said.where + ": expected " + what);
}

template <class T>
concept Whole = std::integral<T> && !std::same_as<T, bool>;

template <class T>
Result<void> read_object(const Said& said, T& out);

// ---- by the type of the field

Result<void> read(form::Plain /*as it is*/, const Said& said, std::string& out) {
    if (!said.value.is_string()) return expected(said, "a string");
    out = said.value.get<std::string>();
    return {};
}

Result<void> read(form::Plain /*as it is*/, const Said& said, bool& out) {
    if (!said.value.is_boolean()) return expected(said, "true or false");
    out = said.value.get<bool>();
    return {};
}

template <Whole Number>
Result<void> read(form::Plain /*as it is*/, const Said& said, Number& out) {
    using Limits = std::numeric_limits<Number>;
    const auto& value = said.value;
    const bool fits =
        value.is_number_unsigned()
            ? std::in_range<Number>(value.get<std::uint64_t>())
            : value.is_number_integer() && std::in_range<Number>(value.get<std::int64_t>());
    if (!fits) {
        return expected(said, "a whole number from " + std::to_string(Limits::min()) + " to " +
                                  std::to_string(Limits::max()));
    }
    out = value.get<Number>();
    return {};
}

Result<void> read(form::Plain plain, const Said& said, job::Ulimit& out) {
    const auto& value = said.value;
    if (!value.is_object() || value.size() != 2 || !value.contains("soft") ||
        !value.contains("hard")) {
        return expected(said, R"({"soft": N, "hard": N}, -1 for none)");
    }
    if (auto done = read(plain, {value["soft"], said.where + ".soft"}, out.soft); !done)
        return done;
    return read(plain, {value["hard"], said.where + ".hard"}, out.hard);
}

template <class T>

requires requires(T& out) {
    job::each_member(out, [](const auto&...) {});
}

Result<void> read(form::Plain /*as it is*/, const Said& said, T& out) {
    return read_object(said, out);
}

template <class Item>
Result<void> read(form::Plain plain, const Said& said, std::vector<Item>& out) {
    if (!said.value.is_array()) {
        return expected(said, std::same_as<Item, std::string> ? "a list of strings" : "a list");
    }
    for (const auto& item : said.value) {
        const auto place = said.where + "[" + std::to_string(out.size()) + "]";
        if (auto done = read(plain, {item, place}, out.emplace_back()); !done) return done;
    }
    return {};
}

template <class Item>
Result<void> read(form::Plain plain, const Said& said, std::map<std::string, Item>& out) {
    if (!said.value.is_object()) return expected(said, "an object");
    for (const auto& [key, item] : said.value.items()) {
        if (auto done = read(plain, {item, said.where + "." + key}, out[key]); !done) return done;
    }
    return {};
}

// ---- by how it is written

template <class T>
Result<void> read(form::Sparse /*what is said*/, const Said& said, T& out) {
    return read_object(said, out);
}

template <class T, std::size_t N>
Result<void> read(const form::Words<T, N>& words, const Said& said, T& out) {
    std::string all;
    for (const auto& [word, meaning] : words.all) {
        if (said.value == word) {
            out = meaning;
            return {};
        }
        all += (all.empty() ? "" : ", ") + std::string{word};
    }
    return expected(said, "one of " + all);
}

// A number, or a text that says one.
std::string quantity(const json& value) {
    return value.is_string() ? value.get<std::string>() : value.dump();
}

Result<void> read(form::Cores /*cores*/, const Said& said, std::uint32_t& out) {
    const auto cpus = parse_cpus(quantity(said.value));
    if (!cpus) return expected(said, "a number of CPUs, such as 2, 0.5 or \"500m\"");
    out = *cpus;
    return {};
}

Result<void> read(form::Ratio /*millionths*/, const Said& said, std::uint32_t& out) {
    const auto ratio = job::parse_ratio(quantity(said.value));
    if (!ratio) return expected(said, "a number from 0 to 1, such as 0.25");
    out = *ratio;
    return {};
}

Result<void> read(form::Size /*bytes*/, const Said& said, std::uint64_t& out) {
    const auto bytes = parse_memory(quantity(said.value));
    if (!bytes) return expected(said, "a number of bytes or a size, such as \"64MiB\"");
    out = *bytes;
    return {};
}

Result<void> read(form::Span /*milliseconds*/, const Said& said, std::uint32_t& out) {
    if (!said.value.is_string()) return read(form::Plain{}, said, out);
    const auto duration = parse_duration(said.value.get<std::string>());
    if (!duration || !std::in_range<std::uint32_t>(duration->count())) {
        return expected(said, "milliseconds, or a duration of at most 49 days, such as \"1m30s\"");
    }
    out = static_cast<std::uint32_t>(duration->count());
    return {};
}

Result<void> read(form::ProgramWords /*words*/, const Said& said, std::vector<std::string>& out) {
    if (said.value == "") {
        out = no_words();
        return {};
    }
    if (!said.value.is_array())
        return expected(said, "a list of strings, or \"\" to clear the image's value");
    if (auto done = read(form::Plain{}, said, out); !done) return done;
    const bool has_nul = std::any_of(out.begin(), out.end(), [](const std::string& word) {
        return word.find('\0') != std::string::npos;
    });
    if (has_nul) return expected(said, "arguments without NUL bytes");
    return {};
}

// A list of texts, each of which `take` takes or does not.
Result<void> read_each(const Said& said, const std::string& allowed, const auto& take) {
    if (!said.value.is_array()) return expected(said, "a list of " + allowed);
    for (const auto& item : said.value) {
        if (!item.is_string() || !take(item.get<std::string>())) {
            return expected(said, allowed + ", got " + item.dump().substr(0, 256));
        }
    }
    return {};
}

Result<void> read(form::Published /*ports*/, const Said& said, std::vector<job::PortWish>& out) {
    return read_each(
        said,
        "\"[ADDRESS:][PORT:]PORT[/tcp|udp]\" or ranges of equal length, such as \"90-99:80-89\"",
        [&](const std::string& text) {
            const auto wish = job::parse_port(text);
            if (wish) out.push_back(*wish);
            return wish.has_value();
        });
}

Result<void> read(form::Exposed /*ports*/, const Said& said, std::vector<job::PortWish>& out) {
    return read_each(said, "\"PORT[/tcp|udp]\" or a range, such as \"80-89\"",
                     [&](const std::string& text) {
                         auto wish = job::parse_port(text);
                         if (!wish || text.find(':') != std::string::npos) return false;
                         wish->reach = job::PortReach::Exposed;
                         out.push_back(*wish);
                         return true;
                     });
}

// Unlike a secret or an address, a job can also have "ATTRIBUTE in (A,B)".
std::optional<job::Constraint> parse_job_constraint(std::string_view text) {
    const auto at = text.find(" in (");
    if (at >= text.find('=') || !text.ends_with(')')) return job::parse_constraint(text);
    job::Constraint out{std::string{text.substr(0, at)}, job::Constraint::Op::In,
                        std::string{text.substr(at + 5, text.size() - at - 6)}};
    std::erase(out.value, ' ');
    if (out.value.empty() || job::selects_architecture(out)) return std::nullopt;
    return out;
}

Result<void> read(form::Constraints /*texts*/, const Said& said,
                  std::vector<job::Constraint>& out) {
    return read_each(said, "ATTRIBUTE == VALUE, ATTRIBUTE != VALUE or ATTRIBUTE alone",
                     [&](const std::string& text) {
                         const auto constraint = parse_job_constraint(text);
                         if (constraint) out.push_back(*constraint);
                         return constraint.has_value();
                     });
}

Result<void> read(form::Capabilities /*names*/, const Said& said, std::vector<std::string>& out) {
    if (auto done = read(form::Plain{}, said, out); !done) return done;
    for (auto& one : out) {
        one = job::capability_name(one).value_or(one);
    }
    std::sort(out.begin(), out.end());
    out.erase(std::unique(out.begin(), out.end()), out.end());
    return {};
}

Result<void> read(form::Octal /*mode*/, const Said& said, std::uint32_t& out) {
    const auto text = said.value.is_string() ? said.value.get<std::string>() : std::string{};
    const bool good = !text.empty() && text.size() <= 5 &&
                      text.find_first_not_of("01234567") == std::string::npos;
    if (!good) return expected(said, "a string of octal digits, such as \"0444\"");
    out = static_cast<std::uint32_t>(std::stoul(text, nullptr, 8));
    return {};
}

Result<void> read(form::NewPrivileges /*or not said*/, const Said& said, job::ProcessWish& out) {
    if (auto done = read(form::Plain{}, said, out.no_new_privileges); !done) return done;
    out.new_privileges =
        out.no_new_privileges ? job::NewPrivileges::Never : job::NewPrivileges::Asked;
    return {};
}

Result<void> read(form::CheckTest /*its first word says how*/, const Said& said,
                  job::HealthCheck& out) {
    using Kind = job::HealthCheck::Kind;
    std::vector<std::string> words;
    const auto read_them = read(form::Plain{}, said, words);
    const std::string first = words.empty() ? "" : words.front();
    out.kind = Kind::Image;
    for (const auto& [word, kind] : form::CheckTest::kKinds) {
        if (first == word) out.kind = kind;
    }
    if (!read_them || out.kind == Kind::Image) {
        return expected(said, R"(["NONE"], ["CMD", PROGRAM, ARG...] or ["CMD-SHELL", COMMAND])"
                              "; a probe may also begin with HTTP, HTTPS, TCP or GRPC");
    }
    out.test.assign(words.begin() + 1, words.end());
    return {};
}

// ---- objects

// These members are numbers of bytes in answers. In requests they may be sizes, as "64MiB".
std::optional<json> size_as_number(std::string_view member, const json& value) {
    if (!value.is_string() || (member != "memswap_limit" && member != "size")) return std::nullopt;
    const auto bytes = parse_memory(value.get<std::string>());
    if (!bytes) return std::nullopt;
    return std::make_optional<json>(*bytes);
}

// Reads the members of an object one by one, and remembers the first that is wrong.
class Members {
public:
    explicit Members(const Said& object) : object_(object) {}

    void operator()(const job::Member& member, const auto& how, auto& field) {
        if (const auto* value = find(member.name)) {
            const auto bytes = size_as_number(member.name, *value);
            keep(read(how, {bytes ? *bytes : *value, place(member.name)}, field));
        }
    }

    // Text, or what no text can hold as base64. What a node tells of a content is of no use to one.
    void operator()(const job::Member& /*member*/, form::Content /*how*/, Blob& field) {
        (void)find("size");
        (void)find("digest");
        const auto* text = find("content");
        const auto* coded = find("content_base64");
        std::string content;
        if (text != nullptr) keep(read(form::Plain{}, {*text, place("content")}, content));
        if (coded != nullptr) {
            const auto bytes = coded->is_string() ? from_base64(coded->get<std::string>())
                                                  : std::optional<std::string>{};
            if (!bytes) keep(expected({*coded, place("content_base64")}, "base64"));
            content = bytes.value_or("");
        }
        if (text == nullptr && coded == nullptr) {
            keep(fail(Errc::Malformed, place("content") +
                                           ": expected the content of the file, or content_base64; "
                                           "the API never returns file contents"));
        }
        field = to_blob(content);
    }

    [[nodiscard]] Result<void> done() {
        for (const auto& item : object_.value.items()) {
            if (std::find(known_.begin(), known_.end(), item.key()) == known_.end()) {
                keep(nobody_knows(item.key().substr(0, 64)));
            }
        }
        return done_;
    }

private:
    const json* find(std::string_view name) {
        known_.push_back(name);
        const auto found = object_.value.find(name);
        return found == object_.value.end() ? nullptr : &*found;
    }

    [[nodiscard]] std::string place(const std::string& member) const {
        return object_.where.empty() ? member : object_.where + "." + member;
    }

    [[nodiscard]] Result<void> nobody_knows(const std::string& name) const {
        const auto meant = nearest(name, known_);
        return fail(Errc::Malformed, place(name) + ": unknown field" +
                                         (meant ? "; did you mean '" + std::string{*meant} + "'?"
                                                : " (docs/reference/api.md lists the fields)"));
    }

    void keep(Result<void> one) {
        if (done_ && !one) done_ = std::move(one);
    }

    const Said& object_;
    std::vector<std::string_view> known_{};
    Result<void> done_{};
};

template <class T>
Result<void> read_object(const Said& said, T& out) {
    if (!said.value.is_object()) return expected(said, "an object");
    Members members{said};
    job::each_member(out, members);
    return members.done();
}

void imply_standby(const json& object, job::Spec& spec) {
    const bool has_copies = object.contains("standby") && object["standby"].contains("copies");
    if (spec.on_volume_loss == job::OnVolumeLoss::Standby && !has_copies) spec.standby.copies = 1;
}

bool states_zero_oom_score(const json& container) {
    return member(member(container, "process"), "oom_score_adj") == 0;
}

}  // namespace

Result<job::Spec> parse_job(const json& job) {
    if (!job.is_object()) return fail(Errc::Malformed, "expected an object that describes a job");
    job::Spec spec;
    if (const auto done = read_object({job, ""}, spec); !done) return fail(done.error());
    // What everybody reaches first, whatever the order of the members.
    std::stable_partition(
        spec.container.ports.begin(), spec.container.ports.end(),
        [](const job::PortWish& wish) { return wish.reach == job::PortReach::Published; });
    for (const char* member : {"name", "image"}) {
        if (!job.contains(member)) return fail(Errc::Malformed, std::string{member} + ": missing");
    }
    for (job::SecretMount& secret : spec.container.secrets) {
        if (secret.target.empty()) secret.target = job::secret_target(secret.source);
    }
    if (job::is_batch(spec) && !job.contains("restart")) spec.restart = job::RestartPolicy::Never;
    if (job::has_writable_share(spec.container.mounts) && !job.contains("on_partition")) {
        spec.on_partition = job::OnPartition::Keep;
    }
    imply_standby(job, spec);
    const json& others = items_at(job, "containers");
    spec.zero_oom_score = states_zero_oom_score(job) ||
                          std::any_of(others.begin(), others.end(), states_zero_oom_score);
    if (const auto good = job::validate_submitted(spec); !good) return fail(good.error());
    return spec;
}

}  // namespace shoal::api
