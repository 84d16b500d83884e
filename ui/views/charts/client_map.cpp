#include "ui/views/charts/client_map.h"

#include <QFontMetricsF>
#include <QHelpEvent>
#include <QMouseEvent>
#include <QPainter>
#include <QStringList>
#include <QToolTip>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/data_names.h"
#include "ui/tr.h"
#include "ui/views/charts/trust_marks.h"
#include "ui/views/topology/federated_round.h"
#include "ui/views/topology/label_placer.h"

namespace rondo::ui {

QString deviceName(std::optional<DeviceKind> device) {
    if (!device) return QStringLiteral("–");
    switch (*device) {
        case DeviceKind::Phone:
            return tr("phone");
        case DeviceKind::Raspberry:
            return tr("Raspberry Pi");
        case DeviceKind::Laptop:
            return tr("laptop");
    }
    return {};
}

QString outcomeWords(const ClientHistory::Client& client) {
    if (!client.latest) return QStringLiteral("–");
    switch (client.latest->outcome) {
        case ClientReturned::Outcome::Counted:
            return client.latest->staleness > 0 ? tr("stale") : tr("aggregated");
        case ClientReturned::Outcome::Late:
            return tr("late");
        case ClientReturned::Outcome::Dropped:
            return tr("dropped out");
        case ClientReturned::Outcome::Refused:
            return std::isfinite(client.latest->updateNorm) ? tr("invalid size") : tr("not finite");
        case ClientReturned::Outcome::LeftOut:
            return tr("rejected");
        case ClientReturned::Outcome::Masked:
            return tr("still masked");
    }
    return {};
}

QString clientTip(const RunStore& store, int number, bool secret) {
    const ClientHistory& clients = store.clients();
    const ClientHistory::Client& client = clients.client(number);
    QStringList lines;
    QString head = clientTitle(store, number);
    if (const auto device = clients.device(number)) head += QStringLiteral(", ") + deviceName(device);
    const auto seat = clients.seat(number);
    if (seat == ClientHistory::Seat::Empty) return tr("Seat %1 is empty").arg(number);
    if (seat) head += seat == ClientHistory::Seat::Phone ? tr(", a real phone") : tr(", simulated");
    lines << head;
    QStringList labels;
    const auto samples = clients.samplesOf(number);
    for (std::size_t label = 0; label < samples.size(); ++label)
        if (const QString name = labelName(store, static_cast<int>(label)); samples[label] > 0)
            labels << tr("%1 with label %2")
                          .arg(countText(samples[label]), name.isEmpty() ? QString::number(label) : name);
    if (clients.hasOwnData(number)) lines << tr("Its labels are private");
    if (!labels.isEmpty()) lines << tr("Samples: %1").arg(labels.join(QStringLiteral(", ")));
    if (!secret && store.trust().lies(number)) lines << tr("Byzantine client");
    if (!client.latest) return (lines << tr("Not selected yet")).join(QLatin1Char('\n'));
    lines << tr("Round %1: %2").arg(client.latest->round + 1).arg(outcomeWords(client));
    if (std::isfinite(client.latest->updateNorm) && client.latest->updateNorm > 0)
        lines << tr("L2 norm of its update: %1").arg(numberText(client.latest->updateNorm, 0.001));
    if (std::isfinite(client.latest->cosine))
        lines << tr("Cosine similarity to the aggregate: %1").arg(numberText(client.latest->cosine, 0.01));
    if (client.leftOut > 0) lines << tr("Rejected in %1 of %2 rounds").arg(client.leftOut).arg(client.rounds);
    return lines.join(QLatin1Char('\n'));
}

namespace {

constexpr int kMaxMapResults = 8000;  // bounds the cost of a frame with thousands of clients per round
constexpr int kMinMapRows = 8;

/// Aggregated updates fill their cell, rejected ones are hollow, and lost ones are a dash.
void paintRoundCell(QPainter& painter, const Theme& theme, const QRectF& cell, UpdateFate fate) {
    if (fate == UpdateFate::Aggregated)
        return painter.fillRect(cell, mixed(theme.communication, theme.panel, 0.25));
    if (fate != UpdateFate::Rejected)
        return painter.fillRect(boxAround(cell.center(), cell.width(), std::max(1.0, cell.height() / 3)),
                                theme.fault);
    painter.fillRect(cell, mixed(theme.line, theme.panel, 0.3));
    if (std::min(cell.width(), cell.height()) >= 3)
        painter.fillRect(cell.adjusted(1, 1, -1, -1), theme.panel);
}

}  // namespace

ClientMap::ClientMap(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Samples and rounds of each client"));
}

void ClientMap::select(int client) {
    if (std::exchange(selected_, client) != client) update();
}

ClientMap::Bands ClientMap::bands() const {
    const QFontMetricsF metrics(captionFont(theme()));
    const double line = metrics.height() + 3;
    const double gutter = metrics.horizontalAdvance(tr("Round %1").arg(888)) + theme().space(2);
    QRectF rest = QRectF(rect()).adjusted(gutter, theme().space(1), -theme().space(3), 0);
    const auto takeBottom = [&rest](double height) {
        rest.setBottom(rest.bottom() - height);
        return QRectF(rest.bottomLeft(), QSizeF(rest.width(), height));
    };
    const TrustHistory::Tally tally = store_.trust().tally();
    const bool marked = tally.accused + tally.found > 0 || (tally.liars() > 0 && !focus_.liarsHidden());
    const double marks = marked ? line : theme().space(1);
    Bands bands;
    bands.key = takeBottom(line).adjusted(-gutter + theme().space(1), 0, 0, 0);
    bands.axis = takeBottom(line);
    const bool roomy = rest.height() - marks >= 4.5 * line;
    bands.rounds = takeBottom((rest.height() - marks) * (roomy ? 0.66 : 1));
    bands.marks = takeBottom(marks);
    bands.samples = rest;
    const ClientHistory::Round& latest = store_.clients().round();
    const int fitting =
        std::min(static_cast<int>(bands.rounds.height() / 4), kMaxMapResults / std::max(1, latest.all()));
    bands.rows = std::max(1, std::min(fitting, std::max(kMinMapRows, latest.number + 1)));
    bands.firstRound = std::max(0, latest.number + 1 - bands.rows);
    return bands;
}

QRectF ClientMap::columnIn(const QRectF& band, int client) const {
    const double step = band.width() / std::max(1, store_.clients().count());
    const double gap = step >= 4 ? std::max(1.0, std::floor(step / 8)) : 0;
    const double left = std::floor(band.left() + client * step);
    return {left, band.top(), std::max(1.0, std::floor(band.left() + (client + 1) * step) - left - gap),
            band.height()};
}

QRectF ClientMap::cellIn(const Bands& bands, int client, int round) const {
    const double step = bands.rounds.height() / bands.rows;
    const double top = std::floor(bands.rounds.top() + (round - bands.firstRound) * step);
    const double bottom = std::floor(bands.rounds.top() + (round - bands.firstRound + 1) * step);
    return columnIn({bands.rounds.left(), top, bands.rounds.width(), bottom - top - 1}, client);
}

int ClientMap::clientAt(QPointF point) const {
    const QRectF band = bands().rounds;
    const double along = (point.x() + 0.5 - band.left()) / std::max(1.0, band.width());
    const int client = static_cast<int>(std::floor(along * store_.clients().count()));
    return client >= 0 && client < store_.clients().count() ? client : -1;
}

void ClientMap::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    const Bands bands = this->bands();
    if (store_.clients().count() == 0 || bands.rounds.isEmpty()) return;
    if (bands.samples.height() >= 1) paintSamples(painter, bands.samples);
    paintRounds(painter, bands);
    paintMarks(painter, bands.marks);
    painter.setFont(captionFont(theme()));
    paintAxes(painter, bands);
    paintLegend(painter, bands.key);
    if (selected_ < 0 || selected_ >= store_.clients().count()) return;
    painter.setPen(QPen(theme().accent, 2));
    painter.setBrush(Qt::NoBrush);
    const QRectF all(bands.samples.topLeft(), bands.rounds.bottomRight());
    painter.drawRect(columnIn(all, selected_).adjusted(-1, -1, 1, 1));
}

