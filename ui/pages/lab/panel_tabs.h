#pragma once

#include <QObject>
#include <QStackedWidget>

#include "ui/pages/lab/lower_tabs.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/pages/place.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"

class QMenu;

namespace rondo::ui {

/// Arranges the panels of the table: one is featured in the Lab's centre card (usually the topology), the
/// curves are beside it, and the others are tabs below. A tab appears only if it concerns the run on screen
/// or the next run, or if the user asks for it. Passes the theme, the settings and the run's state on to the
/// panels. A panel that sets its window title renames its tab. Thread: GUI only.
class PanelTabs final : public QObject {
    Q_OBJECT
  public:
    /// The first panel of `table` is the topology.
    PanelTabs(std::vector<Panel> table, const SettingsDocument& document, const RunStore& store,
              const RunController& controller, QObject* parent);
    // The three containers, which the caller has to give a parent.
    QStackedWidget* centre() const { return centre_; }
    QStackedWidget* curves() const { return curves_; }
    LowerTabs* tabs() const { return lower_; }

    const std::vector<Panel>& table() const { return table_; }
    /// The widget that is in front in this panel's card.
    QWidget* inFront(const Panel& panel) const;
    /// Switches the curves between those of a training run and those of a serving run.
    void showServing(bool on);
    bool showsTrainingCurves() const { return curves_->currentIndex() == 0; }
    /// Whether panels show what is predicted for a run that has not started.
    void setShowsPredictions(bool on);
    /// Fades the panels that cannot preview the settings, while their run has other ones.
    void setOutdated(bool on);
    /// Leaves three tabs and fewer controls, for an example's question.
    void setCompact(bool on);
    /// What the Lab's mode decides about the panels, by their names.
    struct Choice {
        QString feature;                  ///< is shown large, unless the user features another
        QString alternative;              ///< the other main view, if not the curves
        QStringList subject;              ///< when compact, the first of them gets the third tab
        std::optional<QStringList> only;  ///< the panels on offer, instead of those that concern the settings
        bool offersAnswer = false;
        QStringList plots = {};  ///< instead of the usual ones
        bool explains = false;   ///< the answer is the explanation of a run's accuracy
        bool operator==(const Choice&) const = default;
    };
    void choose(const Choice& next);
    /// Brings panels to the front. Within a card, the first name wins.
    void show(const QStringList& names);

    /// Shows this panel large. An empty or unknown name means the topology.
    void feature(const QString& name);
    const Panel& featured() const;
    bool offersAnswer() const { return choice_.offersAnswer; }
    bool explains() const { return choice_.explains; }
    /// Goes back to the panel that the answer has replaced, if it is featured.
    void leaveAnswer();
    /// Goes back to the topology, if the featured panel takes the room of the other cards.
    void leaveStage();
    /// The panel other than the topology that was featured last; the curves by default.
    const Panel& alternative() const;
    /// The panels that concern the run and can be featured.
    std::vector<const Panel*> featurable() const;
    /// Goes back to the topology, and to the first tab or one that asks for attention. For new settings.
    void reset();

    /// Adds an entry for each panel that has a tab, with its shortcut.
    void fillMenu(QMenu& menu);
    /// The panel of that class.
    template <class Widget>
    Widget& get() const {
        for (const Panel& panel : table_)
            if (auto* found = qobject_cast<Widget*>(panel.widget)) return *found;
        Q_UNREACHABLE();
    }

  Q_SIGNALS:
    /// featured() or alternative() has changed.
    void featureChanged();
    /// A tab was asked for, and its card may be folded.
    void tabWanted();
    /// The curves were asked for, and they may be hidden for lack of room.
    void curvesWanted();
    /// A panel was brought to the front in this place.
    void placeWanted(rondo::ui::Place place);

  private:
    const Panel* find(const QString& name) const;
    const Panel& current(const Panel& panel) const;
    bool concernsRun(const Panel& panel) const;
    void forwardSettings();
    void forwardState();
    void forwardCompactness();
    void chooseTabs();
    void grantAttention();
    void toFront(const QString& name);
    void setFeatured(const Panel& panel);
    void insertTab(const Panel& panel);

    std::vector<Panel> table_;
    const SettingsDocument& document_;
    const RunStore& store_;
    const RunController& controller_;
    QStackedWidget *centre_, *curves_;
    LowerTabs* lower_;
    const Panel* featured_;
    const Panel *alternative_ = nullptr, *beforeAnswer_ = nullptr;
    bool compact_ = false;
    Choice choice_;
    QStringList wanted_;                    ///< the names of the last show(), whose tabs go first
    std::vector<const Panel*> concerning_;  ///< the panels that concerned the run at the last change
    const Panel* attended_ = nullptr;       ///< the panel that asks for attention
};

/// A panel's name in menus and tabs.
QString panelTitle(const Panel& panel);

}  // namespace rondo::ui
