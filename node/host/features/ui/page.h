// Serves the files of the web page, which are part of the program.
#pragma once

#include "node/platform/http/message.h"

namespace shoal::host::ui {

// The request must be one for which http::is_page_request() holds.
[[nodiscard]] http::Response page_response(const http::Request& request);

}  // namespace shoal::host::ui
