#include "node/host/features/gateway/materials.h"

#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/host/features/gateway/credentials.h"

#include <algorithm>

namespace shoal::host::gateway {
namespace {

// HAProxy needs milliseconds and tens of KiB for each certificate, so a project's hosts share one.
constexpr std::size_t kNamesPerCertificate = 100;
constexpr std::int64_t kReissueEveryMs = std::int64_t{30} * 86'400'000;

std::vector<std::vector<std::string>> internal_name_groups(const Snapshot& snapshot) {
    std::map<std::string_view, std::vector<std::string>> by_project;
    std::vector<std::vector<std::string>> out;
    for (const auto& [host, wanted] : snapshot.certificates) {
        if (wanted.source != job::RouteTls::Internal) continue;
        const auto project = job::project_of(wanted.job);
        auto& names = by_project[project.empty() ? wanted.job : project];
        names.push_back(host);
        if (wanted.with_replicas) names.push_back("*." + host);
        if (names.size() >= kNamesPerCertificate) out.push_back(std::exchange(names, {}));
    }
    for (auto& [project, names] : by_project) {
        if (!names.empty()) out.push_back(std::move(names));
    }
    return out;
}

Credentials read_credentials(const job::RouteAuth& auth, const std::string& secret) {
    auto out = !auth.basic.empty()    ? read_users(secret)
               : !auth.bearer.empty() ? read_tokens(secret)
                                      : read_jwt_keys(secret);
    if (out.error.empty()) return out;
    return {.error = "the secret '" + auth.basic + auth.bearer + auth.jwt_keys + "': " + out.error};
}

// HAProxy's files outlast a restart of the agent, so they are the record of what was last usable.
std::string served_pem(const Directory& directory, const std::string& host) {
    const auto list = directory.read(shoal::gateway::kCertificateList);
    for (const auto line : split(list, '\n')) {
        const auto words = split(line, ' ');
        if (std::ranges::count(words, host) != 0) return directory.read(std::string{words.front()});
    }
    return {};
}

std::string common_lines(const std::string& earlier, const std::string& later) {
    const auto lines = split(later, '\n');
    const std::set<std::string_view> remaining{lines.begin(), lines.end()};
    std::string out;
    for (const auto line : split(earlier, '\n')) {
        if (!line.empty() && remaining.contains(line)) out.append(line).append("\n");
    }
    return out;
}

}  // namespace

Derived MaterialCache::derive(const Snapshot& snapshot) {
    Derived out;
    if (const auto& fallback = issue("", {"unknown.invalid"}, snapshot.now)) {
        out.materials.certificates.push_back({fallback->pem});
    }
    add_internal_certificates(snapshot, out);
    add_stored_certificates(snapshot, out);
    add_credentials(snapshot, out);
    out.materials.acme_thumbprint = thumbprints_.get(snapshot.account_key, [&] {
        const auto key = read_private_key(snapshot.account_key);
        return key ? thumbprint_of(key) : std::string{};
    });
    certificates_.forget_unused();
    credentials_.forget_unused();
    thumbprints_.forget_unused();
    return out;
}

const Result<Certificate>& MaterialCache::issue(const std::string& ca,
                                                const std::vector<std::string>& names,
                                                WallTime now) {
    const auto key = std::to_string(now.ms / kReissueEveryMs) + " " + join(names, ",") + " " + ca;
    return certificates_.get(key, [&] { return issue_certificate(ca, names, now); });
}

// Every node has the CA's key, and so issues these certificates for itself.
void MaterialCache::add_internal_certificates(const Snapshot& snapshot, Derived& out) {
    if (snapshot.ca.empty()) return;
    for (const auto& names : internal_name_groups(snapshot)) {
        auto certificate = issue(snapshot.ca, names, snapshot.now);
        if (certificate)
            out.materials.certificates.push_back({std::exchange(certificate->pem, {}), names});
        for (const auto& name : names) {
            out.certificates.emplace(name, certificate);
        }
    }
}

const Result<Certificate>& MaterialCache::read(const std::string& pem, const std::string& host) {
    return certificates_.get(host + "/" + pem,
                             [&] { return read_certificate(api::plain_text(pem), host); });
}

const Credentials& MaterialCache::read(const job::RouteAuth& auth, const std::string& secret) {
    return credentials_.get(auth.basic + "/" + auth.bearer + "/" + auth.jwt_keys + "/" + secret,
                            [&] { return read_credentials(auth, secret); });
}

void MaterialCache::add_stored_certificates(const Snapshot& snapshot, Derived& out) {
    for (const auto& [host, pem] : snapshot.pems) {
        if (pem && pem->empty()) continue;
        std::vector names{host};
        if (snapshot.certificates.at(host).with_replicas) names.push_back("*." + host);
        auto certificate = pem ? read(*pem, host) : fail(pem.error());
        if (certificate) {
            out.materials.certificates.push_back({std::exchange(certificate->pem, {}), names});
        } else if (const auto& kept = read(served_pem(directory_, host), host); pem && kept) {
            out.materials.certificates.push_back({kept->pem, names});
            out.kept.insert(host);
        }
        out.certificates.insert_or_assign(host, std::move(certificate));
    }
}

void MaterialCache::add_credentials(const Snapshot& snapshot, Derived& out) {
    auto earlier = std::exchange(usable_secrets_, {});
    for (const auto& [key, entry] : snapshot.wanted.table.entries) {
        const auto found = snapshot.auth_secrets.find(entry.id);
        if (found == snapshot.auth_secrets.end()) continue;
        const job::RouteAuth& auth = entry.route.auth;
        const Result<std::string>& secret = found->second;
        Credentials& credentials = out.materials.credentials[entry.id];
        credentials = secret ? read(auth, *secret) : Credentials{.error = secret.error().detail};
        if (!secret) continue;
        auto& usable = usable_secrets_[entry.id] = *secret;
        if (credentials.error.empty()) continue;
        // What was removed from the secret must not stay valid, so only its unchanged lines count.
        usable = common_lines(earlier[entry.id], *secret);
        Credentials kept = read(auth, usable);
        if (!kept.error.empty()) continue;
        kept.error = credentials.error + "; its unchanged entries are still accepted";
        kept.users = *secret;  // The agent checks logins against the stored secret.
        kept.is_partial = true;
        credentials = std::move(kept);
    }
}

}  // namespace shoal::host::gateway
