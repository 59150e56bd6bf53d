#include "node/network/dns/relay.h"

#include <asio/ip/tcp.hpp>
#include <asio/read.hpp>
#include <asio/steady_timer.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace shoal::host::dns {
namespace {

using asio::ip::tcp;
using asio::ip::udp;

constexpr std::size_t kServersMax = 3;  // as in the C libraries
constexpr std::size_t kUdpMax = 4096;
constexpr std::size_t kHead = 12;

// One question, until somebody answers or all were asked.
class Errand : public std::enable_shared_from_this<Errand> {
public:
    Errand(asio::io_context& loop, std::vector<udp::endpoint> servers, Relay::Request request,
           Relay::Done done)
        : servers_(std::move(servers)),
          question_(std::move(request.question)),
          by_tcp_(request.by_tcp),
          patience_(request.patience),
          done_(std::move(done)),
          udp_(loop),
          tcp_(loop),
          timer_(loop) {}

    void next() {
        asio::error_code ignored;
        udp_.close(ignored);
        tcp_.close(ignored);
        if (at_ == std::min(servers_.size(), kServersMax)) return finish(std::move(declined_));
        const auto server = servers_[at_++];
        const auto turn = at_;
        timer_.expires_after(patience_);
        timer_.async_wait([self = shared_from_this(), turn](const asio::error_code& error) {
            if (!error && turn == self->at_ && self->done_) self->next();
        });
        by_tcp_ ? by_tcp(server) : by_udp(server);
    }

private:
    // A socket of its own for each question: whoever wants to answer in the server's place has to
    // guess its port, too.
    void by_udp(const udp::endpoint& server) {
        asio::error_code error;
        udp_.open(server.protocol(), error);
        if (!error) udp_.connect(server, error);
        if (!error) udp_.send(asio::buffer(question_), 0, error);
        error ? next() : receive();
    }

    void receive() {
        answer_.resize(kUdpMax);
        udp_.async_receive(asio::buffer(answer_),
                           [self = shared_from_this(), turn = at_](const asio::error_code& error,
                                                                   std::size_t size) {
                               if (turn != self->at_ || !self->done_) return;
                               if (error) return self->next();
                               self->answer_.resize(size);
                               if (self->is_answer()) return self->take_answer();
                               self->receive();
                           });
    }

    void by_tcp(const udp::endpoint& server) {
        tcp_.async_connect({server.address(), server.port()},
                           [self = shared_from_this(), turn = at_](const asio::error_code& error) {
                               if (turn != self->at_ || !self->done_) return;
                               if (error) return self->next();
                               self->talk();
                           });
    }

    void talk() {
        size_ = {static_cast<std::uint8_t>(question_.size() >> 8U),
                 static_cast<std::uint8_t>(question_.size() & 255U)};
        const std::array<asio::const_buffer, 2> all{asio::buffer(size_), asio::buffer(question_)};
        asio::async_write(
            tcp_, all,
            [self = shared_from_this()](const asio::error_code& error, std::size_t /*size*/) {
                if (!error) self->read_size();
            });
    }

    void read_size() {
        asio::async_read(
            tcp_, asio::buffer(size_),
            [self = shared_from_this()](const asio::error_code& error, std::size_t /*size*/) {
                if (error) return;
                self->answer_.resize(self->size_[0] * std::size_t{256} + self->size_[1]);
                self->read_answer();
            });
    }

    void read_answer() {
        asio::async_read(tcp_, asio::buffer(answer_),
                         [self = shared_from_this(), turn = at_](const asio::error_code& error,
                                                                 std::size_t /*size*/) {
                             if (turn != self->at_ || !self->done_ || error) return;
                             if (self->is_answer()) self->take_answer();
                         });
    }

    [[nodiscard]] bool is_answer() const {
        return answer_.size() >= kHead && answer_[0] == question_[0] && answer_[1] == question_[1];
    }

    // A container has no other server, so this one has to do what the C library would.
    void take_answer() {
        constexpr std::uint8_t kCodeBits = 15;
        constexpr std::uint8_t kServerFailure = 2;
        constexpr std::uint8_t kRefused = 5;
        const auto code = answer_[3] & kCodeBits;
        if (code != kServerFailure && code != kRefused) return finish(std::move(answer_));
        declined_ = answer_;
        next();
    }

    void finish(Bytes answer) {
        timer_.cancel();
        asio::error_code ignored;
        udp_.close(ignored);
        tcp_.close(ignored);
        std::exchange(done_, nullptr)(std::move(answer));
    }

    std::vector<udp::endpoint> servers_;
    Bytes question_;
    bool by_tcp_;
    std::chrono::milliseconds patience_;
    Relay::Done done_;
    udp::socket udp_;
    tcp::socket tcp_;
    asio::steady_timer timer_;
    std::size_t at_ = 0;  // how many were asked
    Bytes answer_{};
    Bytes declined_{};  // the last answer of a server that failed or refused
    std::array<std::uint8_t, 2> size_{};
};

}  // namespace

Relay::Relay(asio::io_context& loop, std::vector<udp::endpoint> servers)
    : loop_(loop), servers_(std::move(servers)) {}

void Relay::ask(Request request, Done done) {
    if (request.question.size() < kHead || *under_way_ == kUnderWayMax) return done({});
    ++*under_way_;
    std::make_shared<Errand>(loop_, servers_, std::move(request),
                             [count = under_way_, done = std::move(done)](Bytes answer) {
                                 --*count;
                                 done(std::move(answer));
                             })
        ->next();
}

}  // namespace shoal::host::dns
