#include "ui/views/panels/derivation_picture.h"

#include <QRegularExpression>
#include <array>
#include <numeric>

#include "engine/results/step_parts.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/strokes.h"
#include "ui/run/store/run_forks.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// How much of the picture there is room for.
struct DerivationFit {
    bool hasSymbols = true, hasHint = true;
    TextStyle arithmetic = TextStyle::Title;
};

/// Arithmetic wraps only before an operator, and never within a unit.
QString breakable(const std::string& arithmetic) {
    static const QRegularExpression kAfterOperator(QStringLiteral("(?<=[=×÷+−]) "));
    return QString::fromStdString(arithmetic)
        .replace(kAfterOperator, QStringLiteral("\u00a0"))
        .replace(u'/', QStringLiteral("/\u2060"));
}

/// Returns the bottom of the text.
double paintParagraph(QPainter* painter, const QRectF& area, double top, const QString& text,
                      const QFont& font, const QColor& colour) {
    const double height = wrappedHeight(text, font, area.width());
    if (painter) {
        painter->setFont(font);
        painter->setPen(colour);
        painter->drawText(QRectF(area.left(), top, area.width(), height), Qt::TextWordWrap, text);
    }
    return top + height;
}

constexpr double kVisiblePart = 0.005;

void paintPartGround(QPainter& painter, const QRectF& box, const StepBar::Part& part, const Theme& style) {
    if (part.paleness == 0) return paintPhaseGround(painter, box, part.look, style);
    painter.fillRect(box, mixed(style.colourOf(part.look), style.panel, part.paleness));
}

// These two return the bottom of what they paint. Without a painter, they only measure.

double paintParts(QPainter* painter, const QRectF& area, const StepBar& step, const Theme& style) {
    const QRectF bar(area.left(), area.top(), area.width(), style.space(5));
    const auto piece = [&](double from, double seconds) {
        return QRectF(bar.left() + bar.width() * from / step.step, bar.top(),
                      bar.width() * seconds / step.step, bar.height());
    };
    std::vector<std::pair<const StepBar::Part*, QString>> entries;
    for (double from = 0; const StepBar::Part& part : step.parts) {
        const bool overlaps = part.look == Phase::Synchronise && step.overlapped > kVisiblePart * step.step;
        const double exposed = part.seconds - (part.look == Phase::Synchronise ? step.overlapped : 0);
        if (painter) paintPartGround(*painter, piece(from, exposed), part, style);
        // Communication that overlap hides runs below the compute.
        if (painter && overlaps)
            paintPartGround(
                *painter, piece(from - step.overlapped, step.overlapped).adjusted(0, bar.height() / 2, 0, 0),
                part, style);
        from += exposed;
        QString text = part.name + u' ' + durationText(part.seconds);
        if (overlaps) text += tr(", %1 of it overlapped").arg(durationText(step.overlapped));
        if (part.seconds > kVisiblePart * step.step) entries.emplace_back(&part, text);
    }
    const QFontMetricsF metrics(captionFont(style));
    const double swatch = 0.7 * metrics.height(), indent = swatch + style.space(1);
    QPointF at(area.left(), bar.bottom() + style.space(1));
    double bottom = at.y();
    for (const auto& [part, text] : entries) {
        const double width = indent + metrics.horizontalAdvance(text) + 2;
        if (at.x() > area.left() && at.x() + width > area.right()) at = {area.left(), bottom};
        if (painter)
            paintPartGround(*painter,
                            QRectF(at.x(), at.y() + (metrics.height() - swatch) / 2, swatch, swatch), *part,
                            style);
        const QRectF room(at.x() + indent, at.y(), std::min(width, area.right() - at.x()) - indent, 1);
        bottom = paintParagraph(painter, room, at.y(), text, captionFont(style), style.text);
        at.rx() += width + style.space(3);
    }
    return bottom;
}

double paintLines(QPainter* painter, const QRectF& area, const DerivationPicture& picture,
                  const DerivationFit& fit, const Theme& style) {
    const double gap = style.space(fit.hasHint ? 3 : 1);
    double bottom = area.top();
    for (const DerivationLine& line : picture.lines) {
        if (line.isSymbolic && !fit.hasSymbols) continue;
        const QFont font = fontOf(style, line.isSymbolic ? TextStyle::Caption : fit.arithmetic);
        bottom = paintParagraph(painter, area, bottom + gap, QString::fromStdString(line.label),
                                captionFont(style), style.mutedText);
        bottom = paintParagraph(painter, area, bottom, breakable(line.arithmetic), font, style.text);
    }
    if ((fit.hasHint || picture.lines.empty()) && !picture.hint.isEmpty())
        bottom =
            paintParagraph(painter, area, bottom + gap, picture.hint, captionFont(style), style.mutedText);
    return bottom;
}

