#include "ui/pages/lab/answer_view.h"

#include <QAction>
#include <QBoxLayout>
#include <QPainter>
#include <QPushButton>

#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/views/stage_views.h"
#include "ui/pages/lab/answer_scene.h"
#include "ui/views/comparison/learning_plots.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

AnswerView::AnswerView()
    : sentence_(new FittingLabel(this)),
      detail_(new FittingLabel(this)),
      save_(styledButton(tr("Save image…"), ButtonStyle::Link, this)),
      choice_(new SegmentedControl(tr("Chart"), {tr("Curves"), tr("Results")}, this)),
      curves_(new LearningPlots(this)),
      results_(new QWidget(this)),
      key_(new FittingLabel(this)) {
    setAccessibleName(tr("Chart of the answer"));
    sentence_->setObjectName(QStringLiteral("answerSentence"));
    sentence_->setWordWrap(true);
    sentence_->setAlignment(Qt::AlignLeft | Qt::AlignTop);
    detail_->setObjectName(QStringLiteral("answerDetail"));
    detail_->setWordWrap(true);
    detail_->setAlignment(Qt::AlignLeft | Qt::AlignTop);
    choice_->setCurrent(0);
    auto* head = new QHBoxLayout;
    head->addWidget(sentence_, 1);
    head->addWidget(choice_, 0, Qt::AlignTop);
    head->addWidget(save_, 0, Qt::AlignTop);
    auto* column = new QVBoxLayout(this);
    column->addLayout(head);
    column->addWidget(detail_);
    column->addWidget(curves_, 1);
    column->addWidget(results_, 1);
    column->addWidget(key_);
    column->addStretch(0);
    (new QHBoxLayout(results_))->setContentsMargins({});
    key_->setObjectName(QStringLiteral("answerKey"));
    key_->setProperty("textStyle", "caption");
    column->setSpacing(0);
    connect(choice_, &SegmentedControl::chosen, this, &AnswerView::present);
    connect(curves_, &LearningPlots::rowUsed, this, &AnswerView::rowUsed);
    // It is the first entry of every panel's context menu.
    connect(save_, &QPushButton::clicked, this, [this] {
        if (!actions().isEmpty()) actions().front()->trigger();
    });
}

void AnswerView::setSource(std::function<AnswerFigure()> source) {
    source_ = std::move(source);
    invalidate();
}

void AnswerView::invalidate() {
    figure_.reset();
    if (isVisible()) present();
}

const AnswerFigure& AnswerView::figure() const {
    if (!figure_) figure_ = source_ ? source_() : AnswerFigure();
    return *figure_;
}

void AnswerView::mirror(const AnswerView& shown) {
    isCopy_ = true;
    choice_->setCurrent(shown.choice_->current());
    curves_->setCountsRounds(shown.curves_->countsRounds(), false);
    AnswerFigure copy = shown.figure();
    for (LearningFigure::Row& row : copy.curves.rows) row.use.clear();
    setSource([copy] { return copy; });
    layout()->activate();
    results_->layout()->activate();
}

bool AnswerView::showsCurves() const {
    return !figure().curves.rows.empty() && (choice_->current() == 0 || figure().series.empty());
}

bool AnswerView::countsRounds() const {
    return curves_->countsRounds();
}

void AnswerView::present() {
    choice_->setVisible(!isCopy_ && !figure().curves.rows.empty() && !figure().series.empty());
    curves_->setVisible(showsCurves());
    if (showsCurves()) curves_->present(figure().curves);
    showResults();
    showSentence();
}

void AnswerView::showResults() {
    for (const StageView* chart : std::exchange(charts_, {})) delete chart;
    const bool isShown = !showsCurves() && !figure().series.empty();
    for (std::size_t measure = 0; isShown && measure < figure().series.front().measure.size(); ++measure) {
        StageScene scene = sceneOfAnswer(figure(), measure);
        StageView* chart = charts_.emplace_back(makeChartView(scene.view.kind));
        results_->layout()->addWidget(chart);
        applyTheme(*chart);
        chart->setScene(std::move(scene));
        chart->show();
    }
    if (isShown) key_->setWordings(keyOfAnswer(figure()));
    for (QWidget* part : std::initializer_list<QWidget*>{results_, key_}) part->setVisible(isShown);
}

