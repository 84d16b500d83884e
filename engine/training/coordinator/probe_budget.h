#pragma once

#include <algorithm>

namespace rondo {

/// Limits the time for which a run pauses to measure its links again. One such probe is always allowed, and
/// further ones take at most a twentieth of the run.
class ProbeBudget {
  public:
    /// It expects the next probe to take as long as the longest so far.
    bool allows(double runSeconds) const { return further_ + longest_ <= kMaxFraction * runSeconds; }
    void spend(double seconds) {
        if (longest_ > 0) further_ += seconds;
        longest_ = std::max(longest_, seconds);
    }

  private:
    static constexpr double kMaxFraction = 0.05;
    double longest_ = 0, further_ = 0;
};

}  // namespace rondo
