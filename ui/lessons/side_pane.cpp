#include "ui/lessons/side_pane.h"

#include <QBoxLayout>
#include <QKeyEvent>
#include <QLabel>
#include <QPushButton>
#include <QScreen>
#include <QScrollArea>
#include <QScrollBar>
#include <QTimer>
#include <algorithm>

namespace rondo::ui {

namespace {

constexpr int kPaneMargin = 12;  ///< the right one holds the scroll bar

/// In a widget of its own, since Tab follows the order in which children were made.
QHBoxLayout* addRowTo(QVBoxLayout& column) {
    auto* holder = new QWidget;
    column.addWidget(holder);
    auto* row = new QHBoxLayout(holder);
    row->setContentsMargins(0, 0, kPaneMargin, 0);
    return row;
}

}  // namespace

QLabel* wrappedLabel(QWidget* parent, const char* property) {
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    if (property) label->setProperty(property, true);
    return label;
}

SidePane::SidePane(QWidget* parent) : QFrame(parent) {
    setObjectName(QStringLiteral("lessonPane"));
    setAttribute(Qt::WA_StyledBackground);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(kPaneMargin, 8, 0, 10);
    head_ = addRowTo(*column);
    head_->parentWidget()->setObjectName(QStringLiteral("lessonHead"));
    head_->setSpacing(0);
    area_ = new QScrollArea(this);
    area_->setWidgetResizable(true);
    area_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    area_->setFocusPolicy(Qt::NoFocus);
    auto* page = new QWidget;
    page->setObjectName(QStringLiteral("lessonBody"));
    auto* withRest = new QVBoxLayout(page);
    withRest->setContentsMargins(0, 0, 0, 0);
    body_ = new QVBoxLayout;
    body_->setSpacing(8);
    withRest->addLayout(body_);
    withRest->addStretch(1);
    area_->setWidget(page);
    column->addWidget(area_, 1);
    QHBoxLayout* foot = addRowTo(*column);
    auto* others = new QWidget;
    buttons_ = new QHBoxLayout(others);
    buttons_->setContentsMargins(0, 0, 0, 0);
    main_ = new QPushButton;
    main_->setProperty("accent", "true");
    foot->addWidget(others, 1);
    foot->addWidget(main_);
}

void SidePane::fitWidth(const Theme& theme) {
    const int minWidth = std::max(292, theme.space(60));  // for the row of buttons
    setFixedWidth(
        std::min(theme.fontPixels * 45 / 2, std::max(minWidth, screen()->size().width() * 26 / 100)));
    area_->widget()->setFixedWidth(bodyWidth());
}

int SidePane::bodyWidth() const {
    return maximumWidth() - 2 * kPaneMargin - 2;
}

void SidePane::scrollToTop() {
    area_->verticalScrollBar()->setValue(0);
}

void SidePane::scrollTo(QWidget* part) {
    QTimer::singleShot(kFrameMs, part,
                       [this, part] { area_->ensureWidgetVisible(part, 0, 4 * fontMetrics().height()); });
}

void SidePane::keyPressEvent(QKeyEvent* event) {
    const int key = event->key();
    if ((key == Qt::Key_Return || key == Qt::Key_Enter) && main_->isEnabled()) return main_->click();
    if (key != Qt::Key_PageUp && key != Qt::Key_PageDown) return QFrame::keyPressEvent(event);
    area_->verticalScrollBar()->triggerAction(key == Qt::Key_PageUp ? QScrollBar::SliderPageStepSub
                                                                    : QScrollBar::SliderPageStepAdd);
}

}  // namespace rondo::ui
