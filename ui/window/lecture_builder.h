#pragma once

#include <QObject>
#include <optional>

#include "ui/window/lab_subject.h"

class QAction;
class QMenu;

namespace rondo::ui {

class LessonGuide;
class MessageBar;
class Session;
class SettingsFiles;

/// The way between the Lab and the lecture: Add to lecture, Open in Lab, and Update the page. Thread: GUI
/// only.
class LectureBuilder final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        QWidget& window;
        LabSubjectParts lab;
        LessonGuide& lessons;
        SettingsFiles& files;
        Session& session;
        MessageBar& messages;
    };
    explicit LectureBuilder(const Parts& parts);
    void fillMenu(QMenu& menu);
    /// The buttons for adding and updating a page, which are there while the Lab is shown.
    QWidget* makeButtons();
    void setLabShown(bool on);
    /// Asks for its name, and begins it with a title page.
    void beginLecture();
    /// Asks first if quitting would lose a page or words.
    bool confirmQuit();

  Q_SIGNALS:
    void lectureWanted();

  private:
    enum class Request { Add, AddToNew, AddDemo, Update };
    void request(Request what);
    void carryOut(Request what);
    void addDemo();
    void announce(const QStringList& sentences);
    bool mustWait(Request what) const;
    /// False if the user has cancelled, or if a message says why the lecture cannot be edited.
    bool openLecture(bool asksWhere);
    void openPageInLab();
    void showViewOfPage();
    /// kNone if no page was opened in the Lab, or if it is gone.
    int pageInLab() const;
    void refresh();

    const Parts parts_;
    QAction *add_, *addToNew_, *addDemo_, *update_;
    bool isLabShown_ = true;
    std::optional<Request> waiting_;  ///< for the end of the run on the screen, or of a demo's runs
    QString lectureInLab_;
    std::string runInLab_;  ///< names the page that was opened in the Lab, wherever it moves
    std::optional<LessonView> viewToShow_;
    QString report_;  ///< the latest message
};

}  // namespace rondo::ui
