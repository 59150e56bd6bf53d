#include "node/images/registry/transfer.h"

#include "node/base/version.h"
#include "node/images/registry/curl_result.h"
#include "node/images/registry/curl_words.h"

#include <algorithm>
#include <array>
#include <curl/curl.h>
#include <mutex>
#include <optional>
#include <utility>

namespace shoal::host::registry {
namespace {

constexpr int kRedirectsMax = 10;
constexpr long kStalledBytes = 1024;  // a second

using Clock = std::chrono::steady_clock;

struct FreeHandle {
    void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
};

struct FreeList {
    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};

using Handle = std::unique_ptr<CURL, FreeHandle>;
using Lines = std::unique_ptr<curl_slist, FreeList>;

void add(Lines& lines, const std::vector<std::string>& more) {
    for (const auto& line : more) {
        lines.reset(curl_slist_append(lines.release(), line.c_str()));
    }
}

// One exchange, while libcurl calls back.
struct Exchange {
    const Question& question;
    const std::function<bool()>& wanted;
    CURL* handle;
    std::string server;
    Answer answer{};
    std::optional<Trouble> trouble{};
    bool enough = false;  // of an error's text
    Clock::time_point asked = Clock::now();

    std::size_t stop(Why why, const std::string& detail) {
        trouble = Trouble{why, server + ": " + detail, {}, {}};
        return 0;
    }
};

std::size_t on_header(char* data, std::size_t size, std::size_t count, void* pointer) {
    auto& exchange = *static_cast<Exchange*>(pointer);
    if (exchange.answer.headers.add({data, size * count})) return size * count;
    return exchange.stop(Why::Wrong, "sends too many headers");
}

std::size_t on_body(char* data, std::size_t size, std::size_t count, void* pointer) {
    auto& exchange = *static_cast<Exchange*>(pointer);
    auto& answer = exchange.answer;
    const std::string_view bytes{data, size * count};
    curl_easy_getinfo(exchange.handle, CURLINFO_RESPONSE_CODE, &answer.status);
    const bool good = answer.status == 200 || answer.status == 206;
    if (good && exchange.question.take) {
        auto taken = exchange.question.take(answer, bytes);
        if (taken) return bytes.size();
        exchange.trouble = std::move(taken.error());
        return 0;
    }
    const auto room = exchange.question.body_max - answer.body.size();
    answer.body += bytes.substr(0, room);
    if (bytes.size() <= room) return bytes.size();
    if (good) {
        return exchange.stop(Why::Wrong, "sends more than the " +
                                             std::to_string(exchange.question.body_max) +
                                             " bytes that such a document may have");
    }
    exchange.enough = true;
    return 0;
}

int on_progress(void* pointer, curl_off_t /*all*/, curl_off_t /*now*/, curl_off_t /*up_all*/,
                curl_off_t /*up_now*/) {
    auto& exchange = *static_cast<Exchange*>(pointer);
    constexpr auto kEvery = std::chrono::milliseconds{200};
    if (Clock::now() - exchange.asked < kEvery) return 0;
    exchange.asked = Clock::now();
    return exchange.wanted() ? 0 : 1;
}

void identify(CURL* handle, const Identity& identity) {
    if (identity.anybody) {
        curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
        curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
    }
    if (!identity.authorities_text.empty()) {
        // Replaces the machine's bundle; the folder of the same certificates stays.
        auto text = identity.authorities_text;
        curl_blob blob{text.data(), text.size(), CURL_BLOB_COPY};
        curl_easy_setopt(handle, CURLOPT_CAINFO_BLOB, &blob);
    }
    if (!identity.certificate.empty()) {
        curl_easy_setopt(handle, CURLOPT_SSLCERT, identity.certificate.c_str());
        const auto& key = identity.key.empty() ? identity.certificate : identity.key;
        curl_easy_setopt(handle, CURLOPT_SSLKEY, key.c_str());
    }
}

void limit(CURL* handle, const Question& question, const std::string& url) {
    // 1.1: nothing here goes side by side on one connection, which is all that 2 would bring.
    curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(handle, CURLOPT_MAXCONNECTS, 2L);
    curl_easy_setopt(handle, CURLOPT_BUFFERSIZE, 256L << 10U);
    curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT_MS,
                     static_cast<long>(question.connect_in.count()));
    curl_easy_setopt(handle, CURLOPT_LOW_SPEED_LIMIT, kStalledBytes);
    curl_easy_setopt(handle, CURLOPT_LOW_SPEED_TIME,
                     static_cast<long>(question.stalled_after.count()));
    // A proxy has nothing to do between this machine and itself.
    if (leads_here(url)) curl_easy_setopt(handle, CURLOPT_PROXY, "");
}

struct Hop {
    Answer answer{};
    std::string next{};  // where a redirect leads
};

Outcome<Hop> exchange_once(CURL* handle, const Question& question, const std::string& url,
                           const std::function<bool()>& wanted) {
    curl_easy_reset(handle);
    limit(handle, question, url);
    identify(handle, question.identity);
    Lines lines;
    add(lines, question.headers);
    if (is_same_server(url, question.url)) add(lines, question.secrets);
    curl_easy_setopt(handle, CURLOPT_URL, url.c_str());
    curl_easy_setopt(handle, CURLOPT_HTTPHEADER, lines.get());
    curl_easy_setopt(handle, CURLOPT_USERAGENT, ("shoal/" + build_version()).c_str());
    if (question.method == Question::Method::Head) curl_easy_setopt(handle, CURLOPT_NOBODY, 1L);
    if (question.method == Question::Method::Post) {
        curl_easy_setopt(handle, CURLOPT_POSTFIELDSIZE, static_cast<long>(question.form.size()));
        curl_easy_setopt(handle, CURLOPT_POSTFIELDS, question.form.c_str());
    }

    Exchange exchange{question, wanted, handle, server_of(url)};
    std::array<char, CURL_ERROR_SIZE> words{};
    curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, words.data());
    curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, on_header);
    curl_easy_setopt(handle, CURLOPT_HEADERDATA, &exchange);
    curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(handle, CURLOPT_WRITEDATA, &exchange);
    curl_easy_setopt(handle, CURLOPT_XFERINFOFUNCTION, on_progress);
    curl_easy_setopt(handle, CURLOPT_XFERINFODATA, &exchange);
    curl_easy_setopt(handle, CURLOPT_NOPROGRESS, 0L);
    const auto code = transfer_result(handle, curl_easy_perform(handle));

    if (exchange.trouble) return trouble(std::move(*exchange.trouble));
    if (code != CURLE_OK && !exchange.enough) {
        return trouble(in_words(handle, code, {exchange.server, words.data(), question}));
    }
    Hop out{std::move(exchange.answer), {}};
    out.answer.server = exchange.server;
    out.answer.elsewhere = !is_same_server(url, question.url);
    curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &out.answer.status);
    curl_off_t wait = 0;
    curl_easy_getinfo(handle, CURLINFO_RETRY_AFTER, &wait);
    constexpr curl_off_t kLongest = 86400;  // a day
    out.answer.wait = std::chrono::seconds{std::clamp<curl_off_t>(wait, 0, kLongest)};
    const char* next = nullptr;
    curl_easy_getinfo(handle, CURLINFO_REDIRECT_URL, &next);
    if (next != nullptr && out.answer.status != 304) out.next = next;
    return out;
}

}  // namespace

