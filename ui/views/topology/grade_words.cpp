#include "ui/views/topology/grade_words.h"

#include <algorithm>

#include "ui/tr.h"

namespace rondo::ui {

QStringList gradeWordings(const ExerciseCheck& check) {
    if (check.costs.empty()) return {QString::fromStdString(check.feedback)};
    const auto missed =
        std::ranges::find(check.costs.rbegin(), check.costs.rend(), false, &CostCheck::passed);
    const std::int64_t ranks = (missed == check.costs.rend() ? check.costs.back() : *missed).workers;
    QStringList all, tooHigh;
    for (const CostCheck& cost : check.costs) {
        if (cost.workers != ranks) continue;
        all << tr("%1 %2 (target %3)")
                   .arg(QString::fromStdString(cost.title()).toLower(),
                        QString::fromStdString(cost.textOf(cost.measured)),
                        QString::fromStdString(cost.textOf(cost.target)));
        if (!cost.passed) tooHigh << all.last();
    }
    const QString grade = check.passed ? tr("Solved.") : tr("Correct, but not yet within the targets.");
    QStringList wordings;
    for (const QStringList& costs : {all, tooHigh, tooHigh.mid(0, 1)})
        if (!costs.isEmpty())
            wordings
                << tr("%1 With %2 ranks: %3.").arg(grade).arg(ranks).arg(costs.join(QStringLiteral(", ")));
    return wordings << (check.passed ? tr("Solved. It meets every target.") : grade);
}

QString targetsHtml(const ExerciseCheck& check, std::int64_t ranks) {
    const QString row = QStringLiteral(
        "<tr><td>%1</td><td align=right>%2</td><td align=right>%3</td><td align=right>%4</td></tr>");
    QString rows;
    for (const CostCheck& cost : check.costs)
        if (cost.workers == ranks)
            rows += row.arg(QString::fromStdString(cost.title()),
                            QString::fromStdString(cost.textOf(cost.measured)),
                            QString::fromStdString(cost.textOf(cost.target)),
                            cost.passed ? tr("met") : tr("<b>too high</b>"));
    if (rows.isEmpty()) return {};
    return QStringLiteral("<table width=100%>") +
           row.arg(tr("<b>With %1 ranks</b>").arg(ranks), tr("<b>Yours</b>"), tr("<b>Target</b>"),
                   QString()) +
           rows + QStringLiteral("</table>");
}

}  // namespace rondo::ui
