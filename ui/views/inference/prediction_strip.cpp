#include "ui/views/inference/prediction_strip.h"

#include <QPainter>
#include <algorithm>
#include <numeric>

#include "ui/kit/sample_picture.h"

namespace rondo::ui {

namespace {

/// The first image of each class, then the second of each, and so on.
std::vector<std::size_t> oneOfEachClassFirst(std::span<const std::uint8_t> labels) {
    std::vector<std::size_t> order(labels.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, {}, [labels](std::size_t i) {
        return std::pair(std::ranges::count(labels.first(i), labels[i]), labels[i]);
    });
    return order;
}

}  // namespace

PredictionStrip::PredictionStrip(const RunStore& store, const Focus& focus, ClassNames& names)
    : store_(store), focus_(focus), names_(names) {
    setAccessibleName(tr("Predictions"));
    setToolTip(tr("Some images of the data, and the class that the model predicts for each"));
    setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    connect(&store, &RunStore::changed, this, [this, &names](const RunStore::Changes& changes) {
        if (!isVisible() || !(changes.reset || changes.has<DataPreview, PreviewClassified>())) return;
        names.follow(store_);
        update();
    });
    connect(&focus, &Focus::cursorChanged, this, qOverload<>(&QWidget::update));
    connect(&names, &ClassNames::changed, this, qOverload<>(&QWidget::update));
}

QSize PredictionStrip::sizeHint() const {
    return {theme().space(60),
            imageSide() + 2 * QFontMetrics(titleFont(theme())).height() + theme().space(4)};
}

std::span<const std::uint8_t> PredictionStrip::predictions() const {
    const auto& all = store_.all<PreviewClassified>();
    const double until = focus_.cursor().value_or(store_.duration());
    const auto later = std::ranges::partition_point(
        all, [until](const PreviewClassified& one) { return secondsOf(one.stamp.at) <= until; });
    if (later == all.begin()) return {};
    return std::prev(later)->classes;
}

void PredictionStrip::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::SmoothPixmapTransform);
    painter.setFont(titleFont(theme()));
    painter.setPen(theme().text);
    const QRect area = rect().adjusted(theme().space(3), theme().space(1), -theme().space(3), 0);
    const int line = painter.fontMetrics().height(), side = imageSide();
    painter.drawText(area, Qt::AlignLeft, tr("Predictions"));

    const auto& preview = store_.preview();
    if (!preview || preview->width <= 0 || preview->height <= 0 || preview->labels.empty()) {
        painter.setFont(captionFont(theme()));
        painter.setPen(theme().mutedText);
        const bool isPrivate = !store_.evaluations().empty() && !sharesSamples(store_.spec()) &&
                               store_.resolved().data().shape.isImage();
        return painter.drawText(area, Qt::AlignCenter | Qt::TextWordWrap,
                                isPrivate
                                    ? tr("The images are private, so only the host saw these predictions.")
                                    : tr("They appear in a run on images."));
    }
    constexpr std::size_t kMaxShown = 10, kMaxCandidates = 100;
    const PixelLayout layout = layoutOf(preview->width, preview->height, preview->pixels.size(),
                                        preview->labels.size(), store_.spec().data);
    const auto fitting = static_cast<std::size_t>(std::max(0, area.width() / (side + theme().space(2))));
    const auto order = oneOfEachClassFirst(std::span(preview->labels)
                                               .first(std::min({kMaxCandidates, preview->labels.size(),
                                                                preview->pixels.size() / layout.bytes()})));
    const std::size_t count = std::min({kMaxShown, fitting, order.size()});
    const auto predicted = predictions();
    int correct = 0;
    for (std::size_t column = 0; column < count; ++column) {
        const std::size_t i = order[column];
        const int pitch = area.width() / static_cast<int>(count),
                  left = area.left() + static_cast<int>(column) * pitch;
        const QRect image(left + (pitch - side) / 2, area.top() + line + theme().space(1), side, side);
        painter.drawImage(
            image, samplePicture(std::span(preview->pixels).subspan(i * layout.bytes(), layout.bytes()),
                                 layout, theme()));
        const bool isCorrect = i < predicted.size() && predicted[i] == preview->labels[i];
        correct += isCorrect ? 1 : 0;
        const QString mark = isCorrect ? QStringLiteral("✓") : QStringLiteral("✗");
        const QString text =
            i < predicted.size() ? names_.of(predicted[i]) + u' ' + mark : QStringLiteral("?");
        painter.setPen(isCorrect ? theme().good : theme().mutedText);
        painter.drawText(QRect(left, image.bottom() + theme().space(1), pitch, line), Qt::AlignCenter,
                         painter.fontMetrics().horizontalAdvance(text) < pitch ? text : mark);
    }
    setAccessibleDescription(predicted.empty() ? QString() : tr("%1 of %2 correct").arg(correct).arg(count));
    painter.setFont(bodyFont(theme()));
    painter.setPen(theme().text);
    painter.drawText(area, Qt::AlignRight, accessibleDescription());
}

}  // namespace rondo::ui
