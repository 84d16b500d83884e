#include "ui/views/inspector/popover.h"

#include <QBoxLayout>
#include <QLineEdit>
#include <QPainter>
#include <QPainterPath>
#include <QSlider>
#include <algorithm>
#include <cmath>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/value_slider.h"
#include "ui/kit/widgets.h"
#include "ui/views/inspector/memory_scale.h"
#include "ui/views/inspector/site_scales.h"

namespace rondo::ui {

namespace {

/// A triangle from the side of `card` that faces `subject`. It is empty if no side does.
QPolygonF popoverPointer(const QRectF& card, QPointF subject, double length) {
    const QRectF straight = card.adjusted(kCardRadius + length, kCardRadius + length, -kCardRadius - length,
                                          -kCardRadius - length);
    const QPointF nearest(std::clamp(subject.x(), card.left(), card.right()),
                          std::clamp(subject.y(), card.top(), card.bottom()));
    const QPointF away = subject - nearest;
    if (away.isNull()) return {};
    const bool sideways = std::abs(away.x()) > std::abs(away.y());
    const QPointF base =
        sideways ? QPointF(nearest.x(), std::clamp(subject.y(), straight.top(), straight.bottom()))
                 : QPointF(std::clamp(subject.x(), straight.left(), straight.right()), nearest.y());
    const QPointF out =
        sideways ? QPointF(std::copysign(length, away.x()), 0) : QPointF(0, std::copysign(length, away.y()));
    const QPointF along(out.y(), out.x()), inside = base - out / length;
    return QPolygonF({inside + along, base + out, inside - along});
}

}  // namespace

Popover::Popover(QWidget* picture)
    : Themed(picture), picture_(*picture), note_(styledLabel({}, TextStyle::Caption, this)) {
    setAttribute(Qt::WA_NoMousePropagation);
    setCursor(Qt::ArrowCursor);
    sliders_ = {new ValueSlider(tr("Compute speed"), ValueSlider::Scale::speed(), this),
                new ValueSlider(tr("Bandwidth"), ValueSlider::Scale::bandwidth(), this),
                new ValueSlider(tr("Download"), ValueSlider::Scale::bandwidth(), this),
                new ValueSlider(tr("Latency"), ValueSlider::Scale::latency(), this),
                new ValueSlider(tr("Memory"), memoryScale(true), this),
                new ValueSlider(tr("Shared Wi-Fi"), mediumScale(), this),
                new ValueSlider(tr("Site rounds"), siteRoundsScale(), this)};
    note_->setWordWrap(true);
    auto* column = new QVBoxLayout(this);
    column->setSizeConstraint(QLayout::SetNoConstraint);
    column->addLayout(makeHead());
    for (ValueSlider* one : sliders_) column->addWidget(one);
    column->addLayout(makeActions());
    column->addWidget(note_);
    column->addStretch(1);
    applyTheme(*this);
    hide();
}

QLayout* Popover::makeHead() {
    title_ = styledLabel({}, TextStyle::Title, this);
    name_ = new QLineEdit(this);
    name_->setAccessibleName(tr("Name"));
    name_->setToolTip(tr("Type a name"));
    name_->setMaxLength(60);
    connect(name_, &QLineEdit::editingFinished, this, [this] {
        if (!name_->isModified()) return;
        name_->setModified(false);
        Q_EMIT renamed(name_->text());
    });
    utilisation_ = styledLabel({}, TextStyle::Caption, this);
    utilisation_->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    close_ = new QToolButton(this);
    close_->setObjectName(QStringLiteral("popoverClose"));
    close_->setAccessibleName(tr("Close"));
    close_->setToolTip(tr("Close (Esc)"));
    connect(close_, &QToolButton::clicked, this, &Popover::closeWanted);
    auto* row = new QHBoxLayout;
    row->addWidget(title_, 1);
    row->addWidget(name_, 1);
    row->addWidget(utilisation_);
    row->addWidget(close_);
    return row;
}

QLayout* Popover::makeActions() {
    const QStringList texts{tr("Pause"),    tr("Kill"),        tr("Start again"),
                            tr("Cut link"), tr("Remove edge"), tr("Client devices…"),
                            tr("Remove"),   tr("Remove site"), tr("Reset")};
    auto* row = new QHBoxLayout;
    for (const Action action : kActions) {
        const auto index = static_cast<int>(action);
        const bool isReset = action == Action::Reset;
        QPushButton* made =
            styledButton(texts[index], isReset ? ButtonStyle::Link : ButtonStyle::Secondary, this);
        if (isReset) row->addStretch(1);
        row->addWidget(made);
        buttons_[static_cast<std::size_t>(index)] = made;
    }
    button(Action::RemoveWorker).setAccessibleName(tr("Remove worker"));
    return row;
}

void Popover::themeChanged() {
    const int side = rim() + theme().space(3), end = rim() + theme().space(2);
    layout()->setContentsMargins(side, end, side, end);
    layout()->setSpacing(theme().space(1));
    // The head must not change its size when the utilisation does, as it can during a drag.
    utilisation_->setFixedWidth(
        QFontMetrics(captionFont(theme())).horizontalAdvance(tr("%1 used").arg(widestPercentText())) + 2);
    close_->setIcon(icon(QStringLiteral("close"), theme().mutedText));
    close_->setIconSize({theme().space(3), theme().space(3)});
}

void Popover::setTitle(const QString& title, const std::optional<QString>& name) {
    title_->setText(title);
    title_->setVisible(!name);
    name_->setVisible(name.has_value());
    name_->setPlaceholderText(title);
    if (!name_->isModified() && name_->text() != name.value_or(QString()))
        name_->setText(name.value_or(QString()));
    setAccessibleName(title);
}

void Popover::setUtilisation(std::optional<double> fraction, bool predicted) {
    constexpr double kSaturated = 0.9;
    utilisation_->setText(fraction ? tr("%1 used").arg(shortPercentText(*fraction)) : QString());
    utilisation_->setToolTip(predicted ? tr("Predicted utilisation") : tr("Utilisation in this run"));
    restyle(*utilisation_, "problem", fraction.value_or(0) >= kSaturated);
}

void Popover::setNote(const QString& text) {
    note_->setText(text);
    note_->setVisible(!text.isEmpty());
    setAccessibleDescription(text);
}

QString Popover::note() const {
    return note_->text();
}

void Popover::showAction(Action action, bool visible, bool enabled, const QString& tip) {
    QPushButton& shown = button(action);
    // The window would otherwise take the focus out of the popover.
    if (shown.hasFocus() && !(visible && enabled)) close_->setFocus();
    shown.setVisible(visible);
    shown.setEnabled(enabled);
    shown.setToolTip(tip);
    shown.setAccessibleDescription(tip);
}

bool Popover::isDragging() const {
    return std::ranges::any_of(sliders_, [](const ValueSlider* one) { return one->slider().isSliderDown(); });
}

void Popover::placeBeside(const QRect& subject, const std::vector<Obstacle>& obstacles, bool stay) {
    if (!subject.isEmpty()) subject_ = subject;
    ensurePolished();
    layout()->invalidate();
    const int wide = std::max(theme().space(60), layout()->totalMinimumSize().width());
    const QSize needed(
        wide, note_->isHidden() ? layout()->totalSizeHint().height() : layout()->totalHeightForWidth(wide));
    const auto placeIn = [&](const QWidget& host) {
        const QPoint offset = picture_.mapTo(&host, QPoint());
        std::vector<Obstacle> moved = obstacles;
        for (Obstacle& obstacle : moved) obstacle.area.translate(offset);
        return placeNextTo(subject_.translated(offset), needed, host.rect(), moved);
    };
    const auto suits = [&](const QWidget& host, const QRect& box) {
        return host.rect().contains(box) &&
               !box.intersects(subject_.translated(picture_.mapTo(&host, QPoint())));
    };
    if (const QRect here(pos(), needed); stay && suits(*parentWidget(), here)) {
        setGeometry(here);
    } else {
        QWidget* host = suits(picture_, placeIn(picture_)) ? &picture_ : picture_.window();
        if (host != parentWidget()) {
            QWidget* focused = isAncestorOf(window()->focusWidget()) ? window()->focusWidget() : nullptr;
            setParent(host);
            applyTheme(*this);
            show();
            if (focused) focused->setFocus();
        }
        setGeometry(placeIn(*host));
    }
    layout()->activate();
    update();
}

std::vector<QWidget*> Popover::tabStops() const {
    std::vector<QWidget*> stops{name_};
    for (const ValueSlider* one : sliders_) stops.insert(stops.end(), {&one->slider(), &one->field()});
    stops.insert(stops.end(), buttons_.begin(), buttons_.end());
    stops.push_back(close_);
    std::erase_if(stops,
                  [this](const QWidget* stop) { return !stop->isVisibleTo(this) || !stop->isEnabled(); });
    return stops;
}

void Popover::focusFirstControl() {
    tabStops().front()->setFocus(Qt::TabFocusReason);
}

bool Popover::focusNextPrevChild(bool next) {
    const std::vector<QWidget*> stops = tabStops();
    const auto current = std::ranges::find(stops, window()->focusWidget());
    const auto index = static_cast<std::size_t>(current - stops.begin()) + (next ? 1 : stops.size() - 1);
    stops[index % stops.size()]->setFocus(Qt::TabFocusReason);
    return true;
}

void Popover::keyPressEvent(QKeyEvent* event) {
    // No key may reach the picture, where Delete would remove a worker.
    auto* focused = qobject_cast<QAbstractButton*>(focusWidget());
    if (event->key() == Qt::Key_Escape) Q_EMIT closeWanted();
    if (focused && (event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter)) focused->click();
}

void Popover::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const QRectF card = QRectF(rect()).adjusted(rim() + 0.5, rim() + 0.5, -rim() - 0.5, -rim() - 0.5);
    painter.setPen(Qt::NoPen);
    painter.setBrush(faded(theme().phaseOutline, 7));
    for (int spread = 1; spread < rim() - 1; ++spread)
        painter.drawRoundedRect(card.adjusted(-spread, 2 - spread, spread, spread + 2), kCardRadius + spread,
                                kCardRadius + spread);
    QPainterPath shape, pointer;
    shape.addRoundedRect(card, kCardRadius, kCardRadius);
    pointer.addPolygon(popoverPointer(
        card, QRectF(subject_).center() + picture_.mapTo(parentWidget(), QPointF()) - QPointF(pos()), rim()));
    pointer.closeSubpath();
    painter.setPen(theme().line);
    painter.setBrush(theme().panel);
    painter.drawPath(shape.united(pointer));
}

}  // namespace rondo::ui
