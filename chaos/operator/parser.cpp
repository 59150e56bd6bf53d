// This file reads the text form of a sequence.
#include "chaos/operator/sequence.h"
#include "node/base/ascii.h"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

namespace shoal::chaos::ops {
namespace {

using Words = std::span<const std::string_view>;

constexpr std::size_t kNodesMax = 16;
constexpr std::uint32_t kSecondsMax = 3'600;

std::unexpected<Error> unexpected_word(std::string_view word, const std::string& expected) {
    return fail(Errc::Malformed, "expected " + expected + ", not '" + std::string{word} + "'");
}

template <class Number>
Result<void> read_number(std::string_view text, Number& out) {
    const auto number = parse_number<Number>(text);
    if (!number) return unexpected_word(text, "a number");
    out = *number;
    return {};
}

Result<void> read_seconds(std::string_view text, std::uint32_t& out) {
    if (text.ends_with('s') && read_number(text.substr(0, text.size() - 1), out) &&
        out <= kSecondsMax)
        return {};
    return unexpected_word(text, "a time from 0s to 3600s");
}

template <class Enum, class Names, class Projection = std::identity>
Result<void> read_choice(std::string_view text, const Names& names, Enum& out,
                         Projection name = {}) {
    std::vector<std::string> all;
    for (const auto& one : names) {
        all.emplace_back(std::invoke(name, one));
        if (all.back() != text) continue;
        out = static_cast<Enum>(all.size() - 1);
        return {};
    }
    return unexpected_word(text, "one of " + join(all, ", "));
}

Result<void> read_name(std::string_view text, std::string& out) {
    constexpr std::size_t kNameMax = 32;
    const bool is_plain =
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789") == std::string_view::npos;
    if (text.empty() || text.size() > kNameMax || !is_plain)
        return unexpected_word(text, "a name of up to 32 lower-case letters and digits");
    out = text;
    return {};
}

Result<void> read_option(std::string_view word, Service& service) {
    const auto parts = split(word, '=');
    if (parts.size() != 2) return unexpected_word(word, "KEY=VALUE");
    const auto key = parts[0];
    const auto value = parts[1];
    if (key == "cpus") return read_number(value, service.cpus);
    if (key == "replicas") return read_number(value, service.replicas);
    if (key == "priority") return read_number(value, service.priority);
    if (key == "volume") return read_name(value, service.volume);
    if (key == "standby") return read_choice(value, kStandbyNames, service.standby);
    if (key == "after") return read_name(value, service.after);
    if (key == "hook") return read_seconds(value, service.hook_seconds);
    if (key == "start") return read_seconds(value, service.start_seconds);
    if (key == "batch") return read_number(value, service.tasks);
    if (key == "node") return read_name(value, service.node);
    if (key == "duration")
        return read_seconds(value == "never" ? "0s" : value, service.task_seconds);
    return unexpected_word(key,
                           "one of cpus, replicas, priority, volume, standby, after, hook, start, "
                           "batch, duration, node");
}

// The words are those before the colon.
Result<void> read_start(Words words, Step& step) {
    if (words.size() == 2 && words[0] == "after")
        return read_seconds(words[1], step.delay_seconds.emplace());
    const bool has_delay = words.size() == 3 && words[2].starts_with('+');
    if (words[0] != "at" || (words.size() != 2 && !has_delay))
        return fail(Errc::Malformed, "expected 'after 5s:', 'at PHASE:' or 'at PHASE +5s:'");
    return read_choice(words[1], kPhaseNames, step.phase.emplace()).and_then([&] {
        return has_delay ? read_seconds(words[2].substr(1), step.delay_seconds.emplace())
                         : Result<void>{};
    });
}

class Parser {
public:
    Result<Sequence> parse(std::string_view text) {
        std::size_t number = 0;
        for (const auto line : split(text, '\n')) {
            ++number;
            auto words = split(trim(line.substr(0, line.find('#')), " \t\r"), ' ');
            std::erase(words, "");
            if (words.empty()) continue;
            const bool is_indented = line.starts_with(' ') || line.starts_with('\t');
            const auto good = is_indented ? read_service(words) : read_line(std::move(words));
            if (good) continue;
            return fail(Errc::Malformed,
                        "line " + std::to_string(number) + ": " + good.error().detail);
        }
        if (out_.nodes.empty()) return fail(Errc::Malformed, "the line 'nodes' is missing");
        return std::move(out_);
    }

private:
    Result<void> read_line(std::vector<std::string_view> words) {
        project_.clear();
        const auto key = words.front();
        if (key == "nodes") return read_nodes(Words{words}.subspan(1));
        if (key != "seed" && key != "rebalance" && key != "project")
            return read_step(std::move(words));
        if (words.size() != 2) return fail(Errc::Malformed, std::string{key} + " takes one word");
        if (key == "seed") return read_number(words[1], out_.seed);
        if (key == "rebalance")
            return read_choice(words[1], std::array{"off", "on"}, out_.rebalances);
        if (std::ranges::contains(out_.services, words[1], &Service::project))
            return unexpected_word(words[1], "a new project");
        return read_name(words[1], project_);
    }

