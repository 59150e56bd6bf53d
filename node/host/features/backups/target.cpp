#include "node/host/features/backups/target.h"

#include "node/agent/secret_content.h"
#include "node/api/fields/request.h"
#include "node/base/ascii.h"

#include <algorithm>
#include <cctype>

namespace shoal::host::backup {
namespace {

bool is_made_of(std::string_view text, std::string_view punctuation) {
    return !text.empty() && std::all_of(text.begin(), text.end(), [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
               punctuation.find(c) != std::string_view::npos;
    });
}

// Other variables could make restic run a program, or ask a metadata service for credentials.
std::string s3_error(const Target& target) {
    const std::vector<std::string> known{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY",
                                         "AWS_SESSION_TOKEN", "AWS_DEFAULT_REGION", "HTTPS_PROXY"};
    std::string_view address = std::string_view{target.url}.substr(3);
    if (const auto scheme = address.find("://"); scheme != std::string_view::npos) {
        address.remove_prefix(scheme + 3);
    }
    if (!is_made_of(address, "._-:/[]") || address.find('/') == std::string_view::npos) {
        return "expected s3:https://HOST/BUCKET[/PATH], without credentials";
    }
    for (const auto& [name, value] : target.environment) {
        if (std::find(known.begin(), known.end(), name) == known.end() || value.empty() ||
            value.find('\0') != std::string::npos) {
            return "--env-file may only give values to " + shoal::join(known, ", ");
        }
    }
    if (target.environment.contains(known[0]) && target.environment.contains(known[1])) return {};
    return "S3 needs --env-file with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
}

std::string target_error(const Target& target) {
    const bool is_s3 = target.url.starts_with("s3:");
    const bool is_sftp = ssh_server_of(target.url).has_value();
    if (!is_s3 && !is_sftp && !job::is_plain_path(target.url)) {
        return "expected /PATH, sftp:USER@HOST:PATH, sftp://USER@HOST:PORT//PATH or "
               "s3:https://HOST/BUCKET";
    }
    if (target.password.size() < 8 ||
        target.password.find_first_of(std::string_view{"\0\r\n", 3}) != std::string::npos) {
        return "the password must be one line of at least 8 characters";
    }
    if (!is_s3 && !target.environment.empty()) return "--env-file is only for S3";
    if (target.ssh_key.empty() == is_sftp || target.known_hosts.empty() == is_sftp) {
        return is_sftp ? "SFTP needs --ssh-key, and --known-hosts with the server's host key"
                       : "--ssh-key and --known-hosts are only for SFTP";
    }
    if (encode_target(target).size() > job::kSecretBytesMax) return "it is larger than 64 KiB";
    return is_s3 ? s3_error(target) : "";
}

}  // namespace

std::optional<SshServer> ssh_server_of(const std::string& url) {
    if (!url.starts_with("sftp:") || !is_made_of(url, "._-@:/")) return std::nullopt;
    const bool is_url = url.starts_with("sftp://");
    const std::size_t begin = is_url ? 7 : 5;
    const auto end = url.find(is_url ? '/' : ':', begin);
    if (end == std::string::npos || end + 1 == url.size()) return std::nullopt;
    const auto server = url.substr(begin, end - begin);
    const auto colon = server.find(':');
    SshServer out{server.substr(0, colon),
                  colon == std::string::npos ? "22" : server.substr(colon + 1)};
    if (!is_made_of(out.login, "._-@") || out.login.starts_with('-') ||
        !parse_number<std::uint16_t>(out.port)) {
        return std::nullopt;
    }
    return out;
}

Result<Target> checked_target(Target target) {
    while (target.url.ends_with('/')) {
        target.url.pop_back();
    }
    const auto wrong = target_error(target);
    if (!wrong.empty()) return fail(Errc::Malformed, "target: " + wrong);
    return target;
}

Result<Target> parse_target(const json& object) {
    api::BackupTarget target;
    const auto read = api::read_body(api::table_of(target), object, {});
    if (!read) return fail(Errc::Malformed, "target: " + read.error().detail);
    return checked_target({std::move(target)});
}

Blob encode_target(const Target& target) {
    const json object{{"url", target.url},
                      {"password", target.password},
                      {"environment", target.environment},
                      {"ssh_key", target.ssh_key},
                      {"known_hosts", target.known_hosts},
                      {"origins", target.origins}};
    return Blob{placement::encode_secret({.project = target.id, .value = to_blob(object.dump())})};
}

Result<Target> find_target(const ClusterView& cluster) {
    const auto secret = agent::find_secret(cluster.store(), kTargetSecret);
    if (!secret) return fail(Errc::NotFound, "there is no backup target; shoal backup init TARGET");
    auto target = parse_target(json::parse(to_text(secret->value.view()), nullptr, false));
    if (target) target->id = secret->project;
    return target;
}

std::string redact(std::string text, const Target& target) {
    auto values = target.environment;
    values["PASSWORD"] = target.password;
    values["TARGET"] = target.url;
    for (const auto& [name, value] : values) {
        for (auto at = text.find(value); at != std::string::npos;
             at = text.find(value, at + name.size())) {
            text.replace(at, value.size(), name);
        }
    }
    return text;
}

}  // namespace shoal::host::backup
