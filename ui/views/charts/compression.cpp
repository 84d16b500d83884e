#include "ui/views/charts/compression.h"

#include <QFontMetricsF>
#include <QPainter>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"

namespace rondo::ui {

namespace {

bool compressed(const RunSpec& spec) {
    return !std::holds_alternative<NoCompression>(spec.compression);
}

/// Settings without those that don't change a step.
RunSpec trainingOf(RunSpec spec) {
    spec.name.clear();
    spec.stop = {};
    spec.evaluateEvery = 0;
    spec.compression = NoCompression{};
    return spec;
}

/// The previous run or else the latest kept one that differs only in having no compression.
std::optional<KeptRuns::Entry> sameWithout(const RunStore& store, const KeptRuns& kept) {
    const RunSpec wanted = trainingOf(store.spec());
    const auto matches = [&](const KeptRun& run) {
        return !compressed(run.spec) && trainingOf(run.spec) == wanted;
    };
    if (const auto previous = kept.previous(store); previous && matches(*previous))
        return KeptRuns::Entry{.name = ErrorCurve::tr("the previous run"), .run = previous};
    for (auto entry = kept.entries().rbegin(); entry != kept.entries().rend(); ++entry)
        if (matches(*entry->run)) return *entry;
    return {};
}

/// The mean of the last few values up to a step. `points` are sorted by step.
template <class Points, class ValueOf>
double meanUpTo(const Points& points, int step, ValueOf valueOf) {
    double sum = 0;
    int count = 0;
    const auto end = std::upper_bound(points.begin(), points.end(), step,
                                      [](int s, const auto& point) { return s < point.step; });
    for (auto at = end; at != points.begin();) {
        --at;
        if (at->step <= step - LossEffect::kSteps && count > 0) break;
        sum += valueOf(*at);
        ++count;
    }
    return sum / count;
}

}  // namespace

bool feedsErrorBack(const RunSpec& spec) {
    return std::visit(
        [](const auto& compression) {
            if constexpr (requires { compression.errorFeedback; })
                return compression.errorFeedback;
            else
                return false;
        },
        spec.compression);
}

std::optional<CompressionFigures> CompressionFigures::of(const RunStore& store) {
    if (!store.hasRun() || !compressed(store.spec())) return {};
    CompressionFigures figures;
    figures.predictedRatio = store.prediction().compressionRatio;
    if (const auto& report = store.result(); report && report->compression) {
        figures.everyone = true;
        figures.denseBytes = report->compression->denseBytes;
        figures.encodedBytes = report->compression->encodedBytes;
        figures.error = report->compression->error;
    } else if (!store.all<CompressionMeasured>().empty()) {
        const CompressionMeasured& latest = store.all<CompressionMeasured>().back();
        figures.denseBytes = latest.denseBytes;
        figures.encodedBytes = latest.encodedBytes;
        // Modelled gradients have no values, so no error.
        if (!store.spec().weights.modelled) figures.error = latest.error;
    }
    if (figures.encodedBytes <= 0) return {};
    figures.ratio = static_cast<double>(figures.denseBytes) / static_cast<double>(figures.encodedBytes);
    return figures;
}

std::optional<LossEffect> lossEffect(const RunStore& store, const KeptRuns& kept) {
    if (!store.hasRun() || !compressed(store.spec()) || store.steps().empty()) return {};
    const auto other = sameWithout(store, kept);
    if (!other || other->run->loss.empty()) return {};
    LossEffect effect;
    effect.other = other->name;
    effect.step = std::min(store.steps().back().step, other->run->loss.back().step);
    if (effect.step < store.steps().front().step || effect.step < other->run->loss.front().step) return {};
    effect.with = meanUpTo(store.steps(), effect.step, [](const StepPoint& point) { return point.loss; });
    effect.without =
        meanUpTo(other->run->loss, effect.step, [](const CurvePoint& point) { return point.value; });
    const auto& tests = store.evaluations();
    const auto& there = other->run->scores();
    for (auto test = tests.rbegin(); test != tests.rend() && !effect.accuracyWith; ++test) {
        const auto same =
            std::lower_bound(there.begin(), there.end(), test->step,
                             [](const CurvePoint& point, int step) { return point.step < step; });
        if (same == there.end() || same->step != test->step) continue;
        effect.accuracyWith = test->score();
        effect.score = mainScoreOf(*test);
        effect.accuracyWithout = same->value;
    }
    return effect;
}

ErrorCurve::ErrorCurve(const RunStore& store, QWidget* parent) : Themed(parent), store_(store) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Compression error over steps"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.has<CompressionMeasured>()) update();
    });
}

