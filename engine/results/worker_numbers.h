#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace rondo {

/// The numbers by which users know a run's workers. A worker's index counts the workers of the settings, and
/// then those that join later. Number and index differ if the run continues another one that lost workers: a
/// branch without worker 2 of four has the numbers 0, 1 and 3.
class WorkerNumbers {
  public:
    static constexpr std::int32_t kMaxNumber = 65'535;
    /// True if they are distinct and in range.
    static bool areValid(std::span<const std::int32_t> numbers);

    WorkerNumbers() = default;
    /// `first` has the valid numbers of the settings' workers. If it is empty, each number is the index.
    explicit WorkerNumbers(std::vector<std::int32_t> first);

    bool areIndices() const { return first_.empty(); }
    /// Empty if areIndices().
    const std::vector<std::int32_t>& first() const { return first_; }
    std::int32_t numberOf(std::int32_t index) const;
    /// kNone for a worker that was lost before this run.
    std::int32_t indexOf(std::int32_t number) const;
    /// "worker 3"
    std::string nameOf(std::int32_t index) const { return "worker " + std::to_string(numberOf(index)); }

  private:
    std::vector<std::int32_t> first_;
    std::int32_t firstUnused_ = 0;
};

}  // namespace rondo
