#include "cli/deploy/flag_values.h"

#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/job/docker_socket.h"
#include "node/job/route_rules.h"
#include "node/job/text.h"

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

namespace shoal::cli {
namespace {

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

std::pair<std::string, std::string> secret_mount_field(std::string_view text) {
    const auto equals = text.find('=');
    if (equals == std::string_view::npos) return {"source", std::string{text}};
    const std::string key{text.substr(0, equals)};
    return {key == "src" ? "source" : key, std::string{text.substr(equals + 1)}};
}

}  // namespace

Result<Json> parse_number_flag(const std::string& word) {
    const auto number = parse_number<std::int64_t>(word);
    if (!number) return fail(Errc::Malformed, "'" + word + "' is not a whole number");
    return Json(*number);
}

Result<Json> parse_duration_flag(const std::string& word) {
    const bool is_number = word.find_first_not_of("0123456789") == std::string::npos;
    const auto time = api::parse_duration(is_number ? word + "s" : word);
    if (!time) {
        return fail(Errc::Malformed, "'" + word + "' is not a duration, such as 3s or 1m30s");
    }
    return Json(time->count());
}

Result<Json> parse_volume_flag(const std::string& word) {
    const auto mount = job::parse_mount(with_whole_path(word));
    if (!mount || mount->source.empty()) {
        return fail(Errc::Malformed,
                    "'" + word + "' is not SOURCE:TARGET[:ro], such as data:/data");
    }
    if (job::is_docker_socket_path(
            std::filesystem::path{mount->source}.lexically_normal().string())) {
        return Json{
            {"type", "docker-socket"}, {"target", mount->target}, {"read_only", mount->read_only}};
    }
    const bool is_bind = mount->kind == job::MountKind::Bind;
    Json out{{"type", is_bind ? "bind" : "volume"},
             {"source", mount->source},
             {"target", mount->target},
             {"read_only", mount->read_only}};
    if (!is_bind) out["copy"] = mount->copy;
    return out;
}

Result<Json> parse_hook_flag(const std::string& line) {
    Json out = Json::object();
    out["command"] = Json::array({"/bin/sh", "-c", line});
    return out;
}

Result<Json> parse_config_flag(const std::string& word) {
    const auto colon = word.find(":/");
    if (colon == std::string::npos) {
        return fail(Errc::Malformed,
                    "'" + word + "' is not FILE:TARGET, such as app.conf:/etc/app.conf");
    }
    const auto content = read_file(word.substr(0, colon), job::kFileBytesMax);
    if (!content) return fail(content.error());
    return Json{{"target", word.substr(colon + 1)}, {"content_base64", api::to_base64(*content)}};
}

Result<Json> parse_secret_flag(const std::string& word) {
    Json out = Json::object();
    bool others_read = true;
    for (const auto part : split(word, ',')) {
        const auto [key, value] = secret_mount_field(part);
        const bool is_id = key == "uid" || key == "gid";
        if (out.contains(key) || !(is_id || key == "source" || key == "target" || key == "mode")) {
            return fail(
                Errc::Malformed,
                "'" + word + "' is not NAME or source=NAME,target=PATH,uid=N,gid=N,mode=0400");
        }
        auto item = is_id ? parse_number_flag(value) : Result<Json>{Json(value)};
        if (!item) return item;
        out[key] = std::move(*item);
        if (key == "mode" && !value.empty()) others_read = value.back() >= '4';
    }
    out["target"] = job::secret_target(text_at(out, out.contains("target") ? "target" : "source"));
    if (!others_read && !out.contains("uid") && !out.contains("gid")) out["user_owned"] = true;
    return out;
}

Result<Json> parse_route_flag(const std::string& word) {
    const auto route = job::parse_route(word);
    if (!route) return fail(Errc::Malformed, "'" + word + "': " + route.error().detail);
    return api::to_json(*route);
}

}  // namespace shoal::cli
