// One question to one server and what comes back, by libcurl.
//
// Bounds are kept here: headers, bodies that are held in memory, redirects, silence.
#pragma once

#include "node/images/registry/endpoint.h"
#include "node/images/registry/headers.h"
#include "node/images/registry/trouble.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::registry {

struct Answer {
    long status = 0;
    Headers headers{};
    std::string body{};            // of an error, its beginning
    std::chrono::seconds wait{0};  // asks to be left alone for so long
    std::string server{};          // who answered
    bool elsewhere = false;        // a redirect led to another server than was asked
};

struct Question {
    enum class Method : std::uint8_t { Get, Head, Post };

    Method method = Method::Get;
    std::string url{};
    std::vector<std::string> headers{};  // "Name: value"
    std::vector<std::string> secrets{};  // likewise; a redirect to another server drops them
    std::string form{};                  // what is posted
    Identity identity{};
    std::chrono::milliseconds connect_in{30'000};
    std::chrono::seconds stalled_after{30};
    std::size_t body_max = 64U << 10U;
    bool follows_redirects = true;
    // Gets the bytes of a 200 or 206 as they come, instead of the answer's body.
    std::function<Outcome<void>(const Answer&, std::string_view)> take{};
};

class Transfer {
public:
    Transfer();
    ~Transfer();
    Transfer(const Transfer&) = delete;
    Transfer& operator=(const Transfer&) = delete;

    // Any status is an answer. Follows redirects, except those of a POST.
    [[nodiscard]] Outcome<Answer> ask(const Question& question,
                                      const std::function<bool()>& wanted);

private:
    struct Handles;
    std::unique_ptr<Handles> handles_;
};

}  // namespace shoal::host::registry
