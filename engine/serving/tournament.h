#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <vector>

#include "engine/base/ids.h"

namespace rondo {

/// The numbers 0 … n−1 with a key each. Finds the smallest key, and the first number with a small one: the
/// keys play a tournament, of which the array holds each winner. Everything takes O(log n).
class Tournament {
  public:
    using Key = std::int64_t;
    static constexpr Key kOut = std::numeric_limits<Key>::max();  ///< of a number that doesn't take part

    explicit Tournament(int count)
        : first_(std::bit_ceil(static_cast<std::size_t>(std::max(count, 1)))), keys_(2 * first_, kOut) {}

    void set(int number, Key key) {
        std::size_t place = first_ + static_cast<std::size_t>(number);
        while (keys_[place] != key) {
            keys_[place] = key;
            if (place == 1) return;
            place /= 2;
            key = std::min(keys_[2 * place], keys_[2 * place + 1]);
        }
    }
    Key of(int number) const { return keys_[first_ + static_cast<std::size_t>(number)]; }
    Key least() const { return keys_[1]; }
    /// Of the numbers below `end`.
    Key least(int end) const {
        Key least = kOut;
        std::size_t from = first_, to = first_ + static_cast<std::size_t>(end);
        for (; from < to; from /= 2, to /= 2) {
            if (from % 2 == 1) least = std::min(least, keys_[from++]);
            if (to % 2 == 1) least = std::min(least, keys_[--to]);
        }
        return least;
    }
    /// The first number from `from` on with a key of at most `most`, which is below kOut. kNone: there is
    /// none.
    int first(Key most, int from = 0) const {
        std::size_t place = first_ + static_cast<std::size_t>(from);
        if (place == keys_.size()) return kNone;
        while (keys_[place] > most) {
            while (place % 2 == 1) place /= 2;
            if (place == 0) return kNone;
            ++place;
        }
        while (place < first_) {
            place *= 2;
            if (keys_[place] > most) ++place;
        }
        return static_cast<int>(place - first_);
    }

  private:
    std::size_t first_;  ///< place of the number 0; above it, place p is the winner of 2p and 2p + 1
    std::vector<Key> keys_;
};

}  // namespace rondo
