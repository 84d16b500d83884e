// CurveCanvas: the titles of its plots with their values and menus, and its tooltips.
#include <QAbstractButton>
#include <QMenu>
#include <algorithm>
#include <cmath>
#include <iterator>

#include "ui/kit/controls.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/regroupings.h"
#include "ui/kit/strokes.h"
#include "ui/tr.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

namespace {

/// The latest point of a line at or before x.
const CurveXY* pointUpTo(const std::vector<CurveXY>& line, double x) {
    const auto after = std::ranges::upper_bound(line, x * (1 + 1e-9), {}, &CurveXY::x);
    return after == line.begin() ? nullptr : &*std::prev(after);
}

/// Says what the second line of a plot is; empty if it has none.
QString keyOfCompanion(CurveQuantity quantity, const PlottedRun& run) {
    const auto companion = infoOf(quantity).companion;
    if (!companion || run[*companion].line.empty()) return {};
    if (companion == CurveQuantity::Loss) return tr("thick line: test, thin line: training");
    return companion == CurveQuantity::Capacity ? tr("dotted line: bandwidth")
                                                : tr("dotted line: prediction");
}

/// Lies over a title that the canvas paints, so that exported images have the title too.
class PlotTitleButton final : public QAbstractButton {
  public:
    using QAbstractButton::QAbstractButton;

  protected:
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        if (hasFocus()) paintFocusFrame(painter, rect(), themeOf(*this));
    }
};

}  // namespace

void CurveCanvas::makeTitleButtons() {
    for (std::size_t i = 0; i < titleButtons_.size(); ++i) {
        QAbstractButton* button = titleButtons_[i] = new PlotTitleButton(this);
        button->setObjectName(QStringLiteral("plotTitle%1").arg(i + 1));
        button->setAccessibleName(tr("Quantity of plot %1").arg(i + 1));
        button->setFocusPolicy(Qt::TabFocus);
        button->setCursor(Qt::PointingHandCursor);
        connect(button, &QAbstractButton::clicked, this, [this, i] { openPlotMenu(i); });
    }
}

void CurveCanvas::placeTitleButtons() {
    if (isExported()) return;
    const std::vector<CurveChart>& charts = scene().charts;
    for (std::size_t i = 0; i < titleButtons_.size(); ++i) {
        titleButtons_[i]->setVisible(i < charts.size());
        if (i >= charts.size()) continue;
        const HeadlineMetric* figure = figureOf(charts[i].quantity);
        const QString help = infoOf(charts[i].quantity).help;
        titleButtons_[i]->setGeometry(charts[i].header.adjusted(-4, -2, 4, 2).toRect());
        titleButtons_[i]->setToolTip(
            plainTip(figure && figure->tip != help ? help + QStringLiteral("\n\n") + figure->tip : help));
    }
}

void CurveCanvas::openPlotMenu(std::size_t index) {
    if (index >= scene().charts.size()) return;
    const CurveQuantity shown = scene_.charts[index].quantity;
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->setToolTipsVisible(true);
    for (const CurveQuantity quantity : offeredPlots()) {
        const QuantityInfo& info = infoOf(quantity);
        const QString title =
            quantity == CurveQuantity::TestLoss ? tr("Test and training loss") : info.titles.first();
        QAction* entry = menu->addAction(title, this, [this, shown, quantity] {
            choice_.replace(shown, quantity, plottedRuns());
            invalidate(false);
        });
        entry->setToolTip(plainTip(info.help));
        entry->setCheckable(true);
        entry->setChecked(quantity == shown);
    }
    menu->popup(mapToGlobal(titleButtons_[index]->geometry().bottomLeft()));
}

