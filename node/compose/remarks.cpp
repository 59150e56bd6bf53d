#include "node/compose/remarks.h"

#include "node/compose/fields/docker_socket.h"
#include "node/compose/fields/mount_sources.h"
#include "node/compose/files.h"
#include "node/compose/templates.h"

#include <algorithm>
#include <string>
#include <string_view>

namespace shoal::compose {
namespace {

// Whether a command line has an operator or a substitution of the shell outside quotes.
bool has_shell_syntax(std::string_view line) {
    char quote = 0;
    for (std::size_t i = 0; i < line.size(); ++i) {
        const char c = line[i];
        if (c == '\\' && quote != '\'') {
            ++i;
        } else if (quote != 0) {
            if (c == quote) quote = 0;
        } else if (c == '"' || c == '\'') {
            quote = c;
        } else if (std::string_view{";&|<>`("}.find(c) != std::string_view::npos) {
            return true;
        }
    }
    return false;
}

struct ServiceRemarks {
    const Service& service;
    const Value& keys;
    std::vector<Problem>& out;

    void add(Mark mark, const std::string& text) const {
        out.push_back({mark, "services." + service.name + "." + text});
    }

    void on_command(const std::string& key) const {
        const auto& value = at(keys, key);
        const auto is_operator = [](const Value& word) {
            return word.text == "&&" || word.text == "||" || word.text == "|";
        };
        if (has_shell_syntax(value.text) ||
            std::any_of(value.items.begin(), value.items.end(), is_operator)) {
            add(value.mark, key +
                                ": no shell runs this, so its operators are passed as arguments; "
                                "write sh -c '...'");
        }
    }

    void on_templates() const {
        const auto& environment = at(keys, "environment");
        for (const auto& [name, value] : service.job.container.environment) {
            if (!has_unsupported_template(value)) continue;
            add(is_said(environment) ? environment.mark : service.mark,
                "environment: the template in " + shown(name) +
                    " does more than name a field such as {{.Task.Slot}}, so it stays as written");
        }
        for (const auto& mount : service.job.container.mounts) {
            if (!has_template(mount.source)) continue;
            add(at(keys, "volumes").mark, "volumes: the template in " + shown(mount.source) +
                                              " is not filled in; all replicas share that path");
        }
    }

    // Only a number that makes sense both as octal and as decimal needs a remark.
    void on_mode(const std::string& key, const Value& mode) const {
        if (mode.kind != Value::Kind::Integer || mode.text.starts_with('0') ||
            mode.text.find_first_of("89") != std::string::npos) {
            return;
        }
        add(mode.mark, key + ": mode " + mode.text +
                           (is_decimal_mode(mode)
                                ? " is decimal, as in Docker Compose; for octal write 0"
                                : " is read as octal, which Docker Compose does not do; write 0") +
                           mode.text);
    }

    void on_mounts() const {
        for (const auto* key : {"configs", "secrets"}) {
            for (const auto& item : at(keys, key).items) {
                on_mode(key, at(item, "mode"));
            }
        }
        for (const auto& item : at(keys, "volumes").items) {
            on_mode("volumes", at(at(item, "tmpfs"), "mode"));
            const auto options = item.text.find(':', item.text.find(':') + 1);
            if (item.text.find("shared", options) != std::string::npos ||
                item.text.find("slave", options) != std::string::npos) {
                add(item.mark,
                    "volumes: propagation is ignored; what the host or the container mounts there "
                    "later is not visible to the other");
            }
        }
    }

    void on_docker_socket() const {
        const auto remark = docker_socket_remark(service.job.container);
        if (remark.empty()) return;
        if (const auto& flag = at(keys, "use_api_socket"); flag.is_truth(true)) {
            add(flag.mark, "use_api_socket: " + remark + "; it gets no registry credentials");
        } else {
            add(at(keys, "volumes").mark, "volumes: " + remark);
        }
    }

    void on_docker_directory() const {
        for (const auto& mount : service.job.container.mounts) {
            const auto source = plain_path(mount.source);
            if (!source.starts_with("/var/lib/docker") ||
                !overlap(source, "/var/lib/docker/containers")) {
                continue;
            }
            add(at(keys, "volumes").mark,
                "volumes: " + shown(source) +
                    " has neither the containers of shoal nor their logs; to read them, mount "
                    "/var/run/docker.sock and use the Docker API");
        }
    }

    void on_pull_policy() const {
        const auto& policy = at(keys, "pull_policy");
        const auto& word = policy.text;
        if (word == "daily" || word == "weekly" || word == "refresh" ||
            word.starts_with("every_")) {
            add(policy.mark,
                "pull_policy: images are not refreshed by age; 'up --pull' checks the registries "
                "again");
        }
    }
};

// One remark for the whole project, at the first service with a label that has this prefix.
void remark_on_labels(Project& project, std::string_view prefix, const std::string& text) {
    const auto has_prefix = [&](const auto& labels) {
        return std::any_of(labels.begin(), labels.end(),
                           [&](const auto& label) { return label.first.starts_with(prefix); });
    };
    for (const auto& service : project.services) {
        if (!has_prefix(service.job.container.labels) && !has_prefix(service.deploy_labels))
            continue;
        project.remarks.push_back({service.mark, text});
        return;
    }
}

}  // namespace

void add_remarks(Project& project) {
    for (const auto& service : project.services) {
        const ServiceRemarks remarks{service, at(at(project.root, "services"), service.name),
                                     project.remarks};
        remarks.on_command("entrypoint");
        remarks.on_command("command");
        remarks.on_templates();
        remarks.on_mounts();
        remarks.on_docker_socket();
        remarks.on_docker_directory();
        remarks.on_pull_policy();
    }
    const auto has_routes = [](const Service& service) { return !service.job.routes.empty(); };
    if (std::ranges::none_of(project.services, has_routes)) {
        const std::string advice =
            "labels: to turn these into routes, add 'x-shoal: {routes: labels}' to the file";
        remark_on_labels(project, "caddy", advice);
        remark_on_labels(project, "traefik.",
                         advice + "; a Traefik that mounts /var/run/docker.sock reads them itself");
    }
    remark_on_labels(
        project, "com.centurylinklabs.watchtower",
        "labels: the Docker socket only reads, so Watchtower updates nothing; 'shoal up "
        "--pull' updates the images");
}

}  // namespace shoal::compose
