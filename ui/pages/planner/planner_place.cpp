#include "ui/pages/planner/planner_place.h"

#include <QClipboard>
#include <QFileDialog>
#include <QGuiApplication>
#include <QHBoxLayout>
#include <QMenu>
#include <QPushButton>
#include <QToolButton>
#include <utility>

#include "ui/kit/themed.h"
#include "ui/kit/toast.h"
#include "ui/kit/widgets.h"
#include "ui/pages/document_files.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/pages/session.h"
#include "ui/pages/top_bar.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

PlannerPlace::PlannerPlace(Context context)
    : context_(std::move(context)),
      page_(std::make_unique<PlannerPage>(document_)),
      open_(new QAction(tr("Open in Lab"), this)),
      copy_(new QAction(tr("Copy command"), this)),
      controls_(makeControls()) {
    document_.restore(context_.session.texts("planner"));
    connect(open_, &QAction::triggered, this, &PlannerPlace::openInLab);
    connect(copy_, &QAction::triggered, this, &PlannerPlace::copyCommand);
    connect(page_.get(), &PlannerPage::labWanted, open_, &QAction::trigger);
    connect(page_.get(), &PlannerPage::configWanted, this, &PlannerPlace::askForConfig);
    connect(&document_, &PlannerDocument::changed, this, [this] {
        context_.session.keep("planner", document_.saved());
        refresh();
        if (!document_.searching() && std::exchange(opensAfterSearch_, false) && page_->isVisible())
            openInLab();
    });
    onThemeChange(*controls_, this, [this] {
        const Theme& theme = themeOf(*controls_);
        for (QAbstractButton* button : controls_->findChildren<QAbstractButton*>())
            button->setFixedSize(theme.space(30), theme.space(theme.sparse ? 7 : 8));
    });
    refresh();
}

PlannerPlace::~PlannerPlace() {
    page_->hide();  // a field that loses the keyboard may still edit the document
    controls_->hide();
}

Page::Parts PlannerPlace::parts() {
    return {.widget = page_.get(),
            .controls = controls_.get(),
            .mainButton = openButton_,
            .tabOrder = {controls_.get(), page_.get()},
            .fileMenu = makeFileMenu(),
            .runMenu = makeRunMenu(),
            .undoStack = &document_.undoStack()};
}

QWidget* PlannerPlace::makeControls() {
    open_->setToolTip(tr("Simulate the selected plan and show its timeline (Ctrl+Enter)"));
    open_->setShortcuts({Qt::CTRL | Qt::Key_Return, Qt::CTRL | Qt::Key_Enter});
    copy_->setToolTip(tr("Copy the rondo-cli command that lists these plans (Ctrl+Shift+C)"));
    copy_->setShortcut(Qt::CTRL | Qt::SHIFT | Qt::Key_C);
    auto* controls = new QWidget;
    subject_ = new FittingLabel(controls);
    subject_->setProperty("textStyle", "title");
    subject_->setAlignment(Qt::AlignCenter);
    QToolButton* copy = transportButton(copy_);
    copy->setProperty("framed", true);
    openButton_ = primaryButtonFor(open_);
    auto* row = new QHBoxLayout(controls);
    row->setContentsMargins({});
    row->addWidget(subject_, 1);
    row->addWidget(copy);
    row->addWidget(openButton_);
    return controls;
}

QMenu* PlannerPlace::makeFileMenu() {
    auto* menu = new QMenu(tr("&File"), &context_.window);
    menu->addAction(tr("&Open config.json…"), this, &PlannerPlace::askForConfig)
        ->setShortcut(QKeySequence::Open);
    menu->addAction(&context_.recordedRuns);
    return menu;
}

QMenu* PlannerPlace::makeRunMenu() {
    auto* menu = new QMenu(tr("&Run"), &context_.window);
    menu->setToolTipsVisible(true);
    menu->addActions({open_, copy_});
    return menu;
}

void PlannerPlace::askForConfig() {
    const QString file = QFileDialog::getOpenFileName(&context_.window, tr("Open a Hugging Face config.json"),
                                                      context_.session.folder(),
                                                      tr("Model configurations (*.json);;All files (*)"));
    if (file.isEmpty()) return;
    context_.session.keepFolderOf(file);
    page_->openConfig(file);
}

void PlannerPlace::openInLab() {
    commitTypedText();
    opensAfterSearch_ = document_.searching();
    if (!opensAfterSearch_ && open_->isEnabled())
        Q_EMIT labWanted(settingsOf(document_.result()->request, page_->selected().plan));
}

void PlannerPlace::copyCommand() {
    commitTypedText();
    if (!copy_->isEnabled()) return;
    const QString command = planCommand(document_.request());
    QGuiApplication::clipboard()->setText(command);
    showToast(context_.window, tr("Copied: %1").arg(command));
}

void PlannerPlace::refresh() {
    const bool valid = document_.problems().empty();
    for (QAction* action : {open_, copy_}) action->setEnabled(valid);
    subject_->setWordings({valid ? planSubject(document_.request()) : QString()});
}

}  // namespace rondo::ui
