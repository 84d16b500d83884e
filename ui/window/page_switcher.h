#pragma once

#include <QObject>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "ui/kit/menu_swap.h"
#include "ui/pages/page.h"
#include "ui/pages/place.h"

namespace rondo::ui {

class Frame;
class SettingsFiles;
class TopBar;
class TransportKeys;

/// Owns the Pages, and gives the window's title, menus, transport keys and message row to the one that is
/// shown. In a place without a Page, they are the Lab's. Thread: GUI only.
class PageSwitcher final : public QObject {
    Q_OBJECT
  public:
    /// They must exist whenever the place changes.
    struct Parts {
        QMainWindow& window;
        Frame& frame;
        TopBar& bar;
        TransportKeys& keys;
        SettingsFiles& labFiles;
        QAction& labRun;
        PresetHint& labHint;
    };
    using Factory = std::function<std::unique_ptr<Page>()>;

    explicit PageSwitcher(const Parts& parts);
    ~PageSwitcher() override;

    /// `make` is called when the place is first shown, or when page() first asks for it.
    void add(Place place, Factory make);
    /// `place` must have been added.
    Page& page(Place place);
    /// Null in a place without a Page.
    Page* current() const { return current_ ? current_->page.get() : nullptr; }
    /// Calls Page::saveSession() on the pages that exist.
    void saveSession();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    struct Entry {
        Factory make;
        std::unique_ptr<Page> page;
        Page::Parts parts{};
        std::optional<MenuSwap> menus;
    };
    Entry& loadedEntry(Place place);
    void switchTo(Place place);
    void leaveCurrent();
    void enter(Entry& entry);
    void showTitle();

    const Parts parts_;
    std::map<Place, Entry> entries_;
    Entry* current_ = nullptr;
};

}  // namespace rondo::ui
