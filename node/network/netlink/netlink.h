// One netlink socket: ask the kernel, get all it answers or why not.
//
// Belongs to the network namespace its opening thread was in. Not for two threads at once.
#pragma once

#include "node/base/result.h"
#include "node/network/netlink/netlink_message.h"
#include "node/os/descriptor.h"

#include <utility>
#include <vector>

namespace shoal::network {

struct Reply {
    std::uint16_t type = 0;
    Bytes payload{};  // without the message's head
};

class Netlink {
public:
    static Result<Netlink> routing();
    static Result<Netlink> netfilter();
    static Result<Netlink> sockets();
    // A socket that is notified of each change of a link, or of an IPv4 address or route.
    static Result<Netlink> routing_notifications();

    // Discards the notifications that have arrived. True if there were any, or if some were lost.
    [[nodiscard]] bool take_notifications() const;

    // Blocks until the kernel has done it. `doing` begins the error: "adding link x: File exists";
    // where the kernel explains itself, its explanation follows.
    [[nodiscard]] Result<std::vector<Reply>> ask(Message message, const std::string& doing);

    // Wants no answer but success.
    [[nodiscard]] Result<void> tell(Message message, const std::string& doing);

    // Applies messages to nftables as one transaction: all of them, or none.
    [[nodiscard]] Result<void> commit_nftables(std::vector<Message> messages,
                                               const std::string& doing);

private:
    explicit Netlink(os::Descriptor socket) : socket_(std::move(socket)) {}

    // The answer to one question, which may take several datagrams.
    struct Answer {
        std::vector<Reply> replies{};
        bool finished = false;
        bool interrupted = false;
    };

    static Result<Netlink> open(int protocol);
    Result<Answer> once(const Bytes& question, const std::string& doing);
    Result<void> receive(const std::string& doing, Answer& answer);
    Result<void> read_datagram(ByteView datagram, const std::string& doing, Answer& answer) const;

    os::Descriptor socket_;
    std::uint32_t sequence_ = 0;
};

}  // namespace shoal::network
