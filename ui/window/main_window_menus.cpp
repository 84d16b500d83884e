#include <QDir>
#include <QHBoxLayout>
#include <QMenuBar>
#include <QPushButton>
#include <QUndoGroup>

#include "ui/html/web_exports.h"
#include "ui/pages/classroom/hosted_class.h"
#include "ui/pages/course/learn_menu.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/course/student_worksheets.h"
#include "ui/pages/lab/accuracy_explainer.h"
#include "ui/pages/lab/brancher.h"
#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/comparison_files.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/lab/picture_menu.h"
#include "ui/pages/runs/recorded_runs.h"
#include "ui/pages/speed_button.h"
#include "ui/pages/study/study_lab.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/timeline/scrubber.h"
#include "ui/window/demo_presenter.h"
#include "ui/window/frame.h"
#include "ui/window/home_places.h"
#include "ui/window/lab_modes.h"
#include "ui/window/lecture_builder.h"
#include "ui/window/main_window.h"
#include "ui/window/manual_window.h"
#include "ui/window/menus.h"
#include "ui/window/presentation.h"
#include "ui/window/status_figures.h"

namespace rondo::ui {

void MainWindow::makeMenus() {
    QMenu* file = menuBar()->addMenu(tr("&File"));
    file->setToolTipsVisible(true);
    files_->fillMenu(*file, *presetsMenu_);
    file->addSeparator();
    recordedRuns_->fillMenu(*file);
    comparisonFiles_->fillMenu(*file);
    file->addSeparator();
    pictures_->fillMenu(*file);
    const LabSubjectParts lab{*modes_,   *lab_,       *panels_, form_->questionPage(),
                              document_, controller_, focus_,   kept_};
    const auto demo = [lab] { return lab.page.isCompact() ? demoInLab(lab) : Problem(); };
    auto* web = new WebExports({*this, controller_, focus_, session_, *messages_,
                                QFileInfo(places_.engine.file).dir().filePath(QStringLiteral("rondo")), demo,
                                *panels_, modes_->answers(), places_.resources});
    web->addRunEntry(*file);
    addQuitEntry(*file, *this);
    edits_ = new QUndoGroup(this);
    for (QUndoStack* stack : {&document_.undoStack(), &lessons_->editor().undoStack()})
        edits_->addStack(stack);
    edits_->setActiveStack(&document_.undoStack());
    auto* edit = new EditMenu(*edits_, this);
    edit->addSeparator();
    edit->addAction(tr("Make or edit a &demo"), form_, [this] { form_->editDemo(true); });
    menuBar()->addMenu(edit);
    QMenu* run = menuBar()->addMenu(tr("&Run"));
    run->setToolTipsVisible(true);
    const auto& [go, step, stop, reset, replay] = transport_->actions();
    run->addActions({go, step, stop, reset, replay});
    run->addMenu(topBar().speedButton()->menu());
    run->addSeparator();
    run->addMenu(topologies_);
    run->addSeparator();
    run->addAction(tr("St&udy…"), &modes_->study(), &StudyLab::show)
        ->setToolTip(tr("Varies up to two settings over several seeds, and shows the results as a table"));
    run->addAction(&brancher_->action());
    (new CheckpointActions(*this, controller_, *starter_, session_))->fillMenu(*run);
    run->addSeparator();
    const auto& [keep, baseline, knee] = comparison_->actions();
    run->addActions({keep, baseline, &modes_->explainer().action(), knee});
    QMenu* room = menuBar()->addMenu(tr("&Class"));
    room->setObjectName(QStringLiteral("classMenu"));
    hosted_->fillMenu(*room);
    room->addAction(lessons_->namesAction());
    room->addSeparator();
    joined_->fillMenu(*room);
    QMenu* view = menuBar()->addMenu(tr("&View"));
    frame_->fillMenu(*view);
    view->addAction(tr("S&earch"), home_, &HomePlaces::startSearch)->setShortcut(Qt::CTRL | Qt::Key_K);
    view->addSeparator();
    panels_->fillMenu(*view->addMenu(tr("P&anels")));
    QAction* scrub = view->addAction(tr("Scru&bber"), this, [this] {
        showPlace(Place::Lab);
        if (!scrubber_->isVisible()) lab_->enlarge({});
        if (!scrubber_->isEnabled())
            showStatus(tr("Press Run or Step first. The scrubber then moves through that run."));
        scrubber_->takeKeyboard();
    });
    scrub->setShortcut(Qt::CTRL | Qt::Key_3);
    lab_->fillMenu(*view);
    view->addSeparator();
    view_ = new ViewMenu(*this, session_, focus_);
    view_->fill(*view);
    presentation_ =
        new Presentation(*this, *lab_, *new DemoPresenter(lab, *lessons_, places_.resources, this));
    view->addActions({&presentation_->action(), &presentation_->resumeAction()});
    learn_ = new LearnMenu(*lessons_, glossary_, places_.resources + QStringLiteral("/lessons"), this);
    learn_->addSeparator();
    lecture_ = new LectureBuilder({*this, lab, *lessons_, *files_, session_, *messages_});
    lecture_->fillMenu(*learn_);
    web->addCourseEntries(*learn_);
    connect(lessons_.get(), &LessonGuide::exportWanted, web,
            [web](const QString& lecture) { web->exportLessons({lecture}); });
    menuBar()->addMenu(learn_);
    const auto offerEarlierWork = [this] {
        WorksheetSaver{*this, session_, *messages_}.addEarlierEdition(*learn_, places_.resources,
                                                                      places_.recordings);
    };
    connect(learn_, &QMenu::aboutToShow, this, offerEarlierWork, Qt::SingleShotConnection);
    connect(learn_, &LearnMenu::homeWanted, this, [this] { showPlace(Place::Home); });
    QMenu* help = menuBar()->addMenu(tr("&Help"));
    help->addAction(tr("&Manual"), this,
                    [this] { ManualWindow::showIn(*this, places_.resources + "/manual", session_); });
    connect(home_, &HomePlaces::sectionChosen, this, [this](const QString& page, const QString& heading) {
        ManualWindow::showIn(*this, places_.resources + "/manual", session_).showSection(page, heading);
    });
    fillHelpMenu(*help, *this);
}

/// The free end of the menu bar shows the class, the frame times and the lecture's buttons, without taking
/// any room.
void MainWindow::makeMenuCorner() {
    figures_ = new StatusFigures(store_, this);
    auto* row = new QHBoxLayout(menuBar());
    row->setContentsMargins(0, 0, 8, 0);
    row->addStretch();
    for (QWidget* part : std::initializer_list<QWidget*>{joined_->link(), hosted_->roster(), figures_,
                                                         lecture_->makeButtons()})
        row->addWidget(part);
    menuBar()->setNativeMenuBar(false);
}

}  // namespace rondo::ui
