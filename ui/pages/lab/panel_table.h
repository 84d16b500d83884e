#pragma once

#include <QString>
#include <QWidget>
#include <functional>
#include <optional>
#include <string_view>
#include <type_traits>
#include <vector>

#include "engine/model/resolved_run.h"
#include "ui/kit/controls.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"

class QAction;

namespace rondo::ui {

class ClassNames;
class Focus;
class KeptRuns;
class RoomKeeper;
class RunStore;

/// Where a panel is unless it is featured.
enum class PanelPlace {
    Picture,  ///< the Lab's centre card
    Curves,   ///< to the right of it: the first panel for a training run, the second for a serving run
    Lower,    ///< a tab of the bottom card
    Class,    ///< the Class place
    Stage,    ///< nowhere: asking for it features it, and it then takes the room of the other cards
    Answer    ///< nowhere: it is only ever featured
};

/// An entry of the window's table of panels. The tabs, the View menu, the Tab order and the views
/// that presets show all follow from it. The lesson checker has its own list (engine/lessons/lesson.h), and a
/// test compares the two.
struct Panel {
    const char* name;  ///< as "show" in resources/runs/presets.json has it
    QString tab;       ///< empty: it has none
    PanelPlace place;
    QWidget* widget;
    // Each of these is empty if the widget has no such function.
    /// Whether the panel applies to runs with these settings; if empty, it applies to all.
    std::function<bool(const RunSpec&)> concerns;
    /// Whether its tab should come to the front for these settings.
    std::function<bool(const ResolvedRun&)> asksForAttention;
    std::function<void(const ResolvedRun&)> setPreview;  ///< the settings of the next run, as they are typed
    std::function<void(bool toRun)> setInvites;          ///< whether Run can be pressed here
    std::function<void(bool on)> setPaused;
    std::function<void(bool on)> setShowsPredictions;  ///< off while they would answer a question
    /// Makes a copy of the widget that fills `stage`, for exporting an image.
    std::function<QWidget*(QWidget& stage, Focus& focus, const Theme& theme)> mirror;
    std::function<QSize(const QWidget& mirrored)> pictureSize;  ///< the copy's minimum size
    std::function<Sheet()> sheet;                               ///< its data, for a spreadsheet
    std::function<void(const QString& name)> showSection = {};
    std::function<void(const QStringList& names)> setPlots = {};
    std::function<void()> reset = {};  ///< undoes what the user has chosen in it, for new settings
    std::function<void(bool on)> setCompact = {};    ///< leaves out what an example's question does not need
    std::function<void(bool on)> setPreparing = {};  ///< a run is about to begin
    bool needsRun = false;                           ///< it is empty without one
    bool followsSettings = false;  ///< it never shows results of other settings as if they were the form's
    bool showsOutside = false;     ///< it needs no model, so it can show a script or trace
};

/// The name of the panel that has this name, or a section of this name.
QString panelNameFor(const QString& name);
/// The title of a section; empty for any other name.
QString panelSectionTitle(const QString& name);

/// The entry for the widget that `make` creates. The widget connects to RunStore::changed itself.
template <class Make>
Panel panel(const char* name, const QString& tab, PanelPlace place, Focus& focus, Make make) {
    auto* widget = make(focus);
    using Widget = std::remove_pointer_t<decltype(widget)>;
    Panel made{name, tab, place, widget, {}, {}, {}, {}, {}, {}, {}, {}, {}};
    if constexpr (requires { Widget::concerns(RunSpec{}); }) made.concerns = &Widget::concerns;
    if constexpr (requires { Widget::asksForAttention(ResolvedRun{}); })
        made.asksForAttention = &Widget::asksForAttention;
    if constexpr (requires { widget->setPreview(ResolvedRun{}); })
        made.setPreview = [widget](const ResolvedRun& next) { widget->setPreview(next); };
    else if constexpr (requires { widget->setPreview(RunSpec{}); })
        made.setPreview = [widget](const ResolvedRun& next) { widget->setPreview(next.spec()); };
    if constexpr (requires { widget->setInvites(true); })
        made.setInvites = [widget](bool toRun) { widget->setInvites(toRun); };
    if constexpr (requires { widget->setPreparing(true); })
        made.setPreparing = [widget](bool on) { widget->setPreparing(on); };
    if constexpr (requires { widget->setPaused(true); })
        made.setPaused = [widget](bool on) { widget->setPaused(on); };
    if constexpr (requires { widget->setShowsPredictions(true); })
        made.setShowsPredictions = [widget](bool on) { widget->setShowsPredictions(on); };
    if constexpr (requires { widget->setCompact(true); })
        made.setCompact = [widget](bool on) { widget->setCompact(on); };
    if constexpr (requires { widget->pictureSize(); })
        made.pictureSize = [](const QWidget& mirrored) {
            return static_cast<const Widget&>(mirrored).pictureSize();
        };
    if constexpr (requires { widget->sheet(); }) made.sheet = [widget] { return widget->sheet(); };
    if constexpr (requires { widget->showSection(QString()); })
        made.showSection = [widget](const QString& section) { widget->showSection(section); };
    if constexpr (requires { widget->setPlots(QStringList()); }) {
        made.setPlots = [widget](const QStringList& names) { widget->setPlots(names); };
        made.reset = [widget] { widget->reset(); };
    }
    if constexpr (requires { widget->forgetSection(); }) made.reset = [widget] { widget->forgetSection(); };
    made.mirror = [widget, make](QWidget& stage, Focus& focus, const Theme& theme) -> QWidget* {
        Widget* other = make(focus);
        setTheme(*other, theme);
        hideControls(*other);
        other->setParent(&stage);
        other->resize(stage.size());
        other->show();
        if constexpr (requires { other->mirror(*widget); }) other->mirror(*widget);
        return other;
    };
    return made;
}

/// Actions of the window that panels offer: those of Comparison.
struct PanelActions {
    QAction &reference, &knee;
};

/// All panels, in the order of their tabs. `names`: of the classes of the run's data.
std::vector<Panel> panelTable(const RunStore& store, Focus& focus, KeptRuns& kept, ClassNames& names,
                              RoomKeeper& room, const PanelActions& actions);
/// Makes only one of them. `name` must not be empty.
std::optional<Panel> panelNamed(std::string_view name, const RunStore& store, Focus& focus, KeptRuns& kept,
                                ClassNames& names, RoomKeeper& room, const PanelActions& actions);

}  // namespace rondo::ui
