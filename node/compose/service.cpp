#include "node/compose/service.h"

#include "node/api/quantities.h"
#include "node/api/replicas.h"
#include "node/base/ascii.h"
#include "node/base/no_words.h"
#include "node/compose/batch.h"
#include "node/compose/companions.h"
#include "node/compose/device_limits.h"
#include "node/compose/fields/environment.h"
#include "node/compose/fields/health.h"
#include "node/compose/fields/on_change.h"
#include "node/compose/fields/ports.h"
#include "node/compose/fields/probes.h"
#include "node/compose/fields/process.h"
#include "node/compose/fields/resources.h"
#include "node/compose/fields/service_names.h"
#include "node/compose/hooks.h"
#include "node/compose/mounts.h"
#include "node/compose/names.h"
#include "node/compose/namespaces.h"
#include "node/compose/placement.h"
#include "node/compose/protection.h"
#include "node/compose/routes.h"
#include "node/compose/templates.h"
#include "node/compose/update_config.h"
#include "node/job/shares.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

using job::OnPartition;
using job::OnVolumeLoss;
using job::Publish;
using job::Reconcile;
using job::RestartPolicy;

constexpr std::uint64_t kGraceMax = 24ULL * 3'600'000;
constexpr std::size_t kServiceNameMax = 63;
constexpr std::uint64_t kGroupIdMax = 2'147'483'647;

template <class T, std::size_t N>
using Words = std::array<std::pair<std::string_view, T>, N>;

// What Compose calls the two kinds of `restart`, and what each word means.
constexpr Words<RestartPolicy, 5> kRestart{{{"no", RestartPolicy::Never},
                                            {"always", RestartPolicy::Always},
                                            {"unless-stopped", RestartPolicy::Always},
                                            {"on-failure", RestartPolicy::OnFailure},
                                            // What `restart: no` is to readers of YAML 1.1.
                                            {"false", RestartPolicy::Never}}};
constexpr Words<RestartPolicy, 6> kRestartCondition{{{"none", RestartPolicy::Never},
                                                     {"on-failure", RestartPolicy::OnFailure},
                                                     {"any", RestartPolicy::Always},
                                                     {"always", RestartPolicy::Always},
                                                     {"unless-stopped", RestartPolicy::Always},
                                                     {"no", RestartPolicy::Never}}};

constexpr Words<Publish, 4> kPublish{{{"default", Publish::Usual},
                                      {"host", Publish::Host},
                                      {"ingress", Publish::Ingress},
                                      {"all", Publish::All}}};

// A word of a fixed set, and what it means.
template <class T, std::size_t N>
void read_word(const Value& value, std::string_view key, const Words<T, N>& words, T& out,
               Problems& problems) {
    if (!is_said(value) || is_empty_text(value)) return;
    std::string allowed;
    for (const auto& [word, meaning] : words) {
        if (value.is_scalar() && value.text == word) {
            out = meaning;
            return;
        }
        if (word == "false") continue;  // It is accepted only as the YAML 1.1 form of `no`.
        allowed += (allowed.empty() ? "" : ", ") + std::string{word};
    }
    problems.unfit(value, key, "one of " + allowed);
}

class ServiceReader {
public:
    ServiceReader(const Member& member, const Surroundings& around, Problems& problems,
                  std::vector<Problem>& remarks)
        : member_(member),
          from_(member.value),
          around_(around),
          problems_(problems),
          remarks_(remarks) {
        out_.name = member.key;
        out_.mark = member.mark;
        out_.job.restart = RestartPolicy::Never;  // the specification's "no"
    }

