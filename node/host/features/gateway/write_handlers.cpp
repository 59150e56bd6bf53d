#include "node/gateway/admission.h"
#include "node/host/core/node_names.h"
#include "node/host/features/gateway/handlers.h"
#include "node/host/features/gateway/snapshot.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/providers/provider.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/cidr.h"
#include "node/job/route_rules.h"
#include "node/platform/sys/lowered_limit.h"

namespace shoal::host::gateway {
namespace {

// Writes or deletes the entry.
void write_for_call(const Call& call, const std::string& key, std::optional<Blob> body,
                    const std::string& subject, WriteCallback done) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const ClusterView& cluster = call.member().cluster();
    const auto* known = cluster.store().find(key);
    if (!body && (known == nullptr || known->tombstone) &&
        !was_written(cluster, key, options->submission)) {
        return call.respond(key.starts_with(kBlockPrefix)
                                ? not_found(subject + " is not blocked", "shoal block ls")
                                : not_found(subject + " is not in maintenance", "shoal route ls"));
    }
    call.member().write({.key = key,
                         .body = std::move(body),
                         .submission = options->submission,
                         .wall = call.clock().wall(),
                         .acks = options->acks},
                        completing(cluster, options->submission, subject, std::move(done)));
}

// Maintenance affects all routes of the host, so the caller must be allowed to manage all their
// jobs.
OperationResult<void> check_host_owner(const Call& call, const std::string& host, bool must_exist) {
    const ClusterView& cluster = call.member().cluster();
    const auto settings = read_settings(cluster);
    const auto& grant = call.caller.grant;
    bool exists = false;
    for (const auto& [key, entry] :
         shoal::gateway::make_table({cluster.view(), settings}).entries) {
        if (entry.route.host != host) continue;
        exists = true;
        if (entry.job.empty() && must_exist) {
            return reject(Errc::Conflict, "the host of shoal's API cannot be put into maintenance");
        }
        if (const auto good = access::check_job_name(grant, cluster.view(), entry.job); !good)
            return reject(good.error());
    }
    if (exists || (!must_exist && grant.is_admin())) return {};
    return reject(Errc::NotFound, "no route has the host '" + host.substr(0, 255) + "'",
                  "shoal route ls");
}

http::Response bad_range(const std::string& text) {
    return error(Errc::Malformed, "'" + text.substr(0, 64) +
                                      "' is not an address or a range, such as 203.0.113.0/24");
}

// These are no errors, because other nodes may have the providers.
std::vector<std::string> provider_warnings(const Member& member, const Settings& settings) {
    std::set<std::string> out;
    const auto node = "on " + display_name(member.cluster(), member.cluster().self()) + ", ";
    for (const auto& zone : settings.acme_dns) {
        const auto program = providers::find_program({zone.provider, member.birth().provider_dir});
        if (!program) out.insert(node + program.error().detail);
    }
    return {out.begin(), out.end()};
}

// Writes both entries of the settings, one after the other.
void write_with_dns_zones(const CallOf<api::kChangeGateway>& call, const Settings& settings) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto write = [&member = call.member(), acks = options->acks](
                           const char* key, Blob body, const SubmissionId& id, WriteCallback done) {
        member.write({.key = key,
                      .body = std::move(body),
                      .submission = id,
                      .wall = member.clock().wall(),
                      .acks = acks},
                     completing(member.cluster(), id, "settings", std::move(done)));
    };
    const auto zones = to_blob(shoal::gateway::setting_texts(settings).at("acme-dns"));
    const auto respond =
        call.reply.after_write({.warnings = provider_warnings(call.member(), settings)});
    write(kSettingsKey, encode_settings(settings), options->submission,
          [write, zones, id = options->submission,
           respond](const OperationResult<WriteReceipt>& written) {
              if (!written) return respond(written);
              write(kDnsZonesKey, zones, id, respond);
          });
}

}  // namespace

void set_maintenance(const CallOf<api::kSetMaintenance>& call) {
    const auto host = job::normalized_host(call.name);
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto page = body->page.value_or("");
    if (page.size() > job::kFixedBodyMax)
        return call.respond(error(Errc::Malformed, "page: expected at most 12000 bytes"));
    if (const auto good = check_host_owner(call, host, true); !good)
        return call.respond(error(good.error()));
    write_for_call(call, kMaintenancePrefix + host, to_blob(page), host,
                   call.reply.after_write({.host = host}));
}

