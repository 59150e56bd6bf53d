#include "cli/deploy/job_flags.h"

#include "cli/deploy/flag_values.h"
#include "cli/deploy/mount_flag.h"
#include "cli/deploy/pod_flags.h"
#include "cli/text/text.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/job/members.h"

#include <algorithm>
#include <concepts>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

namespace form = job::form;

// How the texts behind a flag become JSON for the API, and whether the flag may be given more than
// once.
struct Taken {
    std::function<Result<Json>(const std::vector<std::string>&)> read{};
    bool repeats = false;
};

using Texts = std::vector<std::string>;

Taken one(const std::function<Result<Json>(const std::string&)>& read) {
    return {[read](const Texts& texts) { return read(texts.back()); }, false};
}

Taken text() {
    return one([](const std::string& word) -> Result<Json> { return Json(word); });
}

Taken texts() {
    return {[](const Texts& words) -> Result<Json> { return Json(words); }, true};
}

// "KEY=VALUE" of each; `read` takes the value.
Taken settings(const std::function<Result<Json>(const std::string&)>& read) {
    return {[read](const Texts& words) -> Result<Json> {
                Json out = Json::object();
                for (const auto& word : words) {
                    const auto equals = word.find('=');
                    const auto key = word.substr(0, equals);
                    if (key.empty()) return fail(Errc::Malformed, "'" + word + "' has no name");
                    auto value =
                        read(equals == std::string::npos ? std::string{} : word.substr(equals + 1));
                    if (!value) return value;
                    out[key] = std::move(*value);
                }
                return out;
            },
            true};
}

// ---- by how a member is written (node/job/members.h)

Taken taken(form::Plain /*as it is*/, const std::string& /*field*/) {
    return text();
}

Taken taken(form::Plain /*as it is*/, const Texts& /*field*/) {
    return texts();
}

Taken taken(form::Plain /*as it is*/, const std::integral auto& /*field*/) {
    return one(parse_number_flag);
}

Taken taken(form::Plain /*as it is*/, const std::map<std::string, std::string>& /*field*/) {
    return settings([](const std::string& value) -> Result<Json> { return Json(value); });
}

// "1024", "1024:4096"
Taken taken(form::Plain /*as it is*/, const std::map<std::string, job::Ulimit>& /*field*/) {
    return settings([](const std::string& value) -> Result<Json> {
        const auto colon = value.find(':');
        const auto soft = parse_number_flag(value.substr(0, colon));
        if (!soft) return soft;
        const auto hard =
            colon == std::string::npos ? soft : parse_number_flag(value.substr(colon + 1));
        if (!hard) return hard;
        return Json{{"soft", *soft}, {"hard", *hard}};
    });
}

// Each use of the flag adds one item to a list.
Taken each(Result<Json> (*read)(const std::string&)) {
    return {[read](const Texts& words) -> Result<Json> {
                Json out = Json::array();
                for (const auto& word : words) {
                    auto item = read(word);
                    if (!item) return item;
                    out.push_back(std::move(*item));
                }
                return out;
            },
            true};
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::Mount>& /*field*/) {
    return each(parse_volume_flag);
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::ExecHook>& /*field*/) {
    return each(parse_hook_flag);
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::File>& /*field*/) {
    return each(parse_config_flag);
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::SecretMount>& /*field*/) {
    return each(parse_secret_flag);
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::Route>& /*field*/) {
    return each(parse_route_flag);
}

Taken taken(form::ProgramWords /*one program, or none*/, const Texts& /*field*/) {
    return one([](const std::string& word) -> Result<Json> {
        return word.empty() ? Json("") : Json::array({word});
    });
}

template <class T, std::size_t N>
Taken taken(const form::Words<T, N>& /*words*/, const T& /*field*/) {
    return text();
}

Taken taken(form::Cores /*cores*/, const auto& /*field*/) {
    return text();
}

Taken taken(form::Ratio /*0.25*/, const auto& /*field*/) {
    return text();
}

