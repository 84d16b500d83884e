#include "ui/views/schedules/schedule_board.h"

#include <QCheckBox>
#include <QFileDialog>
#include <QLabel>
#include <QMenu>
#include <QScopedValueRollback>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/algorithms/pipeline/schedule_edits.h"
#include "engine/settings/validate.h"
#include "ui/kit/controls.h"
#include "ui/kit/save_file.h"
#include "ui/kit/widgets.h"
#include "ui/views/schedules/order_editor.h"

namespace rondo::ui {

namespace {

/// The two best-known schedules that differ from the one in the form.
std::vector<ScheduleChoice> usualRivalsOf(ScheduleChoice own) {
    std::vector rivals{ScheduleChoice::OneFOneB, ScheduleChoice::GPipe, ScheduleChoice::ZbH1};
    std::erase(rivals, own);
    rivals.resize(2);
    return rivals;
}

}  // namespace

ScheduleBoard::ScheduleBoard(QWidget* parent)
    : Themed(parent),
      controls_(new QWidget(this)),
      goalsTitle_(styledLabel(tr("Goals"), TextStyle::Title, this)),
      lessMemory_(new QCheckBox(tr("Less memory than GPipe, at the same step time"), this)),
      smallerBubble_(new QCheckBox(tr("A smaller bubble than GPipe"), this)),
      split_(new QCheckBox(tr("Split backward passes"), controls_)),
      compare_(textButton(controls_, tr("Compare with"), tr("Show other schedules with the same settings"))),
      asText_(textButton(controls_, tr("As text"), tr("Read or type the order of each stage"))),
      import_(textButton(controls_, tr("Import…"), tr("Use the order in a CSV file of PyTorch"))),
      export_(
          textButton(controls_, tr("Export"), tr("Save the order in PyTorch's CSV format, or as an image"))),
      editor_(new OrderEditor(this)) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(tr("Pipeline schedules"));
    for (Row& row : rows_) {
        row.timeline = new TimelineView(noRun_, row.focus, this);
        row.timeline->setInvites(false);
        row.timeline->setContextMenuPolicy(Qt::NoContextMenu);
        row.problem = styledLabel({}, TextStyle::Body, this);
        row.problem->setWordWrap(true);
        row.problem->setMargin(8);
        connect(row.timeline, &TimelineView::shownChanged, this, &ScheduleBoard::shareScales);
        const auto share = [this, view = row.timeline] { shareWindowOf(*view); };
        connect(row.timeline, &TimelineView::windowChanged, this, share);
        connect(row.timeline, &TimelineView::followingChanged, this, share);
    }
    timeline().setObjectName(QStringLiteral("ownSchedule"));
    timeline().setEditable();
    setFocusProxy(&timeline());
    connect(&timeline(), &TimelineView::orderEdited, this, &ScheduleBoard::useOrder);
    connect(editor_, &OrderEditor::settingsEdited, this, &ScheduleBoard::settingsEdited);
    makeControls();
    layOut();
    setGoals({});
    applyTheme(*this);
}

ScheduleBoard::~ScheduleBoard() {
    for (const Row& row : rows_) delete row.timeline;  // before the store and the focus that it refers to
}

bool ScheduleBoard::concerns(const RunSpec& spec) {
    return stagesOf(spec) && !traitsOf(spec).represented;
}

void ScheduleBoard::makeControls() {
    for (QCheckBox* goal : {lessMemory_, smallerBubble_}) {
        goal->setObjectName(QStringLiteral("scheduleGoal"));
        goal->setAttribute(Qt::WA_TransparentForMouseEvents);
        goal->setFocusPolicy(Qt::NoFocus);
    }
    split_->setToolTip(
        tr("Compute the weight gradients separately. No other stage waits for them, so they can fill gaps."));
    connect(split_, &QCheckBox::clicked, this,
            [this](bool on) { useOrder(withSplitBackward(schedule(), on)); });
    for (const auto& [button, fill] : {std::pair(compare_, &ScheduleBoard::fillCompareMenu),
                                       std::pair(export_, &ScheduleBoard::fillExportMenu)}) {
        button->setPopupMode(QToolButton::InstantPopup);
        button->setMenu(new QMenu(button));
        button->menu()->setToolTipsVisible(true);
        connect(button->menu(), &QMenu::aboutToShow, this, fill);
    }
    asText_->setCheckable(true);
    connect(asText_, &QToolButton::toggled, this, &ScheduleBoard::refresh);
    connect(import_, &QToolButton::clicked, this, [this] {
        const QString file = QFileDialog::getOpenFileName(this, tr("Import schedule"), {},
                                                          tr("Schedules (*.csv *.txt);;All files (*)"));
        if (!file.isEmpty()) importFile(file);
    });
}

