// Preloaded into the real program by the journeys. Ten times a second it lists the visible widgets in the
// file RONDO_PROBE, together with every warning, error and playback speed that has been shown. It takes
// requests on a socket of the same name with ".socket" (requests.h). It changes one thing by itself: no run
// counts as slow, so that examples keep running on a busy machine.
#include <QApplication>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QKeyEvent>
#include <QMessageBox>
#include <QTimer>
#include <filesystem>
#include <fstream>

#include "tests/journeys/probe/requests.h"
#include "tests/journeys/probe/widget_list.h"

namespace rondo::probe {
namespace {

class WindowProbe final : public QObject {
  public:
    WindowProbe() : QObject(qApp) {
        qApp->installEventFilter(this);
        startTimer(100);
        for (QWidget* window : QApplication::topLevelWidgets()) {
            requests_.noteShown(*window);
            for (QObject* part : window->findChildren<QObject*>())
                if (part->inherits("rondo::ui::ExampleRunner")) part->setProperty("patience", 1e9);
        }
    }

  private:
    bool eventFilter(QObject* watched, QEvent* event) override {
        if (const auto* widget = qobject_cast<const QWidget*>(watched);
            widget && widget->window()->inherits("QMainWindow")) {
            keys_ += event->type() == QEvent::KeyPress ? 1 : 0;
            clicks_ += event->type() == QEvent::MouseButtonPress ? 1 : 0;
        }
        if (event->type() == QEvent::KeyPress && watched->isWindowType()) {
            const int key = static_cast<QKeyEvent*>(event)->key();
            if (key == Qt::Key_Pause || key == Qt::Key_Print)
                marker_ = key == Qt::Key_Pause ? "Pause" : "PrintScreen";
        }
        if (auto* shown = qobject_cast<QWidget*>(watched);
            shown && event->type() == QEvent::Show && shown->isWindow())
            requests_.noteShown(*shown);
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
        requests_.paint();
        if (!isPlacingWindow()) writeState();
    }

    void writeState() {
        QStringList windows;
        for (const QWidget* window : QApplication::topLevelWidgets()) {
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
                                {"widgets", visibleWidgets()},
                                {"pending", qApp->property("pendingWork").toJsonValue()},
                                {"windows", QJsonArray::fromStringList(windows)},
                                {"active", active && (!modal || modal == active)},
                                {"inputs", QJsonObject{{"keys", keys_}, {"clicks", clicks_}}},
                                {"marker", marker_},
                                {"problems", QJsonArray::fromStringList(problems_)},
                                {"speeds", QJsonArray::fromStringList(speeds_)}};
        std::ofstream(file_ + ".part") << QJsonDocument(state).toJson(QJsonDocument::Compact).toStdString();
        std::filesystem::rename(file_ + ".part", file_);
    }

    const std::string file_ = qgetenv("RONDO_PROBE").toStdString();
    Requests requests_{QString::fromStdString(file_ + ".socket"), [this] { writeState(); }};
    QStringList problems_, speeds_;
    int frame_ = 0;
    const char* marker_ = "";    ///< the latest of two keys that tell that earlier input has arrived
    int keys_ = 0, clicks_ = 0;  ///< that have reached the main window
};

void startProbe() {
    qunsetenv("LD_PRELOAD");  // for the processes that the window starts
    QTimer::singleShot(0, qApp, [] { new WindowProbe; });
}

Q_COREAPP_STARTUP_FUNCTION(startProbe)

}  // namespace
}  // namespace rondo::probe
