// Preloaded into the real program by the journeys. Ten times a second it lists the visible widgets in the
// file RONDO_PROBE, together with every warning, error and playback speed that has been shown. It changes one
// thing: no run counts as slow, so that examples keep running by themselves on a busy machine.
#include <QApplication>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QKeyEvent>
#include <QMenu>
#include <QMenuBar>
#include <QMessageBox>
#include <QScrollArea>
#include <QScrollBar>
#include <QTabBar>
#include <QTableView>
#include <QTimer>
#include <QWindow>
#include <algorithm>
#include <filesystem>
#include <fstream>

namespace {

QJsonArray boxOnScreen(const QWidget& widget, const QRect& box) {
    const QPoint corner = widget.mapToGlobal(box.topLeft());
    return {corner.x(), corner.y(), box.width(), box.height()};
}

/// Menu entries, tabs and cells are no widgets of their own.
void listItems(const QWidget& widget, const QString& path, QJsonArray& list) {
    const auto add = [&](const char* kind, QString text, const QRect& box, bool enabled) {
        list.append(
            QJsonObject{{"path", path + kind},
                        {"text", text.remove(u'&')},
                        {"enabled", enabled},
                        {"control", !box.isEmpty() && (!text.isEmpty() || qstrcmp(kind, "/QAction") != 0)},
                        {"box", boxOnScreen(widget, box)}});
    };
    if (const auto* bar = qobject_cast<const QMenuBar*>(&widget))
        for (QAction* action : bar->actions())
            add("/Title", action->text(), bar->actionGeometry(action), action->isEnabled());
    if (const auto* menu = qobject_cast<const QMenu*>(&widget))
        for (QAction* action : menu->actions())
            add("/QAction", action->text(), menu->actionGeometry(action), action->isEnabled());
    if (const auto* bar = qobject_cast<const QTabBar*>(&widget))
        for (int tab = 0; tab < bar->count(); ++tab) add("/Tab", bar->tabText(tab), bar->tabRect(tab), true);
    constexpr int kMaxRows = 30;
    const auto* table = qobject_cast<const QTableView*>(&widget);
    const QAbstractItemModel* model = table ? table->model() : nullptr;
    for (int row = 0; model && row < std::min(kMaxRows, model->rowCount()); ++row)
        for (int column = 0; column < model->columnCount(); ++column) {
            const QModelIndex cell = model->index(row, column);
            add("/Cell", cell.data().toString(), table->visualRect(cell).translated(table->viewport()->pos()),
                true);
        }
}

/// True for whatever may react to a click, including the views that draw their own parts.
bool isControl(const QWidget& widget) {
    if (widget.inherits("QScrollArea") || widget.inherits("QTabBar") || widget.isWindow()) return false;
    return widget.inherits("QAbstractButton") || widget.inherits("QHeaderView") ||
           widget.focusPolicy() != Qt::NoFocus ||
           (widget.testAttribute(Qt::WA_SetCursor) && widget.cursor().shape() == Qt::PointingHandCursor);
}

/// Says how to scroll a control into sight.
void describeScrolling(const QWidget& widget, QJsonObject& entry) {
    for (const QWidget* outer = widget.parentWidget(); outer; outer = outer->parentWidget()) {
        const auto* area = qobject_cast<const QScrollArea*>(outer);
        const QScrollBar* bar = area ? area->verticalScrollBar() : nullptr;
        if (!bar || !bar->isVisible()) continue;
        entry[QLatin1String("scroller")] = boxOnScreen(*bar, bar->rect());
        entry[QLatin1String("top")] = widget.mapToGlobal(QPoint()).y();
        entry[QLatin1String("height")] = widget.height();
        return;
    }
}

QString classOf(const QWidget& widget) {
    return QString::fromLatin1(widget.metaObject()->className()).section(u':', -1);
}

void listWidgets(const QWidget& widget, QString path, QJsonArray& list) {
    if (!widget.isVisible()) return;
    path += u'/' + classOf(widget);
    if (!widget.objectName().isEmpty()) path += u'#' + widget.objectName();
    QJsonObject entry{{"path", path},
                      {"text", widget.property("text").toString().remove(u'&')},
                      {"box", boxOnScreen(widget, widget.visibleRegion().boundingRect())}};
    for (const char* name : {"enabled", "checkable", "checked", "value", "minimum", "maximum", "currentIndex",
                             "focus", "default", "accessibleName", "accessibleDescription"})
        if (const QVariant value = widget.property(name); value.isValid())
            entry[QLatin1String(name)] = value.toJsonValue();
    if (const QRect box = widget.property("selection").toRect(); !box.isEmpty())
        entry[QLatin1String("selection")] = QJsonArray{box.x(), box.y(), box.width(), box.height()};
    if (isControl(widget)) {
        entry[QLatin1String("control")] = true;
        describeScrolling(widget, entry);
    }
    list.append(entry);
    listItems(widget, path, list);
    for (const QWidget* child : widget.findChildren<QWidget*>(Qt::FindDirectChildrenOnly))
        if (!child->isWindow()) listWidgets(*child, path, list);
}

/// Until the window manager has mapped a window, Qt may report it at the corner of the screen.
bool isBeingPlaced(const QWidget* window) {
    if (!window->isVisible() || window->isMinimized() || window->testAttribute(Qt::WA_DontShowOnScreen))
        return false;
    return !window->windowHandle()->isExposed();
}

class WindowProbe final : public QObject {
  public:
    WindowProbe() : QObject(qApp) {
        qApp->installEventFilter(this);
        startTimer(100);
        for (const QWidget* window : QApplication::topLevelWidgets())
            for (QObject* part : window->findChildren<QObject*>())
                if (part->inherits("rondo::ui::ExampleRunner")) part->setProperty("patience", 1e9);
    }

