#include "ui/views/charts/update_view.h"

#include <QFontMetricsF>
#include <QHelpEvent>
#include <QToolTip>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/rank_words.h"

namespace rondo::ui {

namespace {

constexpr int kMostInTip = 4;  ///< updates in one tool tip

}  // namespace

UpdateView::UpdateView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Updates by cosine similarity and L2 norm"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state || changes.has<LiarsDescribed, ClientReturned, UpdatesJudged>())
            update();
    });
    connect(&focus_, &Focus::cursorChanged, this, [this] { update(); });
    connect(&focus_, &Focus::liarsHiddenChanged, this, [this] { update(); });
}

/// Without a defence, only clients' updates are compared. An attacked run has the tab so that it can say
/// this.
bool UpdateView::concerns(const RunSpec& spec) {
    return sendsUpdates(spec) &&
           (traitsOf(spec).hasClients() || spec.defence != DefenceSpec{} || spec.attack != AttackSpec{});
}

TrustMark UpdateView::markOf(const TrustHistory::Update& update) const {
    return trustMark(!focus_.liarsHidden() && store_.trust().lies(update.from), update.leftOut);
}

QString UpdateView::senderOf(const TrustHistory::Update& update) const {
    if (traitsOf(store_.spec()).hasClients()) return tr("Client %1").arg(update.from);
    const RankNames names = RankNames::of(store_);
    // In gossip each worker checks its neighbours.
    return traitsOf(store_.spec()).layout == RankLayout::Neighbours
               ? tr("%1, as seen by %2").arg(rankName(update.from, names), rankWord(update.judge, names))
               : rankName(update.from, names);
}

double UpdateView::besidePlot() const {
    const QFontMetricsF metrics(captionFont(theme()));
    double widest = 0;
    for (const TrustMark mark : kTrustMarks)
        widest = std::max(widest, metrics.horizontalAdvance(trustWords(mark, false)));
    return widest + metrics.horizontalAdvance(QStringLiteral("000 ")) + 2.2 * theme().fontPixels;
}

PlotFrame UpdateView::frame() const {
    const QFontMetricsF metrics(captionFont(theme()));
    QRectF outer = rect();
    outer.setTop(theme().fontPixels + 11);
    outer.setRight(outer.right() - besidePlot());
    PlotFrame frame;
    frame.area =
        PlotFrame::areaWithin(outer, theme(), metrics.horizontalAdvance(QStringLiteral("0.00000")) + 12);
    frame.xLow = -1.05;
    frame.xHigh = 1.05;
    frame.yIsPower = true;
    // The range covers all rounds, so that the points move and the axis does not.
    double low = 0, high = 0;
    for (const TrustHistory::Round& round : store_.trust().rounds())
        for (const TrustHistory::Update& update : round.updates) {
            if (update.length <= 0) continue;
            low = low > 0 ? std::min<double>(low, update.length) : update.length;
            high = std::max<double>(high, update.length);
        }
    frame.yLow = low > 0 ? std::log10(low) : -1;
    frame.yHigh = high > 0 ? std::log10(high) : 0;
    const double spare = std::max(0.15, (1 - (frame.yHigh - frame.yLow)) / 2);
    frame.yLow -= spare;
    frame.yHigh += spare;
    return frame;
}

QPointF UpdateView::placeIn(const PlotFrame& frame, const TrustHistory::Update& update) {
    return {frame.xOf(std::clamp<double>(update.cosine, -1, 1)),
            update.length > 0 ? frame.yOf(std::log10(update.length)) : frame.area.bottom()};
}

QString UpdateView::emptyWords() const {
    if (!store_.hasRun() || traitsOf(store_.spec()).hasClients())
        return tr("This view plots each client's update by its L2 norm and direction.");
    if (!sendsUpdates(store_.spec()))
        return tr("This run has no server or neighbour that could compare updates.");
    if (traitsOf(store_.spec()).layout == RankLayout::Neighbours)
        return tr("Neighbours exchange weights, not updates, and aggregate them coordinate-wise.");
    return std::holds_alternative<NoDefence>(store_.spec().defence)
               ? tr("Without robust aggregation, gradients are summed and not compared.")
               : tr("This view plots each worker's gradient by its L2 norm and direction.");
}

void UpdateView::paintHead(QPainter& painter) const {
    painter.fillRect(rect(), theme().panel);
    QRectF top(theme().space(2), 0, width() - theme().space(4), theme().fontPixels + 11);
    const QString verdict =
        firstFitting({trustSentence(store_, focus_.liarsHidden())}, titleFont(theme()), 0.68 * top.width());
    painter.setFont(titleFont(theme()));
    painter.setPen(theme().text);
    painter.drawText(top, Qt::AlignVCenter | Qt::AlignRight, verdict);
    if (!round()) return;
    top.setRight(top.right() - QFontMetricsF(painter.font()).horizontalAdvance(verdict) - theme().space(4));
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    painter.drawText(
        top, Qt::AlignVCenter,
        firstFitting({tr("L2 norm of each update (y) against its cosine similarity to the aggregate (x)"),
                      tr("L2 norm (y) against cosine similarity (x)"), tr("Norm against cosine")},
                     painter.font(), top.width()));
}

