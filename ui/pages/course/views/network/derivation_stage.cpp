#include "ui/pages/course/views/network/derivation_stage.h"

#include <algorithm>

#include "ui/pages/course/views/stage_paint.h"
#include "ui/run/sources/preview_job.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

std::optional<DerivationPicture> derivedPicture(const ResolvedRun& run, const Prediction& prediction,
                                                const std::vector<std::int64_t>& amounts) {
    const std::optional<StepWork> work = predictedWork(run, prediction, amounts);
    if (!work) return std::nullopt;
    return DerivationPicture{QString::fromStdString(derivationTitle(run.spec(), work->step)),
                             StepBar::of(work->account),
                             deriveStep(run, prediction, *work),
                             {}};
}

DerivationPicture derivationOfRun(const StageRun& run) {
    if (run.state == StageRun::State::Predicted)
        return derivedPicture(run.settings, predictStep(run.settings, {})->prediction, {})
            .value_or(DerivationPicture());
    const RunStore& store = *run.store;
    if (run.state != StageRun::State::Measured || !store.result()) return {};
    if (hasModelledTimes(store.spec()) && followsItsSettings(store) && store.resolved().data().shapeKnown)
        if (auto derived = derivedPicture(store.resolved(), store.prediction(), clientAmountsIn(store)))
            return *std::move(derived);
    const std::optional<StepBar> parts = StepBar::measuredIn(*store.result());
    return {measuredStepTitle(&store.spec(), parts), parts, {}, tr("These parts were measured.")};
}

}  // namespace

void DerivationStage::refresh() {
    pictures_.clear();
    std::ranges::transform(scene().runs, std::back_inserter(pictures_), derivationOfRun);
}

bool DerivationStage::isBlank() const {
    return std::ranges::none_of(pictures_,
                                [](const DerivationPicture& one) { return one.parts.has_value(); });
}

QStringList DerivationStage::valuesInWords() const {
    QStringList words;
    for (const DerivationPicture& picture : pictures_) {
        if (picture.parts) words << picture.title;
        for (const DerivationLine& line : picture.lines) words << QString::fromStdString(line.text());
    }
    return words;
}

void DerivationStage::paintEvent(QPaintEvent* /*event*/) {
    const Theme& theme = stageTheme();
    QPainter painter(this);
    painter.fillRect(rect(), theme.panel);
    QRectF area = stageArea();
    paintStageTitle(painter, area, scene().title, theme);
    area.setTop(area.top() + stageTitleHeight(theme, scene().title, area.width()));
    const double count = static_cast<double>(pictures_.size()), gap = theme.space(8);
    const bool beside = width() > height();
    const QSizeF size = beside ? QSizeF((area.width() + gap) / count - gap, area.height())
                               : QSizeF(area.width(), (area.height() + gap) / count - gap);
    QRectF cell(area.topLeft(), size);
    for (std::size_t i = 0; i < pictures_.size(); ++i) {
        const StageRun& run = scene().runs[i];
        paintRunHeading(painter, cell, run, false, theme);
        const QRectF room =
            cell.adjusted(0, runHeadingHeight(theme, run, cell.width()) + theme.space(4), 0, 0);
        Theme large = theme;
        large.fontPixels =
            static_cast<int>(std::clamp(size.width() / 28, 1.0 * theme.fontPixels, 1.8 * theme.fontPixels));
        while (large.fontPixels > theme.fontPixels && !pictures_[i].fits(room, large)) --large.fontPixels;
        pictures_[i].parts ? pictures_[i].paint(painter, room, large)
                           : paintStagePlaceholder(painter, room, theme);
        cell.translate(beside ? QPointF(size.width() + gap, 0) : QPointF(0, size.height() + gap));
    }
}

}  // namespace rondo::ui
