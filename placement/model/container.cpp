#include "placement/model/container.h"

#include "node/base/cause.h"

namespace shoal::placement {

StatusText status_of(const ContainerReport& report) {
    if (report.code.cause != Cause::Unknown) return {report.detail, report.code};
    if (report.state == ContainerState::StartFailed) {
        return quotation(report.detail, Cause::StartFailed);
    }
    if (report.state != ContainerState::Exited) return own_words(report.detail);
    return own_words(report.detail, report.exit_code == 0 ? Cause::Completed : Cause::Exited);
}

}  // namespace shoal::placement
