#include "ui/kit/cards.h"

#include <QGraphicsOpacityEffect>
#include <QSplitter>

#include "ui/kit/widgets.h"

namespace rondo::ui {

QWidget* cardAround(const char* name, QWidget* content) {
    QFrame* card = surfaceFrame(Surface::Card);
    card->setObjectName(QLatin1String(name));
    auto* layout = new QVBoxLayout(card);
    constexpr int kInset = 3;  // keeps the content's square corners inside the round ones
    layout->setContentsMargins(kInset, kInset, kInset, kInset);
    layout->addWidget(content);
    return card;
}

QBoxLayout* gaplessBox(QBoxLayout::Direction direction, QWidget* parent, int spacing) {
    auto* box = new QBoxLayout(direction, parent);
    box->setContentsMargins(0, 0, 0, 0);
    box->setSpacing(spacing);
    return box;
}

QSplitter* splitterOf(Qt::Orientation orientation, QWidget* first, QWidget* second) {
    auto* splitter = new QSplitter(orientation);
    splitter->addWidget(first);
    splitter->addWidget(second);
    splitter->setChildrenCollapsible(false);
    return splitter;
}

/// QSplitter scales these sizes to its length, also when it is resized.
void setSecondFraction(QSplitter& splitter, double fraction) {
    constexpr int kTotal = 10'000;
    const int second = static_cast<int>(fraction * kTotal);
    splitter.setSizes({kTotal - second, second});
}

void setFaded(QWidget& widget, bool on) {
    if (on == (widget.graphicsEffect() != nullptr)) return;
    auto* effect = on ? new QGraphicsOpacityEffect : nullptr;
    if (effect) effect->setOpacity(0.3);
    widget.setGraphicsEffect(effect);
    // An opaque child would repaint itself without the effect.
    for (QWidget* child : widget.findChildren<QWidget*>()) {
        if (on) child->setProperty("wasOpaque", child->testAttribute(Qt::WA_OpaquePaintEvent));
        if (child->property("wasOpaque").toBool()) child->setAttribute(Qt::WA_OpaquePaintEvent, !on);
    }
}

int formCardWidth(const QWidget& page, const Theme& theme) {
    const bool roomy = page.window()->width() >= theme.space(450);
    return theme.space(roomy ? 78 : 68);
}

int hintRowHeight(const Theme& theme) {
    return theme.sparse ? theme.space(7) : 2 * QFontMetrics(captionFont(theme)).lineSpacing() + 2;
}

}  // namespace rondo::ui
