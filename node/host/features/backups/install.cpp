#include "node/host/features/backups/install.h"

#include "node/host/copies/copies.h"
#include "node/platform/sys/files.h"
#include "node/volumes/copier/copier.h"
#include "placement/rules/copy_queries.h"

#include <algorithm>

namespace shoal::host::backup {
namespace {

using job::VolumeId;
using placement::CopyAction;

Result<void> request_copy(Worker& worker, const placement::CopyRequest& request) {
    return worker.await<void>([&](Member& member, const Reply<void>& reply) {
        const auto done = [reply](const placement::CopyResponse& response) {
            if (response.status == placement::CopyStatus::Accepted) return reply({});
            reply(fail(Errc::Conflict, response.message));
        };
        if (request.action == CopyAction::Use && !request.force) {
            const auto vacant = check_vacant(member.cluster().view(), request);
            if (!vacant) return reply(vacant);
        }
        if (request.action != CopyAction::Register) return member.copies().request(request, done);
        member.copies().adopt(request.copy, request.volumes, done);
    });
}

// Installing a copy gives its volumes a new lineage.
Result<bool> is_installed(const placement::View& view, const placement::CopyRequest& use,
                          WallTime began) {
    const auto& known = placement::copy_index(view).copies();
    if (const auto copy = known.find({use.copy, view.self}); copy != known.end()) {
        if (copy->second.error.empty()) return false;
        return fail(Errc::Io, "the copy is not installed yet: " + copy->second.error);
    }
    return std::all_of(use.volumes.begin(), use.volumes.end(), [&](const VolumeId& id) {
        return view.holder(id) == view.self &&
               view.volumes.at(id).at(view.self).since.ms >= began.ms;
    });
}

}  // namespace

Result<void> check_vacant(const placement::View& view, const placement::CopyRequest& use) {
    const auto is_other = [&](const auto& copy) { return copy->id != use.copy; };
    std::string taken;
    for (const auto& id : use.volumes) {
        if (view.holder(id) ||
            std::ranges::any_of(placement::copy_index(view).copies_of(id), is_other))
            taken += " " + job::to_string(id);
    }
    if (taken.empty()) return {};
    return fail(Errc::Conflict,
                "an import never replaces a volume that exists or has a copy; if you do not need "
                "shoal's data, run: shoal volume rm" +
                    taken);
}

Result<void> install_volumes(Worker& worker, const std::string& directory,
                             placement::CopyRequest use) {
    use.action = CopyAction::Use;
    std::ranges::sort(use.volumes);
    const auto copy = use.copy;
    const auto path =
        worker.on_loop<std::string>([&](Member& member) { return member.copies().path_of(copy); });
    if (!path) return fail(path.error());
    if (::rename(directory.c_str(), path->c_str()) != 0) return fail(io_error("creating", *path));
    const auto began = Clock{}.wall();
    auto done = request_copy(
        worker, {.action = CopyAction::Register, .volumes = use.volumes, .copy = copy});
    if (!done) {
        if (done.error().code == Errc::Conflict) (void)copier::remove_copy(*path);
        return done;
    }
    done = request_copy(worker, use);
    if (!done) {
        (void)request_copy(worker, {.action = CopyAction::Remove, .copy = copy});
        return done;
    }
    for (int attempt = 0; attempt < 18'000 && worker.sleep(std::chrono::milliseconds{100});
         ++attempt) {
        const auto installed = worker.on_loop<bool>(
            [&](Member& member) { return is_installed(member.cluster().view(), use, began); });
        if (!installed) return fail(installed.error());
        if (*installed) return {};
    }
    return fail(Errc::TimedOut, "the copy is not installed yet; shoal volume ls");
}

}  // namespace shoal::host::backup
