#include "ui/views/charts/client_bars.h"

#include <QHelpEvent>
#include <QPainter>
#include <QToolTip>
#include <algorithm>

#include "engine/studies/answer.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

/// Paler than the other bars in every theme.
QColor pooledColour(const Theme& theme) {
    QColor colour = theme.accent;
    colour.setAlphaF(0.35F);
    return colour;
}

}  // namespace

ClientBars::ClientBars() {
    setAccessibleName(tr("Test accuracy of each client"));
}

void ClientBars::present(const std::optional<Report>& report) {
    scores_ = report ? report->clientScores : std::vector<ClientScore>();
    estimates_ = report && report->clientScoresAreEstimates;
    std::erase_if(scores_, [](const ClientScore& score) { return !score.federated; });
    std::ranges::stable_sort(scores_, {}, &ClientScore::federated);
    showsErrors_ = report && report->data.target;
    if (showsErrors_) std::ranges::reverse(scores_);
    fullScale_ = showsErrors_ ? std::numeric_limits<double>::min() : 1;
    for (const ClientScore& score : scores_)
        fullScale_ = std::max({fullScale_, *score.federated, score.alone.value_or(0),
                               score.personalised.value_or(0), score.pooled.value_or(0)});
    setAccessibleName(showsErrors_ ? tr("Test RMSE of each client") : tr("Test accuracy of each client"));
    setAccessibleDescription(
        isEmpty() ? QString()
                  : tr("Worst: %1. Best: %2.").arg(textOf(scores_.front()), textOf(scores_.back())));
    update();
}

bool ClientBars::showsPersonalised() const {
    return std::ranges::any_of(scores_,
                               [](const ClientScore& score) { return score.personalised.has_value(); });
}

QString ClientBars::valueText(std::optional<double> score) const {
    return QString::fromStdString(
        measureText(showsErrors_ ? Metric::TestRmse : Metric::TestAccuracy, score.value_or(0)));
}

QString ClientBars::textOf(const ClientScore& score) const {
    QString baselines;
    if (score.alone) baselines = tr("; alone %1").arg(valueText(score.alone));
    if (score.personalised) baselines += tr("; personalised %1").arg(valueText(score.personalised));
    if (score.pooled) baselines += tr("; pooled %1").arg(valueText(score.pooled));
    return (estimates_ ? tr("Client %1, about %2, from %3 with its labels") : tr("%1, %2 on %3"))
               .arg(QString::fromStdString(score.name), valueText(score.federated),
                    countedText(score.testSamples, tr("1 test sample"), tr("%1 test samples"))) +
           baselines;
}

bool ClientBars::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip || isEmpty()) return Themed::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const auto bar =
        static_cast<std::size_t>(std::max(0, help->x()) * std::ssize(scores_) / std::max(1, width()));
    QToolTip::showText(help->globalPos(), plainTip(textOf(scores_[std::min(bar, scores_.size() - 1)])), this);
    return true;
}

double ClientBars::paintKey(QPainter& painter) const {
    const QFontMetricsF metrics(painter.font());
    const double line = metrics.height();
    double left = width();
    painter.setPen(theme().text);
    for (const auto& [name, colour] : {std::pair(tr("Pooled"), pooledColour(theme())),
                                       {tr("Personalised"), theme().good},
                                       {tr("Federated"), theme().accent},
                                       {tr("Alone"), theme().update}}) {
        if (colour == theme().good && !showsPersonalised()) continue;
        left -= metrics.horizontalAdvance(name) + 1.4 * line;
        painter.fillRect(QRectF(left + 0.5 * line, 0.2 * line, 0.6 * line, 0.6 * line), colour);
        painter.drawText(QPointF(left + 1.3 * line, metrics.ascent()), name);
    }
    return left;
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
    const double room = showsBaselines() ? paintKey(painter) : width();
    const QString measure = showsErrors_ ? tr("RMSE") : tr("Accuracy");
    QString title =
        (estimates_ ? tr("%1 by client (estimated)") : tr("%1 by client (n: test samples)")).arg(measure);
    if (metrics.horizontalAdvance(title) > room) title = estimates_ ? tr("%1 (est.)").arg(measure) : measure;
    if (metrics.horizontalAdvance(title) <= room)
        write(QRectF(0, 0, room, line), Qt::AlignLeft, title, theme().mutedText);
    const bool labelsEach = step >= metrics.horizontalAdvance(QStringLiteral("n = 888 "));
    const double bottom = height() - (labelsEach && !estimates_ ? 2 : 1) * line;
    const double rise = std::max(0.0, bottom - (labelsEach ? 2 : 1) * line) / fullScale_;
    const int bars = 1 + (showsBaselines() ? 2 : 0) + (showsPersonalised() ? 1 : 0);
    for (std::size_t i = 0; i < scores_.size(); ++i) {
        const ClientScore& score = scores_[i];
        const double left = step * static_cast<double>(i),
                     gap = step < 4 ? 0 : step / (showsBaselines() ? 12 : 5);
        const double wide = (step - 2 * gap) / bars;
        const bool labelsAll = showsBaselines() && wide >= metrics.horizontalAdvance(valueText(fullScale_));
        const auto bar = [&](int place, std::optional<double> accuracy, const QColor& colour) {
            if (!accuracy) return;
            const QRectF box(left + gap + place * wide, bottom - rise * *accuracy, std::max(1.0, wide),
                             rise * *accuracy + 1);
            painter.fillRect(box, colour);
            if (labelsAll)
                write({box.left(), box.top() - line, wide, line}, Qt::AlignCenter,
                      showsErrors_ ? valueText(accuracy) : tr("%1%").arg(qRound(100 * *accuracy)),
                      theme().text);
        };
        bar(bars - 1, score.pooled, pooledColour(theme()));
        bar(2, score.personalised, theme().good);
        bar(showsBaselines() ? 1 : 0, score.federated, theme().accent);
        bar(0, score.alone, theme().update);
        if (!labelsEach) continue;
        const double top =
            bottom -
            rise * std::max({score.alone, score.federated, score.personalised, score.pooled}).value_or(0);
        if (!labelsAll)
            write({left, top - line, step, line}, Qt::AlignCenter, valueText(score.federated),
                  showsBaselines() ? theme().accent : theme().text);
        write({left, bottom, step, line}, Qt::AlignCenter, QString::fromStdString(score.name), theme().text);
        if (!estimates_)
            write({left, bottom + line, step, line}, Qt::AlignCenter,
                  tr("n = %1").arg(countText(score.testSamples)), theme().mutedText);
    }
    if (labelsEach) return;
    const QRectF axis(0, bottom, width(), line);
    write(axis, Qt::AlignLeft, tr("Worst: %1").arg(valueText(scores_.front().federated)), theme().text);
    write(axis, Qt::AlignRight, tr("Best: %1").arg(valueText(scores_.back().federated)), theme().text);
}

}  // namespace rondo::ui
