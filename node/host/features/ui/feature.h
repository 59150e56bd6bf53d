// The web page: its sessions, the connections of `shoal ui`, and the API documents of services.
#pragma once

#include "node/host/features/ui/sessions.h"
#include "node/host/router/feature.h"
#include "node/platform/http/server.h"

namespace shoal::host {

class UiFeature : public Feature {
public:
    UiFeature();

    // The server must exist for as long as requests are handled.
    void serve_browsers_with(http::HttpServer& server) { server_ = &server; }

    [[nodiscard]] http::HttpServer& server() const { return *server_; }

    [[nodiscard]] ui::LoginCodes& codes() { return codes_; }

private:
    http::HttpServer* server_ = nullptr;
    ui::LoginCodes codes_;
};

}  // namespace shoal::host