void ScheduleBoard::layOut() {
    auto* bar = new QHBoxLayout(controls_);
    bar->setContentsMargins(8, 0, 8, 0);
    bar->addWidget(split_);
    bar->addStretch();
    for (QToolButton* button : {compare_, asText_, import_, export_}) bar->addWidget(button);
    auto* goals = new QHBoxLayout;
    goals->setContentsMargins(8, 0, 8, 0);
    goals->setSpacing(16);
    goals->addWidget(goalsTitle_);
    goals->addWidget(lessMemory_);
    goals->addWidget(smallerBubble_);
    goals->addStretch();
    auto* column = new QVBoxLayout(this);
    column->setSizeConstraint(QLayout::SetNoConstraint);
    column->setContentsMargins(0, 4, 0, 4);
    column->setSpacing(4);
    column->addLayout(goals);
    column->addWidget(controls_);
    for (const Row& row : rows_) {
        const bool isOwn = &row == &rows_.front();
        row.timeline->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
        column->addWidget(row.timeline, isOwn ? 7 : 4);
        column->addWidget(row.problem, isOwn ? 1 : 0);
        if (isOwn) column->addWidget(editor_);
    }
    rows_.front().problem->setAlignment(Qt::AlignCenter);
    rows_.front().problem->setText(
        tr("Choose the Pipeline strategy to build a schedule and compare it with others."));
}

void ScheduleBoard::setPreview(const ResolvedRun& next) {
    run_ = next;
    if (isVisible()) refresh();
}

void ScheduleBoard::showEvent(QShowEvent*) {
    refresh();
}

void ScheduleBoard::setGoals(QStringList goals) {
    goals.removeIf([](const QString& goal) { return goal != u"memory" && goal != u"bubble"; });
    goalsTitle_->setVisible(!goals.isEmpty());
    lessMemory_->setVisible(goals.contains(u"memory"));
    smallerBubble_->setVisible(goals.contains(u"bubble"));
    if (std::exchange(goals_, goals) == goals) return;
    compared_.reset();
    if (isVisible()) refresh();
}

void ScheduleBoard::compareWith(std::vector<ScheduleChoice> schedules) {
    if (!goals_.isEmpty()) std::erase(schedules, ScheduleChoice::GPipe);
    const std::size_t room = kMaxCompared - (goals_.isEmpty() ? 0 : 1);
    while (schedules.size() > room) schedules.erase(schedules.begin());
    if (!goals_.isEmpty()) schedules.insert(schedules.begin(), ScheduleChoice::GPipe);
    compared_ = std::move(schedules);
    refresh();
}

void ScheduleBoard::importFile(const QString& file) {
    asText_->setChecked(true);
    if (concerns(run_.spec())) editor_->importFile(file);
}

void ScheduleBoard::useOrder(const PipelineSchedule& order) {
    Q_EMIT settingsEdited(withOrder(run_.spec(), order), false);
}

PipelineSchedule ScheduleBoard::schedule() const {
    return scheduleOf(*stagesOf(run_.spec()), meshOf(run_.spec()).pipeline);
}

void ScheduleBoard::refresh() {
    const bool isPipeline = concerns(run_.spec());
    controls_->setVisible(isPipeline && !isExported_);
    editor_->setVisible(isPipeline && asText_->isChecked());
    timeline().setVisible(isPipeline);
    rows_.front().problem->setVisible(!isPipeline);
    const StagesSpec* stages = stagesOf(run_.spec());
    if (isPipeline && !compared_)
        compared_ = goals_.isEmpty() ? usualRivalsOf(stages->schedule) : std::vector{ScheduleChoice::GPipe};
    const std::size_t count = isPipeline ? compared_->size() : 0;
    for (std::size_t i = 0; i < kMaxCompared; ++i) {
        Row& row = rows_[i + 1];
        if (i < count) {
            showCompared(row, (*compared_)[i]);
            continue;
        }
        row.timeline->hide();
        row.problem->hide();
    }
    if (!isPipeline) return;
    const bool isManual = stages->schedule == ScheduleChoice::Hand;
    timeline().setTitle(isManual ? tr("Your schedule") : scheduleName(stages->schedule), false);
    timeline().setPreview(run_.with(asSimulation(run_.spec())));
    split_->setEnabled(stages->flushes());
    split_->setChecked(hasSplitBackward(schedule()));
    if (asText_->isChecked()) editor_->setRun(run_);
    shareScales();
}

void ScheduleBoard::showCompared(Row& row, ScheduleChoice choice) {
    const ResolvedRun rival = run_.with(withSchedule(asSimulation(run_.spec()), choice));
    const Problems problems = validate(rival);
    row.timeline->setVisible(problems.empty());
    row.problem->setVisible(!problems.empty());
    if (!problems.empty())
        return row.problem->setText(
            tr("%1 cannot run with these settings: %2.")
                .arg(scheduleName(choice), QString::fromStdString(problems.front().what)));
    row.timeline->setTitle(scheduleName(choice), true);
    row.timeline->setPreview(rival);
}

