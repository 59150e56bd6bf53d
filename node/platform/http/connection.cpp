#include "node/platform/http/connection.h"

#include "node/platform/http/body_stream.h"
#include "node/platform/http/pieces.h"
#include "node/platform/http/upgrade.h"
#include "node/platform/sys/contain.h"

#include <asio/post.hpp>

#include <array>
#include <ctime>
#include <exception>
#include <utility>

namespace shoal::host::http {
namespace {

// RFC 9110 section 5.6.7. The agent never leaves the C locale, whose names these are.
std::string current_http_date() {
    const std::time_t now = std::time(nullptr);
    std::tm parts{};
    ::gmtime_r(&now, &parts);
    std::array<char, 40> text{};
    return {text.data(),
            std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &parts)};
}

std::string_view text_of(ByteView bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

Response broken() {
    return json_error(500, "internal", "this node failed while handling the request",
                      "see its log for the cause; the request may have been carried out");
}

Refusal overloaded() {
    return {429, "overloaded", "too many requests are in progress", "try again"};
}

}  // namespace

// The right to answer one request, once. Whoever drops it has answered 503, or 500 if he was
// interrupted by an exception.
class Connection::Ticket {
public:
    Ticket(asio::io_context& loop, std::weak_ptr<Connection> connection, std::uint64_t turn)
        : loop_(loop), connection_(std::move(connection)), turn_(turn) {}

    ~Ticket() {
        if (used_) return;
        contain("sending a response", [this] {
            answer(
                std::uncaught_exceptions() > 0
                    ? broken()
                    : json_error(503, "unavailable", "the node aborted this request", "try again"));
        });
    }

    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;

