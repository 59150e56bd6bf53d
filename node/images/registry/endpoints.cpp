#include "node/images/registry/endpoints.h"

#include "node/api/default_registry.h"
#include "node/images/registry/hosts_file.h"
#include "node/images/registry/server_url.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>
#include <utility>

namespace shoal::host::registry {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kHostsFile = "hosts.toml";

Result<std::string> read_file(const fs::path& path) {
    constexpr std::uintmax_t kMost = 4U << 20U;
    std::error_code error;
    const auto size = fs::file_size(path, error);
    if (error) return fail(Errc::Io, path.string() + ": " + error.message());
    if (size > kMost) return fail(Errc::TooLarge, path.string() + ": larger than 4 MiB");
    std::ifstream file{path, std::ios::binary};
    std::string out{std::istreambuf_iterator<char>{file}, {}};
    if (!file) return fail(Errc::Io, path.string() + ": cannot be read");
    return out;
}

// Empty: there is none.
Result<fs::path> folder_of(const std::string& host, const fs::path& folders) {
    std::vector<std::string> names{host, "_default"};
    if (const auto port = port_of(host); !port.empty()) {
        const auto name = host.substr(0, host.size() - port.size() - 1);
        names.insert(names.begin(), name + "_" + std::string{port} + "_");
    }
    for (const auto& name : names) {
        std::error_code error;
        const auto status = fs::status(folders / name, error);
        if (status.type() == fs::file_type::not_found) continue;
        if (error) return fail(Errc::Io, (folders / name).string() + ": " + error.message());
        return folders / name;
    }
    return fs::path{};
}

// Docker's way: *.crt are authorities, *.cert with *.key is who we are.
Result<Endpoint> from_certificates(const fs::path& folder) {
    Endpoint out;
    out.registry = true;
    std::error_code error;
    std::vector<fs::path> files;
    for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
        files.push_back(at->path());
    }
    if (error) return fail(Errc::Io, folder.string() + ": " + error.message());
    std::sort(files.begin(), files.end());
    auto& identity = out.identity;
    for (const auto& file : files) {
        if (file.extension() == ".crt") identity.authorities.push_back(file.string());
        if (file.extension() != ".cert" || !identity.certificate.empty()) continue;
        identity.certificate = file.string();
        identity.key = fs::path{file}.replace_extension(".key").string();
        if (!fs::exists(identity.key, error)) {
            return fail(Errc::NotFound,
                        identity.certificate + ": its key is missing, " + identity.key);
        }
    }
    return out;
}

Result<std::vector<Endpoint>> read_folder(const fs::path& folder) {
    const auto file = folder / kHostsFile;
    std::error_code error;
    if (fs::exists(file, error)) {
        const auto text = read_file(file);
        if (!text) return fail(text.error());
        if (!text->empty()) return parse_hosts(*text, file.string());
    } else if (error) {
        return fail(Errc::Io, file.string() + ": " + error.message());
    }
    auto plain = from_certificates(folder);
    if (!plain) return fail(plain.error());
    return std::vector{std::move(*plain)};
}

Result<void> read_authorities(Identity& identity) {
    for (const auto& file : identity.authorities) {
        const auto text = read_file(file);
        if (!text) return fail(text.error());
        if (text->find("-----BEGIN CERTIFICATE-----") == std::string::npos) {
            return fail(Errc::Malformed, file + ": contains no certificate in PEM format");
        }
        identity.authorities_text += *text + "\n";
    }
    return {};
}

// Nothing says how the registry speaks, so its port does.
void speak_as_usual(Endpoint& server, const std::string& host) {
    server.host = host == api::kDefaultRegistry ? std::string{api::kDefaultRegistryServer} : host;
    if (!is_loopback(host)) return;
    if (port_of(host) == "80") {
        server.scheme = "http";
    } else {
        server.identity.anybody = true;
    }
}

// Is it to be found out whether it speaks TLS? Not if its port says so.
bool is_ambiguous(const Endpoint& endpoint) {
    const auto port = port_of(endpoint.host);
    const auto& identity = endpoint.identity;
    const bool has_identity =
        identity.anybody || !identity.authorities.empty() || !identity.certificate.empty();
    return port != "443" && port != "80" &&
           (endpoint.ambiguous || (endpoint.scheme == "http" && has_identity));
}

// The mirrors, and the registry last.
Result<std::vector<Endpoint>> read_all(const std::string& host, const fs::path& folder,
                                       bool insecure) {
    Endpoint itself;
    itself.registry = true;
    std::vector<Endpoint> out{itself};
    if (!folder.empty()) {
        auto read = read_folder(folder);
        if (!read) return read;
        out = std::move(*read);
    }
    auto& server = out.back();
    if (server.host.empty()) {
        speak_as_usual(server, host);
        server.ambiguous = server.identity.anybody && !port_of(host).empty();
    }
    if (insecure) {
        server.identity.anybody = server.ambiguous = true;
        if (port_of(server.host) == "80") server.scheme = "http";
    }
    return out;
}

Result<void> add_docker_certificates(Endpoint& server, const fs::path& folders) {
    auto& identity = server.identity;
    const bool is_default = server.host == api::kDefaultRegistryServer;
    const auto folder = folders / (is_default ? std::string{api::kDefaultRegistry} : server.host);
    std::error_code ignored;
    if (!identity.authorities.empty() || !identity.certificate.empty() ||
        !fs::is_directory(folder, ignored)) {
        return {};
    }
    auto found = from_certificates(folder);
    if (!found) return fail(found.error());
    found->identity.anybody = identity.anybody;
    identity = std::move(found->identity);
    return {};
}

// The path at which a missing certificate would be found, for the error message.
std::string place_for_authority(const std::string& host, const fs::path& folders,
                                const fs::path& folder) {
    std::error_code ignored;
    const auto file = folder / kHostsFile;
    if (!folder.empty() && fs::exists(file, ignored)) return file.string() + ", as its 'ca'";
    return (folders / host / "ca.crt").string();
}

}  // namespace

Result<std::vector<Endpoint>> endpoints_of(const std::string& host, const std::string& folders,
                                           bool insecure, const std::string& docker_folders) {
    const auto folder = folder_of(host, folders);
    if (!folder) return fail(folder.error());
    auto read = read_all(host, *folder, insecure);
    if (!read) return read;
    if (auto added = add_docker_certificates(read->back(), docker_folders); !added) {
        return fail(added.error());
    }
    const auto place = place_for_authority(host, folders, *folder);
    const auto itself = read->back().host;
    std::vector<Endpoint> out;
    for (auto& endpoint : *read) {
        if (auto done = read_authorities(endpoint.identity); !done) return fail(done.error());
        endpoint.identity.place = place;
        endpoint.registry |= endpoint.host == itself;
        if (is_ambiguous(endpoint)) {
            endpoint.scheme = "https";
            out.push_back(endpoint);
            endpoint.scheme = "http";
        }
        out.push_back(endpoint);
    }
    return out;
}

}  // namespace shoal::host::registry
