#include "cli/deploy/job_flags.h"

#include "cli/deploy/mount_flag.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/job/members.h"
#include "node/job/route_rules.h"
#include "node/job/text.h"

#include <algorithm>
#include <concepts>
#include <filesystem>
#include <string_view>
#include <system_error>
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

Result<Json> whole_number(const std::string& word) {
    const auto number = parse_number<std::int64_t>(word);
    if (!number) return fail(Errc::Malformed, "'" + word + "' is not a whole number");
    return Json(*number);
}

// ---- by how a member is written (node/job/members.h)

Taken taken(form::Plain /*as it is*/, const std::string& /*field*/) {
    return text();
}

Taken taken(form::Plain /*as it is*/, const Texts& /*field*/) {
    return texts();
}

Taken taken(form::Plain /*as it is*/, const std::integral auto& /*field*/) {
    return one(whole_number);
}

Taken taken(form::Plain /*as it is*/, const std::map<std::string, std::string>& /*field*/) {
    return settings([](const std::string& value) -> Result<Json> { return Json(value); });
}

// "1024", "1024:4096"
Taken taken(form::Plain /*as it is*/, const std::map<std::string, job::Ulimit>& /*field*/) {
    return settings([](const std::string& value) -> Result<Json> {
        const auto colon = value.find(':');
        const auto soft = whole_number(value.substr(0, colon));
        if (!soft) return soft;
        const auto hard = colon == std::string::npos ? soft : whole_number(value.substr(colon + 1));
        if (!hard) return hard;
        return Json{{"soft", *soft}, {"hard", *hard}};
    });
}

// "./data:/data" with the whole path: the folder is of where the command runs.
std::string with_whole_path(const std::string& word) {
    const auto colon = word.find(':');
    if (colon == std::string::npos || !word.starts_with('.')) return word;
    std::error_code error;
    const auto here = std::filesystem::absolute(word.substr(0, colon), error).lexically_normal();
    auto path = here.string();
    if (path.size() > 1 && path.ends_with('/')) path.pop_back();
    return error ? word : path + word.substr(colon);
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::Mount>& /*field*/) {
    return {[](const Texts& words) -> Result<Json> {
                Json out = Json::array();
                for (const auto& word : words) {
                    const auto mount = job::parse_mount(with_whole_path(word));
                    if (!mount || mount->source.empty()) {
                        return fail(Errc::Malformed,
                                    "'" + word + "' is not SOURCE:TARGET[:ro], such as data:/data");
                    }
                    const bool is_bind = mount->kind == job::MountKind::Bind;
                    Json one{{"type", is_bind ? "bind" : "volume"},
                             {"source", mount->source},
                             {"target", mount->target},
                             {"read_only", mount->read_only}};
                    if (!is_bind) one["copy"] = mount->copy;
                    out.push_back(std::move(one));
                }
                return out;
            },
            true};
}

// Each line is one hook for the container's shell.
Taken taken(form::Plain /*as it is*/, const std::vector<job::ExecHook>& /*field*/) {
    return {[](const Texts& lines) -> Result<Json> {
                Json out = Json::array();
                for (const auto& line : lines) {
                    Json hook = Json::object();
                    hook["command"] = Json::array({"/bin/sh", "-c", line});
                    out.push_back(std::move(hook));
                }
                return out;
            },
            true};
}

// "nginx.conf:/etc/nginx/nginx.conf": the job gets a copy of the local file.
Result<Json> config_files(const Texts& words) {
    Json out = Json::array();
    for (const auto& word : words) {
        const auto colon = word.find(":/");
        if (colon == std::string::npos) {
            return fail(Errc::Malformed,
                        "'" + word + "' is not FILE:TARGET, such as app.conf:/etc/app.conf");
        }
        const auto content = read_file(word.substr(0, colon), job::kFileBytesMax);
        if (!content) return fail(content.error());
        out.push_back(
            Json{{"target", word.substr(colon + 1)}, {"content_base64", api::to_base64(*content)}});
    }
    return out;
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::File>& /*field*/) {
    return {config_files, true};
}

std::pair<std::string, std::string> secret_mount_field(std::string_view text) {
    const auto equals = text.find('=');
    if (equals == std::string_view::npos) return {"source", std::string{text}};
    const std::string key{text.substr(0, equals)};
    return {key == "src" ? "source" : key, std::string{text.substr(equals + 1)}};
}

// "db-password", or Docker's "source=db-password,target=password,uid=70,mode=0400".
Result<Json> secret_mount(const std::string& word) {
    Json out = Json::object();
    for (const auto part : split(word, ',')) {
        const auto [key, value] = secret_mount_field(part);
        const bool is_id = key == "uid" || key == "gid";
        if (out.contains(key) || !(is_id || key == "source" || key == "target" || key == "mode")) {
            return fail(
                Errc::Malformed,
                "'" + word + "' is not NAME or source=NAME,target=PATH,uid=N,gid=N,mode=0400");
        }
        auto item = is_id ? whole_number(value) : Result<Json>{Json(value)};
        if (!item) return item;
        out[key] = std::move(*item);
    }
    out["target"] = job::secret_target(text_at(out, out.contains("target") ? "target" : "source"));
    return out;
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::SecretMount>& /*field*/) {
    return {[](const Texts& words) -> Result<Json> {
                Json out = Json::array();
                for (const auto& word : words) {
                    auto mount = secret_mount(word);
                    if (!mount) return mount;
                    out.push_back(std::move(*mount));
                }
                return out;
            },
            true};
}

Taken taken(form::Plain /*as it is*/, const std::vector<job::Route>& /*field*/) {
    return {[](const Texts& words) -> Result<Json> {
                Json out = Json::array();
                for (const auto& word : words) {
                    const auto route = job::parse_route(word);
                    if (!route)
                        return fail(Errc::Malformed, "'" + word + "': " + route.error().detail);
                    out.push_back(api::to_json(*route));
                }
                return out;
            },
            true};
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

// A number alone counts seconds, as in `docker run --stop-timeout`.
Taken taken(form::Span /*milliseconds*/, const auto& /*field*/) {
    return one([](const std::string& word) -> Result<Json> {
        const bool is_number = word.find_first_not_of("0123456789") == std::string::npos;
        const auto time = api::parse_duration(is_number ? word + "s" : word);
        if (!time) {
            return fail(Errc::Malformed, "'" + word + "' is not a duration, such as 3s or 1m30s");
        }
        return Json(time->count());
    });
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
    if (auto number = whole_number(word)) return number;
    return fail(Errc::Malformed, "'" + word + "' is neither -1 nor a size, such as 64MiB or 2g");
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
        if (flag.names == "--mount" && field.is_array()) {
            field.insert(field.end(), value->begin(), value->end());
        } else {
            field = *value;
        }
    }
    return {};
}

}  // namespace shoal::cli
