#include "node/host/providers/runner.h"

#include "node/agent/secret_content.h"
#include "node/host/core/member.h"
#include "node/platform/identity/limited_secret.h"

#include <utility>

namespace shoal::host::providers {

Result<Provider> load_provider(const Member& member, const std::string& name) {
    Provider out{.name = name, .directory = member.birth().provider_dir};
    const auto secret = std::string{job::kProviderSecretPrefix} + name;
    const auto record = agent::find_secret(member.cluster().store(), secret);
    if (!record) return out;
    const auto value = record->boxes.empty() ? std::optional{record->value}
                                             : decrypt_secret(member.signer(), secret, *record);
    if (!value) return fail(Errc::Refused, "the secret '" + secret + "' is limited to other nodes");
    out.credentials = to_text(value->view());
    return out;
}

void Runner::call(const std::string& name, std::vector<std::string> arguments, Done done) {
    const auto place = "provider " + name + " " + (arguments.size() > 1 ? arguments[1] : "");
    auto work = [provider = load_provider(member_, name), arguments = std::move(arguments),
                 is_alive = is_alive_]() -> Result<std::string> {
        if (!provider) return fail(provider.error());
        return run_program(*provider, arguments, [&] { return is_alive->load(); });
    };
    member_.birth().disks->run(
        {.place = place, .what = "calling a provider"}, std::move(work),
        [is_alive = is_alive_, done = std::move(done)](const Result<std::string>& result) {
            if (*is_alive) done(result);
        });
}

}  // namespace shoal::host::providers
