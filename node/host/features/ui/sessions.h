// A session of the web page is an access token. Its secret reaches the browser by a one-time code,
// so that no link in a history or a terminal stays valid.
#pragma once

#include "node/host/router/call.h"

#include <map>
#include <optional>
#include <string>

namespace shoal::host::ui {

class LoginCodes {
public:
    // The code begins with the ID of this node and a dash.
    [[nodiscard]] std::string add(const NodeId& node, std::string token, Instant now);
    [[nodiscard]] std::optional<std::string> take(const std::string& code, Instant now);

private:
    struct Login {
        std::string token{};
        Instant expires{};
    };

    std::map<std::string, Login> logins_;
};

void create_session(const Call& call);
void redeem_code(const Call& call);
void show_session(const Call& call);
void end_session(const Call& call);

}  // namespace shoal::host::ui
