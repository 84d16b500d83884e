#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

namespace rondo::net {

/// Decides which digits each phone draws, so that the class covers all ten evenly. A phone keeps its digits
/// while it is away. Thread: one at a time.
class DigitDealer {
  public:
    using Digits = std::vector<std::int64_t>;

    /// Gives a phone consecutive digits that the fewest other phones have. It keeps its present ones unless
    /// others are rarer. True if its digits have changed.
    bool deal(std::int64_t phone);
    /// Records the digits that a phone already draws, and ignores impossible ones. True if they are news.
    bool claim(std::int64_t phone, const Digits& digits);
    void release(std::int64_t phone);
    /// Empty if the phone has none.
    Digits digitsOf(std::int64_t phone) const;

  private:
    static constexpr std::int64_t kDigits = 10;
    /// A browser can invent IDs without end. Beyond this many, the dealer forgets one for each new one.
    static constexpr std::size_t kMaxPhones = 10'000;

    void hold(std::int64_t phone, Digits digits);
    std::int64_t overlapOf(const Digits& digits) const;

    std::map<std::int64_t, Digits> held_;
    std::array<std::int64_t, kDigits> holders_{};  ///< by digit
    std::int64_t nextFirst_ = 0;                   ///< breaks ties, so that the digits are dealt in turn
};

}  // namespace rondo::net
