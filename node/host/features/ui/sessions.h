// A session of the web page is an access token. It is created when the browser redeems a one-time
// code, so that no link in a history or a terminal stays valid.
#pragma once

#include "node/api/endpoints/ui.h"
#include "node/host/core/access_tokens.h"
#include "node/host/router/typed_call.h"

#include <map>
#include <optional>
#include <string>

namespace shoal::host::ui {

class LoginCodes {
public:
    struct Login {
        access::TokenRecord session{};
        std::string owner{};  // the name of its access token; empty without one
        Instant expires{};
    };

    // The code begins with the ID of this node and a dash. Returns nothing if the owner has too
    // many.
    [[nodiscard]] std::optional<std::string> add(const NodeId& node, Login login, Instant now);
    [[nodiscard]] std::optional<Login> take(const std::string& code, Instant now);

private:
    std::map<std::string, Login> logins_;
};

void create_session(const CallOf<api::kCreateSession>& call);
void redeem_code(const CallOf<api::kRedeemCode>& call);
void show_session(const CallOf<api::kShowSession>& call);
void end_session(const CallOf<api::kEndSession>& call);

}  // namespace shoal::host::ui
