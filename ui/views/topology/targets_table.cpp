#include "ui/views/topology/targets_table.h"

#include "ui/tr.h"

namespace rondo::ui {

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
