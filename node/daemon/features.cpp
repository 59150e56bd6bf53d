// The one list of features and faces.
#include "node/daemon/features.h"

#include "node/compat/consul/consul.h"
#include "node/compat/dns/names.h"
#include "node/compat/eureka/eureka.h"
#include "node/compat/marathon/marathon.h"
#include "node/compat/nacos/nacos.h"
#include "node/compat/nacos/nacos_server.h"
#include "node/compat/prometheus/prometheus.h"
#include "node/compat/spring/spring.h"
#include "node/daemon/docker_sockets.h"
#include "node/host/features/access/feature.h"
#include "node/host/features/addresses/feature.h"
#include "node/host/features/alerts/feature.h"
#include "node/host/features/audit/feature.h"
#include "node/host/features/backups/feature.h"
#include "node/host/features/callers/feature.h"
#include "node/host/features/gateway/feature.h"
#include "node/host/features/images/feature.h"
#include "node/host/features/imports/feature.h"
#include "node/host/features/isolation/feature.h"
#include "node/host/features/jobs/feature.h"
#include "node/host/features/limits/feature.h"
#include "node/host/features/members/feature.h"
#include "node/host/features/nodes/feature.h"
#include "node/host/features/offers/feature.h"
#include "node/host/features/replicas/feature.h"
#include "node/host/features/rounds/feature.h"
#include "node/host/features/secrets/feature.h"
#include "node/host/features/services/feature.h"
#include "node/host/features/timeline/feature.h"
#include "node/host/features/ui/feature.h"
#include "node/host/features/values/feature.h"
#include "node/host/features/volumes/feature.h"

#include <utility>

namespace shoal::host {

std::unique_ptr<Features> make_features(asio::io_context& loop, Node& node) {
    std::vector<std::unique_ptr<Feature>> all;
    all.push_back(std::make_unique<NodesFeature>(loop, node));
    all.push_back(std::make_unique<MembersFeature>(loop, node));
    all.push_back(std::make_unique<AuditFeature>(loop, node));
    all.push_back(std::make_unique<TimelineFeature>(loop));
    all.push_back(std::make_unique<JobsFeature>());
    all.push_back(std::make_unique<OffersFeature>());
    all.push_back(std::make_unique<ReplicasFeature>());
    all.push_back(std::make_unique<CallersFeature>(loop, node.options()));
    auto services = std::make_unique<ServicesFeature>(loop, node);
    all.push_back(std::make_unique<nacos::GrpcServer>(loop, node, services->directory()));
    all.push_back(std::move(services));
    all.push_back(std::make_unique<ImagesFeature>(loop));
    all.push_back(std::make_unique<AlertsFeature>(loop, node));
    all.push_back(std::make_unique<AccessFeature>(node.options()));
    all.push_back(std::make_unique<IsolationFeature>());
    all.push_back(std::make_unique<SecretsFeature>());
    all.push_back(std::make_unique<ValuesFeature>());
    all.push_back(std::make_unique<BackupsFeature>(loop, node));
    auto gateway = std::make_unique<GatewayFeature>(loop, node);
    all.push_back(std::make_unique<AddressesFeature>(loop, node, *gateway));
    all.push_back(std::move(gateway));
    all.push_back(std::make_unique<DockerSockets>(loop, node));
    all.push_back(std::make_unique<UiFeature>());
    all.push_back(std::make_unique<VolumesFeature>());
    all.push_back(std::make_unique<RoundsFeature>());
    all.push_back(std::make_unique<ImportsFeature>(loop, node.options()));
    all.push_back(std::make_unique<LimitsFeature>(loop, all));
    for (const Face* face : all_faces()) {
        all.push_back(std::make_unique<Feature>(face->routes));
    }
    return std::make_unique<Features>(node, std::move(all));
}

std::vector<const Face*> all_faces() {
    return {
        &kPrometheusFace,   &kConsulFace,   &kEurekaFace, &kNacosFace,
        &kSpringConfigFace, &kMarathonFace, &kDnsFace,    &kDockerFace,
    };
}

}  // namespace shoal::host