void UpdateView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    paintHead(painter);
    const TrustHistory::Round* round = this->round();
    if (!round) {
        painter.setFont(bodyFont(theme()));
        painter.setPen(theme().mutedText);
        painter.drawText(rect().adjusted(10, theme().fontPixels + 11, -10, 0),
                         Qt::AlignCenter | Qt::TextWordWrap, emptyWords());
        return;
    }
    const PlotFrame frame = this->frame();
    if (frame.area.width() < 20 || frame.area.height() < 20) return;
    frame.paintAxes(
        painter, theme(), [](double cosine, double) { return QString::number(cosine, 'g', 2); },
        [](double power, double) { return significantText(std::pow(10.0, power)); });
    // Attackers come last, so that the many honest updates don't cover them.
    for (auto mark = kTrustMarks.rbegin(); mark != kTrustMarks.rend(); ++mark)
        for (const TrustHistory::Update& update : round->updates)
            if (markOf(update) == *mark)
                paintTrustMark(painter, placeIn(frame, update), markSide(), *mark, theme());
    paintLegend(painter, frame);
}

void UpdateView::paintLegend(QPainter& painter, const PlotFrame& frame) const {
    const TrustHistory::Round* round = this->round();
    painter.setFont(captionFont(theme()));
    const double line = QFontMetricsF(painter.font()).height() * 1.1;
    const double left = width() - besidePlot() + 0.4 * theme().fontPixels;
    QRectF row(left, frame.area.top() - line / 3, width() - left, line);
    painter.setPen(theme().text);
    painter.drawText(row, Qt::AlignVCenter,
                     traitsOf(store_.spec()).hasClients() ? tr("Round %1").arg(countText(round->number + 1))
                                                          : tr("Step %1").arg(countText(round->number + 1)));
    for (const TrustMark mark : kTrustMarks) {
        const auto count = std::count_if(round->updates.begin(), round->updates.end(),
                                         [&](const auto& update) { return markOf(update) == mark; });
        if (count == 0 || row.bottom() + line > height()) continue;
        row.translate(0, line);
        paintTrustMark(painter, {row.left() + markSide() / 2 + 1, row.center().y()}, markSide(), mark,
                       theme());
        painter.setPen(theme().text);
        painter.drawText(row.adjusted(1.2 * theme().fontPixels, 0, 0, 0), Qt::AlignVCenter,
                         QStringLiteral("%1 %2").arg(count).arg(trustWords(mark, focus_.liarsHidden())));
    }
}

QString UpdateView::words() const {
    const QString said = trustSentence(store_, focus_.liarsHidden());
    return round() ? said : said.isEmpty() ? emptyWords() : said + QLatin1Char('\n') + emptyWords();
}

QString UpdateView::tipAt(QPointF point) const {
    const TrustHistory::Round* round = this->round();
    if (!round) return {};
    const PlotFrame frame = this->frame();
    QStringList lines;
    int more = 0;
    for (const TrustHistory::Update& update : round->updates) {
        const QPointF apart = placeIn(frame, update) - point;
        if (std::hypot(apart.x(), apart.y()) > markSide()) continue;
        if (lines.size() == kMostInTip) {
            ++more;
            continue;
        }
        lines << tr("%1: cosine %2, L2 norm %3, %4")
                     .arg(senderOf(update), numberText(update.cosine, 0.01), significantText(update.length),
                          trustWords(markOf(update), focus_.liarsHidden()));
    }
    if (more > 0) lines << tr("and %1 more").arg(more);
    return lines.join(QLatin1Char('\n'));
}

bool UpdateView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), plainTip(tipAt(help->pos())), this);
    return true;
}

Sheet UpdateView::sheet() const {
    Sheet sheet{
        {QStringLiteral("round"), QStringLiteral("sender"), QStringLiteral("judge"), QStringLiteral("length"),
         QStringLiteral("cosine"), QStringLiteral("left_out"), QStringLiteral("lies")},
        {}};
    for (const TrustHistory::Round& round : store_.trust().rounds())
        for (const TrustHistory::Update& update : round.updates)
            sheet.rows.push_back(
                {cellOf(round.number + 1), cellOf(update.from),
                 update.judge == kNone ? QString() : cellOf(update.judge),
                 cellOf(static_cast<double>(update.length)), cellOf(static_cast<double>(update.cosine)),
                 cellOf(update.leftOut ? 1 : 0),
                 focus_.liarsHidden() ? QString() : cellOf(store_.trust().lies(update.from) ? 1 : 0)});
    return sheet;
}

}  // namespace rondo::ui
