#pragma once

#include <QStringList>
#include <functional>
#include <optional>
#include <span>

#include "engine/planner/planner.h"

namespace rondo::ui {

/// A number, the index of an option, or 0 and 1 for a switch. Empty means Auto or the default.
using PlanValue = std::optional<double>;

/// One value of a PlanRequest. The form, the session and the copied command are all made from these.
struct PlanField {
    enum class Kind { Whole, Real, Option, Switch };
    QString flag;  ///< of `rondo-cli plan`, without its dashes; it also identifies the field
    QString label, help;
    Kind kind = Kind::Whole;
    double low = 1, high = 1;
    QString unit = {};
    QStringList options = {};  ///< as the command line spells them
    bool optional = false;
    bool ofShape = false;  ///< a model's name implies it
    std::function<PlanValue(const PlanRequest&)> get = {};
    std::function<void(PlanRequest&, PlanValue)> set = {};
    /// The value that is used while it is empty, if that is known before planning.
    std::function<double(const PlanRequest&)> fallback = {};

    /// Reads a number as a user types it, with or without its unit. A problem says what is allowed.
    Result<PlanValue> parse(const QString& typed) const;
    /// With its unit; empty for an empty value.
    QString format(PlanValue value) const;
    /// False for a setting that this model does not have, and for a price without tokens.
    bool appliesTo(const PlanRequest& request) const;
};

/// In an order in which setting one does not change an earlier one.
std::span<const PlanField> planFields();
/// The flag must exist.
const PlanField& planField(const char* flag);
/// Makes the planner name each problem by the label of its field.
PlanFieldNames planFieldLabels();

/// The `rondo-cli plan` command that lists the same plans.
QString planCommand(const PlanRequest& request);

}  // namespace rondo::ui
