#include "ui/views/outside/outside_card.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QScrollArea>
#include <QStackedWidget>

#include "engine/base/rank_list.h"
#include "engine/base/text_columns.h"
#include "engine/outside/outside_tables.h"
#include "engine/results/verdict.h"
#include "engine/spec/origin_traits.h"
#include "ui/kit/cards.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"
#include "ui/views/outside/script_form.h"
#include "ui/views/outside/source_view.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/topology/targets_table.h"

namespace rondo::ui {

namespace {

enum OutsideCardPage { kSourcePage, kFormPage, kSummaryPage };

QScrollArea* scrollingPage(QWidget* content) {
    auto* area = new QScrollArea;
    area->setFrameShape(QFrame::NoFrame);
    area->setWidgetResizable(true);
    area->setWidget(content);
    content->setAutoFillBackground(false);
    area->viewport()->setAutoFillBackground(false);
    return area;
}

QString escapedHtml(const std::string& text) {
    return QString::fromStdString(text).toHtmlEscaped();
}

QString traceSummaryHtml(const Report& report) {
    QString html = QStringLiteral("<table cellspacing=3>");
    for (const auto& [label, value] : summaryOf(report))
        html += QStringLiteral("<tr><td>%1&nbsp;&nbsp;</td><td><b>%2</b></td></tr>")
                    .arg(escapedHtml(label), escapedHtml(value));
    html += QStringLiteral("</table>");
    const auto section = [&](const QString& title, const std::vector<std::string>& sentences) {
        if (!sentences.empty()) html += QStringLiteral("<h4>%1</h4>").arg(title);
        for (const std::string& sentence : sentences)
            html += QStringLiteral("<p style='margin:6px 0'>%1</p>").arg(escapedHtml(sentence));
    };
    const Verdict verdict = verdictOn(report);
    if (verdict.kind != VerdictKind::None) section(tr("Verdict"), {verdict.text});
    if (verdict.kind != VerdictKind::Speed && !report.bottleneck.cause.empty())
        section(tr("Bottleneck"), {report.bottleneck.text()});
    section(tr("Notices"), report.notices);
    section(isThinned(report.spec.origin) ? tr("What the records cannot tell")
                                          : tr("What this trace cannot tell"),
            report.outside->unknown);
    return html;
}

QString feedbackHtml(const RunStore& store) {
    constexpr std::size_t kMaxCharacters = 400;  // the Output tab has the whole traceback
    const OutsideReport* details = outsideReportOf(store);
    if (!details) return {};
    if (const auto& check = details->check) {
        const QString targets = check->correct ? targetsHtml(*check, store.spec().workers) : QString();
        return targets +
               (check->passed ? QString() : escapedHtml(rondo::shortened(check->feedback, kMaxCharacters)));
    }
    const std::string advice = details->problem ? details->problem->advice : "";
    const std::string& error = store.result()->error;
    const std::string& text = error.empty() && details->problem ? details->problem->text : error;
    return escapedHtml(rondo::shortened(text, kMaxCharacters) + ' ' + advice).simplified();
}

/// By file. Without an instant, these are the places of the script's mistake.
std::map<std::string, SourceView::RanksByLine> positionsAt(const RunStore& store,
                                                           std::optional<double> instant) {
    std::map<std::string, SourceView::RanksByLine> positions;
    if (const ScriptMistake* mistake = mistakeOf(store); mistake && !instant)
        for (const RankAtFault& fault : mistake->ranks)
            positions[fault.file][fault.line].push_back(fault.rank);
    for (const SpanLane& lane : store.lanes()) {
        const LaneSpan* span =
            instant && lane.lane() == Lane::Compute ? lane.at(std::llround(*instant * 1e9)) : nullptr;
        if (const LabelDefined* label = span ? spanLabel(store, *span) : nullptr)
            positions[label->file][label->line].push_back(lane.rank());
    }
    positions.erase("");
    return positions;
}

}  // namespace

OutsideCard::OutsideCard(const RunStore& store, const Focus& focus)
    : store_(store),
      focus_(focus),
      tabs_(new SegmentedControl(tr("Script"), {tr("Source"), tr("Cluster"), tr("Summary")})),
      edit_(styledButton(tr("Open in editor"), ButtonStyle::Link)),
      save_(styledButton(tr("Save"), ButtonStyle::Link)),
      simulate_(styledButton(tr("Simulate with the measured speed"), ButtonStyle::Secondary)),
      pages_(new QStackedWidget),
      files_(new QComboBox),
      source_(new SourceView),
      positions_(new FittingLabel),
      form_(new ScriptForm),
      summary_(styledLabel({}, TextStyle::Body)),
      feedback_(styledLabel({}, TextStyle::Body)) {
    files_->setAccessibleName(tr("Source file"));
    positions_->setProperty("textStyle", "caption");
    summary_->setObjectName(QStringLiteral("traceSummary"));
    summary_->setAlignment(Qt::AlignTop);
    feedback_->setObjectName(QStringLiteral("scriptFeedback"));
    feedback_->setMargin(kCardGap);
    setSurface(*feedback_, Surface::Well);
    for (QLabel* label : {summary_, feedback_}) {
        label->setTextFormat(Qt::RichText);
        label->setWordWrap(true);
        label->setTextInteractionFlags(Qt::TextSelectableByMouse);
    }

    auto* sourcePage = new QWidget;
    QBoxLayout* code = gaplessBox(QBoxLayout::TopToBottom, sourcePage, kCardGap / 2);
    code->addWidget(files_);
    code->addWidget(source_, 1);
    code->addWidget(positions_);
    for (QWidget* page :
         std::initializer_list<QWidget*>{sourcePage, scrollingPage(form_), scrollingPage(summary_)})
        pages_->addWidget(page);
    auto* header = new QHBoxLayout;
    header->addWidget(tabs_);
    header->addStretch(1);
    header->addWidget(save_);
    header->addWidget(edit_);
    save_->hide();
    auto* column = new QVBoxLayout(this);
    column->addLayout(header);
    column->addWidget(pages_, 1);
    column->addWidget(feedback_);
    column->addWidget(simulate_);
    simulate_->setToolTip(
        tr("Simulate the script with this run's speed and bandwidth, and show both side by side"));

    connect(tabs_, &SegmentedControl::chosen, pages_, &QStackedWidget::setCurrentIndex);
    connect(edit_, &QPushButton::clicked, this, &OutsideCard::editorWanted);
    connect(simulate_, &QPushButton::clicked, this, &OutsideCard::simulationWanted);
    connect(save_, &QPushButton::clicked, this, &OutsideCard::saveWanted);
    connect(source_, &SourceView::saveWanted, this, &OutsideCard::saveWanted);
    connect(source_, &SourceView::modificationChanged, this, &OutsideCard::refreshEditing);
    connect(files_, &QComboBox::activated, this, [this](int index) {
        showFile(index);
        showPositions(false);
    });
    connect(&focus_, &Focus::instantChanged, this, [this] { showPositions(true); });
}

void OutsideCard::present(bool hasFile) {
    const RunOrigin origin = store_.spec().origin;
    const OutsideReport* details = outsideReportOf(store_);
    tabs_->setVisible(hasSource(origin));
    tabs_->option(kFormPage).setVisible(hasFile || !isRealJob(origin));
    tabs_->option(kSummaryPage).setVisible(isRealJob(origin));
    edit_->setVisible(hasSource(origin) && hasFile);
    showsProblem_ = mistakeOf(store_) != nullptr;
    simulate_->setVisible(hasFile && store_.over() && !showsProblem_ && details &&
                          !details->analysedSteps.empty());
    showReport();
    showPage(isRealJob(origin) && !showsProblem_ ? kSummaryPage : kSourcePage);
    if (!hasSource(origin)) return;

    form_->load(store_.spec());
    form_->setEnabled(hasFile && !(details && details->check));  // an exercise has its own cluster
    listFiles();
    showPositions(true);
}

void OutsideCard::follow() {
    showReport();
    if (files_->count() != std::ssize(store_.all<SourceAttached>())) listFiles();
    const bool hasProblem = mistakeOf(store_) != nullptr;
    const bool isNew = std::exchange(showsProblem_, hasProblem) != hasProblem;
    if (isNew) showPage(hasProblem ? kSourcePage : kSummaryPage);
    if (isNew || hasProblem) showPositions(isNew);
}

void OutsideCard::showPage(int page) {
    tabs_->setCurrent(page);
    pages_->setCurrentIndex(page);
}

void OutsideCard::showReport() {
    feedback_->setText(feedbackHtml(store_));
    feedback_->setVisible(!feedback_->text().isEmpty());
    if (isRealJob(store_.spec().origin))
        summary_->setText(outsideReportOf(store_) ? traceSummaryHtml(*store_.result())
                                                  : tr("This recording ends before its summary."));
}

void OutsideCard::listFiles() {
    files_->clear();
    for (const SourceAttached& source : store_.all<SourceAttached>())
        files_->addItem(QString::fromStdString(sourcePlace(source.file, 0)));
    files_->setVisible(files_->count() > 1);
    showsRun_ = true;
    showFile(0);
}

void OutsideCard::presentCode(const QString& code, bool isStarterFile) {
    for (QWidget* unused : std::initializer_list<QWidget*>{tabs_, files_, feedback_, simulate_})
        unused->hide();
    edit_->show();
    files_->clear();
    pages_->setCurrentIndex(kSourcePage);
    showsRun_ = false;
    showCode(code);
    source_->moveCursor(isStarterFile ? QTextCursor::End : QTextCursor::Start);
    positions_->setWordings(
        {isStarterFile ? tr("Write your solution here. Run saves and checks it.") : QString(), {}});
}

void OutsideCard::setEditable(bool editable) {
    editable_ = editable;
    refreshEditing();
}

std::optional<QString> OutsideCard::editedCode() const {
    return source_->document()->isModified() ? std::optional(source_->code()) : std::nullopt;
}

void OutsideCard::setSaved() {
    source_->document()->setModified(false);
}

void OutsideCard::refreshEditing() {
    const bool edited = source_->document()->isModified();
    source_->setReadOnly(!editable_ || files_->currentIndex() > 0);
    save_->setVisible(edited);
    if (edited && std::exchange(showsRun_, false)) {
        source_->mark({}, false);
        positions_->setWordings({tr("Run saves your changes and runs them."), {}});
    }
    files_->setEnabled(showsRun_);
}

void OutsideCard::showCode(const QString& code) {
    const QSignalBlocker unedited(source_);
    source_->mark({}, false);
    // Showing the same code again keeps the place and the undo history.
    if (code != source_->code()) source_->setPlainText(code);
    setSaved();
    refreshEditing();
}

void OutsideCard::showForm() {
    showPage(kFormPage);
}

void OutsideCard::showFile(int index) {
    const auto& sources = store_.all<SourceAttached>();
    files_->setCurrentIndex(index);
    showCode(index < std::ssize(sources)
                 ? QString::fromStdString(sources[static_cast<std::size_t>(index)].text)
                 : QString());
}

void OutsideCard::showPositions(bool mayChangeFile) {
    const auto& sources = store_.all<SourceAttached>();
    if (!showsRun_ || sources.empty() || std::ssize(sources) != files_->count()) return;
    const auto instant = focus_.instant() < store_.duration() ? focus_.instant() : std::nullopt;
    auto positions = positionsAt(store_, instant);
    const auto shownFile = [&] { return sources[static_cast<std::size_t>(files_->currentIndex())].file; };
    const auto occupied = std::ranges::find_if(
        sources, [&](const SourceAttached& source) { return positions.contains(source.file); });
    if (mayChangeFile && !source_->hasFocus() && !positions.contains(shownFile()) &&
        occupied != sources.end())
        showFile(static_cast<int>(occupied - sources.begin()));

    QStringList parts;
    for (auto& [line, ranks] : positions[shownFile()]) {
        std::ranges::sort(ranks);
        parts << tr("Line %1: %2").arg(line).arg(QString::fromStdString(rankListText(ranks)));
    }
    source_->mark(positions[shownFile()], !instant);
    positions_->setWordings(parts.isEmpty()
                                ? QStringList{tr("Point at the timeline to see each rank's line."), {}}
                                : leadingParts(parts.join(QStringLiteral(" · "))));
}

}  // namespace rondo::ui