    Service read() {
        check_name();
        if (from_.kind != Value::Kind::Map) {
            const bool is_key = find_rule({"services", "*", out_.name}) != nullptr;
            problems_.unfit(
                from_, "services." + out_.name,
                is_key ? "a map of keys; if it belongs to the service above, indent it further"
                       : "a map of keys, with an 'image'");
            return std::move(out_);
        }
        read_image();
        container_.entrypoint = read_words(at(from_, "entrypoint"), "entrypoint", problems_);
        container_.command = read_words(at(from_, "command"), "command", problems_);
        if (are_none(container_.entrypoint) && are_none(container_.command)) {
            problems_.add(at(from_, "command").mark,
                          "command: both 'command' and 'entrypoint' are empty, so there is nothing "
                          "to run; set one, or remove one to use the image's default");
        }
        container_.environment =
            read_environment(from_, around_.variables, around_.read, problems_, remarks_);
        container_.labels =
            read_labels(from_, around_.variables, around_.read, problems_, remarks_);
        auto ports = read_ports(at(from_, "ports"), {"services", out_.name, "ports"}, problems_);
        container_.ports = std::move(ports.wishes);
        if (ports.on_host) container_.publish = Publish::Host;
        out_.app_protocols = std::move(ports.protocols);
        std::move(ports.refused.begin(), ports.refused.end(), std::back_inserter(out_.findings));
        read_exposed(at(from_, "expose"), container_.ports, problems_);
        out_.profiles = read_texts(at(from_, "profiles"), "profiles", problems_);
        read_mode();
        read_replicas();
        read_resources(from_, container_, problems_);
        read_placement(at(at(from_, "deploy"), "placement"), around_, out_, problems_, remarks_);
        read_platform(at(from_, "platform"), around_, out_);
        read_service_labels();
        read_restart();
        read_batch(from_, around_, out_, problems_, remarks_);
        read_stop_time(from_, "stop_grace_period", container_.stop_grace_ms);
        container_.health = read_health(at(from_, "healthcheck"), problems_);
        out_.after = read_dependencies(at(from_, "depends_on"), at(from_, "links"), problems_);
        read_ours();
        if (is_said(at(from_, "init"))) {
            container_.init = read_truth(at(from_, "init"), "init", problems_).value_or(false);
        }
        container_.process =
            read_process(member_, container_.need.memory_bytes, out_.privileges, problems_);
        out_.job.zero_oom_score =
            is_said(at(from_, "oom_score_adj")) && container_.process.oom_score_adj == 0;
        read_device_limits(from_, around_.ignored, out_, problems_);
        read_namespaces(from_, around_.ignored, out_, problems_);
        if (container_.process.host_network) listen_on_the_host();
        read_what_is_mounted();
        out_.job.naming = read_names(member_, around_.project, problems_);
        read_replica_settings(at(from_, "x-shoal"));
        read_companion(from_, around_, out_, problems_);
        read_endpoint_mode();
        read_update_config(at(from_, "deploy"), around_.ignored, out_, problems_, remarks_);
        read_canary(at(at(from_, "x-shoal"), "canary"), out_, problems_);
        read_hooks(from_, around_, out_, problems_);
        apply_templates(out_, around_.project, remarks_);
        read_protection(around_.root, from_, out_, problems_, remarks_);
        return std::move(out_);
    }

private:
    // A port inside is the same port of the node then.
    void listen_on_the_host() {
        for (auto& port : container_.ports) {
            if (port.reach == job::PortReach::Published) port.host_port = port.container_port;
            port.host_port_last = 0;
        }
        std::erase_if(container_.ports, [](const job::PortWish& port) {
            return port.reach != job::PortReach::Published;
        });
    }

