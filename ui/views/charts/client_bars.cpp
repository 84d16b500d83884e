#include "ui/views/charts/client_bars.h"

#include <QHelpEvent>
#include <QPainter>
#include <QToolTip>
#include <algorithm>

#include "engine/base/quantity.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

QString accuracyTextOf(const ClientScore& score) {
    return QString::fromStdString(formatPercent(score.testAccuracy.value_or(0)));
}

}  // namespace

ClientBars::ClientBars() {
    setAccessibleName(tr("Test accuracy of each client"));
}

void ClientBars::present(const std::optional<Report>& report) {
    scores_ = report ? report->clientScores : std::vector<ClientScore>();
    estimates_ = report && report->clientScoresAreEstimates;
    std::erase_if(scores_, [](const ClientScore& score) { return !score.testAccuracy; });
    std::ranges::stable_sort(scores_, {}, &ClientScore::testAccuracy);
    setAccessibleDescription(
        isEmpty() ? QString()
                  : tr("Worst: %1. Best: %2.").arg(textOf(scores_.front()), textOf(scores_.back())));
    update();
}

QString ClientBars::textOf(const ClientScore& score) const {
    return (estimates_ ? tr("Client %1, about %2, from %3 with its labels") : tr("%1, %2 on %3"))
        .arg(QString::fromStdString(score.name), accuracyTextOf(score),
             countedText(score.testSamples, tr("1 test sample"), tr("%1 test samples")));
}

bool ClientBars::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip || isEmpty()) return Themed::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const auto bar =
        static_cast<std::size_t>(std::max(0, help->x()) * std::ssize(scores_) / std::max(1, width()));
    QToolTip::showText(help->globalPos(), plainTip(textOf(scores_[std::min(bar, scores_.size() - 1)])), this);
    return true;
}

void ClientBars::paintEvent(QPaintEvent* /*event*/) {
    if (isEmpty()) return;
    QPainter painter(this);
    painter.setFont(captionFont(theme()));
    const QFontMetricsF metrics(painter.font());
    const double line = metrics.height(), step = width() / static_cast<double>(scores_.size());
    const auto write = [&](const QRectF& box, Qt::Alignment alignment, const QString& text,
                           const QColor& colour) {
        painter.setPen(colour);
        painter.drawText(box, static_cast<int>(alignment),
                         metrics.elidedText(text, Qt::ElideMiddle, box.width()));
    };
    write(QRectF(0, 0, width(), line), Qt::AlignLeft,
          estimates_ ? tr("Accuracy by client (estimated)") : tr("Accuracy by client (n: test samples)"),
          theme().mutedText);
    const bool labelsEach = step >= metrics.horizontalAdvance(QStringLiteral("n = 888 "));
    const double bottom = height() - (labelsEach && !estimates_ ? 2 : 1) * line;
    const double rise = std::max(0.0, bottom - (labelsEach ? 2 : 1) * line);
    for (std::size_t i = 0; i < scores_.size(); ++i) {
        const ClientScore& score = scores_[i];
        const double left = step * static_cast<double>(i),
                     top = bottom - rise * score.testAccuracy.value_or(0);
        const double gap = step >= 4 ? step / 5 : 0;
        painter.fillRect(QRectF(left + gap, top, std::max(1.0, step - 2 * gap), bottom - top + 1),
                         theme().accent);
        if (!labelsEach) continue;
        write({left, top - line, step, line}, Qt::AlignCenter, accuracyTextOf(score), theme().text);
        write({left, bottom, step, line}, Qt::AlignCenter, QString::fromStdString(score.name), theme().text);
        if (!estimates_)
            write({left, bottom + line, step, line}, Qt::AlignCenter,
                  tr("n = %1").arg(countText(score.testSamples)), theme().mutedText);
    }
    if (labelsEach) return;
    const QRectF axis(0, bottom, width(), line);
    write(axis, Qt::AlignLeft, tr("Worst: %1").arg(accuracyTextOf(scores_.front())), theme().text);
    write(axis, Qt::AlignRight, tr("Best: %1").arg(accuracyTextOf(scores_.back())), theme().text);
}

}  // namespace rondo::ui
