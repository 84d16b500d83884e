#include "ui/views/panels/comparison_panel.h"

#include <QAction>
#include <QClipboard>
#include <QDateTime>
#include <QDoubleSpinBox>
#include <QGuiApplication>
#include <QHBoxLayout>
#include <QHeaderView>
#include <QKeyEvent>
#include <QLabel>
#include <QLocale>
#include <QMenu>
#include <QResizeEvent>
#include <QStackedWidget>
#include <QTableView>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/views/curves/comparison_text.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

constexpr auto columnFor = ComparisonModel::columnOf;

/// These are shown whenever a run has them, even if all runs agree.
bool isMainColumn(int column) {
    using enum Metric;
    return std::ranges::count(
               std::array{TestAccuracy, TestR2, TestRmse, TestLoss, Seconds, StepSeconds, Traffic}, column,
               columnFor) > 0;
}

QToolButton* button(QWidget* parent, QAction& action) {
    auto* made = new QToolButton(parent);
    made->setDefaultAction(&action);
    made->setProperty("framed", true);
    made->setToolButtonStyle(Qt::ToolButtonTextOnly);
    return made;
}

}  // namespace

ComparisonPanel::ComparisonPanel(KeptRuns& kept, QAction& reference, QWidget* parent)
    : Themed(parent),
      kept_(kept),
      model_(new ComparisonModel(kept, this)),
      table_(new QTableView),
      pages_(new QStackedWidget),
      target_(new QDoubleSpinBox),
      targetName_(new QLabel(tr("&Target accuracy"), this)),
      remove_(textButton(this, tr("Remove"), tr("Removes the selected runs from the comparison (Delete)"))),
      putBack_(textButton(this, tr("Put back"), tr("Restores the runs that you removed last"))),
      copy_(textButton(this, tr("Copy"), tr("Copies the table to the clipboard (Ctrl+C)"))),
      export_(textButton(this, tr("Export…"), tr("Saves the table as a CSV file"))),
      earlier_(textButton(this, {}, tr("Shows the runs that you kept with another example or file"))) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(tr("Comparison of runs"));
    table_->setModel(model_);
    table_->setAccessibleName(tr("Runs of this experiment"));
    table_->setAccessibleDescription(
        tr("Space shows or hides the selected runs, F2 renames one, and Delete removes them."));
    makePlain(*table_);
    table_->verticalHeader()->show();  // a crowded legend refers to these numbers
    table_->verticalHeader()->setSectionResizeMode(QHeaderView::Fixed);
    table_->verticalHeader()->setHighlightSections(false);
    table_->setCornerButtonEnabled(false);
    table_->setObjectName(QStringLiteral("comparedRuns"));
    table_->installEventFilter(this);

    target_->setRange(0, 100);
    target_->setDecimals(1);
    target_->setSingleStep(5);
    target_->setSuffix(QStringLiteral("%"));
    target_->setKeyboardTracking(false);
    target_->setAccessibleName(tr("Target accuracy"));
    target_->setToolTip(
        tr("The table counts time, steps and bytes up to the first evaluation that reaches this score"));
    targetName_->setBuddy(target_);
    targetName_->setContentsMargins(0, 0, 4, 0);

    auto* bar = new QHBoxLayout;
    bar->setContentsMargins(12, 3, 8, 3);
    bar->setSpacing(4);
    bar->addWidget(button(this, reference));
    sideBySide_ =
        textButton(this, tr("Side by side"), tr("Shows the pictures and timelines of two selected runs"));
    bar->addWidget(sideBySide_);
    chart_ = textButton(this, tr("Chart"), tr("Shows the ticked runs as a large chart"));
    bar->addWidget(chart_);
    check_ = textButton(
        this, tr("Check fairly"),
        tr("Trains the ticked runs again, each at its best learning rate and with up to ten seeds"));
    bar->addWidget(check_);
    bar->addWidget(earlier_);
    bar->addStretch(1);
    bar->addWidget(targetName_);
    bar->addWidget(target_);
    bar->addSpacing(8);
    for (QToolButton* one : {remove_, putBack_, copy_, export_}) bar->addWidget(one);

    auto* empty =
        new QLabel(tr("Every run of this experiment is listed here. Ticked runs are plotted and compared."));
    empty->setProperty("muted", true);
    empty->setAlignment(Qt::AlignCenter);
    empty->setWordWrap(true);
    empty->setMargin(12);
    pages_->addWidget(empty);
    pages_->addWidget(table_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addLayout(bar);
    column->addWidget(pages_, 1);
    column->addWidget(same_ = new FittingLabel(this));
    same_->setProperty("textStyle", "caption");
    same_->setAlignment(Qt::AlignCenter);

    earlier_->setObjectName(QStringLiteral("earlierExperiments"));
    earlier_->setPopupMode(QToolButton::InstantPopup);
    earlier_->setMenu(new QMenu(earlier_));
    connect(earlier_->menu(), &QMenu::aboutToShow, this, &ComparisonPanel::listEarlier);
    connect(&kept_, &KeptRuns::changed, this, &ComparisonPanel::refresh);
    connect(target_, &QDoubleSpinBox::valueChanged, this, [this](double percent) {
        model_->setTarget(percent > 0 ? std::optional(percent / 100) : std::nullopt);
        refresh();
    });
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            &ComparisonPanel::refreshButtons);
    connect(sideBySide_, &QToolButton::clicked, this,
            [this] { Q_EMIT sideBySideWanted(pair().at(0), pair().at(1)); });
    connect(chart_, &QToolButton::clicked, this, &ComparisonPanel::chartWanted);
    connect(check_, &QToolButton::clicked, this, &ComparisonPanel::fairCheckWanted);
    connect(remove_, &QToolButton::clicked, this, &ComparisonPanel::removeSelected);
    connect(putBack_, &QToolButton::clicked, &kept_, &KeptRuns::putBack);
    connect(copy_, &QToolButton::clicked, this, &ComparisonPanel::copy);
    connect(export_, &QToolButton::clicked, this, &ComparisonPanel::exportWanted);
    refresh();
}

