// The command line as a whole: global flags, the tree of commands, and what running one means.
//
// CLI11 parses; its exceptions end in program.cpp. A command registers its words and an Action; the
// action runs after parsing, with the flags read and a client made.
#pragma once

#include "cli/frame/command.h"
#include "cli/frame/context.h"
#include "cli/frame/world.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::cli {

// What a shell may complete an argument with, from the live cluster.
enum class Objects : std::uint8_t { None, Jobs, Nodes, JobsAndNodes, Keys, Images, Contexts };

struct Traits {
    bool watch = false;  // takes -w
    bool acks = false;   // takes --acks
    bool local = false;  // asks no node
    bool tail = false;   // what follows its first argument is not ours to read (cli/frame/tail.h)
    Objects objects = Objects::None;
    std::function<bool()> needs_node{};  // whether the flags make a local command ask a node
    bool this_machine = false;           // ignores SHOAL_CONTEXT and the current context
    bool this_node = false;              // acts on the node that answers, so a slow one is awaited
};

class Program {
public:
    explicit Program(World& world);
    ~Program();
    Program(const Program&) = delete;
    Program& operator=(const Program&) = delete;

    [[nodiscard]] CLI::App& root() { return *app_; }

    // A word that only gathers commands: `shoal job`.
    CLI::App& group(const std::string& name, const std::string& help);

    Command command(CLI::App& parent, const std::string& name, const std::string& help,
                    Action action, Traits traits = {});

    [[nodiscard]] Objects objects_of(const CLI::App& command) const;

    // The exit status. `arguments` without the program's name.
    int run(std::vector<std::string> arguments);

private:
    struct Entry {
        Action action{};
        Traits traits{};
    };

    struct Words {  // of the global flags, as typed
        std::string format{};
        std::string timeout{};
        std::string acks{};
        std::string context{};
        Flags flags{};
    };

    std::vector<std::string> without_tail(std::vector<std::string> arguments);
    Outcome<Flags> flags_for(const Entry& command) const;
    Outcome<Exit> carry_out(const Entry& command);
    [[nodiscard]] const Entry* chosen() const;

    World& world_;
    std::unique_ptr<CLI::App> app_;
    Words words_{};
    std::vector<std::string> tail_{};
    std::map<const CLI::App*, Entry> commands_;
};

}  // namespace shoal::cli
