// CurveCanvas: the marks of forks, and the button that makes a new one.
#include <QAction>
#include <QFontMetricsF>
#include <QMouseEvent>
#include <QPushButton>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

void CurveCanvas::setBranchAction(QAction& branch) {
    branchButton_ = styledButton(tr("Branch from here"), ButtonStyle::Secondary, this);
    branchButton_->setObjectName(QStringLiteral("branchAtCursor"));
    branchButton_->setFocusPolicy(Qt::NoFocus);  // the keyboard has the action's shortcut
    branchButton_->setAttribute(Qt::WA_NoMousePropagation);
    connect(branchButton_, &QPushButton::clicked, &branch, &QAction::trigger);
    const auto follow = [this, &branch] {
        branchButton_->setEnabled(branch.isEnabled());
        branchButton_->setToolTip(branch.toolTip());
        redrawOverlay();
    };
    connect(&branch, &QAction::changed, this, follow);
    connect(&focus_, &Focus::selectionChanged, this, &CurveCanvas::redrawOverlay);
    follow();
}

void CurveCanvas::mousePressEvent(QMouseEvent* event) {
    if (!branchButton_ || event->button() != Qt::LeftButton) return event->ignore();
    mouseMoveEvent(event);
    const auto index = focus_.cursor() ? stepIndexAt(store_.steps(), *focus_.cursor()) : std::nullopt;
    focus_.selectStep(index ? std::optional(store_.steps()[*index].step) : std::nullopt);
}

std::optional<std::size_t> CurveCanvas::selectedIndex() const {
    return branchButton_ && focus_.step() ? indexOfStep(store_.steps(), *focus_.step()) : std::nullopt;
}

const CurveChart& CurveCanvas::chartOfForks() const {
    const std::vector<CurveChart>& charts = scene().charts;
    const auto accuracy = std::ranges::find(charts, CurveQuantity::Accuracy, &CurveChart::quantity);
    return accuracy == charts.end() ? charts.back() : *accuracy;
}

void CurveCanvas::placeBranchButton() {
    if (!branchButton_) return;
    const auto index = focus_.cursor() ? stepIndexAt(store_.steps(), *focus_.cursor()) : selectedIndex();
    if (!index || !branchButton_->isEnabled()) return branchButton_->hide();
    const PlotFrame& frame = chartOfForks().frame;
    QRect place(QPoint(), branchButton_->sizeHint());
    place.moveBottom(qRound(frame.area.bottom()) - theme().space(1));
    const int centred = qRound(frame.xOf(xOfStep(*index))) - place.width() / 2;
    place.moveLeft(std::min(std::max(centred, qRound(frame.area.left())), width() - place.width()));
    branchButton_->setGeometry(place);
    branchButton_->show();
}

void CurveCanvas::paintForks(QPainter& painter, const CurveChart& chart) const {
    const QRectF& area = chart.frame.area;
    std::vector<PlottedRun::Fork> forks;
    for (const PlottedRun* run : allRuns()) forks.insert(forks.end(), run->forks.begin(), run->forks.end());
    std::ranges::sort(forks, {}, &PlottedRun::Fork::x);
    const auto pixelOf = [&](double x) {
        return std::clamp(std::round(chart.frame.xOf(x)), area.left(), area.right());
    };
    painter.save();
    painter.setPen(QPen(theme().mutedText, 1, Qt::DashLine));
    for (const PlottedRun::Fork& fork : forks)
        if (!zoom_ || chart.covers(fork.x))
            painter.drawLine(QPointF(pixelOf(fork.x), area.top()), QPointF(pixelOf(fork.x), area.bottom()));
    if (const auto index = selectedIndex(); index && chart.covers(xOfStep(*index)))
        painter.fillRect(QRectF(pixelOf(xOfStep(*index)) - 1, area.top(), 2, area.height()), theme().accent);
    if (!forks.empty()) {
        QRectF past = area;
        past.setRight(pixelOf(forks.front().x));
        painter.fillRect(past, faded(theme().mutedText, 20));
        const bool covered = branchButton_ && branchButton_->isVisible();
        if (&chart == &chartOfForks() && !covered) paintPastLabel(painter, past, forks.front().step);
    }
    painter.restore();
}

void CurveCanvas::paintPastLabel(QPainter& painter, const QRectF& past, int steps) const {
    const QString count =
        (curves_->countsRounds() ? tr("%1 common rounds") : tr("%1 common steps")).arg(countText(steps));
    const QRectF place = past.adjusted(theme().space(1), 0, -theme().space(1), -2);
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    // The accuracy rises, so the top is free while it is low.
    const CurveChart& chart = chartOfForks();
    const bool staysLow =
        std::ranges::none_of(scene_.current[chart.quantity].line, [&](const CurveXY& point) {
            return chart.frame.xOf(point.x) <= past.right() && chart.frame.yOf(point.y) < past.center().y();
        });
    if (steps > 1)
        painter.drawText(place, Qt::AlignRight | (staysLow ? Qt::AlignTop : Qt::AlignBottom),
                         firstFitting({count, tr("common")}, painter.font(), place.width()));
}

}  // namespace rondo::ui
