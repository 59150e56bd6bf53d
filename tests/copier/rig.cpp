#include "tests/copier/rig.h"

#include <atomic>
#include <poll.h>
#include <sys/socket.h>
#include <thread>

namespace shoal::host::copier {
namespace {

void pump(const Rig& rig, int from, int to, std::atomic<std::size_t>& total) {
    std::array<char, 65536> buffer{};
    for (ssize_t got = 0; (got = ::read(from, buffer.data(), buffer.size())) > 0;) {
        const auto size = static_cast<std::size_t>(got);
        const auto start = total.fetch_add(size);
        if (rig.flip_at - start < size) buffer.at(rig.flip_at - start) ^= 0x40;
        if (start >= rig.cut_at ||
            ::send(to, buffer.data(), std::min(size, rig.cut_at - start), MSG_NOSIGNAL) != got)
            break;
    }
    ::shutdown(to, SHUT_WR);
}

}  // namespace

std::array<os::Descriptor, 2> socket_pair() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), 0);
    return {os::Descriptor{ends[0]}, os::Descriptor{ends[1]}};
}

Child start_child(const Task& task, int stream, const std::string& fault) {
    ::setenv("COPIER_FAULT", fault.c_str(), 1);
    return Child::start(task, stream).value();
}

Event await_event(const Child& child) {
    pollfd watched{child.control(), POLLIN, 0};
    ::poll(&watched, 1, 300'000);
    return child.next_event().value();
}

void await_condition(const std::function<bool()>& condition) {
    for (int tries = 0; !condition(); ++tries) {
        ASSERT_LT(tries, 6000);
        std::this_thread::sleep_for(std::chrono::milliseconds{5});
    }
}

Rig::Rig() {
    sh("mkdir -p src/a.0 src/b.0 disk");
}

std::string Rig::sh(const std::string& script) const {
    const os::MemoryFile output;
    const std::string start = "cd $0; PATH=$PATH:/usr/sbin; noise() { head -c $1 /dev/urandom; }; ";
    auto shell = os::Process::start({.arguments = {"sh", "-ec", start + script, home},
                                     .output = output.get(),
                                     .errors = output.get()});
    EXPECT_FALSE(shell.value().wait().failed()) << script << "\n" << output.content();
    return output.content();
}

Outcome Rig::round() {
    auto near = socket_pair();
    auto far = socket_pair();
    auto sender = start_child(send, std::exchange(near[0], {}).get(), sender_fault);
    const auto receiver = start_child(receive, std::exchange(far[0], {}).get(), receiver_fault);
    std::atomic<std::size_t> total = 0;
    const std::jthread forward{[&] { pump(*this, near[1].get(), far[1].get(), total); }};
    const std::jthread backward{[&] { pump(*this, far[1].get(), near[1].get(), total); }};
    Outcome out{await_event(sender)};
    if (out.sender.kind == EventKind::WantsFreeze) {
        out.asked = true;
        if (before_freeze) before_freeze();
        sender.freeze(cgroups);
        if (after_freeze) after_freeze(sender);
        out.sender = await_event(sender);
    }
    if (out.sender.kind == EventKind::Thawed) {
        if (after_thaw) after_thaw(sender);
        out.sender = await_event(sender);
    }
    out.receiver = await_event(receiver);
    out.sent = total;
    before_freeze = {};
    after_freeze = after_thaw = {};
    return out;
}

Outcome Rig::sound_round() {
    auto out = round();
    EXPECT_EQ(out.sender.error, "");
    EXPECT_EQ(out.receiver.error, "");
    EXPECT_EQ(differences(), "");
    EXPECT_EQ(verify(), "");
    return out;
}

std::string Rig::verify() const {
    return await_event(start_child(VerifyOptions{receive.directory, receive.names})).error;
}

// rsync overlooks surplus hard links, so find counts them.
std::string Rig::differences(const std::string& source) const {
    return sh("from=" + source + " to=" + receive.directory + R"(/volumes
        rsync -naHAXci -@-1 --delete $from/* $to
        links() { find $1 ! -type d -printf '%n %P\n' | LC_ALL=C sort; }
        [ "`links $from`" = "`links $to`" ] || echo the link counts differ)");
}

void Rig::let_age() const {
    sh("touch now");
    const auto old =
        std::filesystem::last_write_time(home + "/now") + std::chrono::milliseconds{2100};
    await_condition([&] { return std::chrono::file_clock::now() > old; });
}

void Rig::use_mock_cgroup() {
    sh("mkdir -p cgroup; echo 0 >cgroup/cgroup.freeze; echo frozen 1 >cgroup/cgroup.events");
    cgroups = {home + "/cgroup"};
}

void Rig::prepare_tricky_round() {
    sh("cd src; echo 1 >b.0/log; cd a.0; mkdir d; noise 20000 >big; echo e >e; echo f >f; ln f g; "
       "echo x >d/x");
    EXPECT_EQ(round().sender.error, "");
    sh("cp -a src old; cd src; echo 2 >>b.0/log; cd a.0; echo F >f; rm -r d; echo d >d; truncate "
       "-s 17000 big");
    before_freeze = [this] { sh("cd src; echo 3 >>b.0/log; cd a.0; ln -f e f; rm d; ln -s e d"); };
}

void Rig::expect_old_or_new(const Outcome& outcome) const {
    EXPECT_EQ(verify(), "");
    const bool confirmed = outcome.sender.error.empty() || outcome.receiver.error.empty();
    const bool old = std::filesystem::file_size(receive.directory + "/volumes/b.0/log") == 2;
    EXPECT_EQ(differences(old && !confirmed ? "old" : "src"), "");
}

}  // namespace shoal::host::copier
