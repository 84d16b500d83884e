#pragma once

#include <QStringList>
#include <bitset>
#include <optional>
#include <string_view>

namespace rondo {
enum class Metric;
}

namespace rondo::ui {

/// What changes over the course of a run. The last two are only drawn beside another quantity.
enum class CurveQuantity {
    TestLoss,
    Loss,  ///< the training loss
    Accuracy,
    R2,
    Rmse,
    F1,
    Auc,
    ClientAccuracy,  ///< of the worst client
    Backdoor,
    Epsilon,
    Rate,
    Staleness,
    Drift,
    Progress,  ///< the completed steps of a shape-only run
    Link,
    Traffic,
    StepTime,
    Efficiency,
    Bubble,
    PredictedStepTime,
    Capacity
};
inline constexpr std::size_t kQuantities = static_cast<std::size_t>(CurveQuantity::Capacity) + 1;

constexpr std::size_t indexOf(CurveQuantity quantity) {
    return static_cast<std::size_t>(quantity);
}
using QuantitySet = std::bitset<kQuantities>;

enum class CurveUnit { Loss, Fraction, R2, Target, Epsilon, Count, Number, Seconds, Bytes, BitsPerSecond };

struct QuantityInfo {
    const char* name;    ///< in demos and comparison files; empty if it has no plot of its own
    const char* column;  ///< in exported tables
    CurveUnit unit;
    QStringList titles = {};  ///< longest first
    QString help = {};
    std::optional<CurveQuantity> companion = {};  ///< drawn in the same plot
};
const QuantityInfo& infoOf(CurveQuantity quantity);
std::optional<CurveQuantity> quantityNamed(const QString& name);
std::optional<CurveQuantity> quantityWithColumn(std::string_view column);
/// The curve of a test score, or of another metric that has one under its key.
CurveQuantity quantityOf(Metric metric);
/// The names of all plots.
QStringList plotNames();

QString curveValueText(CurveQuantity quantity, double value);

}  // namespace rondo::ui
