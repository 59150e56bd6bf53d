#include "node/compat/nacos/nacos_requests.h"

#include "node/compat/callers.h"
#include "node/compat/nacos/nacos.h"
#include "node/compat/nacos/nacos_configuration.h"
#include "node/host/router/answers.h"

#include <array>
#include <functional>
#include <string>
#include <utility>

namespace shoal::host::nacos {
namespace {

using nlohmann::json;

const json& member_of(const json& object, const char* name) {
    static const json kMissing;
    const auto found = object.find(name);
    return found == object.end() ? kMissing : *found;
}

// Adds those of the members that are set. One that is nested more deeply than any parameter becomes
// an empty list, which the operations refuse.
void copy_members(const json& object, std::initializer_list<const char*> names, http::Fields& out) {
    for (const char* name : names) {
        const auto& value = member_of(object, name);
        if (value.is_null()) continue;
        const bool is_deep =
            std::any_of(value.begin(), value.end(), std::mem_fn(&json::is_structured));
        auto text = is_deep ? "[]" : scalar_text(value);
        if (!text.empty()) out[name] = std::move(text);
    }
}

void copy_instance(const json& instance, http::Fields& out) {
    copy_members(
        instance,
        {"ip", "port", "weight", "healthy", "enabled", "ephemeral", "clusterName", "metadata"},
        out);
}

// The same call, with a function that turns the body of a success into the response.
FaceCall converting(FaceCall call, std::function<http::Response(const std::string&)> convert) {
    call.respond = [convert = std::move(convert), next = call.respond](const http::Response& got) {
        next(got.status == 200 ? convert(got.body) : got);
    };
    return call;
}

void on_instances(const FaceCall& call, const json& body, Client& client) {
    const auto type = call.word("type");
    const auto echoing = converting(call, [type](const auto&) { return answer({{"type", type}}); });
    if (type == "deregisterInstance") return client.all.instances.deregister(echoing, client.id);
    const auto& batch = member_of(body, "instances");
    const bool is_batch = type == "batchRegisterInstance" && batch.is_array();
    if (is_batch ? batch.size() > Leases::kMost : type != "registerInstance") {
        return call.respond(error(Errc::Malformed,
                                  "type: expected registerInstance, deregisterInstance, or "
                                  "batchRegisterInstance with up to 1000 instances"));
    }
    std::vector<catalog::Registration> all;
    for (std::size_t i = 0; i < (is_batch ? batch.size() : 1); ++i) {
        http::Fields parameters;
        for (const char* name : {"namespaceId", "groupName", "serviceName"}) {
            parameters[name] = call.word(name);
        }
        copy_instance(is_batch ? batch[i] : member_of(body, "instance"), parameters);
        auto what = registration_in(parameters, Renewal::Connection);
        if (!what) return call.respond(error(what.error()));
        if (const auto valid = validate(*what); !valid) return call.respond(error(valid.error()));
        all.push_back(std::move(*what));
    }
    client.has_registered = true;
    client.all.instances.replace(echoing, client.id, std::move(all));
}

void on_persistent_instance(const FaceCall& call, const json& /*body*/, Client& /*client*/) {
    call.respond(http::json_error(501, "unsupported", "persistent instances are not supported",
                                  "set ephemeral=true, or use 'shoal service register'"));
}

// Serves queries and subscriptions. Only the latter have the field `subscribe`.
void on_service(const FaceCall& call, const json& body, Client& client) {
    const auto service = service_in(Parameters{call.request.query});
    const http::Fields names{{"namespace", service.space},
                             {"groupName", service.group},
                             {"serviceName", service.name},
                             {"clusters", call.word("clusters")}};
    for (const auto& [name, value] : names) {
        if (value.size() <= catalog::kTextMax) continue;
        return call.respond(error(Errc::Malformed, name + ": expected up to 512 bytes"));
    }
    if (member_of(body, "subscribe") == false) client.watches.remove(names);
    const bool subscribes = member_of(body, "subscribe") == true;
    const auto weak = client.weak_from_this();
    const WatchedService watched{job_of_caller(call), service};
    answer_nacos(converting(call, [weak, watched, names, subscribes](const std::string& list) {
        const auto self = weak.lock();
        if (!self) return http::Response{};
        if (subscribes) {
            const auto added = self->watches.add(names, self->all.subjects.watch_service(watched));
            if (!added) return error(added.error());
        }
        auto info = service_info(names, self->next_list_time());
        info["hosts"] = std::move(json::parse(list).at("hosts"));
        return answer({{"serviceInfo", std::move(info)}});
    }));
}

void on_service_names(const FaceCall& call, const json& /*body*/, Client& /*client*/) {
    answer_nacos(converting(call, [](const std::string& text) {
        const auto page = json::parse(text);
        return answer({{"count", page.at("count")}, {"serviceNames", page.at("doms")}});
    }));
}

// The type of a configuration is not stored.
std::string content_type_of(const std::string& data_id) {
    for (const char* type : {"properties", "yaml", "json", "xml", "html", "toml"}) {
        if (data_id.ends_with(std::string{"."} + type)) return type;
    }
    return data_id.ends_with(".yml") ? "yaml" : "text";
}

void on_read(const FaceCall& call, const json& /*body*/, Client& /*client*/) {
    const auto type = content_type_of(call.word("dataId"));
    answer_nacos(converting(call, [type](const std::string& text) {
        return answer(
            {{"content", text}, {"md5", md5_of(text)}, {"contentType", type}, {"lastModified", 0}});
    }));
}

void on_change(const FaceCall& call, const json& /*body*/, Client& /*client*/) {
    answer_nacos(converting(call, [](const auto&) { return answer(json::object()); }));
}

void on_listen(const FaceCall& call, const json& body, Client& client) {
    const auto& contexts = member_of(body, "configListenContexts");
    if (!contexts.is_array()) {
        return call.respond(error(Errc::Malformed, "configListenContexts: expected a list"));
    }
    json changed = json::array();
    for (const auto& context : contexts) {
        http::Fields names;
        copy_members(context, {"tenant", "group", "dataId"}, names);
        const auto key =
            permitted_key(call.caller, names["tenant"], names["group"], names["dataId"]);
        if (!key) return call.respond(error(key.error()));
        if (member_of(body, "listen") == false) {
            client.watches.remove(names);
            continue;
        }
        auto watch = client.all.subjects.watch_configuration(*key);
        http::Fields sent;
        copy_members(context, {"md5"}, sent);
        if (sent["md5"] != watch.known) changed.push_back(names);
        const auto added = client.watches.add(names, std::move(watch));
        if (!added) return call.respond(error(added.error()));
    }
    call.respond(answer({{"changedConfigs", std::move(changed)}}));
}

// clang-format off

constexpr auto kRequestTypes = std::to_array<RequestType>({
    {"InstanceRequest", "InstanceResponse", "POST", "ns/instance", on_instances},
    {"BatchInstanceRequest", "BatchInstanceResponse", "POST", "ns/instance", on_instances},
    {"PersistentInstanceRequest", "InstanceResponse", "POST", "ns/instance", on_persistent_instance},
    {"SubscribeServiceRequest", "SubscribeServiceResponse", "GET", "ns/instance/list", on_service},
    {"ServiceQueryRequest", "QueryServiceResponse", "GET", "ns/instance/list", on_service},
    {"ServiceListRequest", "ServiceListResponse", "GET", "ns/service/list", on_service_names},
    {"ConfigQueryRequest", "ConfigQueryResponse", "GET", "cs/configs", on_read},
    {"ConfigPublishRequest", "ConfigPublishResponse", "POST", "cs/configs", on_change},
    {"ConfigRemoveRequest", "ConfigRemoveResponse", "DELETE", "cs/configs", on_change},
    {"ConfigBatchListenRequest", "ConfigChangeBatchListenResponse", "POST", "cs/configs/listener", on_listen},
});

// clang-format on

}  // namespace

const RequestType* find_request_type(std::string_view name) {
    const auto* found = std::ranges::find(kRequestTypes, name, &RequestType::name);
    return found == kRequestTypes.end() ? nullptr : found;
}

http::Fields query_of(const json& body) {
    http::Fields out;
    copy_members(
        body,
        {"type", "namespace", "groupName", "serviceName", "cluster", "clusters", "healthyOnly",
         "pageNo", "pageSize", "selector", "tenant", "group", "dataId", "content", "casMd5", "tag"},
        out);
    copy_members(member_of(body, "additionMap"), {"betaIps", "tag", "encryptedDataKey"}, out);
    copy_instance(member_of(body, "instance"), out);
    const Parameters from{out};
    if (out.contains("namespace")) out["namespaceId"] = from.text("namespace");
    if (out.contains("cluster")) out["clusters"] = from.text("cluster");
    // Dubbo asks for page 0, and Dubbo 3.0 adds to a mapping with an empty casMd5.
    if (from.text("pageNo") == "0") out.erase("pageNo");
    if (from.text("group") == kMappingGroup) out["casMd5"] = "0";
    return out;
}

}  // namespace shoal::host::nacos
