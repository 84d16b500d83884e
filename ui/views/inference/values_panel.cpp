#include "ui/views/inference/values_panel.h"

#include <QPainter>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

/// The true value as x and the prediction as y, without those that are not finite.
std::vector<QPointF> predictedPoints(const RunStore& store) {
    std::vector<QPointF> points;
    if (store.all<ValuesPredicted>().empty()) return points;
    const ValuesPredicted& latest = store.all<ValuesPredicted>().back();
    for (std::size_t i = 0; i < std::min(latest.actual.size(), latest.predicted.size()); ++i)
        if (std::isfinite(latest.actual[i]) && std::isfinite(latest.predicted[i]))
            points.emplace_back(latest.actual[i], latest.predicted[i]);
    return points;
}

class ValuesPlot final : public Themed<QWidget> {
  public:
    ValuesPlot(const RunStore& store, QWidget* parent) : Themed(parent), store_(store) {}

  private:
    /// The y axis covers the true values too, so that the whole diagonal is visible.
    PlotFrame frameFor(const std::vector<QPointF>& points, const QFontMetricsF& metrics) const {
        const auto [left, right] = std::ranges::minmax(points, {}, &QPointF::x);
        const auto [bottom, top] = std::ranges::minmax(points, {}, &QPointF::y);
        const double margin = (right.x() > left.x() ? right.x() - left.x() : 1 + std::abs(left.x())) / 20;
        const double low = std::min(left.x(), bottom.y()) - margin,
                     high = std::max(right.x(), top.y()) + margin;
        const double step = tickStep(high - low, 10);
        const double gutter = std::max(metrics.horizontalAdvance(numberText(low, step)),
                                       metrics.horizontalAdvance(numberText(high, step)));
        const QRectF outer = QRectF(rect()).adjusted(0, metrics.height(), 0, -metrics.height());
        return {PlotFrame::areaWithin(outer, theme(), gutter + theme().space(4)), left.x() - margin,
                right.x() + margin, low, high};
    }

    void paintEvent(QPaintEvent* /*event*/) override {
        const std::vector<QPointF> points = predictedPoints(store_);
        if (points.empty()) return;
        QPainter painter(this);
        const QFontMetricsF metrics(captionFont(theme()));
        const PlotFrame plot = frameFor(points, metrics);
        plot.paintAxes(painter, theme(), numberText, numberText);
        QString name = QString::fromStdString(store_.all<ValuesPredicted>().back().target).simplified();
        name = name.isEmpty() ? ValuesPanel::tr("value")
                              : metrics.elidedText(name, Qt::ElideRight, plot.area.width() / 2);
        painter.setFont(captionFont(theme()));
        painter.setPen(theme().mutedText);
        const QRectF titles(plot.area.left(), 0, plot.area.width(), height());
        painter.drawText(titles, Qt::AlignTop | Qt::AlignLeft, ValuesPanel::tr("Predicted %1").arg(name));
        painter.drawText(titles, Qt::AlignBottom | Qt::AlignHCenter, ValuesPanel::tr("True %1").arg(name));
        painter.setRenderHint(QPainter::Antialiasing);
        QColor colour = theme().accent;
        colour.setAlphaF(0.6F);
        painter.setPen(Qt::NoPen);
        painter.setBrush(colour);
        const double radius = theme().fontPixels / 5.0;
        for (const QPointF point : points)
            painter.drawEllipse({plot.xOf(point.x()), plot.yOf(point.y())}, radius, radius);
        painter.setPen(QPen(theme().text, 1, Qt::DashLine));
        painter.drawLine(
            QLineF(plot.area.left(), plot.yOf(plot.xLow), plot.area.right(), plot.yOf(plot.xHigh)));
    }

    const RunStore& store_;
};

}  // namespace

ValuesPanel::ValuesPanel(const RunStore& store, QWidget* parent)
    : RunPanel(store, tr("Predicted against true values"), {.words = 20, .whole = 45}, parent),
      error_(addLine("title")),
      step_(addLine("muted")),
      explained_(addLine()),
      hint_(addLine("muted")),
      plot_(new ValuesPlot(store, this)) {
    setPicture(plot_);
    applyTheme(*this);
    refreshInSight();
}

void ValuesPanel::refresh() {
    const auto points = std::ssize(predictedPoints(store_));
    QString instead = tr("Predictions appear after the first evaluation of a training run.");
    if (!store_.all<ValuesPredicted>().empty())
        instead = tr("The predictions are NaN or infinite because training diverged.");
    else if (store_.over() && !store_.evaluations().empty() && !sharesSamples(store_.spec()))
        instead =
            tr("The samples are private, so single predictions were not recorded. Run these settings again "
               "to see them.");
    showWords(points > 0);
    showPicture(points > 0, instead);
    if (points == 0) return;
    const ValuesPredicted& latest = store_.all<ValuesPredicted>().back();
    RegressionScores scores{NAN, NAN};
    for (const Evaluated& one : store_.evaluations())
        if (one.step == latest.step) scores = one.regression.value_or(scores);
    say(error_, tr("Test RMSE: %1").arg(metricText(Metric::TestRmse, scores.rmse)));
    const QString when = clientsOf(store_.spec()) ? tr("%1, after round %2") : tr("%1, after step %2");
    say(step_,
        when.arg(countedText(latest.testSamples, tr("1 sample"), tr("%1 samples")), countText(latest.step)));
    QString meaning = tr("R² is %1: the model explains %2 of the variance.")
                          .arg(metricText(Metric::TestR2, scores.r2), shortPercentText(scores.r2));
    if (scores.r2 <= 0)
        meaning = tr("R² is %1: the model is no better than predicting the mean.")
                      .arg(metricText(Metric::TestR2, scores.r2));
    say(explained_, std::isfinite(scores.r2) ? meaning : QString());
    QString hint = tr("Perfect predictions lie on the dashed line.");
    if (points < latest.testSamples) hint += u' ' + tr("%1 samples are drawn.").arg(countText(points));
    say(hint_, isSparse() ? QString() : hint);
    plot_->setAccessibleDescription(words());
    plot_->update();
}

void ValuesPanel::mirror(const ValuesPanel& shown) {
    refresh();
    RunPanel::mirror(shown);
}

Sheet ValuesPanel::sheet() const {
    Sheet sheet{{tr("True value"), tr("Predicted value")}, {}};
    for (const QPointF point : predictedPoints(store_))
        sheet.rows.push_back({cellOf(point.x()), cellOf(point.y())});
    return sheet;
}

}  // namespace rondo::ui