void ClientMap::paintSamples(QPainter& painter, const QRectF& band) const {
    const ClientHistory& clients = store_.clients();
    const int stride = std::max(1, static_cast<int>(clients.count() / band.width()));  // a client per pixel
    qint64 most = 1;
    for (int client = 0; client < clients.count(); client += stride)
        most = std::max(most, clients.samples(client));
    const double scale = band.height() / static_cast<double>(most);
    for (int client = 0; client < clients.count(); client += stride) {
        QRectF bar = columnIn(band, client);
        bar.setTop(bar.bottom() - scale * static_cast<double>(clients.samples(client)));
        if (clients.hasOwnData(client)) {
            painter.fillRect(
                bar, clients.seat(client) == ClientHistory::Seat::Phone ? theme().accent : theme().line);
            continue;
        }
        const auto samples = clients.samplesOf(client);
        for (std::size_t label = 0; label < samples.size(); ++label) {
            if (samples[label] <= 0) continue;
            painter.fillRect(bar, mixed(classColour(static_cast<int>(label)), theme().panel,
                                        clients.hasSeats() ? 0.7 : 0));
            bar.setTop(bar.top() + scale * samples[label]);
        }
    }
}

void ClientMap::paintMarks(QPainter& painter, const QRectF& band) const {
    if (band.height() < theme().fontPixels) return;
    double free = 0;  // marks that would cover each other are left out
    for (int client = 0; client < store_.clients().count(); ++client) {
        const TrustMark mark = trustMarkOf(store_.trust(), client, focus_.liarsHidden());
        const QRectF box = columnIn(band, client);
        if (mark == TrustMark::Honest || box.left() < free) continue;
        const double side = std::clamp(box.width(), 5.0, 0.75 * theme().fontPixels);
        paintTrustMark(painter, box.center(), side, mark, theme());
        free = box.left() + 0.6 * side;
    }
}

