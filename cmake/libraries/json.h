// Declares the templates of nlohmann/json that json.cpp compiles once.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace nlohmann {
extern template class basic_json<>;
extern template class detail::serializer<json>;
extern template class detail::parser<json, detail::iterator_input_adapter<const char*>>;
extern template class detail::parser<json,
                                     detail::iterator_input_adapter<std::string::const_iterator>>;
extern template class detail::serializer<ordered_json>;
extern template class detail::parser<ordered_json, detail::iterator_input_adapter<const char*>>;
extern template class detail::parser<ordered_json,
                                     detail::iterator_input_adapter<std::string::const_iterator>>;
}  // namespace nlohmann
