#include "node/network/dns/door.h"

#include "node/platform/sys/address.h"

#include <asio/read.hpp>
#include <asio/write.hpp>

#include <array>
#include <chrono>
#include <utility>

namespace shoal::host::dns {
namespace {

using asio::ip::tcp;
using asio::ip::udp;

constexpr std::chrono::seconds kIdle{10};
constexpr std::size_t kQuestionMax = 4096;
constexpr int kInOneTurn = 32;  // questions by UDP; then the other doors have theirs
constexpr long kCallersMax = 128;
// With each upstream server. Programs look for services that are not there yet, and must not wait.
constexpr std::chrono::milliseconds kUsualPatience{2000};
constexpr std::chrono::milliseconds kShortPatience{400};

// A caller by TCP: asks one question after another.
class Caller : public std::enable_shared_from_this<Caller> {
public:
    Caller(std::shared_ptr<Door> door, std::shared_ptr<void> place, tcp::socket socket)
        : door_(std::move(door)),
          place_(std::move(place)),
          socket_(std::move(socket)),
          idle_(socket_.get_executor()) {}

    void read() {
        idle_.expires_after(kIdle);
        idle_.async_wait([weak = weak_from_this()](const asio::error_code& error) {
            const auto self = weak.lock();
            asio::error_code ignored;
            if (self && !error) self->socket_.close(ignored);
        });
        asio::async_read(socket_, asio::buffer(size_),
                         [self = shared_from_this()](const asio::error_code& error, std::size_t) {
                             const auto size = self->size_[0] * std::size_t{256} + self->size_[1];
                             if (error || size > kQuestionMax) return;
                             self->question_.resize(size);
                             self->read_question();
                         });
    }

private:
    void read_question() {
        asio::async_read(socket_, asio::buffer(question_),
                         [self = shared_from_this()](const asio::error_code& error, std::size_t) {
                             if (!error) self->ask();
                         });
    }

    void ask() {
        asio::error_code error;
        const auto client = socket_.remote_endpoint(error);
        if (error) return;
        door_->answer(question_, true, client.address(), [self = shared_from_this()](Bytes answer) {
            if (!answer.empty()) self->write(std::move(answer));
        });
    }

    void write(Bytes answer) {
        answer_ = std::move(answer);
        size_ = {static_cast<std::uint8_t>(answer_.size() >> 8U),
                 static_cast<std::uint8_t>(answer_.size() & 255U)};
        const std::array<asio::const_buffer, 2> all{asio::buffer(size_), asio::buffer(answer_)};
        asio::async_write(socket_, all,
                          [self = shared_from_this()](const asio::error_code& error, std::size_t) {
                              if (!error) self->read();
                          });
    }

    std::shared_ptr<Door> door_;
    std::shared_ptr<void> place_;
    tcp::socket socket_;
    asio::steady_timer idle_;
    std::array<std::uint8_t, 2> size_{};
    Bytes question_{};
    Bytes answer_{};
};

}  // namespace

Door::Door(asio::io_context& loop, Desk& desk, Sockets sockets, std::vector<udp::endpoint> upstream)
    : loop_(loop),
      desk_(desk),
      sockets_(std::move(sockets)),
      relay_(loop, std::move(upstream)),
      pause_(loop) {}

void Door::open() {
    asio::error_code ignored;
    sockets_.udp.non_blocking(true, ignored);
    question_.resize(kQuestionMax);
    receive();
    accept();
}

void Door::close() {
    asio::error_code ignored;
    sockets_.udp.close(ignored);
    sockets_.tcp.close(ignored);
    pause_.cancel();
}

void Door::answer(ByteView question, bool by_tcp, const asio::ip::address& client,
                  const Done& done) {
    const Asked asked{question, by_tcp, ++desk_.draw, near_.get()};
    auto out = desk_.cache.answer(desk_.known, asked);
    if (!out) return done({});
    if (!out->empty()) return done(std::move(*out));
    const auto forward = forward_of(desk_.known, asked);
    if (near_ && near_->walled_in) return done(answer_with(desk_.known, asked, forward, {}));
    // A resolver that has several servers takes a refusal as a reason to ask the next one.
    const bool may_forward = !restricts_forwarding_ || is_private(client);
    if ((!relay_.has_servers() || !may_forward) && forward.host.empty()) {
        return done(failure(question, Failure::Refused));
    }
    if (!may_forward) return done(answer_with(desk_.known, asked, forward, {}));
    relay_.ask(
        {forward.question, by_tcp, forward.is_unlikely ? kShortPatience : kUsualPatience},
        [&known = desk_.known, near = near_, bytes = Bytes{question.begin(), question.end()},
         by_tcp, draw = asked.draw, forward, done](Bytes got) {
            done(answer_with(known, {bytes, by_tcp, draw, near.get()}, forward, std::move(got)));
        });
}

void Door::receive() {
    auto then = [self = shared_from_this()](asio::error_code error, std::size_t size) {
        auto& socket = self->sockets_.udp;
        if (!socket.is_open()) return;
        for (int count = 1; !error; ++count) {
            self->answer_datagram(size);
            if (count == kInOneTurn) break;
            size = socket.receive_from(asio::buffer(self->question_), self->from_, 0, error);
        }
        self->receive();
    };
    sockets_.udp.async_receive_from(asio::buffer(question_), from_, std::move(then));
}

void Door::answer_datagram(std::size_t size) {
    answer(ByteView{question_}.first(size), false, from_.address(),
           [self = shared_from_this(), to = from_](const Bytes& bytes) {
               asio::error_code ignored;
               if (bytes.empty() || !self->sockets_.udp.is_open()) return;
               self->sockets_.udp.send_to(asio::buffer(bytes), to, 0, ignored);
           });
}

void Door::accept() {
    sockets_.tcp.async_accept(
        loop_, [self = shared_from_this()](const asio::error_code& error, tcp::socket socket) {
            if (!self->sockets_.tcp.is_open()) return;
            if (!error) {
                if (self->callers_.use_count() <= kCallersMax) {
                    std::make_shared<Caller>(self, self->callers_, std::move(socket))->read();
                }
                return self->accept();
            }
            self->pause_.expires_after(std::chrono::milliseconds{100});  // no descriptors left
            self->pause_.async_wait([self](const asio::error_code& ended) {
                if (!ended) self->accept();
            });
        });
}

}  // namespace shoal::host::dns
