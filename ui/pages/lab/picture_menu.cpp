#include "ui/pages/lab/picture_menu.h"

#include <QApplication>
#include <QClipboard>
#include <QContextMenuEvent>
#include <QDir>
#include <QFileInfo>
#include <QMainWindow>
#include <QMenu>
#include <QStatusBar>
#include <QTabBar>
#include <array>

#include "ui/kit/controls.h"
#include "ui/kit/save_file.h"
#include "ui/pages/lab/picture_dialog.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

void openContextMenu(QObject& view, QEvent& event) {
    view.event(&event);
    if (!event.isAccepted())
        openActions(static_cast<QWidget&>(view), static_cast<QContextMenuEvent&>(event).globalPos());
    event.accept();
}

PictureMenu::PictureMenu(QMainWindow& window, const PanelTabs& panels, const RunStore& store,
                         const Focus& focus, Session& session, MessageBar& messages)
    : QObject(&window),
      window_(window),
      panels_(panels),
      store_(store),
      focus_(focus),
      session_(session),
      messages_(messages),
      current_(&panels.table().front()) {
    for (const Panel& panel : panels_.table()) addActions(panel);
    connect(qApp, &QApplication::focusChanged, this, [this](QWidget*, QWidget* now) { onFocus(now); });
}

void PictureMenu::addActions(const Panel& panel) {
    QWidget& widget = *panel.widget;
    const auto add = [&](const QString& words, void (PictureMenu::*act)(const Panel&)) {
        auto* action = new QAction(words, &widget);
        connect(action, &QAction::triggered, this, [this, &panel, act] { (this->*act)(panel); });
        widget.addAction(action);
    };
    add(tr("Save image…"), &PictureMenu::savePicture);
    add(tr("Copy image"), &PictureMenu::copyPicture);
    if (panel.sheet) {
        add(tr("Save table…"), &PictureMenu::saveTable);
        add(tr("Copy table"), &PictureMenu::copyTable);
    }
    // A click makes it the current one, also where no key has an effect.
    if (widget.focusPolicy() == Qt::NoFocus && !widget.focusProxy()) widget.setFocusPolicy(Qt::ClickFocus);
    widget.installEventFilter(this);
}

bool PictureMenu::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::ContextMenu) return false;
    cursor_ = focus_.cursor();
    openContextMenu(*watched, *event);  // some panels have a menu of their own, which includes these actions
    return true;
}

void PictureMenu::onFocus(const QWidget* now) {
    const QTabWidget* tabs = panels_.tabs();
    for (const Panel& panel : panels_.table()) {
        const bool byTab = now == tabs->tabBar() && tabs->currentWidget() == panel.widget;
        if (now && (byTab || now == panel.widget || panel.widget->isAncestorOf(now))) current_ = &panel;
    }
}

const Panel& PictureMenu::current() const {
    if (current_->widget->isVisible() && current_->widget->window()->focusWidget() == current_->widget)
        return *current_;
    // Another panel may have come to the front since.
    for (const Panel& panel : panels_.table())
        if (panel.widget == panels_.inFront(*current_)) return panel;
    return *current_;
}

void PictureMenu::fillMenu(QMenu& menu) {
    const auto add = [&](const QString& words, const QKeySequence& key,
                         void (PictureMenu::*act)(const Panel&)) {
        QAction* action = menu.addAction(words);
        action->setShortcut(key);
        connect(action, &QAction::triggered, this, [this, act] {
            cursor_ = focus_.cursor();
            (this->*act)(current());
        });
        return action;
    };
    QAction* save = add(tr("Save &image…"), Qt::CTRL | Qt::Key_P, &PictureMenu::savePicture);
    QAction* copy = add(tr("Cop&y image"), Qt::CTRL | Qt::SHIFT | Qt::Key_P, &PictureMenu::copyPicture);
    QAction* table = add(tr("Save &table…"), {}, &PictureMenu::saveTable);
    connect(&menu, &QMenu::aboutToShow, this, [this, save, copy, table] {
        const QString title = titleOf(current());
        save->setText(tr("Save &image of %1…").arg(title));
        copy->setText(tr("Cop&y image of %1").arg(title));
        const bool hasTable = static_cast<bool>(current().sheet);
        table->setText(hasTable ? tr("Save &table of %1…").arg(title) : tr("Save &table…"));
        table->setEnabled(hasTable);
        table->setToolTip(hasTable ? QString()
                                   : tr("%1 has no table. Click a panel with numbers first, such as Curves, "
                                        "Results or Compare")
                                         .arg(title));
    });
}

void PictureMenu::savePicture(const Panel& panel) {
    Focus seen;
    seen.mirror(focus_);
    seen.setCursor(cursor_);
    PictureDialog dialog(panels_.table(), panel, seen, runName(), session_, &window_);
    if (dialog.exec() != QDialog::Accepted) return;
    const std::vector<FileKind> kinds = pictureKinds(dialog.format());
    const QString file = askWhereToSave(&window_, tr("Save %1").arg(titleOf(dialog.panel())),
                                        proposed(dialog.panel(), suffixOf(dialog.format())), kinds);
    if (file.isEmpty()) return;
    save(file, dialog.file(formatOfFile(file, dialog.format())));
}

void PictureMenu::copyPicture(const Panel& panel) {
    Focus seen;
    seen.mirror(focus_);
    seen.setCursor(cursor_);
    const QImage image =
        ViewPicture(panel, seen, PictureDialog::lastUse(session_), titleOf(panel, runName())).image();
    QGuiApplication::clipboard()->setImage(image);
    say(tr("Copied an image of %1 (%2 × %3 pixels)")
            .arg(titleOf(panel))
            .arg(image.width())
            .arg(image.height()));
}

void PictureMenu::saveTable(const Panel& panel) {
    if (panel.sheet)
        askAndSave(titleOf(panel), proposed(panel, QStringLiteral("csv")), panel.sheet().csv().toUtf8());
}

void PictureMenu::copyTable(const Panel& panel) {
    if (!panel.sheet) return;
    const Sheet sheet = panel.sheet();
    QGuiApplication::clipboard()->setText(sheet.tabbed());
    say(tr("Copied the table of %1 (%2 rows)").arg(titleOf(panel)).arg(sheet.rows.size()));
}

QString PictureMenu::runName() const {
    return store_.hasRun() ? QString::fromStdString(store_.spec().name) : QString();
}

QString PictureMenu::proposed(const Panel& panel, const QString& suffix) const {
    const QString name = fileNameFor(QString::fromStdString(store_.spec().name), titleOf(panel));
    return QDir(session_.folder()).filePath(name + QLatin1Char('.') + suffix);
}

void PictureMenu::askAndSave(const QString& title, const QString& name, const QByteArray& bytes) {
    const QString suffix = QFileInfo(name).suffix();
    const QString file = askWhereToSave(&window_, tr("Save %1").arg(title),
                                        QDir(session_.folder()).filePath(name), {{suffix.toUpper(), suffix}});
    if (!file.isEmpty()) save(file, bytes);
}

void PictureMenu::save(const QString& file, const QByteArray& bytes) {
    const QString problem = saveFile(file, bytes);
    if (!problem.isEmpty()) return messages_.show(Severity::Error, problem);
    session_.keepFolderOf(file);
    announceExport({file});
    say(tr("Saved: %1").arg(QFileInfo(file).fileName()));
}

void PictureMenu::say(const QString& done) {
    window_.statusBar()->showMessage(done, 8000);
}

}  // namespace rondo::ui