void AnswerView::themeChanged() {
    layout()->setContentsMargins(theme().space(4), theme().space(3), theme().space(3), theme().space(2));
    save_->setVisible(!theme().sparse);
    if (isVisible()) showSentence();
}

/// A long sentence gets smaller type before it gets a shorter wording.
void AnswerView::showSentence() {
    const QStringList& wordings = figure().wordings;
    int room = width() - theme().space(8);
    const QString& detail = figure().detail;
    const int mostDetail = (theme().sparse ? 2 : 3) * QFontMetrics(bodyFont(theme())).lineSpacing() + 2;
    detail_->setFixedHeight(std::min(mostDetail, qRound(wrappedHeight(detail, bodyFont(theme()), room))) +
                            theme().space(1));
    detail_->setWordings(leadingSentences(detail));
    detail_->setVisible(!detail.isEmpty());
    for (const QWidget* control : std::initializer_list<QWidget*>{choice_, save_})
        if (!control->isHidden()) room -= control->sizeHint().width() + theme().space(2);
    const auto heightIn = [&](TextStyle style) {
        return wrappedHeight(wordings.value(0), fontOf(theme(), style), room);
    };
    const int most = 3 * QFontMetrics(fontOf(theme(), TextStyle::Heading)).lineSpacing();
    const bool isLarge = heightIn(TextStyle::Heading) <= std::min(most + 2, height() / 5);
    restyle(*sentence_, "textStyle", isLarge ? "heading" : "title");
    sentence_->setFixedHeight(
        std::min(most, qRound(heightIn(isLarge ? TextStyle::Heading : TextStyle::Title))) + theme().space(1));
    sentence_->setWordings(wordings);
    setAccessibleDescription(sheet().tabbed());
    update();
}

void AnswerView::paintEvent(QPaintEvent* /*event*/) {
    if (showsCurves() || !figure().series.empty()) return;
    QPainter painter(this);
    int top = theme().space(3) + std::max(sentence_->height(), choice_->isHidden() ? 0 : choice_->height());
    if (!detail_->isHidden()) top += detail_->height();
    const QRectF box = QRectF(rect()).adjusted(theme().space(4), top + theme().space(1), -theme().space(4),
                                               -theme().space(2));
    const QString& placeholder = figure().placeholder;
    paintPlaceholder(
        painter, box,
        {placeholder.isEmpty() ? tr("The chart appears once two runs can be compared.") : placeholder},
        theme());
}

Sheet AnswerView::sheet() const {
    const AnswerFigure& all = figure();
    if (all.series.empty()) {
        Sheet table{all.curves.heads, {}};
        for (const LearningFigure::Row& row : all.curves.rows)
            table.rows.push_back(QStringList{row.name} + row.cells);
        return table;
    }
    const bool hasSeries = !all.seriesTitle.isEmpty();
    Sheet sheet{{all.entriesTitle.isEmpty() ? tr("Run") : all.entriesTitle}, {}};
    if (hasSeries) sheet.header << all.seriesTitle;
    for (const Metric metric : all.series.front().measure) {
        const QString key = QString::fromUtf8(infoOf(metric).column);
        sheet.header << key << tr("%1 (theory)").arg(key);
    }
    for (qsizetype series = 0; const AnswerChart& chart : all.series) {
        for (std::size_t entry = 0; entry < chart.entries.size(); ++entry) {
            if (!chart.entries[entry].outcome) continue;
            QStringList& row = sheet.rows.emplace_back(chart.names.value(static_cast<qsizetype>(entry)));
            if (hasSeries) row << all.seriesNames.value(series);
            for (const Metric metric : chart.measure)
                row << cellOf(chart.value(entry, metric)) << cellOf(chart.theory(entry, metric));
        }
        ++series;
    }
    return sheet;
}

}  // namespace rondo::ui