Taken taken(form::Size /*bytes*/, const auto& /*field*/) {
    return one([](const std::string& word) -> Result<Json> {
        const auto bytes = api::parse_memory(word);
        if (!bytes) {
            return fail(Errc::Malformed, "'" + word + "' is not a size, such as 64MiB or 2g");
        }
        return Json(*bytes);
    });
}

Taken taken(form::Span /*milliseconds*/, const auto& /*field*/) {
    return one(parse_duration_flag);
}

Taken taken(form::CheckTest /*a line for the shell*/, const auto& /*field*/) {
    return one([](const std::string& word) -> Result<Json> {
        return word == "NONE" ? Json::array({word}) : Json::array({"CMD-SHELL", word});
    });
}

Taken taken(form::Published /*ports*/, const auto& /*field*/) {
    return texts();
}

Taken taken(form::Exposed /*ports*/, const auto& /*field*/) {
    return texts();
}

Taken taken(form::Constraints /*texts*/, const auto& /*field*/) {
    return texts();
}

Taken taken(form::Capabilities /*names*/, const auto& /*field*/) {
    return texts();
}

// Members without a flag, and flags that take nothing.
Taken taken(const auto& /*how*/, const auto& /*field*/) {
    return {};
}

template <class T, std::size_t N>
Texts words_of(const form::Words<T, N>& words) {
    Texts out;
    for (const auto& [word, meaning] : words.all) {
        out.emplace_back(word);
    }
    return out;
}

Texts words_of(const auto& /*how*/) {
    return {};
}

// -1, bytes or a size.
Result<Json> swap_limit(const std::string& word) {
    if (const auto bytes = api::parse_memory(word)) return Json(*bytes);
    if (auto number = parse_number_flag(word)) return number;
    return fail(Errc::Malformed, "'" + word + "' is neither -1 nor a size, such as 64MiB or 2g");
}

// Turns "/dev/sda:1mb" into "/dev/sda:1048576".
Result<Json> disk_byte_rate(const std::string& word) {
    const auto size_at = word.rfind(':') + 1;
    const auto bytes = api::parse_memory(word.substr(size_at));
    if (bytes) return Json(word.substr(0, size_at) + std::to_string(*bytes));
    return fail(Errc::Malformed, "'" + word + "' is not a disk and a size, such as /dev/sda:10mb");
}

// Docker's names of restart policies mean what they mean in a Compose file.
Result<Json> restart_policy(const std::string& word) {
    return Json(word == "unless-stopped" ? "always" : word == "no" ? "never" : word);
}

std::string title_of(const std::string& object) {
    if (object == "schedule" || object == "batch") return "Schedule and batch options";
    if (object == "update" || object == "rollback") return "Update options";
    if (object == "standby" || object == "backup") return "Standby and backup options";
    if (object == "on_change") return "Update options";
    return object == "process"  ? "Container options"
           : object == "health" ? "Health check options"
                                : "Options";
}

}  // namespace

struct JobFlags::Collector {
    std::list<Flag>& flags;
    std::string object{};

    template <class T>
    void operator()(const job::Member& member, form::Sparse /*how*/, const T& field) const {
        job::each_member(field, Collector{flags, member.name});
    }

    // The flags describe one object, of which apply_batch_flags() makes the list.
    void operator()(const job::Member& member, form::Plain /*how*/,
                    const std::vector<job::Schedule>& /*field*/) const {
        const job::Schedule any;
        job::each_member(any, Collector{flags, member.name});
    }

