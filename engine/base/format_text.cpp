#include "engine/base/format_text.h"

namespace rondo {

std::string formatUnchecked(std::string_view pattern, std::format_args arguments) {
    return std::vformat(pattern, arguments);
}

}  // namespace rondo