void end_maintenance(const CallOf<api::kEndMaintenance>& call) {
    const auto host = job::normalized_host(call.name);
    if (const auto good = check_host_owner(call, host, false); !good)
        return call.respond(error(good.error()));
    write_for_call(call, kMaintenancePrefix + host, std::nullopt, host,
                   call.reply.after_write({.host = host}));
}

void put_block(const CallOf<api::kPutBlock>& call) {
    const auto range = job::parse_cidr(call.name);
    if (!range) return call.respond(bad_range(call.name));
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    if (body->for_ms == 0)
        return call.respond(error(Errc::Malformed, "for_ms: expected more than 0"));
    const auto now = call.clock().wall();
    std::size_t others = 0;
    for (const auto& [other, end] : read_blocks(call.member().cluster())) {
        if (other == *range) continue;
        if (is_in_force(end, now)) {
            ++others;
        } else {
            write_entry(call.member(), kBlockPrefix + other, std::nullopt);
        }
    }
    if (others >= lowered_in_tests(kBlocksMax)) {
        return call.respond(
            error(Errc::Conflict, "a cluster has at most 5000 blocks", "block larger ranges"));
    }
    write_for_call(call, kBlockPrefix + *range,
                   to_blob(std::to_string(body->for_ms ? now.ms + *body->for_ms : 0)), *range,
                   call.reply.after_write({.range = *range}));
}

void delete_block(const CallOf<api::kRemoveBlock>& call) {
    const auto range = job::parse_cidr(call.name);
    if (!range) return call.respond(bad_range(call.name));
    write_for_call(call, kBlockPrefix + *range, std::nullopt, *range,
                   call.reply.after_write({.range = *range}));
}

void renew_certificate(const CallOf<api::kRenewCertificate>& call) {
    const auto host = job::normalized_host(call.name);
    const auto certificates = take_snapshot(call.member()).certificates;
    const auto wanted = certificates.find(host);
    if (wanted == certificates.end()) {
        return call.respond(not_found(
            "no route with TLS has the host '" + host.substr(0, 255) + "'", "shoal cert ls"));
    }
    if (wanted->second.source != job::RouteTls::Auto) {
        return call.respond(
            error(Errc::Conflict, "the certificate of " + host + " does not come from ACME",
                  wanted->second.source == job::RouteTls::Custom
                      ? "replace the secrets of its route"
                      : "each node renews its certificates from the cluster's CA by itself"));
    }
    const auto& known = call.member().cluster().view().certificates;
    auto status = known.contains(host) ? known.at(host) : placement::CertificateStatus{};
    status = {
        .not_before = status.not_before, .not_after = status.not_after, .renewal_requested = true};
    write_for_call(call, std::string{placement::kCertificatePrefix} + host,
                   Blob{placement::encode_certificate_status(status)}, host,
                   call.reply.after_write({.host = host}));
}

void put_settings(const CallOf<api::kChangeGateway>& call) {
    const ClusterView& cluster = call.member().cluster();
    auto settings = read_settings(cluster);
    const auto changes = call.body.value("settings", nlohmann::json{});
    if (call.body.size() != 1 || !changes.is_object()) {
        return call.respond(error(Errc::Malformed, R"(expected {"settings": {NAME: VALUE}})"));
    }
    for (const auto& [name, value] : changes.items()) {
        const auto done = value.is_string()
                              ? apply_setting(settings, name, value.get<std::string>())
                              : fail(Errc::Malformed, name.substr(0, 64) + ": expected a string");
        if (!done) return call.respond(error(done.error()));
    }
    auto admitted = shoal::gateway::admit_settings({cluster.view(), settings});
    if (admitted) {
        admitted =
            shoal::gateway::admit_dns_zones({cluster.view(), settings}, read_settings(cluster));
    }
    if (!admitted) return call.respond(error(admitted.error()));
    if (const auto binding = read_account_binding(cluster, settings);
        !binding && changes.contains("acme-eab")) {
        return call.respond(error(Errc::Malformed, binding.error().detail));
    }
    if (changes.contains("acme-dns")) return write_with_dns_zones(call, settings);
    write_for_call(call, kSettingsKey, encode_settings(settings), "settings",
                   call.reply.after_write({}));
}

}  // namespace shoal::host::gateway
