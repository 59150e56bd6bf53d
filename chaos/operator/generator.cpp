#include "chaos/operator/generator.h"

#include "chaos/operator/step_generator.h"

#include <algorithm>
#include <string>

namespace shoal::chaos::ops {
namespace {

class Generator {
public:
    explicit Generator(std::uint64_t seed) : dice_(seed), out_{.seed = seed} {
        for (bool* feature : {&features_.standbys, &features_.priorities, &features_.backlog,
                              &features_.hooks, &features_.bad_releases, &features_.partitions,
                              &features_.older_node, &features_.slow_starts, &features_.episodes}) {
            *feature = dice_.percent(50);
        }
        if (!features_.episodes) return;
        // Episodes are about volumes that compete for room.
        features_.standbys = dice_.percent(90);
        features_.priorities = dice_.percent(70);
        features_.backlog = dice_.percent(70);
        features_.hooks = dice_.percent(60);
        features_.older_node = dice_.percent(15);
    }

    Sequence draw() {
        out_.nodes.resize(dice_.weighted<std::size_t>({{1, 1}, {2, 8}, {3, 8}, {4, 2}, {5, 1}}));
        if (features_.episodes) out_.nodes.resize(dice_.between(2, 3));
        for (std::size_t index = 0; index < out_.nodes.size(); ++index) {
            out_.nodes[index].name = "n" + std::to_string(index + 1);
        }
        out_.rebalances = dice_.percent(85);
        add_project("shop");
        add_project("wiki");
        if (dice_.percent(out_.nodes.size() > 2 || features_.episodes ? 70 : 30))
            add_project("blog");
        // A backlog can fill any room, so the services alone need less beside it.
        const std::uint32_t least = features_.episodes ? 55 : 35;
        size_nodes(features_.backlog ? dice_.between(least, 85) : dice_.between(60, 130));
        if (features_.backlog) add_backlog();
        if (features_.older_node && out_.nodes.size() > 1)
            out_.nodes.at(any_node()).is_older = true;
        out_.steps = draw_steps(out_, features_, dice_);
        return std::move(out_);
    }

private:
    std::size_t any_node() { return dice_.between(1, count_nodes()) - 1; }

    [[nodiscard]] std::uint32_t count_nodes() const {
        return static_cast<std::uint32_t>(out_.nodes.size());
    }

    std::int32_t draw_priority() {
        return features_.priorities ? dice_.one_of({0, 0, 0, 10, 100, 100}) : 0;
    }

    std::uint32_t draw_hook(std::uint32_t percent) {
        return features_.hooks && dice_.percent(percent) ? dice_.one_of({3U, 20U, 60U, 60U}) : 0;
    }

    std::uint32_t draw_start() {
        return features_.slow_starts && dice_.percent(60) ? dice_.one_of({3U, 10U, 20U, 45U}) : 0;
    }

    Standby draw_standby() {
        if (!features_.standbys) return Standby::None;
        const Standby automatic = count_nodes() == 2 ? Standby::Unwitnessed : Standby::Automatic;
        return dice_.weighted<Standby>(
            {{Standby::None, 1}, {Standby::Manual, 2}, {Standby::Automatic, 3}, {automatic, 12}});
    }

    void add_project(const std::string& project) {
        // Most users raise the priority of one project, and leave the others alone.
        const bool is_first = out_.services.empty();
        const auto usual = features_.priorities && is_first ? 100 : 0;
        const auto priority = dice_.percent(60) ? usual : draw_priority();
        const bool has_database = dice_.percent(85);
        if (has_database) {
            Service& database = out_.services.emplace_back(
                Service{.name = project + "/db", .priority = priority, .volume = "data"});
            database.cpus = dice_.one_of({1U, 1U, 2U});
            database.standby = draw_standby();
            database.hook_seconds = draw_hook(features_.episodes ? 60 : 40);
            database.start_seconds = draw_start();
        }
        if (has_database && dice_.percent(35)) return;
        Service& web =
            out_.services.emplace_back(Service{.name = project + "/web", .priority = priority});
        web.cpus = dice_.one_of({1U, 1U, 1U, 2U, 2U, 3U});
        web.replicas = dice_.between(1, web.cpus == 1 ? 3 : 2);
        web.hook_seconds = draw_hook(60);
        web.start_seconds = draw_start();
        if (has_database && dice_.percent(50)) {
            web.after = "db";
        } else {
            web.priority = draw_priority();
        }
        if (dice_.percent(20)) web.node = out_.nodes.at(any_node()).name;
    }

    // The services then need about that share of all CPUs.
    void size_nodes(std::uint32_t percent) {
        for (const Service& service : out_.services) {
            demand_ += service.cpus * service.replicas;
        }
        capacity_ = std::max(2 * count_nodes(), (demand_ * 100 + percent / 2) / percent);
        for (Node& node : out_.nodes) {
            node.cpus = 2;
        }
        for (auto spare = capacity_ - 2 * count_nodes(); spare > 0; --spare) {
            ++out_.nodes.at(any_node()).cpus;
        }
    }

    void add_backlog() {
        Service batch{.name = "night/tasks", .cpus = dice_.one_of({1U, 1U, 1U, 2U})};
        if (features_.priorities) batch.priority = dice_.one_of({-10, 0, 0, 0, 0, 10, 10, 10});
        if (dice_.percent(40)) batch.task_seconds = dice_.between(20, 90);
        const auto wanted = capacity_ * dice_.between(100, 140) / 100;
        batch.tasks = std::max(1U, (wanted - std::min(wanted, demand_)) / batch.cpus);
        if (batch.task_seconds != 0) batch.tasks *= dice_.between(4, 12);
        if (dice_.percent(10)) batch.node = out_.nodes.at(any_node()).name;
        out_.services.push_back(std::move(batch));
    }

    Dice dice_;
    Sequence out_;
    Features features_;
    std::uint32_t demand_ = 0;  // of the services, in CPUs
    std::uint32_t capacity_ = 0;
};

}  // namespace

Sequence generate(std::uint64_t seed) {
    return Generator{seed}.draw();
}

}  // namespace shoal::chaos::ops
