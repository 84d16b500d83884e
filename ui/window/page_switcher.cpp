#include "ui/window/page_switcher.h"

#include <QDropEvent>
#include <QPushButton>
#include <QTabBar>
#include <utility>

#include "ui/kit/tab_stops.h"
#include "ui/pages/document_files.h"
#include "ui/pages/notice_overlay.h"
#include "ui/pages/top_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/window/frame.h"
#include "ui/window/menus.h"
#include "ui/window/settings_files.h"
#include "ui/window/transport_keys.h"

namespace rondo::ui {

PageSwitcher::PageSwitcher(const Parts& parts) : parts_(parts) {
    connect(&parts_.frame, &Frame::placeChanged, this, &PageSwitcher::switchTo);
    // This filter is installed after that of the Lab's files, so it sees a drop first.
    parts_.window.installEventFilter(this);
}

PageSwitcher::~PageSwitcher() {
    current_ = nullptr;  // a page may emit titleChanged() while it is destroyed
    for (auto& [place, entry] : entries_) entry.page.reset();
}

void PageSwitcher::add(Place place, Factory make) {
    entries_[place].make = std::move(make);
    parts_.frame.setPage(place, [this, place] { return loadedEntry(place).parts.widget; });
}

Page& PageSwitcher::page(Place place) {
    return *loadedEntry(place).page;
}

void PageSwitcher::saveSession() {
    for (const auto& [place, entry] : entries_)
        if (entry.page) entry.page->saveSession();
}

PageSwitcher::Entry& PageSwitcher::loadedEntry(Place place) {
    Entry& entry = entries_.at(place);
    if (entry.page) return entry;
    entry.page = entry.make();
    entry.parts = entry.page->parts();
    const Page::Parts& page = entry.parts;
    parts_.bar.setControls(place, page.controls);
    addQuitEntry(*page.fileMenu, parts_.window);
    auto* editMenu = new EditMenu(*page.undoStack, &parts_.window);
    entry.menus.emplace(parts_.window, std::vector<QMenu*>{page.fileMenu, editMenu, page.runMenu});
    if (page.hint)
        connect(&parts_.frame.notices(), &NoticeOverlay::rowCovered, page.hint, &PresetHint::setCovered);
    connect(entry.page.get(), &Page::titleChanged, this, &PageSwitcher::showTitle);
    return entry;
}

void PageSwitcher::switchTo(Place place) {
    if (current_) leaveCurrent();
    if (entries_.contains(place)) enter(loadedEntry(place));
}

/// Returns everything to the Lab, so that enter() only has to replace what the next page provides.
void PageSwitcher::leaveCurrent() {
    Entry& entry = *std::exchange(current_, nullptr);
    entry.menus->setSwapped(false);
    parts_.labFiles.setShowsTitle(true);
    entry.page->leave();
    parts_.frame.notices().setRow(parts_.labHint.textArea());
    parts_.keys.setRunButton(*parts_.bar.runButton(), parts_.labRun);
}

void PageSwitcher::enter(Entry& entry) {
    current_ = &entry;
    const Page::Parts& page = entry.parts;
    entry.menus->setSwapped(true);
    parts_.labFiles.setShowsTitle(false);
    showTitle();
    if (page.hint) parts_.frame.notices().setRow(page.hint->textArea());
    if (page.playAction) parts_.keys.setRunButton(*page.mainButton, *page.playAction);
    std::vector<QWidget*> stops{parts_.bar.placeTabs()};
    for (QWidget* part : page.tabOrder) addTabStops(part, stops);
    for (std::size_t i = 1; i < stops.size(); ++i) QWidget::setTabOrder(stops[i - 1], stops[i]);
    if (parts_.window.focusWidget() != parts_.bar.placeTabs()) page.mainButton->setFocus();
}

void PageSwitcher::showTitle() {
    if (const Page* page = current()) showDocumentTitle(parts_.window, page->title(), page->isModified());
}

bool PageSwitcher::eventFilter(QObject* /*watched*/, QEvent* event) {
    if (!current_ || event->type() != QEvent::Drop) return false;
    const QString file = droppedFile(*static_cast<QDropEvent*>(event));
    return !file.isEmpty() && current_->page->openDropped(file);
}

}  // namespace rondo::ui