void ClientMap::paintRounds(QPainter& painter, const Bands& bands) const {
    painter.fillRect(bands.rounds, theme().raised);
    const auto& results = store_.all<ClientReturned>();
    const std::size_t first =
        results.size() - std::min<std::size_t>(results.size(), 2 * std::size_t{kMaxMapResults});
    for (std::size_t i = first; i < results.size(); ++i) {
        const ClientReturned& result = results[i];
        const int round = result.round + result.staleness;
        if (round >= bands.firstRound && result.client >= 0 && result.client < store_.clients().count())
            paintRoundCell(painter, theme(), cellIn(bands, result.client, round), fateOf(result));
    }
}

void ClientMap::paintAxes(QPainter& painter, const Bands& bands) const {
    const QFontMetricsF metrics(painter.font());
    const auto label = [&](const QRectF& band, const QStringList& wordings, Qt::Alignment vertical) {
        paintFittingText(painter, QRectF(0, band.top(), band.left() - theme().space(1), band.height()),
                         wordings, Qt::AlignRight | vertical);
    };
    const auto roundNames = [](int round) {
        return QStringList{tr("Round %1").arg(stepNumber(round)), QString::number(stepNumber(round))};
    };
    painter.setPen(theme().mutedText);
    label(bands.samples, {tr("Samples")}, Qt::AlignVCenter);
    label(bands.rounds, roundNames(bands.firstRound), Qt::AlignTop);
    if (bands.rounds.height() >= 2 * metrics.height() && bands.rows > 1)
        label(bands.rounds, roundNames(bands.firstRound + bands.rows - 1), Qt::AlignBottom);
    label(bands.axis.adjusted(-theme().space(1), 0, 0, 0), {tr("Client")}, Qt::AlignVCenter);
    const int count = store_.clients().count();
    const double widest = std::max(bands.axis.width() / count,
                                   metrics.horizontalAdvance(QString::number(count)) + theme().space(3));
    const int step = std::max(
        1,
        static_cast<int>(tickStep(count, std::max(1, static_cast<int>(bands.axis.width() / widest + 1e-6)))));
    for (int client = 0; client < count; client += step) {
        const QRectF box = boxAround(columnIn(bands.axis, client).center(), widest, bands.axis.height());
        QStringList wordings{clientName(store_, client), QString::number(client)};
        wordings.removeAll(QString());
        if (box.right() <= width() + theme().space(1))
            paintFittingText(painter, box, wordings, Qt::AlignCenter);
    }
}

