#include "ui/views/comparison/pair_words.h"

#include <algorithm>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/panels/comparison_model.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

QString pairHeadline(const KeptRun& a, const KeptRun& b) {
    const auto speedup = b.speedupOver(a);
    if (!speedup) return tr("Both runs are shown on one clock.");
    const QString unit = clientsOf(a.spec) && clientsOf(b.spec) ? tr("round") : tr("step");
    const double ratio = std::max(*speedup, 1 / *speedup);
    if (ratio < KeptRun::kNotableSpeedup) return tr("A %1 takes about equally long in both runs.").arg(unit);
    return (*speedup > 1 ? tr("B is %1 faster per %2 than A.") : tr("A is %1 faster per %2 than B."))
        .arg(quantityLabel(ratio, Quantity::Times), unit);
}

QString pairSettingsText(const RunSpec& a, const RunSpec& b) {
    if (a.origin == RunOrigin::Trace || a.origin != b.origin) return {};  // they share no settings
    const QString ofA = differenceWords(a, b), ofB = differenceWords(b, a);
    if (ofA.isEmpty() && ofB.isEmpty()) return tr("The settings are the same.");
    if (ofA.isEmpty() || ofB.isEmpty())
        return tr("Only %1 has %2.").arg(ofA.isEmpty() ? tr("B") : tr("A"), ofA + ofB);
    return tr("Settings: %1 vs. %2.").arg(ofA, ofB);
}

QString pairWeightsText(const RunStore& a, const RunStore& b) {
    const auto &ofA = a.result(), &ofB = b.result();
    if (!ofA || !ofB || !ofA->updateL2 || !ofB->updateL2 || a.spec().model != b.spec().model) return {};
    if (!ofA->weightsSha256.empty() && ofA->weightsSha256 == ofB->weightsSha256)
        return tr("Bitwise identical weights");
    const QString first = significantText(*ofA->updateL2), second = significantText(*ofB->updateL2);
    return first == second ? tr("Weights moved by %1 in both").arg(first)
                           : tr("Weights moved by %1 vs. %2").arg(first, second);
}

QStringList pairResultWordings(const KeptRun& a, const KeptRun& b, const QString& weights) {
    using enum ComparisonModel::Column;
    KeptRuns none;
    const ComparisonModel table(none);
    QStringList different, same;
    for (const int column : {Accuracy, LatencyOfMost, AnswersPerSecond, Seconds, Memory, Bubble, Activations,
                             Epsilon, Payload, Steps}) {
        if (!table.figure(a, column) || !table.figure(b, column)) continue;
        const QString title = table.titleOf(column), ofA = table.textOf(a, column),
                      ofB = table.textOf(b, column);
        if (ofA == ofB)
            same << title.toLower();
        else
            different << tr("%1: %2 vs. %3").arg(title, ofA, ofB);
    }
    if (!weights.isEmpty()) different << weights;
    if (!same.isEmpty()) different << tr("Same: %1").arg(same.join(QStringLiteral(", ")));
    return leadingParts(different.join(QStringLiteral(" · ")));
}

}  // namespace rondo::ui