    void operator()(const job::Member& member, const auto& how, const auto& field) const {
        if (*member.flag == '\0') return;
        auto [read, repeats] =
            std::string_view{member.name} == "cron" ? texts() : taken(how, field);
        flags.push_back({.object = object,
                         .member = member.name,
                         .names = member.flag,
                         .takes = member.takes,
                         .help = std::string{member.help} + (repeats ? "; repeatable" : ""),
                         .repeats = repeats,
                         .words = words_of(how),
                         .read = std::move(read)});
        auto& flag = flags.back();
        if (flag.member == "memswap_limit") flag.read = one(swap_limit).read;
        if (flag.member.ends_with("_bps")) flag.read = each(disk_byte_rate).read;
        if (flag.member == "restart") {
            flag.read = one(restart_policy).read;
            flag.words.insert(flag.words.end(), {"unless-stopped", "no"});
        }
    }
};

JobFlags::JobFlags() {
    const job::Spec any;
    job::each_member(any, Collector{flags_});
    flags_.push_back({.member = "mounts",
                      .names = "--mount",
                      .takes = "KEY=VALUE,...",
                      .help = "mount a volume, an NFS or CIFS share, a directory or a tmpfs, with "
                              "Docker's keys: type, source, target, readonly, volume-nocopy, "
                              "volume-subpath, volume-opt, tmpfs-size, tmpfs-mode; type=scratch "
                              "also takes in-memory and size; repeatable",
                      .repeats = true,
                      .read = parse_mount_flags});
    const auto add = [this](const char* member, const char* name, const char* takes,
                            const std::string& help, Result<Json> (*read)(const std::string&)) {
        flags_.push_back({.member = member,
                          .names = name,
                          .takes = takes,
                          .help = help + "; repeatable",
                          .repeats = true,
                          .read = each(read).read});
    };
    add("probes", "--probe", "KEY=VALUE,...",
        "add a probe, such as type=readiness,http=8080/healthz; the keys are type, http, https, "
        "tcp, grpc, cmd, header, delay, interval, timeout, retries, successes, container",
        parse_probe_flag);
    add("services", "--service", "NAME[:PORT:TARGET[/udp]]",
        "add a name that jobs of a project can share, whose PORT leads to TARGET of a replica",
        parse_service_flag);
    add("containers", "--init-container", "KEY=VALUE,...",
        "run a container to completion before each replica, with the replica's volumes; the keys "
        "are name, image, user, env, command",
        parse_init_container_flag);
    add("containers", "--sidecar", "KEY=VALUE,...",
        "run a container beside each replica, with the replica's network and volumes; the keys "
        "are those of --init-container",
        parse_sidecar_flag);
}

void JobFlags::add_to(Command& command) {
    for (auto& flag : flags_) {
        if (flag.takes.empty()) {
            command.add_flag(flag.names, flag.is_on, flag.help).group(title_of(flag.object));
            continue;
        }
        auto option = command.add_option(flag.names, flag.texts, flag.help);
        option.type_name(flag.takes).one_value().group(title_of(flag.object));
        if (!flag.words.empty()) option.one_of(flag.words);
        if (!flag.repeats) option.last_counts();
    }
}

const std::vector<std::string>& JobFlags::given(const std::string& member) const {
    static const std::vector<std::string> kNone{};
    const auto found = std::find_if(flags_.begin(), flags_.end(),
                                    [&](const Flag& flag) { return flag.member == member; });
    return found == flags_.end() ? kNone : found->texts;
}

Outcome<void> JobFlags::put_into(Json& job) const {
    for (const auto& flag : flags_) {
        if (flag.texts.empty() && !flag.is_on) continue;
        const Json on = flag.member == "copies" ? Json(1U) : Json(true);
        const auto value = flag.is_on ? Result<Json>{on} : flag.read(flag.texts);
        if (!value) {
            const auto name = flag.names.substr(flag.names.rfind(',') + 1);
            return failed({Exit::Usage, "run the job", name + ": " + value.error().detail, {}});
        }
        Json& field = (flag.object.empty() ? job : job[flag.object])[flag.member];
        if (flag.repeats && field.is_array()) {
            field.insert(field.end(), value->begin(), value->end());
        } else {
            field = *value;
        }
    }
    complete_pod_flags(job);
    return {};
}

}  // namespace shoal::cli
