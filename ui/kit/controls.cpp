#include "ui/kit/controls.h"

#include <QAbstractButton>
#include <QAbstractScrollArea>
#include <QAbstractSlider>
#include <QAbstractSpinBox>
#include <QBoxLayout>
#include <QComboBox>
#include <QCoreApplication>
#include <QEvent>
#include <QFile>
#include <QHash>
#include <QHeaderView>
#include <QHelpEvent>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QPainter>
#include <QStyle>
#include <QStyledItemDelegate>
#include <QSvgRenderer>
#include <QTableView>
#include <QToolTip>
#include <QWidget>

// A static library's resources are linked only when this macro runs. It must be outside of any namespace.
static void nameResources() {
    Q_INIT_RESOURCE(rondo);
}

namespace rondo::ui {

static QIcon drawnIcon(const QString& name, const QColor& colour) {
    nameResources();
    QFile file(QStringLiteral(":/icons/%1.svg").arg(name));
    if (!file.open(QIODevice::ReadOnly)) return {};
    const QByteArray drawing = file.readAll();
    QIcon result;
    const auto add = [&](const QColor& ink, QIcon::Mode mode) {
        QByteArray tinted = drawing;
        tinted.replace("currentColor", ink.name().toLatin1());
        QSvgRenderer renderer(tinted);
        for (const int size : {16, 20, 32, 40, 64}) {
            QPixmap picture(size, size);
            picture.fill(Qt::transparent);
            QPainter painter(&picture);
            painter.setOpacity(mode == QIcon::Disabled ? 0.4 : 1.0);
            renderer.render(&painter);
            painter.end();
            result.addPixmap(picture, mode);
        }
    };
    add(colour, QIcon::Normal);
    add(colour, QIcon::Disabled);
    return result;
}

QIcon icon(const QString& name, const QColor& colour) {
    // Drawing one takes as long as making the widget that shows it, and each row of the form has one.
    static QHash<std::pair<QString, QRgb>, QIcon> drawn;
    if (drawn.isEmpty()) qAddPostRoutine([] { drawn.clear(); });  // pictures must not outlive the application
    QIcon& icon = drawn[{name, colour.rgba()}];
    if (icon.isNull()) icon = drawnIcon(name, colour);
    return icon;
}

bool WheelGuard::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::Wheel || static_cast<QWidget*>(watched)->hasFocus()) return false;
    event->ignore();
    return true;
}

int keyByPlace(const QString& platform, quint32 scanCode, int key) {
    // Scan codes of X11 and Wayland are those of evdev plus 8.
    if (platform != QLatin1String("xcb") && !platform.startsWith(QLatin1String("wayland"))) return key;
    switch (scanCode) {
        case 25:
            return Qt::Key_W;
        case 38:
            return Qt::Key_A;
        case 39:
            return Qt::Key_S;
        case 40:
            return Qt::Key_D;
        case 34:
            return Qt::Key_BracketLeft;
        case 35:
            // If the key prints + (German), it keeps zooming as + does everywhere.
            return key == Qt::Key_Plus || key == Qt::Key_Asterisk ? key : int(Qt::Key_BracketRight);
        default:
            return key;
    }
}

void restyle(QWidget& widget, const char* property, const QVariant& value) {
    if (widget.property(property) == value) return;
    widget.setProperty(property, value);
    widget.style()->unpolish(&widget);
    widget.style()->polish(&widget);
}

void hideControls(QWidget& view) {
    for (QWidget* one : view.findChildren<QWidget*>()) {
        const auto* name = qobject_cast<QLabel*>(one);
        if (qobject_cast<QAbstractButton*>(one) || qobject_cast<QComboBox*>(one) ||
            qobject_cast<QAbstractSlider*>(one) || qobject_cast<QAbstractSpinBox*>(one) ||
            qobject_cast<QLineEdit*>(one) || (name && name->buddy()))
            one->hide();
        if (auto* area = qobject_cast<QAbstractScrollArea*>(one)) {
            area->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
            area->setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
        }
    }
}

void stack(QBoxLayout& row, QWidget& words) {
    row.setDirection(QBoxLayout::TopToBottom);
    words.setMinimumWidth(0);
    words.setMaximumWidth(QWIDGETSIZE_MAX);
}

int leaveOut(QTableView& table, std::initializer_list<int> first) {
    const auto needed = [&table] {
        const QAbstractItemView& view = table;
        int all = 0;
        for (int column = 0; column < table.model()->columnCount(); ++column)
            if (!table.isColumnHidden(column))
                all += std::max(view.sizeHintForColumn(column),
                                table.horizontalHeader()->sectionSizeHint(column)) +
                       table.fontMetrics().averageCharWidth();
        return all;
    };
    for (const int column : first) {
        if (needed() <= table.viewport()->width()) break;
        table.hideColumn(column);
    }
    table.resizeColumnsToContents();
    return needed();
}

void openActions(QWidget& view, const QPoint& globalPlace) {
    if (view.actions().isEmpty()) return;
    auto* menu = new QMenu(&view);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->addActions(view.actions());
    menu->popup(globalPlace);
}

namespace {

/// Shows tool tips as plain text, because cells hold names that users typed.
class PlainTips final : public QStyledItemDelegate {
  public:
    using QStyledItemDelegate::QStyledItemDelegate;
    bool helpEvent(QHelpEvent* event, QAbstractItemView* view, const QStyleOptionViewItem& option,
                   const QModelIndex& index) override {
        const QString tip = index.data(Qt::ToolTipRole).toString();
        if (event->type() != QEvent::ToolTip || tip.isEmpty())
            return QStyledItemDelegate::helpEvent(event, view, option, index);
        QToolTip::showText(event->globalPos(), plainTip(tip), view, view->visualRect(index));
        return true;
    }
};

}  // namespace

void makePlain(QTableView& table) {
    table.setItemDelegate(new PlainTips(&table));
    table.setSelectionBehavior(QAbstractItemView::SelectRows);
    table.setSelectionMode(QAbstractItemView::ExtendedSelection);
    table.setEditTriggers(QAbstractItemView::DoubleClicked | QAbstractItemView::EditKeyPressed);
    table.setTabKeyNavigation(false);  // Tab moves to the next control, as everywhere
    table.setShowGrid(false);
    table.setAlternatingRowColors(false);
    table.setWordWrap(false);
    table.setFrameShape(QFrame::NoFrame);
    table.verticalHeader()->hide();
    table.horizontalHeader()->setHighlightSections(false);
    table.horizontalHeader()->setStretchLastSection(true);
    table.setHorizontalScrollMode(QAbstractItemView::ScrollPerPixel);
}

void dress(QTableView& table, const Theme& theme) {
    QPalette palette = paletteOf(theme);
    palette.setColor(QPalette::Base, theme.panel);
    table.setPalette(palette);
    // The minimum comes first, or rows would keep the height of a larger theme.
    table.verticalHeader()->setMinimumSectionSize(theme.fontPixels * 7 / 4);
    table.verticalHeader()->setDefaultSectionSize(theme.fontPixels * 7 / 4);
}

}  // namespace rondo::ui
