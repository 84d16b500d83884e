#pragma once

#include <boost/json/value.hpp>

#include "ui/run/settings/strategies.h"

namespace rondo::ui {

/// Remembers the user's settings from before Rondo adjusted them to another strategy. A setting that still
/// has Rondo's value has not been edited since, so the next change of strategy restores it.
class OwnSettings {
  public:
    /// `next` has another strategy than `before`. Restores the user's settings in it, and then applies the
    /// new strategy's defaults, unless those settings were made for it.
    RunSpec changeStrategy(const ResolvedRun& before, const RunSpec& next);
    /// Notes that Rondo has turned the `requested` settings into `adjusted`.
    void noteAdjustment(const RunSpec& requested, const RunSpec& adjusted);
    bool operator==(const OwnSettings&) const = default;

  private:
    boost::json::value own_, adjusted_;  ///< null until the strategy has changed
    Strategy ownStrategy_ = {};
};

}  // namespace rondo::ui
