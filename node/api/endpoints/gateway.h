// The gateway: routes, blocked addresses, certificates and settings.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct RouteService {
    std::string job{};
    std::uint32_t port = 0;
    std::uint64_t weight = 0;
};

SHOAL_SCHEMA("RouteService", RouteService, ROW(job), ROW(port), ROW(weight));

struct RouteReplica {
    std::string replica{};
    std::string node{};
    std::string address{};
    bool canary = false;
    double share = 0;  // of the route's requests, from 0 to 1
};

SHOAL_SCHEMA("RouteReplica", RouteReplica, ROW(replica), ROW(node), ROW(address), ROW(canary),
             ROW(share));

struct GatewayRoute {
    std::string route{};
    std::string host{};
    std::string path{};
    std::string url{};
    std::string job{};  // empty for shoal's own API
    std::string tls{};
    std::string state{};  // "serving", "pending", "failed", "rejected" or "off"
    bool maintenance = false;
    std::vector<RouteService> services{};
    std::vector<RouteReplica> replicas{};
    nlohmann::ordered_json settings{};
    std::vector<std::string> problems{};
    std::vector<std::string> notes{};
};

SHOAL_SCHEMA("Route", GatewayRoute, ROW(route), ROW(host), ROW(path), ROW(url),
             ROW(job).names(Owner::Job), ROW(tls), ROW(state), ROW(maintenance), ROW(services),
             ROW(replicas), ROW(settings).refers_to("RouteSettings"), ROW(problems), ROW(notes));

struct RoutesQuery {
    std::optional<std::string> url{};
};

SHOAL_FIELDS(RoutesQuery, ROW(url));

inline constexpr Endpoint<std::vector<GatewayRoute>, None, RoutesQuery> kListRoutes{
    "GET", "/v1/routes", Permission::ViewState,
    "lists the routes with their state on this node, or the one that serves a URL"};

struct RouteRequest {
    std::string time{};
    std::string client{};
    std::string method{};
    std::string host{};
    std::string path{};
    std::uint32_t status = 0;
    std::uint64_t bytes = 0;
    std::uint64_t duration_ms = 0;
    std::string route{};
    std::string job{};
    std::string replica{};
};

SHOAL_SCHEMA("RouteRequest", RouteRequest, ROW(time), ROW(client), ROW(method), ROW(host),
             ROW(path), ROW(status), ROW(bytes), ROW(duration_ms), ROW(route),
             ROW(job).names(Owner::Job), ROW(replica));

struct RouteLog {
    std::uint64_t cursor = 0;
    std::vector<RouteRequest> requests{};
};

SHOAL_FIELDS(RouteLog, ROW(cursor), ROW(requests));

struct RouteLogQuery {
    std::optional<std::uint64_t> since{};
    std::optional<std::string> host{};
};

SHOAL_FIELDS(RouteLogQuery, ROW(since).expects("expected the cursor of an earlier response"),
             ROW(host));

inline constexpr Endpoint<RouteLog, None, RouteLogQuery> kShowRouteLog{
    "GET", "/v1/routes/logs", Permission::Deploy,
    "returns the last requests at the gateway of this node"};

struct MaintenancePage {
    std::optional<std::string> page{};
};

SHOAL_FIELDS(MaintenancePage, ROW(page));

struct WrittenHost {
    Written written{};
    std::string host{};
};

SHOAL_FIELDS(WrittenHost, FLAT(written), ROW(host));

inline constexpr Endpoint<WrittenHost, MaintenancePage, WriteQuery> kSetMaintenance{
    "PUT", "/v1/routes/{host}/maintenance", Permission::Deploy,
    "makes a host respond with a maintenance page"};

inline constexpr Endpoint<WrittenHost, None, WriteQuery> kEndMaintenance{
    "DELETE", "/v1/routes/{host}/maintenance", Permission::Deploy,
    "ends the maintenance of a host"};

struct Block {
    std::string range{};
    std::string expires{};
};

SHOAL_SCHEMA("Block", Block, ROW(range), ROW(expires).if_set());

inline constexpr Endpoint<std::vector<Block>> kListBlocks{
    "GET", "/v1/blocks", Permission::ViewState, "lists the blocked address ranges"};

struct NewBlock {
    std::optional<std::int64_t> for_ms{};
};

SHOAL_FIELDS(NewBlock, ROW(for_ms).duration().at_most(UINT32_MAX));

struct WrittenRange {
    Written written{};
    std::string range{};
};

SHOAL_FIELDS(WrittenRange, FLAT(written), ROW(range));

inline constexpr Endpoint<WrittenRange, NewBlock, WriteQuery> kPutBlock{
    "PUT", "/v1/blocks/{range}", Permission::Administer, "blocks an address range at all gateways"};

inline constexpr Endpoint<WrittenRange, None, WriteQuery> kRemoveBlock{
    "DELETE", "/v1/blocks/{range}", Permission::Administer, "removes a block"};

struct RouteCertificate {
    std::string host{};
    std::string job{};
    std::string source{};
    std::string problem{};
    // These three are missing until the certificate is issued.
    std::optional<std::string> issuer{};
    std::string issued{};
    std::string expires{};
};

SHOAL_SCHEMA("Certificate", RouteCertificate, ROW(host), ROW(job).names(Owner::Job), ROW(source),
             ROW(problem), ROW(issuer), ROW(issued).when(value.issuer.has_value()),
             ROW(expires).when(value.issuer.has_value()));

inline constexpr Endpoint<std::vector<RouteCertificate>> kListCertificates{
    "GET", "/v1/certificates", Permission::ViewState, "lists the certificates of the routes"};

struct ClusterCa {
    std::string pem{};
};

SHOAL_FIELDS(ClusterCa, ROW(pem));

inline constexpr Endpoint<ClusterCa> kShowCa{"GET", "/v1/certificates/ca", Permission::ViewState,
                                             "returns the certificate of the cluster's CA"};

inline constexpr Endpoint<WrittenHost, Empty, WriteQuery> kRenewCertificate{
    "POST", "/v1/certificates/{host}/renew", Permission::Administer,
    "requests a new certificate from the ACME CA"};

struct Gateway {
    std::string state{};  // "running", "idle", "failed" or "off"
    std::string error{};
    std::map<std::string, std::string> settings{};
};

SHOAL_FIELDS(Gateway, ROW(state), ROW(error), ROW(settings));

inline constexpr Endpoint<Gateway> kShowGateway{
    "GET", "/v1/gateway", Permission::ViewState,
    "returns the settings of the gateway, and its state on this node"};

struct GatewayChange {
    std::map<std::string, std::string> settings{};
};

SHOAL_FIELDS(GatewayChange, ROW(settings));

struct ChangedGateway {
    Written written{};
    std::string name = "settings";
    std::optional<std::vector<std::string>> warnings{};
};

SHOAL_FIELDS(ChangedGateway, FLAT(written), ROW(name), ROW(warnings));

inline constexpr Endpoint<ChangedGateway, GatewayChange, WriteQuery> kChangeGateway{
    "PUT", "/v1/gateway", Permission::Administer,
    "changes settings of the gateway; an empty value restores the default"};

}  // namespace shoal::api
