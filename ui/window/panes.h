#pragma once

#include <QAction>
#include <QWidget>
#include <array>
#include <map>
#include <optional>

#include "ui/draw/theme.h"
#include "ui/window/panel_tabs.h"
#include "ui/window/session.h"

class QMenu;
class QSplitter;

namespace rondo::ui {

class GuessPanel;
class SetupForm;
class SidePane;
class TopBar;

/// The layout of the window: the form at the left, topology and charts beside it, panels below. Its sizes are
/// stored in the session. Thread: GUI only.
class Panes final : public QWidget {
    Q_OBJECT
  public:
    struct Parts {
        TopBar* bar;
        std::vector<SidePane*>
            beside;  ///< a lesson, a question: at the left, over the whole height; come and go
        GuessPanel* guess;
        SetupForm* form;
        std::vector<QWidget*> belowForm;     ///< come and go without moving the form's rows
        std::vector<QWidget*> abovePicture;  ///< messages and the like; come and go
        PanelTabs* panels;
    };
    Panes(Parts parts, Session& session);
    /// For a projector the curves get half of the screen's width and height: the form and the charts are left
    /// out until they're asked for. Another theme brings the sizes of before back.
    void setTheme(const Theme& theme);
    /// Entries that show the form and the charts, or leave them out.
    void fillMenu(QMenu& menu);
    /// Restores and stores these sizes, the geometry of the window, and which sections of the form are
    /// closed.
    void restore();
    void keep() const;
    /// Maximises a window that is larger than the screen. Call it before the window is shown.
    void fitScreen();
    /// The guess and the form.
    void showSide(bool on) { sideShown_.setChecked(on); }
    /// As the theme has it, unless a lesson or question needs the room.
    void showUsualSide();
    /// False: on a projector the curves get their room back.
    void showCharts(bool needed = true) {
        if (needed || usual_) chartsShown_.setChecked(needed);
    }
    /// Lies over everything below the bar.
    void setCover(QWidget* cover);
    /// Shows the panels of one place only, over the whole window; without one all again. A double click on a
    /// tab does it, or on a panel without a tab.
    void enlarge(std::optional<PanelPlace> place);
    bool enlarged() const { return enlarged_.has_value(); }
    /// Gives the panels below more height; false restores the previous one.
    void enlargeLower(bool on);

  Q_SIGNALS:
    /// For the first time.
    void painted();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;

  private:
    using Sizes = std::array<QByteArray, 4>;  ///< of the splitters, in the order of `splitters_`
    QWidget* makeSide();
    void orderTab();
    void showParts();
    Sizes sizes() const;
    void sizeForProjector();

    const Parts parts_;
    Session& session_;
    QWidget* side_ = nullptr;
    QSplitter *rows_, *columns_, *panes_, *charts_;
    QWidget* cover_ = nullptr;
    std::map<PanelPlace, QWidget*> places_;  ///< what holds the panels of each
    std::optional<PanelPlace> enlarged_;
    QAction sideShown_, chartsShown_;
    std::array<QSplitter*, 4> splitters_;
    std::optional<Sizes> usual_;  ///< while the theme is that for a projector: those of the others
    bool painted_ = false;
    QList<int> rowsBefore_;  ///< heights before the lower panels were enlarged
};

}  // namespace rondo::ui