void ComparisonPanel::themeChanged() {
    table_->setIconSize({theme().fontPixels * 5 / 2, theme().fontPixels});
    dress(*table_, theme());
    if (tableWidth_ == 0) latestShown_ = 0;  // fewer rows may fit now
    refresh();
}

QSize ComparisonPanel::minimumSizeHint() const {
    return {48 * theme().fontPixels, 8 * theme().fontPixels};
}

void ComparisonPanel::mirror(const ComparisonPanel& shown) {
    target_->setValue(shown.target_->value());
    model_->leaveOutTicks();
    table_->verticalHeader()->hide();
    latestShown_ = std::numeric_limits<int>::max();
    same_->hide();
    setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Maximum);
    // A slide is read from afar: fewer columns make its type larger.
    if (theme().name == Theme::projector().name) resize(width() * 3 / 4, height());
    layout()->activate();
    tableWidth_ = leaveOutColumns();
    // tableWidth_ includes this margin, without which a header can be clipped.
    for (int column = 0; column < model_->columnCount(); ++column)
        if (!table_->isColumnHidden(column))
            table_->setColumnWidth(column,
                                   table_->columnWidth(column) + table_->fontMetrics().averageCharWidth());
}

QSize ComparisonPanel::pictureSize() const {
    if (model_->rowCount() == 0) return {40 * theme().fontPixels, 10 * theme().fontPixels};
    return {tableWidth_,
            table_->horizontalHeader()->height() + table_->verticalHeader()->length() + theme().fontPixels};
}

void ComparisonPanel::showRun(int id) {
    const auto row = std::ranges::find(kept_.entries(), id, &KeptRuns::Entry::id) - kept_.entries().begin();
    layout()->activate();
    table_->scrollToBottom();  // unlike scrollTo it first gives new rows their places
    table_->scrollTo(model_->index(static_cast<int>(row), 0));
}

void ComparisonPanel::followTargetOfRuns() {
    const QString score = QString::fromStdString(scoreNoun(model_->mainScore()));
    targetName_->setText(tr("&Target %1").arg(score));
    target_->setAccessibleName(tr("Target %1").arg(score));
    std::optional<double> target;
    for (const KeptRuns::Entry& entry : kept_.entries())
        if (entry.run->spec.stop.accuracy) target = entry.run->spec.stop.accuracy;
    if (std::exchange(targetOfRuns_, target) != target) target_->setValue(100 * target.value_or(0));
}

void ComparisonPanel::listEarlier() {
    QMenu& menu = *earlier_->menu();
    menu.clear();
    for (std::size_t i = kept_.earlier().size(); i-- > 0;) {
        const KeptRuns::Experiment& experiment = kept_.earlier()[i];
        const auto latest = QDateTime::fromMSecsSinceEpoch(experiment.entries.back().run->begun);
        const QString text = tr("%1 (%2, %3)")
                                 .arg(QString(experiment.name).replace(u'&', QStringLiteral("&&")),
                                      countedText(std::ssize(experiment.entries), tr("1 run"), tr("%1 runs")),
                                      QLocale::c().toString(latest, u"d MMM HH:mm"));
        connect(menu.addAction(text), &QAction::triggered, this, [this, i] { kept_.showEarlier(i); });
    }
}