  private:
    bool eventFilter(QObject* watched, QEvent* event) override {
        if (const auto* widget = qobject_cast<const QWidget*>(watched);
            widget && widget->window()->inherits("QMainWindow")) {
            keys_ += event->type() == QEvent::KeyPress ? 1 : 0;
            clicks_ += event->type() == QEvent::MouseButtonPress ? 1 : 0;
        }
        if (event->type() == QEvent::KeyPress && watched->isWindowType() &&
            static_cast<QKeyEvent*>(event)->key() == Qt::Key_Pause)
            ++markers_;
        if (event->type() != QEvent::Paint) return false;
        if (watched->objectName() == u"messageBar" && watched->property("severity").toInt() > 0)
            problems_ << watched->property("accessibleName").toString();
        if (watched->objectName() == u"noticeList")
            problems_
                << watched->property("accessibleDescription").toString().split(u'\n', Qt::SkipEmptyParts);
        if (watched->objectName() == u"speedButton") speeds_ << watched->property("text").toString();
        if (const auto* box = qobject_cast<QMessageBox*>(watched);
            box && (box->icon() == QMessageBox::Warning || box->icon() == QMessageBox::Critical))
            problems_ << box->text();
        return false;
    }

    /// Waits for a pending repaint, which has low priority, so that the list matches the screen.
    void timerEvent(QTimerEvent* /*event*/) override {
        QCoreApplication::postEvent(this, new QEvent(QEvent::User), Qt::LowEventPriority - 1);
    }

    void customEvent(QEvent* /*event*/) override {
        if (std::ranges::any_of(QApplication::topLevelWidgets(), isBeingPlaced)) return;
        QJsonArray widgets;
        QStringList windows;
        for (const QWidget* window : QApplication::topLevelWidgets()) {
            listWidgets(*window, {}, widgets);
            if (window->isVisible() && window->windowType() != Qt::ToolTip &&
                !window->testAttribute(Qt::WA_DontShowOnScreen))
                windows << classOf(*window);
        }
        windows.sort();
        const QWidget* active = QApplication::activeWindow();
        const QWidget* modal = QApplication::activeModalWidget();
        problems_.removeDuplicates();
        speeds_.removeDuplicates();
        const QJsonObject state{{"frame", ++frame_},
                                {"widgets", widgets},
                                {"windows", QJsonArray::fromStringList(windows)},
                                {"active", active && (!modal || modal == active)},
                                {"inputs", QJsonObject{{"keys", keys_}, {"clicks", clicks_}}},
                                {"markers", markers_},
                                {"problems", QJsonArray::fromStringList(problems_)},
                                {"speeds", QJsonArray::fromStringList(speeds_)}};
        std::ofstream(file_ + ".part") << QJsonDocument(state).toJson(QJsonDocument::Compact).toStdString();
        std::filesystem::rename(file_ + ".part", file_);
    }

    const std::string file_ = qgetenv("RONDO_PROBE").toStdString();
    QStringList problems_, speeds_;
    int frame_ = 0;
    int markers_ = 0;            ///< presses of the Pause key, which tell that earlier input has arrived
    int keys_ = 0, clicks_ = 0;  ///< that have reached the main window
};

void startProbe() {
    qunsetenv("LD_PRELOAD");  // for the processes that the window starts
    QTimer::singleShot(0, qApp, [] { new WindowProbe; });
}

}  // namespace

Q_COREAPP_STARTUP_FUNCTION(startProbe)
