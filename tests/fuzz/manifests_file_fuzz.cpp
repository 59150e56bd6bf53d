// Kubernetes manifests and kustomizations, as anybody may write them.
#include "node/base/check.h"
#include "node/compose/render.h"
#include "node/manifests/manifests.h"

#include <cstdint>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text{data, data + size};
    // What follows "%%%" is the file "a", which a kustomization may list.
    const auto cut = text.find("%%%");
    const shoal::manifests::Source source{
        .files = {{"app.yaml", text.substr(0, cut)}},
        .directory = "/fuzz",
        .read = [&](const std::string& path) -> shoal::Result<std::string> {
            if (path == "a" && cut != std::string::npos) return text.substr(cut + 3);
            return shoal::fail(shoal::Errc::NotFound, "no such file");
        }};
    (void)shoal::manifests::is_manifest(text);
    const auto project = shoal::manifests::load(source);
    if (!project) {
        SHOAL_CHECK(!project.error().empty());
        return 0;
    }
    SHOAL_CHECK(shoal::manifests::load_name(source).value().name == project->name);
    for (const auto& service : project->services) {
        SHOAL_CHECK(shoal::compose::job_of(*project, service, "").is_object());
    }
    return 0;
}
