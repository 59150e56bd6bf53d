// The service registry, and the watch for changes of the cluster state.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct ServicePort {
    std::uint16_t port = 0;
    std::string protocol{};
    std::uint16_t at = 0;  // the port at the instance's address
    bool published = false;
};

SHOAL_SCHEMA("Door", ServicePort, ROW(port), ROW(protocol), ROW(at), ROW(published));

struct ServiceInstance {
    std::string replica{};
    std::string node{};
    std::string zone{};
    std::string address{};
    std::vector<ServicePort> ports{};
    bool answers = false;
    std::string state{};
    std::string since{};
    std::vector<std::string> tags{};
    std::map<std::string, std::string> labels{};
    std::uint32_t weight = 0;
    std::string detail{};
};

SHOAL_SCHEMA("Instance", ServiceInstance, ROW(replica), ROW(node), ROW(zone), ROW(address),
             ROW(ports), ROW(answers), ROW(state), ROW(since), ROW(tags), ROW(labels), ROW(weight),
             ROW(detail).confidential());

struct Service {
    std::string name{};
    std::string plain_name{};
    bool registered = false;
    std::map<std::string, std::string> labels{};
    std::vector<ServiceInstance> instances{};
};

SHOAL_SCHEMA("Service", Service, ROW(name).names(Owner::Service), ROW(plain_name), ROW(registered),
             ROW(labels), ROW(instances));

struct ServiceList {
    std::string as_of{};
    std::vector<std::string> silent{};
    std::vector<Service> services{};
};

SHOAL_FIELDS(ServiceList, ROW(as_of), ROW(silent), ROW(services));

inline constexpr Endpoint<ServiceList> kListServices{"GET", "/v1/services", Permission::ViewState,
                                                     "lists the services and their endpoints"};

struct ServiceCheck {
    std::string kind{};
    std::string target{};
    std::optional<std::int64_t> every_ms{};
    std::optional<std::uint32_t> timeout_ms{};
    std::uint32_t drop_after_ms = 0;
    std::optional<std::vector<std::string>> headers{};
    std::optional<bool> insecure{};
};

SHOAL_SCHEMA("Check", ServiceCheck, ROW(kind), ROW(target).optional(),
             ROW(every_ms).duration().at_most(UINT32_MAX), ROW(timeout_ms).duration(),
             ROW(drop_after_ms).duration().if_set(), ROW(headers), ROW(insecure));

inline constexpr const char* kExpectedChecks = "expected a list of checks";

struct NewService {
    std::string name{};
    std::string address{};
    std::uint16_t port = 0;
    std::vector<std::string> tags{};
    std::map<std::string, std::string> labels{};
    std::optional<std::uint16_t> weight{};
    std::optional<ServiceCheck> check{};
    // The handler reads each item as a ServiceCheck, because its errors have their own prefix.
    std::vector<nlohmann::ordered_json> more_checks{};
    std::string id{};  // It may repeat the ID in the path.
};

SHOAL_FIELDS(NewService, ROW(name), ROW(address).if_set(), ROW(port).optional(),
             ROW(tags).optional(), ROW(labels).if_set(), ROW(weight), ROW(check),
             ROW(more_checks).refers_to("Check").if_set().expects(kExpectedChecks),
             ROW(id).if_set().undescribed());

struct RegisteredService {
    std::string id{};
    std::optional<std::uint64_t> checks{};
};

SHOAL_FIELDS(RegisteredService, ROW(id), ROW(checks));

inline constexpr Endpoint<RegisteredService, NewService> kRegisterService{
    "PUT", "/v1/services/{id}", Permission::Register,
    "registers an external service with this node"};

struct HealthReport {
    std::string health{};
    std::string output{};
};

SHOAL_FIELDS(HealthReport, ROW(health), ROW(output).if_set());

inline constexpr Endpoint<Identifier, HealthReport> kReportHealth{
    "POST",
    "/v1/services/{id}/health",
    Permission::Register,
    "reports the health of a registered service",
    {.is_heartbeat = true}};

inline constexpr Endpoint<Identifier> kDeregisterService{
    "DELETE", "/v1/services/{id}", Permission::Register, "deregisters a service from this node"};

struct AbsentServiceQuery {
    std::optional<std::string> holder{};
};

SHOAL_FIELDS(AbsentServiceQuery, ROW(holder));

inline constexpr Endpoint<Identifier, None, AbsentServiceQuery> kDeregisterAbsentService{
    "DELETE", "/v1/absent-services/{id}", Permission::Register,
    "deregisters a service of an absent node"};

struct EurekaChange {
    std::string change{};
    std::map<std::string, std::string> parameters{};
};

SHOAL_FIELDS(EurekaChange, ROW(change), ROW(parameters).optional());

inline constexpr Endpoint<Identifier, EurekaChange> kChangeEurekaInstance{
    "POST",
    "/v1/services/{id}/eureka",
    Permission::Register,
    "applies a change that another node received from a Eureka client",
    {.is_heartbeat = true}};

struct NacosUpdate {
    std::map<std::string, std::string> parameters{};
};

SHOAL_FIELDS(NacosUpdate, ROW(parameters));

inline constexpr Endpoint<Identifier, NacosUpdate> kUpdateNacosInstance{
    "POST", "/v1/services/{id}/nacos", Permission::Register,
    "applies an update that another node received from a Nacos client"};

struct WatchQuery {
    std::optional<std::string> prefix{};
    std::optional<std::string> prefixes{};  // separated by commas
    std::string since{};
    std::uint32_t wait_ms = 0;
};

SHOAL_FIELDS(WatchQuery, ROW(prefix), ROW(prefixes), ROW(since),
             ROW(wait_ms).duration().at_most(30'000).expects("at most 30000, or 30s"));

struct ChangedKeys {
    std::string next{};
    bool reset = false;  // The client must read everything again.
    std::vector<std::string> changed{};
    std::string as_of{};
    std::vector<std::string> silent{};
};

SHOAL_FIELDS(ChangedKeys, ROW(next), ROW(reset), ROW(changed).names(Owner::Entry), ROW(as_of),
             ROW(silent));

inline constexpr Endpoint<ChangedKeys, None, WatchQuery> kWatch{
    "GET", "/v1/watch", Permission::ViewState,
    "lists the keys that have changed since an earlier response"};

}  // namespace shoal::api