    void check_name() {
        const auto& name = out_.name;
        const bool fits = !name.empty() && name.size() <= kServiceNameMax &&
                          std::all_of(name.begin(), name.end(), [](char c) {
                              return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                                     (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
                          });
        if (!fits) {
            problems_.add(out_.mark,
                          "service " + shown(name) +
                              ": the name must be 1 to 63 letters, digits, '.', '_' and '-'");
        }
    }

    void read_endpoint_mode() {
        const auto& mode = at(at(from_, "deploy"), "endpoint_mode");
        if (!is_said(mode)) return;
        const Path path{"services", out_.name, "deploy", "endpoint_mode"};
        if (auto left_out = left_out_on_request(path, mode.mark, around_.ignored)) {
            out_.findings.push_back(std::move(*left_out));
        } else if (mode.text == "dnsrr") {
            out_.job.naming.round_robin = true;
        } else if (mode.text != "vip" && !is_empty_text(mode)) {
            out_.findings.push_back({path, mode.mark, Treatment::Warned, "expected vip or dnsrr"});
        }
    }

    void read_service_labels() {
        const auto& labels = at(at(from_, "deploy"), "labels");
        if (!is_said(labels)) return;
        const Path path{"services", out_.name, "deploy", "labels"};
        if (auto left_out = left_out_on_request(path, labels.mark, around_.ignored)) {
            out_.findings.push_back(std::move(*left_out));
        } else {
            out_.deploy_labels = read_deploy_labels(labels, remarks_);
        }
    }

    void read_image() {
        const auto& image = at(from_, "image");
        const auto& build = at(from_, "build");
        if (is_said(build) && !is_empty_text(build)) {
            out_.build = read_build(build, around_.root, around_.variables, problems_);
        }
        // What else the specification knows is about how old an image may be.
        const auto& policy = at(from_, "pull_policy").text;
        if (policy == "always" || policy == "never" || policy == "build") out_.pull_policy = policy;
        if (is_said(image)) {
            container_.image = read_text(image, "image", problems_).value_or("");
            if (container_.image.empty() || container_.image.size() > 512) {
                problems_.unfit(image, "image", "1 to 512 characters");
            }
        } else if (out_.build) {
            container_.image = image_of_build(around_.project, out_.name);
            if (out_.pull_policy != "build") out_.pull_policy = "never";
        } else if (at(from_, "provider").members.empty()) {
            problems_.add(out_.mark, "service " + shown(out_.name) +
                                         " has no 'image'; expected an image name");
        } else if (left_out_on_request({"services", out_.name, "provider"}, {}, around_.ignored)) {
            problems_.add(out_.mark, "service " + shown(out_.name) +
                                         " has nothing to run without its 'provider', because "
                                         "shoal runs only containers; add an 'image'");
        } else {
            container_.image = "provider";  // The table of keys refuses the service.
        }
    }

    void read_mode() {
        const auto& mode = at(at(from_, "deploy"), "mode");
        out_.job.global = mode.is_scalar() && mode.text == "global";
    }

    void read_replicas() {
        const auto& scale = at(from_, "scale");
        const auto& replicas = at(at(from_, "deploy"), "replicas");
        for (const auto* said : {&scale, &replicas}) {
            if (!is_said(*said)) continue;
            const auto* key = said == &scale ? "scale" : "deploy.replicas";
            const auto number = read_number(*said, key, api::kReplicasMax, problems_);
            if (number) out_.job.replicas = static_cast<std::uint32_t>(*number);
            out_.says_replicas = true;
            if (out_.job.global) {
                problems_.add(said->mark, std::string{key} +
                                              ": a global service has one replica on each node; "
                                              "remove this key or 'deploy.mode'");
            }
        }
        if (is_said(scale) && is_said(replicas) && scale.text != replicas.text) {
            problems_.add(scale.mark,
                          "scale: conflicts with 'deploy.replicas'; remove one of them");
        }
    }

    void read_restart() {
        const auto& condition = at(at(at(from_, "deploy"), "restart_policy"), "condition");
        if (is_said(at(at(from_, "deploy"), "restart_policy"))) {
            out_.job.restart =
                RestartPolicy::Always;  // the default of a policy without a condition
            read_word(condition, "restart_policy.condition", kRestartCondition, out_.job.restart,
                      problems_);
            return;
        }
        const auto& restart = at(from_, "restart");
        if (const std::string_view counted = "on-failure:";
            restart.text.starts_with(counted) &&
            parse_number<std::uint32_t>(restart.text.substr(counted.size()))) {
            out_.job.restart = RestartPolicy::OnFailure;
            remarks_.push_back(
                {restart.mark, "services." + out_.name +
                                   ": the maximum retry count is ignored, because the node decides "
                                   "when to stop retrying; restart is on-failure"});
            return;
        }
        read_word(restart, "restart", kRestart, out_.job.restart, problems_);
    }

    void read_stop_time(const Value& section, const char* key, std::uint32_t& out) {
        const auto& value = at(section, key);
        if (!is_said(value)) return;
        const auto ms = value.is_scalar() ? parse_span(value.text) : std::nullopt;
        if (!ms || *ms > kGraceMax) {
            problems_.unfit(value, key, "a duration of up to 24h, such as 1m30s");
            return;
        }
        out = static_cast<std::uint32_t>(*ms);
    }

    void read_ours() {
        const auto& ours = at(from_, "x-shoal");
        if (is_said(ours) && ours.kind != Value::Kind::Map) {
            problems_.unfit(ours, "x-shoal",
                            "a map of on_partition, reconcile, publish and on_volume_node_loss");
        }
        read_word(at(ours, "on_partition"), "on_partition",
                  Words<OnPartition, 3>{{{"replace", OnPartition::Replace},
                                         {"keep", OnPartition::Keep},
                                         {"run", OnPartition::Run}}},
                  out_.job.on_partition, problems_);
        read_word(
            at(ours, "reconcile"), "reconcile",
            Words<Reconcile, 2>{{{"oldest", Reconcile::Oldest}, {"newest", Reconcile::Newest}}},
            out_.job.reconcile, problems_);
        read_word(at(ours, "publish"), "publish", kPublish, container_.publish, problems_);
        read_stop_time(ours, "linger", out_.job.linger_ms);
        out_.job.on_change = read_on_change(at(ours, "on_change"), problems_);
        read_routes(at(ours, "routes"), around_, out_, problems_);
    }

    void read_replica_settings(const Value& extension) {
        container_.probes = read_probes(at(extension, "probes"), problems_);
        read_service_names(extension, out_.job.naming, problems_);
        if (const auto& value = at(extension, "ordered_start"); is_said(value)) {
            out_.job.ordered_start = read_truth(value, "ordered_start", problems_).value_or(false);
        }
        if (const auto& value = at(extension, "fs_group"); is_said(value)) {
            container_.process.fs_group = static_cast<std::uint32_t>(
                read_number(value, "fs_group", kGroupIdMax, problems_).value_or(0));
        }
    }

    void read_what_is_mounted() {
        read_word(at(at(from_, "x-shoal"), "on_volume_node_loss"), "on_volume_node_loss",
                  Words<OnVolumeLoss, 3>{{{"wait", OnVolumeLoss::Wait},
                                          {"recreate", OnVolumeLoss::Recreate},
                                          {"standby", OnVolumeLoss::Standby}}},
                  out_.job.on_volume_loss, problems_);
        const auto home = around_.variables.find("HOME");
        auto mounts =
            read_mounts(from_,
                        {.project = around_.project,
                         .service = out_.name,
                         .root = around_.root,
                         .read = around_.read,
                         .status = around_.status,
                         .list = around_.list,
                         .directory = around_.directory,
                         .home = home == around_.variables.end() ? std::string{} : home->second,
                         .written = around_.written,
                         .ignored = around_.ignored},
                        problems_);
        std::move(mounts.remarks.begin(), mounts.remarks.end(), std::back_inserter(remarks_));
        container_.mounts = std::move(mounts.mounts);
        out_.separate_volumes = std::move(mounts.separate);
        if (job::has_writable_share(container_.mounts) &&
            !is_said(at(at(from_, "x-shoal"), "on_partition"))) {
            out_.job.on_partition = OnPartition::Keep;
        }
        out_.travelling = std::move(mounts.travelling);
        std::move(mounts.refused.begin(), mounts.refused.end(), std::back_inserter(out_.findings));
        auto own = read_files(from_, around_, problems_);
        container_.files = std::move(own.files);
        container_.secrets = std::move(own.external);
        std::move(mounts.files.begin(), mounts.files.end(), std::back_inserter(container_.files));
    }

    const Member& member_;
    const Value& from_;
    const Surroundings& around_;
    Problems& problems_;
    std::vector<Problem>& remarks_;
    Service out_{};
    job::Template& container_ = out_.job.container;
};

}  // namespace

Service read_service(const Member& member, const Surroundings& around, Problems& problems,
                     std::vector<Problem>& remarks) {
    return ServiceReader{member, around, problems, remarks}.read();
}

}  // namespace shoal::compose