std::vector<const TimelineView*> ScheduleBoard::compared() const {
    std::vector<const TimelineView*> views;
    for (const Row& row : std::span(rows_).subspan(1))
        if (!row.timeline->isHidden()) views.push_back(row.timeline);
    return views;
}

void ScheduleBoard::shareScales() {
    double seconds = 0;
    std::int64_t bytes = 0;
    for (const Row& row : rows_) {
        const auto& figures = row.timeline->figures();
        if (row.timeline->isHidden() || !figures) continue;
        seconds = std::max(seconds, row.timeline->predictedStep().length());
        bytes = std::max(bytes, figures->peakBytes());
    }
    for (const Row& row : rows_) row.timeline->setScales(seconds, bytes);
    shareWindowOf(timeline());
    tickGoals();
}

/// Each timeline counts from the beginning of its own step.
void ScheduleBoard::shareWindowOf(const TimelineView& moved) {
    if (isSharing_ || moved.isHidden()) return;
    const QScopedValueRollback sharing(isSharing_, true);
    for (const Row& row : rows_) {
        if (row.timeline == &moved) continue;
        if (moved.following())
            row.timeline->follow();
        else
            row.timeline->moveTo(
                moved.window().panned(row.timeline->predictedStep().begin - moved.predictedStep().begin));
    }
}

void ScheduleBoard::tickGoals() {
    if (goals_.isEmpty()) return;
    const auto &own = timeline().figures(), &gpipe = rows_[1].timeline->figures();
    // Until both predictions have arrived, they may be of different settings.
    const auto asGPipe = [](const TimelineView& view) {
        RunSpec spec = withSchedule(view.shownStore().spec(), ScheduleChoice::GPipe);
        spec.name.clear();
        return spec;
    };
    const bool isComparable = own && gpipe && asGPipe(timeline()) == asGPipe(*rows_[1].timeline);
    lessMemory_->setChecked(isComparable && own->peakBytes() < gpipe->peakBytes() &&
                            !own->isSlowerThan(*gpipe));
    smallerBubble_->setChecked(isComparable && own->bubble < gpipe->bubble && gpipe->isSlowerThan(*own));
}

void ScheduleBoard::fillCompareMenu() {
    QMenu& menu = *compare_->menu();
    menu.clear();
    const std::vector<ScheduleChoice> shown = compared_.value_or(std::vector<ScheduleChoice>());
    for (int kind = 0; kind < static_cast<int>(ScheduleChoice::Hand); ++kind) {
        const auto choice = static_cast<ScheduleChoice>(kind);
        QAction* entry = menu.addAction(scheduleName(choice), this, [this, shown, choice] {
            std::vector<ScheduleChoice> next = shown;
            if (std::erase(next, choice) == 0) next.push_back(choice);
            compareWith(next);
        });
        entry->setCheckable(true);
        entry->setChecked(std::ranges::count(shown, choice) > 0);
        entry->setEnabled(goals_.isEmpty() || choice != ScheduleChoice::GPipe);
    }
}

void ScheduleBoard::fillExportMenu() {
    QMenu& menu = *export_->menu();
    menu.clear();
    const Result<std::string> csv = toCsv(schedule());
    const ScheduleChoice choice = stagesOf(run_.spec())->schedule;
    const QString name = fileNameFor(choice == ScheduleChoice::Hand ? tr("schedule") : scheduleName(choice));
    QAction* entry = menu.addAction(tr("PyTorch CSV…"), this, [this, csv, name] {
        Q_EMIT saveWanted(name + QStringLiteral(".csv"), QByteArray::fromStdString(*csv));
    });
    entry->setEnabled(static_cast<bool>(csv));
    if (!csv) entry->setToolTip(QString::fromStdString(csv.error()));
    if (const std::string why = whyPyTorchFails(schedule()); !why.empty())
        menu.addAction(QString::fromStdString(why))->setEnabled(false);
    menu.addActions(actions());
}

void ScheduleBoard::mirror(const ScheduleBoard& shown) {
    isExported_ = true;
    run_ = shown.run_;
    compared_ = shown.compared_;
    refresh();
    for (const Row& row : rows_) row.timeline->prepareExport();
    layout()->activate();
}

QSize ScheduleBoard::pictureSize() const {
    constexpr int kMaxStages = 16, kMinWidthInLines = 56;
    const int line = theme().fontPixels, stages = std::min(meshOf(run_.spec()).pipeline, kMaxStages);
    const int rowHeight = 2 * line + stages * 2 * line;
    return {kMinWidthInLines * line, rowHeight * (7 + 4 * static_cast<int>(compared().size())) / 4};
}

}  // namespace rondo::ui