// Idle ones, each with the connections it keeps open.
struct Transfer::Handles {
    static constexpr std::size_t kIdleMax = 4;
    std::mutex mutex{};
    std::vector<Handle> idle{};

    Handle take() {
        const std::scoped_lock lock{mutex};
        if (idle.empty()) return Handle{curl_easy_init()};
        auto out = std::move(idle.back());
        idle.pop_back();
        return out;
    }

    void give_back(Handle handle) {
        // The handle points to things that end with the exchange.
        curl_easy_reset(handle.get());
        const std::scoped_lock lock{mutex};
        if (idle.size() < kIdleMax) idle.push_back(std::move(handle));
    }
};

Transfer::Transfer() : handles_(std::make_unique<Handles>()) {
    static const auto ready = curl_global_init(CURL_GLOBAL_DEFAULT);
    (void)ready;  // Without it there are no handles, which is told.
}

Transfer::~Transfer() = default;

Outcome<Answer> Transfer::ask(const Question& question, const std::function<bool()>& wanted) {
    if (!wanted()) return trouble(Why::Ended, "cancelled");
    auto handle = handles_->take();
    if (!handle) return trouble_here({Errc::Io, "libcurl failed to initialize"});
    Outcome<Answer> out = trouble(Why::Wrong, server_of(question.url) + ": redirects more than " +
                                                  std::to_string(kRedirectsMax) + " times");
    auto url = question.url;
    for (int redirects = 0; redirects <= kRedirectsMax; ++redirects) {
        auto hop = exchange_once(handle.get(), question, url, wanted);
        if (!hop) {
            out = trouble(std::move(hop.error()));
            break;
        }
        if (hop->next.empty() || !question.follows_redirects ||
            question.method == Question::Method::Post) {
            out = std::move(hop->answer);
            break;
        }
        if (!may_follow(url, hop->next, question.identity.anybody)) {
            out =
                trouble(Why::Wrong, server_of(url) + ": redirects to '" + without_query(hop->next) +
                                        "', which is not followed: it is not https");
            break;
        }
        url = std::move(hop->next);
    }
    handles_->give_back(std::move(handle));
    return out;
}

}  // namespace shoal::host::registry