/// Returns the area below the title and the parts.
QRectF paintHead(QPainter* painter, QRectF area, const DerivationPicture& picture, const Theme& theme) {
    area.setTop(paintParagraph(painter, area, area.top(), picture.title, titleFont(theme), theme.text) +
                theme.space(2));
    if (picture.parts) area.setTop(paintParts(painter, area, *picture.parts, theme));
    return area;
}

}  // namespace

StepBar StepBar::of(const StepAccount& account) {
    using enum Phase;
    const std::array<Part, namesOf(StepResource{}).size()> looks{{{tr("Compute"), 0, Forward},
                                                                  {tr("Optimiser"), 0, Update},
                                                                  {tr("Pass overhead"), 0, Forward, 0.5},
                                                                  {tr("Compression"), 0, Update, 0.5},
                                                                  {tr("Server update"), 0, Update},
                                                                  {tr("Bandwidth"), 0, Synchronise},
                                                                  {tr("Latency"), 0, Synchronise, 0.35},
                                                                  {tr("Slow start"), 0, Synchronise, 0.6},
                                                                  {tr("TCP window"), 0, Synchronise, 0.75},
                                                                  {tr("Bubble"), 0, Wait},
                                                                  {tr("Waiting"), 0, Wait}}};
    StepBar bar{secondsIn(account)};
    for (const AccountEntry& entry : summedByKind(account))
        bar.parts.emplace_back(looks.at(static_cast<std::size_t>(entry.kind))).seconds = entry.seconds;
    return bar;
}

std::optional<StepBar> StepBar::measuredIn(const Report& report) {
    const std::optional<StepParts> parts = stepPartsOf(report);
    if (!parts) return std::nullopt;
    return StepBar{parts->step,
                   {{tr("Compute"), parts->compute, Phase::Forward},
                    {tr("Communication"), parts->communication, Phase::Synchronise},
                    {tr("Waiting"), parts->waiting(), Phase::Wait}},
                   parts->hidden()};
}

bool DerivationPicture::fits(const QRectF& area, const Theme& theme) const {
    const QRectF rest = paintHead(nullptr, area, *this, theme);
    return paintLines(nullptr, rest, *this, {.arithmetic = TextStyle::Heading}, theme) <= area.bottom();
}

void DerivationPicture::paint(QPainter& painter, QRectF area, const Theme& theme) const {
    area = paintHead(&painter, area, *this, theme);
    using enum TextStyle;
    static constexpr DerivationFit kFits[]{{true, true, Heading}, {true, true, Title},
                                           {true, false, Title},  {false, false, Title},
                                           {false, false, Body},  {false, false, Caption}};
    for (const DerivationFit& fit : kFits) {
        if (paintLines(nullptr, area, *this, fit, theme) > area.bottom()) continue;
        paintLines(&painter, area, *this, fit, theme);
        return;
    }
}

bool followsItsSettings(const RunStore& store) {
    return store.faults().size() <= store.spec().faults.size() && !isBranch(store);
}

std::vector<std::int64_t> clientAmountsIn(const RunStore& store) {
    std::vector<std::int64_t> amounts;
    for (int client = 0; client < store.clients().count(); ++client) {
        const std::span<const std::int32_t> byLabel = store.clients().samplesOf(client);
        amounts.push_back(std::accumulate(byLabel.begin(), byLabel.end(), std::int64_t{0}));
        if (amounts.back() <= 0) return {};
    }
    return amounts;
}

QString measuredStepTitle(const RunSpec* spec, const std::optional<StepBar>& parts) {
    const bool hasRounds = spec && clientsOf(*spec);
    if (!parts) return hasRounds ? tr("The time of a round") : tr("The time of a step");
    return (hasRounds ? tr("Why a round takes %1") : tr("Why a step takes %1"))
        .arg(durationText(parts->step));
}

}  // namespace rondo::ui
