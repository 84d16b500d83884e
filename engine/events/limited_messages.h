#pragma once

#include <string>

namespace rondo {

/// What a MessagesLimited event means, for notices and exports.
inline std::string limitedMessagesText(int ranks) {
    return "Only the messages to workers 0 to " + std::to_string(ranks - 1) +
           " are recorded one by one. Every worker has its full timeline and traffic totals.";
}

}  // namespace rondo