    // Later, as we may be inside the handler or deep in somebody's destructor.
    void answer(Response response) {
        if (std::exchange(used_, true) || connection_.expired()) return;
        asio::post(loop_,
                   [to = connection_, turn = turn_, response = std::move(response)]() mutable {
                       if (const auto self = to.lock()) self->answer(turn, std::move(response));
                   });
    }

private:
    asio::io_context& loop_;
    std::weak_ptr<Connection> connection_;
    std::uint64_t turn_;
    bool used_ = false;
};

Connection::Connection(std::shared_ptr<ServerContext> server, std::shared_ptr<Pipe> pipe, Door door,
                       std::function<void()> ended)
    : server_(std::move(server)),
      pipe_(std::move(pipe)),
      door_(std::move(door)),
      ended_(std::move(ended)),
      parser_(server_->limits.message),
      timer_(server_->loop) {}

Connection::~Connection() {
    server_->held -= accounted_;
    if (pipe_) pipe_->close();
}

void Connection::start() {
    set_deadline(began_ + server_->limits.head_timeout);
    read();
}

void Connection::turn_away(const Refusal& refusal) {
    refuse(refusal);
}

void Connection::read() {
    reading_ = true;
    pipe_->read([weak = weak_from_this()](const Result<Bytes>& got) {
        const auto self = weak.lock();
        if (self && !contain("reading a request", [&] { self->on_read(got); })) self->end();
    });
}

void Connection::on_read(const Result<Bytes>& got) {
    reading_ = false;
    if (state_ == State::Closing) return on_discarded(got);
    if (state_ != State::Reading) return;
    if (!got) return end();
    if (!got->empty()) {
        parser_.push(text_of(*got));
        return advance();
    }
    if (!parser_.begun()) return end();
    refuse({400, "malformed", "the request ended early", {}});
}

void Connection::on_discarded(const Result<Bytes>& got) {
    discarded_ += got ? got->size() : 0;
    const bool over = !got || got->empty() || discarded_ > server_->limits.linger_bytes_max;
    over ? end() : read();
}

void Connection::advance() {
    while (state_ == State::Reading) {
        const auto parsed = parser_.next();
        account();
        if (stage_ == Stage::Idle && parser_.begun()) {
            stage_ = Stage::Head;
            began_ = Clock::now();
            set_deadline(began_ + server_->limits.head_timeout);
        }
        switch (parsed) {
            case Parsed::More:
                if (server_->held > server_->limits.held_max) return refuse(overloaded());
                return read();
            case Parsed::Head:
                on_head();
                break;
            case Parsed::Whole:
                return hand_over();
            case Parsed::Refused:
                return refuse(parser_.refusal());
        }
    }
}

std::optional<Refusal> Connection::check_head() const {
    const auto& head = parser_.request();
    if (door_.tcp) {
        if (auto refusal = admit(head, *door_.tcp)) return refusal;
    }
    if (server_->limits.message.lenient) return check_face(head);
    return parser_.has_body() ? check_content(head) : std::nullopt;
}

void Connection::on_head() {
    stage_ = Stage::Body;
    set_deadline(began_ + server_->limits.request_timeout);
    head_only_ = parser_.request().method == "HEAD";
    if (const auto refusal = check_head()) {
        auto head = parser_.request();
        head.peer = door_.peer_of(head);
        if (server_->on_refusal) server_->on_refusal(head, refusal->status);
        return refuse(*refusal);
    }
    if (server_->held > server_->limits.held_max) return refuse(overloaded());
    if (parser_.wants_continue()) go_on();
}

void Connection::go_on() {
    state_ = State::Continuing;
    pipe_->write(encode_continue(), [weak = weak_from_this()](const Result<void>& written) {
        const auto self = weak.lock();
        if (!self || self->state_ != State::Continuing) return;
        if (!written) return self->end();
        self->state_ = State::Reading;
        self->advance();
    });
}

void Connection::hand_over() {
    state_ = State::Answering;
    keep_alive_ = parser_.keep_alive();
    auto request = parser_.take();
    request.peer = door_.peer_of(request);
    take_credentials(request, server_->api_token.get(), server_->limits.message.lenient);
    // HAProxy does not upgrade a request that has a body, so a header can stand in for it.
    if (request.body.empty() && request.headers.contains("upgrade")) {
        if (auto header = request.headers.extract("shoal-body")) request.body = header.mapped();
    }
    body_ = request.body.size();
    account();
    set_deadline(server_->limits.answer_timeout);
    ++server_->counters.requests;
    const auto ticket = std::make_shared<Ticket>(server_->loop, weak_from_this(), turn_);
    const auto asked = request.method + " " + request.path;
    try {
        server_->handler(std::move(request),
                         [ticket](Response response) { ticket->answer(std::move(response)); });
    } catch (...) {
        log_exception("a request", asked);
        ticket->answer(broken());
    }
}

void Connection::answer(std::uint64_t turn, Response response) {
    if (state_ != State::Answering || turn != turn_) return;
    sending_ = response.until_sent;
    if (head_only_ && is_streamed(response)) return send(std::move(response), Ending::Close);
    const auto ending = response.upgrade ? Ending::Upgrade
                        : keep_alive_    ? Ending::KeepAlive
                                         : Ending::Close;
    send(std::move(response), ending);
}

void Connection::refuse(const Refusal& refusal) {
    ++server_->counters.refused;
    send(to_response(refusal), Ending::Close);
}

void Connection::send(Response response, Ending ending) {
    ++turn_;
    state_ = State::Writing;
    ending_ = ending;
    body_ = response.body.size();
    account();
    set_deadline(server_->limits.send_timeout);
    const auto weak = weak_from_this();
    const auto upgrade = response.upgrade;
    response.headers.erase("date");  // of a response that another node has made
    response.headers["Date"] = current_http_date();
    auto [head, body] =
        encode_response(std::move(response), ending, head_only_ ? Part::HeadOnly : Part::All);
    write_pieces(
        pipe_, std::move(head), std::move(body),
        [weak, upgrade](const Result<void>& written) {
            if (const auto self = weak.lock()) self->on_sent(written, upgrade);
        },
        [weak] {
            const auto self = weak.lock();
            if (self && self->state_ == State::Writing) {
                self->set_deadline(self->server_->limits.send_timeout);
            }
        });
}

void Connection::on_sent(const Result<void>& written,
                         const std::shared_ptr<const Upgrade>& upgrade) {
    if (state_ != State::Writing) return;
    sending_.reset();
    body_ = 0;
    account();
    if (!written) return end();
    if (ending_ == Ending::Close) return close_gently();
    if (upgrade) {
        state_ = State::Upgraded;
        timer_.cancel();
        const auto gone = [weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->end();
        };
        auto first = to_bytes(parser_.take_rest());
        account();
        return upgrade->begin(upgraded(server_->loop, pipe_, std::move(first), gone));
    }
    next_request();
}

void Connection::next_request() {
    state_ = State::Reading;
    stage_ = Stage::Idle;
    head_only_ = false;
    set_deadline(server_->limits.idle_timeout);
    advance();
}

void Connection::close_gently() {
    state_ = State::Closing;
    pipe_->finish();
    set_deadline(server_->limits.linger_timeout);
    if (!reading_) read();
}

void Connection::end() {
    if (state_ == State::Closed) return;
    // After the last word a pipe is dropped, not closed: it still has that word to deliver.
    if (state_ != State::Closing && state_ != State::Upgraded) pipe_->close();
    pipe_.reset();
    sending_.reset();
    state_ = State::Closed;
    timer_.cancel();
    ++server_->counters.closed;
    ended_();
}

void Connection::account() {
    const auto now = parser_.held() + body_;
    server_->held += now;
    server_->held -= accounted_;
    accounted_ = now;
}

void Connection::set_deadline(std::chrono::milliseconds in) {
    set_deadline(Clock::now() + in);
}

void Connection::set_deadline(Clock::time_point at) {
    timer_.expires_at(at);
    timer_.async_wait([weak = weak_from_this()](const asio::error_code& error) {
        const auto self = weak.lock();
        // One that had come due when the deadline was moved is not the deadline.
        if (!self || error || Clock::now() < self->timer_.expiry()) return;
        self->on_deadline();
    });
}

void Connection::on_deadline() {
    switch (state_) {
        case State::Reading:
            if (!parser_.begun()) return end();
            return refuse({408, "timeout", "the request did not arrive in time", {}});
        case State::Answering:
            keep_alive_ = false;
            return answer(turn_, json_error(504, "timeout", "the node took too long to answer"));
        case State::Continuing:
        case State::Writing:
        case State::Closing:
            return end();
        case State::Upgraded:
        case State::Closed:
            return;
    }
}

}  // namespace shoal::host::http
