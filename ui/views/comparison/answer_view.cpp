#include "ui/views/comparison/answer_view.h"

#include <QAction>
#include <QBoxLayout>
#include <QPainter>
#include <QPushButton>

#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

AnswerView::AnswerView()
    : sentence_(new FittingLabel(this)), save_(styledButton(tr("Save image…"), ButtonStyle::Link, this)) {
    setAccessibleName(tr("Chart of the answer"));
    sentence_->setObjectName(QStringLiteral("answerSentence"));
    sentence_->setWordWrap(true);
    sentence_->setAlignment(Qt::AlignLeft | Qt::AlignTop);
    auto* head = new QHBoxLayout;
    head->addWidget(sentence_, 1);
    head->addWidget(save_, 0, Qt::AlignTop);
    auto* column = new QVBoxLayout(this);
    column->addLayout(head);
    column->addStretch(1);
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
    if (isVisible()) showSentence();
}

const AnswerFigure& AnswerView::figure() const {
    if (!figure_) figure_ = source_ ? source_() : AnswerFigure();
    return *figure_;
}

void AnswerView::mirror(const AnswerView& shown) {
    setSource([figure = shown.figure()] { return figure; });
    layout()->activate();
}

void AnswerView::themeChanged() {
    layout()->setContentsMargins(theme().space(4), theme().space(3), theme().space(3), 0);
    save_->setVisible(!theme().sparse);
    if (isVisible()) showSentence();
}

/// A long sentence gets smaller type before it gets a shorter wording.
void AnswerView::showSentence() {
    const QStringList& wordings = figure().wordings;
    const int room =
        width() - theme().space(8) - (save_->isHidden() ? 0 : save_->sizeHint().width() + theme().space(2));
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
    QPainter painter(this);
    const QRectF box = QRectF(rect()).adjusted(theme().space(4), theme().space(4) + sentence_->height(),
                                               -theme().space(4), -theme().space(2));
    if (figure().series.empty())
        return paintPlaceholder(painter, box, {tr("The chart appears once two runs can be compared.")},
                                theme());
    paintAnswerPlots(painter, box, figure(), theme());
}

Sheet AnswerView::sheet() const {
    const AnswerFigure& all = figure();
    if (all.series.empty()) return {};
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