const HeadlineMetric* CurveCanvas::figureOf(CurveQuantity quantity) const {
    const RunSpec& next = metrics_.preview() ? metrics_.preview()->spec() : store_.spec();
    if (quantity == CurveQuantity::Link) return &metrics_.figures().link;
    const bool trains = !serves(next) && !traitsOf(next).represented;
    if (isOutside(store_.spec()) || !trains || (!store_.hasRun() && !metrics_.preview())) return nullptr;
    switch (quantity) {
        case CurveQuantity::StepTime:
            return &metrics_.figures().headline[0];
        case CurveQuantity::Traffic:
            return &metrics_.figures().headline[1];
        case CurveQuantity::Efficiency:
            return &metrics_.figures().efficiency;
        case CurveQuantity::Bubble:
            return &metrics_.figures().bubble;
        default:
            return nullptr;
    }
}

std::optional<double> CurveCanvas::currentValue(CurveQuantity quantity) const {
    const ThinnedCurve& curve = (*curves_)[quantity];
    if (curve.empty()) return std::nullopt;
    const auto index = focus_.cursor() ? stepIndexAt(store_.steps(), *focus_.cursor()) : std::nullopt;
    if (!index) return curve.last().value;
    if (quantity == CurveQuantity::Loss) return store_.steps()[*index].loss;
    const CurveXY* point = pointUpTo(scene().current[quantity].line, xOfStep(*index));
    return point ? std::optional(point->y) : std::nullopt;
}

QStringList CurveCanvas::notesOf(const CurveChart& chart) const {
    using enum CurveQuantity;
    if (const HeadlineMetric* figure = figureOf(chart.quantity)) {
        if (figure->scope.isEmpty()) return figure->notes;
        QStringList notes = figure->notes;
        notes.removeAll(QString());
        QStringList scoped;
        for (const QString& note : notes) scoped << tr("%1 · %2").arg(figure->scope, note);
        return scoped + notes + QStringList{figure->scope};
    }
    const auto companion = infoOf(chart.quantity).companion;
    const auto value = companion ? currentValue(*companion) : std::nullopt;
    const QString beside = value ? curveValueText(*companion, *value) : QString();
    if (chart.quantity == TestLoss && value) {
        // Each client measures it on its own data after its own steps, so it is lower with non-IID data.
        const QString note =
            (traitsOf(store_.spec()).trainsLocally() ? tr("clients' local %1") : tr("training %1"))
                .arg(beside);
        return {tr("thin line: %1").arg(note), note};
    }
    if (chart.quantity == ClientAccuracy && !curves_->clients().empty()) {
        const auto all = std::ssize(store_.all<PredictionsCounted>().back().clientAccuracies);
        const QString drawn = tr("%1 of %2 clients drawn").arg(curves_->clients().size()).arg(countText(all));
        if (all > std::ssize(curves_->clients())) return {tr("the worst client · %1").arg(drawn), drawn};
        return {tr("the worst client")};
    }
    const auto index = focus_.cursor() ? stepIndexAt(store_.steps(), *focus_.cursor()) : std::nullopt;
    if (!index || (chart.quantity != Accuracy && chart.quantity != R2 && &chart != &scene_.charts.front()))
        return {};
    const StepPoint& step = store_.steps()[*index];
    const QString when =
        (curves_->countsRounds() ? tr("round %1") : tr("step %1")).arg(countText(stepNumber(step.step)));
    return {tr("%1 · %2").arg(when, durationText(step.seconds)), when};
}

ChartHeader CurveCanvas::headerOf(const CurveChart& chart) const {
    using enum CurveQuantity;
    ChartHeader header{
        .titles = infoOf(chart.quantity).titles, .details = notesOf(chart), .hasMenu = !isExported()};
    if (chart.quantity == Loss && traitsOf(shownSpec()).trainsLocally())
        header.titles = {tr("Clients' local training loss"), tr("Clients' local loss"), tr("Local loss")};
    if (chart.quantity == StepTime && clientsOf(shownSpec())) header.titles = {tr("Round time"), tr("Round")};
    if (!showsReadouts_) {
        if (chart.quantity == Link) header.titles.prepend(tr("%1 (bit/s)").arg(header.titles.first()));
        header.details = {keyOfCompanion(chart.quantity, scene_.current)};
    } else if (const HeadlineMetric* figure = figureOf(chart.quantity)) {
        header.value = figure->value;
    } else if (const auto value = currentValue(chart.quantity)) {
        header.value = curveValueText(chart.quantity, *value);
        if (chart.quantity == TestLoss) header.value = tr("test %1").arg(header.value);
        header.warning = chart.quantity == Backdoor || (chart.showsLoss() && !(*value <= curves_->ceiling()));
    }
    return header;
}

