#pragma once

#include <array>
#include <optional>
#include <vector>

#include "engine/spec/run_spec.h"
#include "ui/kit/curve_quantity.h"

namespace rondo::ui {

/// Decides which quantities are plotted: those that suit the runs, or those of an example, with the user's
/// replacements.
class PlotChoice {
  public:
    static constexpr std::size_t kMaxPlots = 4;
    struct Runs {
        const RunSpec& spec;    ///< of the current run, or else of the next one
        QuantitySet occurring;  ///< in any run that is drawn
        bool hasRateSchedule = false;
        bool isAboutSpeed = false;  ///< the question that the runs answer
        bool isRegression = false;
        bool hasRareClass = false;
    };

    /// Replaces the usual plots, unless the list is empty.
    void setPlots(std::vector<CurveQuantity> plots);
    /// Puts a quantity in the place of another one. If both are plotted, they swap places.
    void replace(CurveQuantity shown, CurveQuantity wanted, const Runs& runs);
    /// Makes sure that this quantity is plotted, also where few plots fit.
    void reveal(CurveQuantity wanted, const Runs& runs);
    void forgetReplacements() { replacements_ = {}; }
    /// The quantity that the user has asked for last, unless that was forgotten.
    std::optional<CurveQuantity> latestWanted() const;

    /// At least one and at most `count`, in reading order. The least important ones are left out.
    std::vector<CurveQuantity> plots(const Runs& runs, std::size_t count = kMaxPlots) const;
    /// The quantities that a plot's menu lists.
    static std::vector<CurveQuantity> offered(const Runs& runs);

  private:
    std::vector<CurveQuantity> plots_;
    std::array<std::optional<CurveQuantity>, kMaxPlots> replacements_;  ///< by place
    std::optional<CurveQuantity> latestWanted_;
};

}  // namespace rondo::ui