PlotFrame ErrorCurve::frame() const {
    const QFontMetricsF metrics(captionFont(theme()));
    PlotFrame frame;
    const QRectF outer = QRectF(rect()).adjusted(4, ChartHeader::heightIn(theme()) + 6, -8, -2);
    frame.area =
        PlotFrame::areaWithin(outer, theme(), metrics.horizontalAdvance(QStringLiteral("100%")) + 14);
    const auto& points = store_.all<CompressionMeasured>();
    if (points.empty()) return frame;
    frame.xLow = stepNumber(points.front().step);
    frame.xHigh = stepNumber(std::max(points.back().step, points.front().step + 1));
    double most = 0;
    for (const CompressionMeasured& point : points)
        if (std::isfinite(point.error)) most = std::max(most, point.error);
    frame.yHigh = std::max(most * 1.1, 1e-6);
    return frame;
}

void ErrorCurve::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    const PlotFrame frame = this->frame();
    ChartHeader{{tr("Compression error by step"), tr("Compression error")},
                {},
                {tr("relative to the L2 norm of worker 0's gradient"), tr("relative L2 norm")}}
        .paint(painter, QRectF(8, 4, width() - 24, 0), theme());
    const auto& points = store_.all<CompressionMeasured>();
    if (points.empty() || frame.area.width() < 20 || frame.area.height() < 20) return;
    frame.paintAxes(
        painter, theme(),
        [](double step, double distance) {
            return distance < 1 && step != std::floor(step) ? QString() : countText(std::llround(step));
        },
        [](double share, double step) {
            const int digits = step >= 0.01 ? 0 : step >= 0.001 ? 1 : 3;
            return QString::number(share * 100, 'f', digits) + QStringLiteral("%");
        });

    // One column for each pixel: the range of its steps, and a line through their means.
    painter.setRenderHint(QPainter::Antialiasing);
    const QColor band = faded(theme().accent, 70);
    QPolygonF line;
    int gaps = 0;
    const auto finishLine = [&] {
        painter.setPen(QPen(theme().accent, theme().lineWidth));
        if (line.size() > 1) painter.drawPolyline(line);
        if (line.size() == 1) painter.drawEllipse(line.first(), 1.5, 1.5);
        line.clear();
    };
    for (std::size_t i = 0; i < points.size();) {
        const double x = std::floor(frame.xOf(stepNumber(points[i].step)));
        double least = HUGE_VAL, most = -HUGE_VAL, sum = 0;
        int count = 0;
        bool broken = false;
        for (; i < points.size() && std::floor(frame.xOf(stepNumber(points[i].step))) == x; ++i) {
            if (!std::isfinite(points[i].error)) {
                broken = true;
                continue;
            }
            least = std::min(least, points[i].error);
            most = std::max(most, points[i].error);
            sum += points[i].error;
            ++count;
        }
        if (count > 1)
            painter.fillRect(QRectF(x, frame.yOf(most), 1, std::max(1.0, frame.yOf(least) - frame.yOf(most))),
                             band);
        if (count > 0) line << QPointF(x + 0.5, frame.yOf(sum / count));
        if (broken) finishLine(), ++gaps;
    }
    finishLine();
    if (gaps == 0) return;
    painter.setPen(theme().faultText);
    painter.drawText(frame.area, Qt::AlignTop | Qt::AlignRight, tr("Gaps are steps with NaN."));
}

}  // namespace rondo::ui