    Result<void> read_nodes(Words words) {
        for (const auto word : words) {
            const auto parts = split(word, ':');
            Node node{.is_older = parts.size() == 3 && parts[2] == "older"};
            if ((parts.size() != 2 && !node.is_older) || !read_name(parts[0], node.name) ||
                !read_number(parts[1], node.cpus) || node.cpus == 0 || node.cpus > 1'000)
                return unexpected_word(word, "NAME:CPUS or NAME:CPUS:older, with 1 to 1000 CPUs");
            if (std::ranges::contains(out_.nodes, node.name, &Node::name))
                return unexpected_word(node.name, "a new node");
            out_.nodes.push_back(std::move(node));
        }
        if (out_.nodes.size() <= kNodesMax) return {};
        return fail(Errc::TooLarge, "a sequence has at most 16 nodes");
    }

    Result<void> read_service(Words words) {
        if (project_.empty())
            return fail(Errc::Malformed, "only a project's services are indented");
        Service service;
        auto good = read_name(words.front(), service.name);
        service.name.insert(0, project_ + "/");
        if (out_.find(service.name) != nullptr) return unexpected_word(words[0], "a new service");
        for (const auto word : words.subspan(1)) {
            if (good) good = read_option(word, service);
        }
        if (good) good = check_service(out_, service);
        out_.services.push_back(std::move(service));
        return good;
    }

    Result<void> read_step(std::vector<std::string_view> words) {
        Step step;
        const auto colon =
            std::ranges::find_if(words, [](auto word) { return word.ends_with(':'); });
        if (colon != words.end()) {
            colon->remove_suffix(1);
            if (auto good = read_start({words.begin(), colon + 1}, step); !good) return good;
            words.erase(words.begin(), colon + 1);
        }
        const auto verb = words.empty() ? "" : words.front();
        if (auto good = read_choice(verb, kVerbs, step.verb, &VerbSyntax::name); !good) return good;
        for (const auto word : Words{words}.subspan(1)) {
            if (word == "-d") {
                step.is_detached = true;
            } else if (word == "--volumes") {
                step.with_volumes = true;
            } else if (word.starts_with("via=")) {
                step.via = word.substr(word.find('=') + 1);
            } else if (step.argument.empty()) {
                (step.subject.empty() ? step.subject : step.argument) = word;
            } else {
                return unexpected_word(word, "the end of the step");
            }
        }
        out_.steps.push_back(std::move(step));
        return check_step(out_, out_.steps.back());
    }

    Sequence out_;
    std::string project_;  // whose services follow
};

}  // namespace

Result<Sequence> parse_sequence(std::string_view text) {
    return Parser{}.parse(text);
}

}  // namespace shoal::chaos::ops
