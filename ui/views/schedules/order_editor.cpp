#include "ui/views/schedules/order_editor.h"

#include <QFileInfo>
#include <QLabel>
#include <QPlainTextEdit>
#include <QSignalBlocker>
#include <QVBoxLayout>
#include <algorithm>

#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/algorithms/pipeline/schedule_edits.h"
#include "engine/algorithms/pipeline/schedule_text.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/text_file.h"
#include "engine/settings/validate.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kMaxOrderBytes = 1'000'000;  // more would take too long to show

QString notationHint(const std::string& text) {
    if (looksLikeCsvSchedule(text)) return tr("This is PyTorch's CSV format, with a row for each rank.");
    if (writesBackwardAsB(text))
        return tr("Write a line for each stage. F is a forward pass, and B a backward pass.");
    return tr(
        "Write a line for each stage. F is a forward pass, and BW a backward pass, which you can split into "
        "B (input gradients) and W (weight gradients).");
}

}  // namespace

OrderEditor::OrderEditor(QWidget* parent)
    : QWidget(parent), text_(new QPlainTextEdit(this)), note_(styledLabel({}, TextStyle::Caption, this)) {
    text_->setObjectName(QStringLiteral("orderText"));
    text_->setAccessibleName(tr("Order of the passes"));
    text_->setLineWrapMode(QPlainTextEdit::NoWrap);
    text_->setTabChangesFocus(true);
    note_->setObjectName(QStringLiteral("orderNote"));
    note_->setWordWrap(true);
    note_->setMinimumWidth(1);
    setFocusProxy(text_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(8, 0, 8, 4);
    column->addWidget(text_, 1);
    column->addWidget(note_);
    connect(text_, &QPlainTextEdit::textChanged, this,
            [this] { adopt(text_->toPlainText().toStdString(), {}); });
}

void OrderEditor::setRun(const ResolvedRun& run) {
    if (isAdopting_) return;
    run_ = run;
    const PipelineSchedule schedule = scheduleOf(*stagesOf(run.spec()), meshOf(run.spec()).pipeline);
    constexpr int kMinLines = 4, kMaxLines = 7;
    const int lines = std::clamp(schedule.stageCount() + 2, kMinLines, kMaxLines);
    text_->setFixedHeight(lines * text_->fontMetrics().lineSpacing());
    const std::string order = toText(schedule);
    if (order == shownOrder_) return;
    shownOrder_ = order;
    const QSignalBlocker untyped(text_);
    text_->setPlainText(QString::fromStdString(order));
    say(notationHint(order), false);
}

void OrderEditor::importFile(const QString& file) {
    const QString name = QFileInfo(file).fileName();
    const Result<std::string> text = readTextFile(file.toStdString(), kMaxOrderBytes, "a schedule");
    if (text) return adopt(*text, name);
    say(tr("Could not import %1: %2").arg(name, QString::fromStdString(text.error())), true);
}

void OrderEditor::adopt(const std::string& text, const QString& source) {
    const auto refuse = [&](const std::string& why) {
        const QString words = QString::fromStdString(why);
        say(source.isEmpty() ? tr("This order is not used: %1").arg(words)
                             : tr("Could not import %1: %2").arg(source, words),
            true);
    };
    if (text.size() > kMaxOrderBytes) return refuse("the text is longer than 1 MB");
    const Result<ImportedSchedule> imported = importSchedule(text);
    if (!imported) return refuse(imported.error());
    const RunSpec next = withOrder(run_.spec(), imported->schedule);
    if (const Problems problems = validate(run_.with(next)); !problems.empty())
        return refuse(problems.front().what);
    QStringList words{source.isEmpty() ? notationHint(text) : tr("Imported %1.").arg(source)};
    for (const std::string& note : imported->notes) words << QString::fromStdString(note);
    if (next.batch != run_.spec().batch)
        words << tr("The batch size is now %1, a multiple of the number of micro-batches.").arg(next.batch);
    shownOrder_ = source.isEmpty() ? toText(imported->schedule) : std::string();
    isAdopting_ = true;
    Q_EMIT settingsEdited(next, source.isEmpty());
    isAdopting_ = false;
    if (!source.isEmpty()) setRun(run_.with(next));
    say(words.join(u' '), false);
}

void OrderEditor::say(const QString& words, bool isProblem) {
    note_->setText(words);
    restyle(*note_, "problem", isProblem);
}

}  // namespace rondo::ui
