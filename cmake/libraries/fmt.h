// Declares the template of fmt that every log line needs, which fmt.cpp compiles once.
#pragma once

#include <fmt/format.h>

namespace fmt {
extern template void detail::vformat_to(detail::buffer<char>&, string_view, format_args,
                                        detail::locale_ref);
}  // namespace fmt
