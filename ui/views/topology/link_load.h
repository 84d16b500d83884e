#pragma once

#include <map>

#include "ui/run/store/link_rates.h"

namespace rondo::ui {

/// The rates of the links, and what each pair of ranks contributes to them.
class LinkLoad : public LinkRates {
  public:
    LinkLoad() = default;
    /// O(n log n) in the number of messages that the store has.
    LinkLoad(const RunStore& store, const RunInterval& interval);

    /// What one rank sends to another.
    double bytesPerSecond(LinkId pair) const;
    /// The same for the busier of their two directions.
    double busierBytesPerSecond(LinkId pair) const;

  private:
    std::map<LinkId, double> pairs_;
};

}  // namespace rondo::ui