void ComparisonPanel::refresh() {
    followTargetOfRuns();
    const auto count = kept_.entries().size();
    const bool any = count > 0;
    setWindowTitle(any ? tr("Compare (%1)").arg(count) : tr("Compare"));  // its tab shows it
    pages_->setCurrentIndex(any ? 1 : 0);
    // A reset of the model clears the selection without a signal.
    refreshButtons();
    putBack_->setEnabled(kept_.canPutBack());
    for (QToolButton* one : {chart_, check_}) one->setEnabled(kept_.tickedCount() > 1);
    if (tableWidth_ == 0) fitButtons();
    for (QToolButton* one : {copy_, export_}) one->setEnabled(any);
    chooseColumns();
    fitColumns();
    const int latest = any ? std::ranges::max(kept_.entries(), {}, &KeptRuns::Entry::id).id : 0;
    if (latest > latestShown_ && isVisible()) showRun(latestShown_ = latest);
}

/// The two selected runs, or else two ticked ones, or the only two that there are; otherwise empty.
std::vector<int> ComparisonPanel::pair() const {
    std::vector<int> ids = selected();
    std::ranges::sort(ids);
    if (ids.size() >= 2) return ids.size() == 2 ? ids : std::vector<int>();
    if (const auto ticked = kept_.tickedPair()) return {ticked->first.id, ticked->second.id};
    ids.clear();
    for (const KeptRuns::Entry& entry : kept_.entries())
        if (entry.shown || kept_.entries().size() == 2) ids.push_back(entry.id);
    return ids.size() == 2 ? ids : std::vector<int>();
}

void ComparisonPanel::refreshButtons() {
    remove_->setEnabled(!selected().empty());
    sideBySide_->setEnabled(!pair().empty());
}

/// Texts get shorter, and then Copy and Export are left to the context menu, before any button is clipped.
void ComparisonPanel::fitButtons() {
    earlier_->setVisible(!kept_.earlier().empty());
    putBack_->setVisible(kept_.canPutBack() && !theme().sparse);
    QLayout& bar = *layout()->itemAt(0)->layout();
    for (int savings = theme().sparse ? 2 : 0; savings <= 2; ++savings) {
        earlier_->setText(
            (savings > 0 ? tr("Earlier (%1)") : tr("Earlier experiments (%1)")).arg(kept_.earlier().size()));
        targetName_->setVisible(savings == 0);
        target_->setPrefix(savings > 0 ? tr("Target ") : QString());
        target_->setSpecialValueText(savings > 0 ? tr("No target") : tr("None"));
        for (QToolButton* one : {copy_, export_}) one->setVisible(savings < 2);
        bar.invalidate();
        if (!isVisible() || bar.sizeHint().width() <= width()) return;
    }
}

void ComparisonPanel::chooseColumns() {
    using enum ComparisonModel::Column;
    for (int column = Place; column < model_->columnCount(); ++column)
        table_->setColumnHidden(
            column, !model_->applies(column) || (column != Status && column != Place &&
                                                 !isMainColumn(column) && model_->isSameInAll(column)));
    QStringList same;
    for (const int column : std::initializer_list<int>{
             columnFor(Metric::BackdoorAccuracy), columnFor(Metric::Epsilon), columnFor(Metric::LatencyP95),
             columnFor(Metric::PeakMemory), columnFor(Metric::Bubble), SecondsToTarget, StepsToTarget,
             columnFor(Metric::MacroF1), columnFor(Metric::TrainLoss), columnFor(Metric::Steps), Workers})
        if (model_->applies(column) && model_->isSameInAll(column)) {
            const QString title = model_->titleOf(column);
            same << title.left(1).toLower() + title.mid(1) + u' ' +
                        model_->textOf(*kept_.entries().front().run, column);
        }
    QStringList parts;
    if (model_->target() && model_->applies(columnFor(model_->mainScore())) &&
        !model_->applies(StepsToTarget))
        parts << tr("No run reached the target");
    if (!same.isEmpty()) parts << tr("Same in all runs: %1").arg(same.join(QStringLiteral(" · ")));
    same_->setWordings(leadingParts(parts.join(QStringLiteral(" · "))));
    same_->setVisible(!parts.isEmpty() && !theme().sparse);
}

void ComparisonPanel::showEvent(QShowEvent*) {
    if (tableWidth_ == 0) refresh();
}

void ComparisonPanel::resizeEvent(QResizeEvent* event) {
    if (event->size() != event->oldSize() && tableWidth_ == 0) refresh();
}

