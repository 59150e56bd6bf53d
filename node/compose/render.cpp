#include "node/compose/render.h"

#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/base/no_words.h"
#include "node/compose/pods.h"
#include "node/job/docker_name.h"
#include "node/job/port_range.h"
#include "node/job/text.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace shoal::compose {
namespace {

// Read again, a dollar is a variable's.
Json text(const std::string& value) {
    return escaped_dollars(value);
}

Json escaped(const Json& json) {
    if (json.is_string()) return text(json.get_ref<const std::string&>());
    if (!json.is_structured()) return json;
    auto out = json.is_array() ? Json::array() : Json::object();
    for (const auto& item : json.items()) {
        if (json.is_array()) {
            out.push_back(escaped(item.value()));
        } else {
            out[item.key()] = escaped(item.value());
        }
    }
    return out;
}

// The words as a list. The mark for "none at all" (node/base/no_words.h) becomes an empty list.
Json words(const std::vector<std::string>& values) {
    auto out = Json::array();
    if (are_none(values)) return out;
    for (const auto& value : values) {
        out.push_back(text(value));
    }
    return out;
}

Json settings(const std::map<std::string, std::string>& values) {
    auto out = Json::object();
    for (const auto& [name, value] : values) {
        out[name] = text(value);
    }
    return out;
}

Json long_port(const job::PortWish& port) {
    Json out = {{"target", port.container_port}};
    if (is_range(port)) out["target"] = numbers_of(span_at(port.container_port, port));
    if (port.host_port != 0) out["published"] = numbers_of(span_at(port.host_port, port));
    if (port.host_port_last != 0) {
        out["published"] = job::numbers_of({port.protocol, port.host_port, port.host_port_last});
    }
    if (!port.host_ip.empty()) out["host_ip"] = port.host_ip;
    out["protocol"] = port.protocol == job::Protocol::Udp ? "udp" : "tcp";
    return out;
}

// Lists the ports of a range one by one, as Compose does, unless the service has too many.
Json ports(const Service& service) {
    auto all = service.job.container.ports;
    const bool one_by_one = job::expand_port_ranges(all);
    auto out = Json::array();
    for (const auto& wish : service.job.container.ports) {
        if (wish.reach != job::PortReach::Published) continue;
        std::vector<job::PortWish> parts{wish};
        if (one_by_one) job::expand_port_ranges(parts);
        const auto spoken = service.app_protocols.find(job::to_string(wish));
        for (const auto& port : parts) {
            Json one = long_port(port);
            if (service.job.container.publish == job::Publish::Host) one["mode"] = "host";
            if (spoken != service.app_protocols.end()) one["app_protocol"] = text(spoken->second);
            out.push_back(std::move(one));
        }
    }
    return out;
}

// `depends_on` with the services that run. Others that are not required would not be found when the
// result is read again.
Json order(const Service& service, const Value& value) {
    auto out = Json::object();
    for (const auto& dependency : service.after) {
        Json one = {{"condition", dependency.condition}};
        if (!dependency.required) one["required"] = false;
        const auto* said = value.find(dependency.service);
        const auto* restart = said == nullptr ? nullptr : said->find("restart");
        if (restart != nullptr) one["restart"] = escaped(to_json(*restart));
        out[dependency.service] = std::move(one);
    }
    return out;
}

std::vector<job::After> after(const Project& project, const Service& service) {
    std::vector<job::After> out;
    for (const auto& dependency : service.after) {
        out.push_back({.job = job_name(project.name, dependency.service),
                       .condition = condition_of(dependency.condition).value(),
                       .required = dependency.required});
    }
    return out;
}

void tell_content(const job::File& file, Json& out) {
    const auto content = to_text(file.content.view());
    out["size"] = content.size();
    out["digest"] = api::digest_of(content);
    out["content_base64"] = api::to_base64(content);
}

// `build`, in which an argument that is only named has the value of its variable.
Json resolved_build(const Build& build, const Value& value) {
    auto out = escaped(to_json(value));
    if (!is_said(at(value, "args"))) return out;
    auto& args = out["args"];
    for (const auto& setting : build.args) {
        const auto name = setting.substr(0, setting.find('='));
        if (args.is_array()) std::replace(args.begin(), args.end(), Json(name), text(setting));
        if (args.is_object() && args[name].is_null())
            args[name] = text(setting.substr(name.size() + 1));
    }
    return out;
}

// A key in its one resolved form; what is null for keys that have gone into others.
Json resolved_key(const Service& service, const Member& member) {
    const auto& key = member.key;
    if (member.value.kind == Value::Kind::Null) return nullptr;
    if (key == "profiles" || key == "env_file" || key == "label_file") return nullptr;
    if (key == "command") return words(service.job.container.command);
    if (key == "entrypoint") return words(service.job.container.entrypoint);
    if (key == "build" && service.build) return resolved_build(*service.build, member.value);
    if (key == "ports") return ports(service);
    if (key == "depends_on") return order(service, member.value);
    return escaped(to_json(member.value));
}

Json resolved_service(const Service& service, const Value& value) {
    auto out = Json::object();
    for (const auto& member : value.members) {
        const bool of_environment = member.key == "environment" || member.key == "env_file";
        const bool of_labels = member.key == "labels" || member.key == "label_file";
        // `environment` and `env_file` become one key, and so do the two of labels. It stands where
        // the first of the two stood.
        auto json = of_environment ? settings(service.job.container.environment)
                    : of_labels    ? settings(service.job.container.labels)
                                   : resolved_key(service, member);
        if (json.is_null()) continue;
        out[of_environment ? "environment" : of_labels ? "labels" : member.key] = std::move(json);
    }
    if (!service.after.empty() && !out.contains("depends_on")) {
        out["depends_on"] = order(service, {});  // of `links`
    }
    return out;
}

// Hook jobs and one-off jobs are not services of the file, so they get no names.
void add_docker_names(const Project& project, const Service& pod, job::Template& out) {
    for (const Service& service : project.services) {
        if (pod_name(service) != pod.name) continue;
        const Value& name = at(at(at(project.root, "services"), service.name), "container_name");
        if (!is_said(name) || name.text.empty()) continue;
        const auto container = service.name == pod.name ? "" : job_name({}, service.name).substr(1);
        out.labels[job::docker_name_label(container)] = name.text;
    }
}

}  // namespace

Json resolved(const Project& project) {
    Json out = {{"name", project.name}};
    for (const auto& member : project.root.members) {
        if (member.key == "name") continue;
        if (member.key != "services") {
            out[member.key] = escaped(to_json(member.value));
            continue;
        }
        out["services"] = Json::object();
        for (const auto& service : project.services) {
            const Value& keys = *member.value.find(service.name);
            const char* group = keys.find("triggers") == nullptr ? "services" : "jobs";
            out[group][service.name] = resolved_service(service, keys);
        }
    }
    return out;
}

job::Spec spec_of(const Project& project, const Service& service, const std::string& folder) {
    auto out = service.job;
    out.name = job_name(project.name, service.name);
    out.after = after(project, service);
    auto& labels = out.container.labels;
    for (const auto& [name, value] : service.deploy_labels) {
        labels[name] = value;
    }
    add_docker_names(project, service, out.container);
    labels[kProjectLabel] = project.name;
    labels[kServiceLabel] = service.name;
    if (!folder.empty()) labels[kFolderLabel] = folder;
    return out;
}

Json job_of(const Project& project, const Service& service, const std::string& folder) {
    Json out = api::to_json(spec_of(project, service, folder), tell_content);
    if (service.job.global) out.erase("replicas");  // A node says how many that are.
    return out;
}

}  // namespace shoal::compose
