#pragma once

#include <QStringList>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.h"
#include "engine/settings/form.h"

namespace rondo::ui {

class SettingsDocument;

/// A row with everything that the form says about it, in the form's labels.
struct ShownRow {
    FormRow row;
    QString problem = {}, doubt = {};
    QString inactiveReason = {};  ///< why the setting is disabled; empty if it is not
    QString placeholder = {};
    std::optional<double> fallback = {};  ///< the value that an optional number has while it is empty
    bool isWrong = false;        ///< also if its editor shows the problem itself, as a list of layers does
    bool repeatsReason = false;  ///< the next row is disabled for the same reason, and states it for both
};

/// What all pages of the form show. It is made once for each change of the settings.
struct FormState {
    FormState() = default;
    /// Leaves out the top-level group `hiddenGroup`, and adds `failure` to the problems unless it is empty.
    FormState(const SettingsDocument& document, const std::string& hiddenGroup, const Problem& failure);

    /// The row of a setting, or else of the nearest group around it; null if there is none.
    const ShownRow* nearest(std::string_view path) const;
    const ShownRow* find(std::string_view path) const;

    std::vector<ShownRow> rows;  ///< in the order of the form
    QStringList otherProblems;   ///< that belong to no row
    bool hidesAttack = false;

  private:
    void addProblem(const Problem& problem);
};

}  // namespace rondo::ui
