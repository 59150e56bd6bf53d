// Another program that works for the person at the terminal: what it says reaches them as it comes.
#pragma once

#include "cli/frame/world.h"
#include "node/base/result.h"

#include <fstream>
#include <string>
#include <sys/types.h>
#include <vector>

namespace shoal::cli {

class Errand {
public:
    enum class Output : std::uint8_t {
        Shown,  // on standard error, with what it complains of: standard output is for answers
        Read,   // by output()
    };

    // `path` is run as `words`, of which the first is its name, with these variables alone. It
    // reads `input`.
    static Result<Errand> start(const std::string& path, const std::vector<std::string>& words,
                                const Environment& environment, const std::string& input,
                                Output output);

    Errand(Errand&& other) noexcept;
    Errand& operator=(Errand&&) = delete;
    Errand(const Errand&) = delete;
    Errand& operator=(const Errand&) = delete;

    // Ends the program, if nobody has waited for it.
    ~Errand();

    [[nodiscard]] std::istream& output() { return output_; }

    // How it failed: "exited with status 1"; empty if it did not.
    [[nodiscard]] std::string wait();

private:
    Errand(pid_t pid, int output);

    pid_t pid_;
    std::ifstream output_{};
};

}  // namespace shoal::cli