int ComparisonPanel::leaveOutColumns() {
    using enum ComparisonModel::Column;
    leaveOut(*table_, {Algorithm, Workers, columnFor(Metric::Steps), columnFor(Metric::TrainLoss)});
    // A column that only some strategies have is mostly dashes.
    for (int column = SecondsToTarget - 1; column >= FirstMetric; --column) {
        const auto lacksIt = [&](const KeptRuns::Entry& entry) {
            return !model_->figure(*entry.run, column);
        };
        if (table_->isColumnHidden(column) || isMainColumn(column)) continue;
        const auto dashes = std::ranges::count_if(kept_.entries(), lacksIt);
        if (2 * dashes > std::ssize(kept_.entries()))
            table_->hideColumn(column);
        else if (dashes > 0)
            leaveOut(*table_, {column});
    }
    const auto& entries = kept_.entries();
    if (entries.empty() || entries.back().run->metrics.judgedScore() != Metric::Auc)
        leaveOut(*table_, {columnFor(Metric::Auc)});
    return leaveOut(
        *table_, {BytesToTarget, StepsToTarget, columnFor(Metric::MacroF1), columnFor(Metric::ClientEnergy),
                  columnFor(Metric::ClientUpload), columnFor(Metric::ClientDownload), SecondsToTarget,
                  columnFor(Metric::PeakMemory), columnFor(Metric::MachineSeconds),
                  columnFor(Metric::Activations), columnFor(Metric::Bubble)});
}

void ComparisonPanel::fitColumns() {
    using enum ComparisonModel::Column;
    if (isVisible()) {
        leaveOutColumns();
        // One score and one time are enough if more would push the status out of sight.
        for (const auto& [minor, major] : {std::pair(Metric::TestLoss, model_->mainScore()),
                                           std::pair(Metric::StepSeconds, Metric::Seconds),
                                           std::pair(Metric::Seconds, Metric::StepSeconds)}) {
            const bool isAskedFor = std::ranges::count(kept_.question().measure, minor) > 0;
            if (!isAskedFor && !table_->isColumnHidden(columnFor(major)))
                leaveOut(*table_, {columnFor(minor)});
        }
    }
    table_->resizeColumnsToContents();
    int last = kColumns - 1;
    while (last > 0 && table_->isColumnHidden(last)) --last;
    // Only text takes the space that is left, because a number would end up far from its row.
    const bool stretches = last == Algorithm || last == Status;
    table_->horizontalHeader()->setStretchLastSection(stretches);
    for (int column = 0; column < (stretches ? last : kColumns); ++column)
        if (!table_->isColumnHidden(column))
            table_->setColumnWidth(column, std::min(table_->columnWidth(column) + theme().fontPixels / 2,
                                                    44 * theme().fontPixels));
}

std::vector<int> ComparisonPanel::selected() const {
    std::vector<int> ids;
    for (const QModelIndex& row : table_->selectionModel()->selectedRows())
        if (const auto id = model_->idOf(row.row())) ids.push_back(*id);
    return ids;
}

void ComparisonPanel::removeSelected() {
    const int row = table_->currentIndex().row();
    kept_.remove(selected());
    // The row that took its place is the current one.
    if (model_->rowCount() > 0)
        table_->setCurrentIndex(model_->index(std::clamp(row, 0, model_->rowCount() - 1), 0));
}

void ComparisonPanel::toggleSelected() {
    const auto rows = table_->selectionModel()->selectedRows();
    if (rows.isEmpty()) return;
    const bool on = rows.first().data(Qt::CheckStateRole).toInt() != Qt::Checked;
    for (const QModelIndex& row : rows)
        model_->setData(row.siblingAtColumn(ComparisonModel::Name), on ? Qt::Checked : Qt::Unchecked,
                        Qt::CheckStateRole);
}

Sheet ComparisonPanel::sheet() const {
    return sheetOf(kept_, model_->target());
}

void ComparisonPanel::copy() const {
    QGuiApplication::clipboard()->setText(sheet().tabbed());
}

bool ComparisonPanel::eventFilter(QObject* watched, QEvent* event) {
    if (watched != table_ || event->type() != QEvent::KeyPress) return QWidget::eventFilter(watched, event);
    auto* key = static_cast<QKeyEvent*>(event);
    if (key->matches(QKeySequence::Copy)) {
        copy();
    } else if (key->key() == Qt::Key_Delete || key->key() == Qt::Key_Backspace) {
        removeSelected();
    } else if (key->key() == Qt::Key_Space && key->modifiers() == Qt::NoModifier) {
        toggleSelected();
    } else if (key->key() == Qt::Key_F2 && table_->currentIndex().isValid()) {
        table_->edit(table_->currentIndex().siblingAtColumn(ComparisonModel::Name));
    } else {
        return false;
    }
    return true;
}

}  // namespace rondo::ui
