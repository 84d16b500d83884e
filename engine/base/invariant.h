#pragma once

namespace rondo {

/// Throws std::logic_error with the claim.
[[noreturn]] void failInvariant(const char* claim);

/// Checks an assumption whose violation would change a result. Unlike assert, it is on in every build, and it
/// fails the run instead of the process. `claim` says what should hold, as a sentence without a full stop.
/// It is also how the place is found, because a program must not contain the paths of its sources.
inline void checkInvariant(bool holds, const char* claim) {
    if (!holds) [[unlikely]]
        failInvariant(claim);
}

}  // namespace rondo
