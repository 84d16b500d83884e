#include "ui/views/outside/outside_card.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QScrollArea>
#include <QStackedWidget>

#include "engine/base/rank_list.h"
#include "engine/base/text_columns.h"
#include "engine/outside/outside_tables.h"
#include "ui/kit/cards.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"
#include "ui/views/outside/script_form.h"
#include "ui/views/outside/source_view.h"
#include "ui/views/panels/fitting_label.h"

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
    section(tr("Verdict"), {report.bottleneck.text});
    section(tr("What this trace cannot tell"), report.outside->unknown);
    return html;
}

QString feedbackOn(const RunStore& store) {
    constexpr std::size_t kMaxCharacters = 400;  // the Output tab has the whole traceback
    const OutsideReport* details = outsideReportOf(store);
    if (!details) return {};
    if (details->check)
        return QString::fromStdString(rondo::shortened(details->check->feedback, kMaxCharacters))
            .simplified();
    const std::string advice = details->problem ? details->problem->advice : "";
    return QString::fromStdString(rondo::shortened(store.result()->error, kMaxCharacters) + ' ' + advice)
        .simplified();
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
      tabs_(new SegmentedControl(tr("Script"), {tr("Source"), tr("Cluster")})),
      edit_(styledButton(tr("Open in editor"), ButtonStyle::Link)),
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
    summary_->setTextFormat(Qt::RichText);
    summary_->setAlignment(Qt::AlignTop);
    feedback_->setObjectName(QStringLiteral("scriptFeedback"));
    feedback_->setMargin(kCardGap);
    setSurface(*feedback_, Surface::Well);
    for (QLabel* label : {summary_, feedback_}) {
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
    header->addWidget(edit_);
    auto* column = new QVBoxLayout(this);
    column->addLayout(header);
    column->addWidget(pages_, 1);
    column->addWidget(feedback_);

    connect(tabs_, &SegmentedControl::chosen, pages_, &QStackedWidget::setCurrentIndex);
    connect(edit_, &QPushButton::clicked, this, &OutsideCard::editorWanted);
    connect(files_, &QComboBox::activated, this, [this](int index) {
        showFile(index);
        showPositions(false);
    });
    connect(&focus_, &Focus::instantChanged, this, [this] { showPositions(true); });
}

void OutsideCard::present(bool hasFile) {
    const bool isScript = store_.spec().origin == RunOrigin::Script;
    const OutsideReport* details = outsideReportOf(store_);
    tabs_->setVisible(isScript);
    edit_->setVisible(isScript && hasFile);
    feedback_->setText(feedbackOn(store_));
    feedback_->setVisible(!feedback_->text().isEmpty());
    tabs_->setCurrent(kSourcePage);
    pages_->setCurrentIndex(isScript ? kSourcePage : kSummaryPage);
    if (!isScript)
        return summary_->setText(details ? traceSummaryHtml(*store_.result())
                                         : tr("This recording ends before its summary."));

    form_->load(store_.spec());
    form_->setEnabled(hasFile && !(details && details->check));  // an exercise has its own cluster
    files_->clear();
    for (const SourceAttached& source : store_.all<SourceAttached>())
        files_->addItem(QString::fromStdString(sourcePlace(source.file, 0)));
    files_->setVisible(files_->count() > 1);
    showFile(0);
    showPositions(true);
}

void OutsideCard::showForm() {
    tabs_->setCurrent(kFormPage);
    pages_->setCurrentIndex(kFormPage);
}

void OutsideCard::showFile(int index) {
    const auto& sources = store_.all<SourceAttached>();
    files_->setCurrentIndex(index);
    source_->mark({}, false);
    source_->setPlainText(index < std::ssize(sources)
                              ? QString::fromStdString(sources[static_cast<std::size_t>(index)].text)
                              : QString());
}

void OutsideCard::showPositions(bool mayChangeFile) {
    const auto& sources = store_.all<SourceAttached>();
    if (sources.empty() || std::ssize(sources) != files_->count()) return;
    const auto instant = focus_.instant() < store_.duration() ? focus_.instant() : std::nullopt;
    auto positions = positionsAt(store_, instant);
    const auto shownFile = [&] { return sources[static_cast<std::size_t>(files_->currentIndex())].file; };
    const auto occupied = std::ranges::find_if(
        sources, [&](const SourceAttached& source) { return positions.contains(source.file); });
    if (mayChangeFile && !positions.contains(shownFile()) && occupied != sources.end())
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