void ClientMap::paintLegend(QPainter& painter, const QRectF& row) const {
    const double side = 0.7 * theme().fontPixels;
    QRectF rest = row;
    // Returns the box for the entry's swatch, which is empty if the entry does not fit.
    const auto addEntry = [&](const QString& text) {
        const QRectF swatch = boxAround({rest.left() + side / 2, rest.center().y()}, side, side);
        painter.setPen(theme().mutedText);
        const double used = paintFittingText(painter, rest.adjusted(side + theme().space(1), 0, 0, 0), {text},
                                             Qt::AlignLeft | Qt::AlignVCenter);
        if (used == 0) return QRectF();
        rest.setLeft(rest.left() + side + used + theme().space(4));
        return swatch;
    };
    const auto addFate = [&](UpdateFate fate, const QString& text) {
        if (const QRectF swatch = addEntry(text); !swatch.isEmpty())
            paintRoundCell(painter, theme(), swatch, fate);
    };
    const ClientHistory& clients = store_.clients();
    bool rejected = false, lost = false;
    for (int i = 0; i < clients.count(); ++i) {
        const ClientHistory::Client& client = clients.client(i);
        rejected |= client.leftOut > 0 || (client.latest && fateOf(*client.latest) == UpdateFate::Rejected);
        lost |= client.rounds > client.counted + client.leftOut;
    }
    addFate(UpdateFate::Aggregated, tr("Aggregated"));
    if (rejected) addFate(UpdateFate::Rejected, tr("Rejected"));
    if (lost) addFate(UpdateFate::Late, tr("Late or dropped out"));
    const TrustHistory::Tally tally = store_.trust().tally();
    const bool secret = focus_.liarsHidden();
    for (const auto& [mark, count] :
         {std::pair(TrustMark::Missed, secret ? 0 : tally.missed),
          std::pair(TrustMark::Found, secret ? 0 : tally.found),
          std::pair(TrustMark::Accused, tally.accused + (secret ? tally.found : 0))}) {
        const QString text = mark == TrustMark::Accused ? tr("Mostly rejected")
                             : mark == TrustMark::Found ? tr("Byzantine, found")
                                                        : tr("Byzantine");
        if (const QRectF swatch = count > 0 ? addEntry(text) : QRectF(); !swatch.isEmpty())
            paintTrustMark(painter, swatch.center(), side, mark, theme());
    }
}

void ClientMap::mousePressEvent(QMouseEvent* event) {
    const int client = clientAt(event->position());
    if (event->button() == Qt::LeftButton && client >= 0) Q_EMIT clicked(client);
}

bool ClientMap::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const int client = clientAt(help->pos());
    QToolTip::showText(help->globalPos(),
                       client >= 0 ? plainTip(clientTip(store_, client, focus_.liarsHidden())) : QString(),
                       this);
    return true;
}

}  // namespace rondo::ui
