// The compiled part of fmt. Debian ships no static build, and the shared one differs between
// releases.
#include <fmt/format-inl.h>

#include <locale>

// The headers declare these templates and leave their instantiation to the library.
namespace fmt {
template detail::dragonbox::decimal_fp<float> detail::dragonbox::to_decimal(float) noexcept;
template detail::dragonbox::decimal_fp<double> detail::dragonbox::to_decimal(double) noexcept;
template detail::locale_ref::locale_ref(const std::locale&);
template std::locale detail::locale_ref::get<std::locale>() const;
template detail::thousands_sep_result<char> detail::thousands_sep_impl(detail::locale_ref);
template char detail::decimal_point_impl(detail::locale_ref);
template void detail::vformat_to(detail::buffer<char>&, string_view, format_args,
                                 detail::locale_ref);
}  // namespace fmt
