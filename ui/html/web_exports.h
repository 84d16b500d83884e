#pragma once

#include <QObject>
#include <QPointer>
#include <QTemporaryDir>

#include "engine/lessons/lecture/demo_pages.h"
#include "ui/kit/child_process.h"
#include "ui/pages/session.h"
#include "ui/run/sources/run_controller.h"
#include "ui/run/store/focus.h"

class QMenu;
class QProgressDialog;

namespace rondo::ui {

class ExampleAnswers;
class MessageBar;
class PanelTabs;

/// The menu entries that export a run or a course as web pages, or a step as slides. They run `rondo` as a
/// child process, so the window stays responsive and its own run is left alone. Thread: GUI only.
class WebExports final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        QWidget& window;
        const RunController& controller;
        const Focus& focus;
        Session& session;
        MessageBar& messages;
        QString program;  ///< rondo
        std::function<Result<DemoSubject>()> demo;  ///< that the Lab shows
        PanelTabs& panels;
        ExampleAnswers& answers;
        QString resources;
    };
    explicit WebExports(const Parts& parts);
    void addRunEntry(QMenu& menu);
    void addCourseEntries(QMenu& menu);
    /// Asks for a folder. Without files, it exports the built-in course.
    void exportLessons(const QStringList& files);

  private:
    void exportRun();
    void exportSlides();
    /// False if the user has cancelled the wait.
    bool awaitAlternatives();
    void offerPage();
    std::optional<QStringList> askForRunOptions();
    /// `page` is the file to offer when the export has finished.
    void start(const QString& title, const QStringList& arguments, const QString& page,
               std::shared_ptr<QTemporaryDir> scratch = std::make_shared<QTemporaryDir>());
    void showProgress(const QByteArray& lines);
    void onFinished(const ChildProcess::Exit& exit);

    const Parts parts_;
    ChildProcess process_;
    QPointer<QProgressDialog> progress_;
    QString page_;
    QStringList written_;  ///< the page, and what belongs to it
};

}  // namespace rondo::ui
