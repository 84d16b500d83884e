#include "ui/views/outside/statement_view.h"

#include <QBoxLayout>
#include <QRegularExpression>
#include <QScrollArea>

#include "engine/outside/exercise/exercise.h"
#include "ui/kit/widgets.h"
#include "ui/tr.h"

namespace rondo::ui {

StatementView::StatementView(QWidget* parent)
    : QFrame(parent),
      title_(styledLabel({}, TextStyle::Display)),
      statement_(styledLabel({}, TextStyle::Body)) {
    constexpr int kMargin = 32;
    hide();
    setObjectName(QStringLiteral("exerciseStatement"));
    setSurface(*this, Surface::Card);
    for (QLabel* label : {title_, statement_}) {
        label->setWordWrap(true);
        label->setTextInteractionFlags(Qt::TextSelectableByMouse);
    }
    statement_->setAlignment(Qt::AlignTop);
    auto* area = new QScrollArea;
    area->setFrameShape(QFrame::NoFrame);
    area->setWidgetResizable(true);
    area->setWidget(statement_);
    statement_->setAutoFillBackground(false);
    area->viewport()->setAutoFillBackground(false);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(kMargin, kMargin, kMargin, kMargin);
    column->setSpacing(kMargin / 2);
    column->addWidget(title_);
    column->addWidget(area, 1);
}

void StatementView::presentScript(const QString& name) {
    title_->setText(tr("This script has not run yet"));
    statement_->setText(
        tr("Press Run to execute %1 on the simulated cluster.\n\nA script runs with your rights, so it "
           "can read and change your files. Read it first if somebody else wrote it.")
            .arg(name));
}

void StatementView::present(const Exercise& exercise) {
    // The statement's lines are wrapped for the starter file. Lists and indented code keep theirs.
    static const QRegularExpression kWrappedLine(QStringLiteral(R"((?<=\S)\n(?![\s*-]|\d+\.|$))"));
    const auto statement = statementOf(exercise);
    QStringList sizes;
    for (const RunSpec& run : exercise.runs) sizes << QString::number(run.workers);
    title_->setText(QString::fromStdString(exercise.title));
    statement_->setText(
        QString::fromStdString(statement ? *statement : statement.error())
            .replace(kWrappedLine, QStringLiteral(" "))
            .trimmed() +
        QStringLiteral("\n\n") +
        tr("Rondo checks your solution with %1 ranks.")
            .arg(QLocale(QLocale::English, QLocale::UnitedKingdom).createSeparatedList(sizes)) +
        (exercise.unevenRuns.empty()
             ? QString()
             : tr(" The values must also be right with other numbers of ranks, of unequal speed.")));
}

}  // namespace rondo::ui
