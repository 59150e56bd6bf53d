// asio's own functions, compiled here once instead of in each source that includes it.
#include <asio/impl/src.hpp>
