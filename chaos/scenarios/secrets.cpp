// A run in which jobs wait for a secret, which is then stored and later limited to one node. It
// checks the invariants S112 to S114 and L45, and all others.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/secret_content.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace shoal::chaos {
namespace {

constexpr Host kSecretNodes = 3;
constexpr const char* kSecretName = "password";
constexpr const char* kFirstSecretValue = "the first value";
constexpr const char* kSecretReader = "shop/db";
constexpr const char* kGlobalSecretReader = "shop/agent";
constexpr const char* kForeignSecretReader = "other/db";

class SecretsRun final : public ScenarioRun, public Observer {
public:
    explicit SecretsRun(const ScenarioOptions& options) : ScenarioRun{kSecretNodes, options} {
        watch(*this);
    }

    std::optional<Violation> run() {
        using std::chrono::seconds;
        start(seconds{5});
        submit({.name = kSecretReader, .replicas = 2});
        submit({.name = kGlobalSecretReader, .global = true});
        submit({.name = kForeignSecretReader});
        // By now the jobs rest, and their coordinators would not ask again for half a minute.
        cluster().run_for(seconds{30});
        put(any_host(), {.project = "shop", .value = to_blob(kFirstSecretValue)});
        const auto all_run = [&] {
            return replicas(kSecretReader).size() == 2 &&
                   replicas(kGlobalSecretReader).size() == kSecretNodes;
        };
        expect("L45", "a job did not start when its secret was stored", all_run, seconds{15});
        cluster().run_for(seconds{10});
        workload().remove(any_host(), kForeignSecretReader);

        const Host vault = any_host();
        limit_to(vault);
        expect("L45", "a replica stayed on a node that cannot read its secret", [&] {
            return all_run_on(vault, kSecretReader, 2) && all_run_on(vault, kGlobalSecretReader, 1);
        });
        cluster().run_for(seconds{10});
        crash_agent(any_host());
        cluster().run_for(seconds{10});
        for (const auto& machine : cluster().machines()) {
            if (machine->runs()) check_first_value_is_gone(*machine);
        }
        return finish();
    }

    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const agent::Effect& effect : effects) {
            if (const auto* request = std::get_if<agent::StartContainer>(&effect)) {
                check_start(machine, *request);
            }
        }
    }

private:
    void submit(job::Spec spec) {
        spec.container.image = "web";
        spec.container.secrets.push_back({.source = kSecretName, .target = "/password"});
        workload().submit(any_host(), std::move(spec));
    }

    void put(Host host, const placement::SecretRecord& record) {
        write_entry(host, agent::secret_key(kSecretName), placement::encode_secret(record));
    }

    // The node that takes the write is cut off for a moment, so the nodes disagree about the
    // secret.
    void limit_to(Host vault) {
        placement::SecretRecord record{.project = "shop", .value = to_blob("a ciphertext")};
        record.constraints.push_back({"node.name", job::Constraint::Op::Exists});
        record.boxes.push_back({cluster().machine(vault).id, to_blob("a box")});
        const Host writer = any_host();
        cluster().network().partition({{writer, 1U}});
        put(writer, record);
        run_up_to(500);
        cluster().network().heal();
    }

    [[nodiscard]] bool all_run_on(Host host, const std::string& name, std::size_t count) const {
        const Replicas all = replicas(name);
        return all.size() == count && std::all_of(all.begin(), all.end(), [&](const Replica& one) {
                   return one.first == host;
               });
    }

    void check_start(const Machine& machine, agent::StartContainer request) {
        const auto decrypt = [](const std::string& /*name*/,
                                const placement::SecretRecord& record) {
            return std::optional<Blob>{record.value};
        };
        const auto loaded =
            agent::load_secrets(request, machine.agent->store(), machine.agent->placement().view(),
                                machine.agent->placement().ledger(), decrypt);
        if (!loaded) {
            oracles().fail("S112", to_string(request.id.slot) + " is " + loaded.error().detail);
        } else if (request.id.slot.job == kForeignSecretReader) {
            oracles().fail("S113", to_string(request.id.slot) + " has another project's secret");
        }
    }

    void check_first_value_is_gone(const Machine& machine) {
        const auto check = [&](ByteView bytes) {
            if (to_text(bytes).find(kFirstSecretValue) == std::string::npos) return;
            oracles().fail("S114", machine.facts.name + " keeps the previous value of a secret");
        };
        for (const auto& [key, held] : machine.agent->store().map().all()) {
            for (const auto& [id, version] : held.versions) {
                check(version.body.view());
            }
        }
        for (const Row& row : machine.disk.written()) {
            if (row.value) check(row.value->view());
        }
    }
};

}  // namespace

std::optional<Violation> run_secrets(const ScenarioOptions& options) {
    return SecretsRun{options}.run();
}

}  // namespace shoal::chaos
