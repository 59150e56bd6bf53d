#include "cli/images/helper.h"

#include "cli/text/text.h"
#include "node/os/process.h"

#include <cerrno>
#include <csignal>
#include <cstring>

namespace shoal::cli {
namespace {

constexpr std::size_t kAnswerRoom = 64U << 10U;  // more is no answer

constexpr std::size_t kComplaintWidth = 200;

std::string first_line(const std::string& text) {
    return shortened(text.substr(0, text.find('\n')), kComplaintWidth);
}

}  // namespace

Result<std::string> ask_helper(const std::vector<std::string>& command, const std::string& question,
                               std::chrono::milliseconds patience) {
    const os::MemoryFile in;
    const os::MemoryFile out;
    if (!in.fill(question) || !out.fix_size(kAnswerRoom)) {
        return fail(Errc::Io, command[0] + ": " + std::strerror(errno));
    }
    auto process = os::Process::start(
        {.arguments = command, .input = in.get(), .output = out.get(), .errors = os::kDiscard});
    if (!process) {
        return fail(process.error() == ENOENT ? Errc::NotFound : Errc::Io,
                    command[0] + ": " + std::strerror(process.error()));
    }
    const bool ended = process->exits_within(patience, os::OnSignal::StopWaiting);
    if (!ended) process->send_signal(SIGKILL);
    const auto status = process->wait();
    if (!ended) return fail(Errc::TimedOut, command[0] + " does not answer");
    auto said = out.content();
    said.resize(std::strlen(said.c_str()));  // The rest is padding.
    if (!status.failed()) return said;
    said = first_line(said);
    return fail(Errc::Refused, command[0] + (said.empty() ? " failed" : ": " + said));
}

}  // namespace shoal::cli
