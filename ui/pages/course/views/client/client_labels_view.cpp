#include "ui/pages/course/views/client/client_labels_view.h"

#include <QFontMetricsF>
#include <algorithm>
#include <numeric>

#include "engine/algorithms/robustness/attacks.h"
#include "engine/data/batches/planned_labels.h"
#include "ui/kit/number_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/views/charts/trust_marks.h"

namespace rondo::ui {

std::span<const std::int32_t> ClientLabelsView::Split::of(int client) const {
    const std::size_t labels = counts.size() / static_cast<std::size_t>(clients);
    return std::span(counts).subspan(static_cast<std::size_t>(client) * labels, labels);
}

void ClientLabelsView::readScene() {
    splits_.resize(scene().runs.size());
    maxSamples_ = 1;
    for (std::size_t i = 0; i < splits_.size(); ++i) {
        const StageRun& run = scene().runs[i];
        const RunSpec& spec = run.settings.spec();
        Split& split = splits_[i];
        if (split.spec != spec)
            split = {spec, plannedLabelCounts(spec), selectAttackers(spec),
                     clientsOf(spec) ? static_cast<int>(clientsOf(spec)->clients) : 0};
        const ClientHistory& history = run.store->clients();
        if (split.counts.empty() && history.count() == split.clients)
            for (int client = 0; client < split.clients; ++client)
                for (const std::int32_t count : history.samplesOf(client))
                    split.counts.push_back(std::max(0, count));
        for (int client = 0; client < split.clients; ++client) {
            const auto counts = split.of(client);
            maxSamples_ = std::max(maxSamples_, std::accumulate(counts.begin(), counts.end(), 0.0));
        }
    }
}

void ClientLabelsView::paintCell(const Cell& cell) const {
    const Split& split = splits_[cell.index];
    if (split.counts.empty()) return cell.paintUnknown(cell.box);
    QPainter& painter = cell.painter;
    painter.setFont(captionFont(cell.theme));
    const QFontMetricsF metrics(painter.font());
    const double line = metrics.height() + cell.theme.space(1);
    const double gutter = metrics.horizontalAdvance(tr("samples")) + cell.theme.space(2);
    const QRectF plot = cell.box.adjusted(gutter, 0, 0, -line);
    const QRectF axis(cell.box.topLeft(), QPointF(plot.left() - cell.theme.space(2), plot.bottom()));
    painter.setPen(cell.theme.mutedText);

    cell.write(axis, Qt::AlignRight | Qt::AlignTop, tr("%1\nsamples").arg(wholeText(maxSamples_)));
    cell.write({axis.left(), plot.bottom(), axis.width(), line}, Qt::AlignRight | Qt::AlignBottom,
               tr("Client"));

    const double step = plot.width() / split.clients;
    const double widest = metrics.horizontalAdvance(QString::number(split.clients)) + cell.theme.space(3);
    const int every = std::max(
        1, static_cast<int>(tickStep(split.clients, std::max(1, static_cast<int>(plot.width() / widest)))));
    for (int client = 0; client < split.clients; ++client) {
        const QRectF column(plot.left() + (client + 0.07) * step, plot.top(), 0.86 * step, plot.height());
        const bool attacks = std::ranges::binary_search(split.attackers, client);
        paintColumn(cell, client, column);

        const QRectF name(column.center().x() - widest / 2, plot.bottom(), widest, line);
        if (attacks) {
            cell.addTarget("byzantine", column);
            const double side = std::min(step, cell.theme.fontPixels * 0.8);
            const bool beside = step > widest + 2 * side;
            paintTrustMark(
                painter,
                {beside ? name.left() - side / 3 : name.center().x(), name.bottom() - metrics.height() / 2},
                side, TrustMark::Missed, cell.theme);
            if (!beside) continue;
        }
        painter.setPen(attacks ? cell.theme.faultText : cell.theme.mutedText);
        if (client % every == 0)
            cell.write(name, Qt::AlignHCenter | Qt::AlignBottom, QString::number(client));
    }
}

void ClientLabelsView::paintColumn(const Cell& cell, int client, const QRectF& column) const {
    QPainter& painter = cell.painter;
    const auto counts = splits_[cell.index].of(client);
    const QFont large = fontOf(cell.theme, TextStyle::Metric), small = captionFont(cell.theme);
    const bool few = std::ranges::count_if(counts, [](std::int32_t count) { return count > 0; }) <= 3;
    double bottom = column.bottom();
    painter.save();
    for (std::size_t label = 0; label < counts.size(); ++label) {
        if (counts[label] == 0) continue;
        const double height = column.height() * counts[label] / maxSamples_;
        bottom -= height;
        const QRectF segment(column.left(), bottom, column.width(), height);
        const QColor colour = cell.tint(classColour(static_cast<int>(label)));
        painter.fillRect(segment, colour);
        const QString text = QString::number(label);
        const auto fits = [&](const QFont& font, double spare) {
            const QFontMetricsF metrics(font);
            return metrics.capHeight() * spare <= height &&
                   metrics.horizontalAdvance(text) + 4 <= column.width();
        };
        if (!fits(small, 1.3)) continue;
        painter.setFont(few && fits(large, 2) ? large : small);
        painter.setPen(Theme::inkOn(colour));
        painter.drawText(segment, Qt::AlignCenter | Qt::TextDontClip, text);
        const double line = QFontMetricsF(painter.font()).height();
        cell.occupy({segment.center() - QPointF(line, line) / 2, QSizeF(line, line)});
    }
    painter.restore();
    if (bottom < column.bottom())
        cell.addTarget("client " + std::to_string(client),
                       {QPointF(column.left(), bottom), column.bottomRight()});
}

std::vector<RunGridView::LegendEntry> ClientLabelsView::legend() const {
    if (std::ranges::all_of(splits_, [](const Split& split) { return split.attackers.empty(); })) return {};
    return {markEntry(tr("Byzantine client"), TrustMark::Missed)};
}

QString ClientLabelsView::footnote() const {
    return tr("Each column is one client's training data, and each colour is one label.");
}

}  // namespace rondo::ui
