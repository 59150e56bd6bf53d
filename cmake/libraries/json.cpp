// The templates that json.h declares.
#include <nlohmann/json.hpp>
#include <string>

namespace nlohmann {
template class basic_json<>;
template class detail::serializer<json>;
template class detail::parser<json, detail::iterator_input_adapter<const char*>>;
template class detail::parser<json, detail::iterator_input_adapter<std::string::const_iterator>>;
template class detail::serializer<ordered_json>;
template class detail::parser<ordered_json, detail::iterator_input_adapter<const char*>>;
template class detail::parser<ordered_json,
                              detail::iterator_input_adapter<std::string::const_iterator>>;
}  // namespace nlohmann