QString CurveCanvas::summary() const {
    QStringList lines;
    for (const CurveChart& chart : scene().charts) {
        const ChartHeader header = headerOf(chart);
        if (header.value.isEmpty() && header.details.isEmpty()) continue;
        lines << tr("%1: %2").arg(header.titles.first(), header.value);
        if (!header.details.isEmpty()) lines.last() += tr(" (%1)").arg(header.details.first());
    }
    if (scene_.current.flag) lines << scene_.current.flag->words.first();
    for (const PlottedRun::Flag& pause : pauseFlags()) lines << pause.words.first();
    for (const Regrouping& one : regroupingsOf(store_)) lines << one.sentence;
    if (shownSpec().weights.modelled) lines << shapeOnlyNote().first();
    return (lines << scene_.legend.texts()).join(u'\n');
}

QStringList CurveCanvas::valuesAt(const CurveChart& chart, double x) const {
    constexpr std::size_t kMaxNamedClients = 12;
    const auto textAt = [x](const std::vector<CurveXY>& line, CurveQuantity quantity) {
        const CurveXY* point = pointUpTo(line, x);
        return point ? curveValueText(quantity, point->y) : QString();
    };
    QStringList lines;
    for (const PlottedRun* run : allRuns()) {
        QString value = textAt((*run)[chart.quantity].line, chart.quantity);
        const QString training = textAt((*run)[CurveQuantity::Loss].line, CurveQuantity::Loss);
        if (chart.quantity == CurveQuantity::TestLoss && !training.isEmpty())
            value = value.isEmpty() ? tr("training %1").arg(training)
                                    : tr("test %1, training %2").arg(value, training);
        if (value.isEmpty()) continue;
        lines << (x > run->right ? tr("%1: %2 at its end") : tr("%1: %2")).arg(run->names.first(), value);
        if (chart.showsLoss() && run->flag) lines.last() += tr(" (%1)").arg(run->flag->words.first());
    }
    const std::vector<std::vector<CurveXY>>& clients = scene_.current.clients;
    if (chart.quantity != CurveQuantity::ClientAccuracy || clients.size() > kMaxNamedClients) return lines;
    const RankNames names = RankNames::of(store_).ofClients();
    for (std::size_t i = 0; i < clients.size(); ++i)
        if (const QString value = textAt(clients[i], chart.quantity); !value.isEmpty())
            lines << tr("%1: %2").arg(rankName(curves_->clients()[i].client, names), value);
    return lines;
}

QString CurveCanvas::tipAt(QPointF point) const {
    for (const CurveChart& chart : scene().charts)
        for (const PlottedRun::Flag& pause : pauseFlags())
            if (chart.quantity == CurveQuantity::StepTime &&
                chart.frame.area.united(chart.header).contains(point) &&
                std::abs(chart.frame.xOf(pause.x) - point.x()) < theme().space(2))
                return pause.words.first();
    const CurveChart* chart = chartAt(point);
    if (!chart) return {};
    const PlotFrame& frame = chart->frame;
    const double x = frame.xAt(point.x());
    QStringList lines = valuesAt(*chart, settings_.options.along == Along::Steps ? std::round(x) : x);
    if (store_.steps().empty()) return lines.join(u'\n');
    const auto pixelOf = [&](double seconds) { return frame.xOf(xOfMoment(seconds)); };
    const auto which = faultsAt(timesOf(store_.faults()), pixelOf, store_.steps().back().seconds, point.x());
    if (!which.empty()) lines << faultTips(store_.faults(), which, store_.spec(), RankNames::of(store_));
    return (lines << regroupingTips(store_, pixelOf, point.x())).join(u'\n');
}

}  // namespace rondo::ui
