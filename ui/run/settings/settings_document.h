#pragma once

#include <QObject>
#include <boost/json/value.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string_view>

#include "engine/base/result.h"
#include "engine/model/resolved_run.h"
#include "engine/settings/form.h"
#include "ui/kit/undo_history.h"
#include "ui/run/settings/form_offer.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/own_settings.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/run_name.h"
#include "ui/run/settings/strategies.h"

namespace rondo::ui {

/// The settings being edited: one JSON value with undo, its problems, and the last valid run made from it.
/// Every edit also adjusts the settings that it would make invalid (adjustment.h) and updates the run's name
/// (run_name.h), all in one undo step. Larger changes are only offered (form_offer.h). Thread: GUI only.
class SettingsDocument final : public QObject {
    Q_OBJECT
  public:
    explicit SettingsDocument(QObject* parent = nullptr);

    const boost::json::value& json() const { return state_.json; }
    /// The settings when they have no problem, else the last ones that had none.
    const RunSpec& validSpec() const { return valid_.spec(); }
    /// The same settings with their data shape and model. Views use this and never read files themselves.
    const ResolvedRun& resolved() const { return valid_; }
    const Problems& problems() const { return problems_; }
    /// The problems with the form's labels, one on each line.
    QString problemText() const;
    /// The present settings as far as they can be read; the others have their defaults.
    const ResolvedRun& readable() const { return readable_; }
    /// All rows of the form for the present settings; a value with a problem is shown as it was typed.
    std::vector<FormRow> rows() const;

    /// Changes the setting at a path; null removes it. With `typing`, changes of the same path are one undo
    /// step until endTyping(), and each starts from the settings before the first, so a value passed on the
    /// way leaves no adjustment behind.
    void change(const std::string& path, const boost::json::value& value, bool typing);
    /// Takes over what differs between `next` and the valid settings. `where` is the path of the main change:
    /// it is never adjusted, and undo shows it. With `typing`, calls for one `where` are one undo step.
    void changeTo(const RunSpec& next, const std::string& where, bool typing = false);
    /// Like changeTo(), for a change of the readable settings, which may have problems.
    void modify(const std::string& where, const std::function<void(RunSpec&)>& edit);
    void endTyping();
    QUndoStack& undoStack() { return history_.stack(); }

    void setWorkers(int count, bool typing = false) { change("workers", count, typing); }
    /// Removes one worker with its overrides, faults and edges, and renumbers the later ones.
    void removeWorker(int worker);
    /// Switches the strategy, and keeps the experiment (own_settings.h).
    void chooseStrategy(Strategy strategy);
    void chooseAlgorithm(const AlgorithmSpec& algorithm);
    /// `slowed` is for processes, which then play the cluster in slow motion.
    void choosePlace(RunOn place, bool slowed);

    FormOffer offer() const;
    void acceptOffer();

    /// The `demo` object as it is written; null if the experiment has none.
    boost::json::value demo() const { return valueAt(json(), "demo"); }
    /// The same as it is shown. Its baseline are the settings when the demo was last loaded, edited or saved.
    const Preset& example() const { return example_; }
    /// Null removes it. Calls with the same `field` are one undo step until endTyping(), unless that is
    /// empty.
    void setDemo(boost::json::value demo, const std::string& field = {});

    /// Replaces everything with a new experiment, as one undo step.
    void startNew();
    /// Replaces everything and forgets undo. `file` is empty for settings that come from no file of the user.
    void replace(const RunSpec& spec, const QString& file);
    /// Replaces everything, the file too, as one undo step.
    void load(const RunSpec& spec, const QString& file = {}, const boost::json::value& demo = {});
    /// Replaces everything with an earlier text() and forgets undo. It may have problems: a session can end
    /// while a value is typed.
    bool restore(const QString& text, const QString& file, bool dirty);
    /// Calls load(). A template, such as a built-in example, does not become the document's file.
    Result<RunSpec> open(const QString& file, bool asTemplate = false);
    /// Empty, or why it was not written. Nothing is written that would not open again without a new problem.
    QString save(const QString& file);

    QString file() const { return file_; }
    QString name() const;
    /// Keeps this name from now on. An empty one brings back the automatic name.
    void rename(const QString& name) { change("name", boost::json::value(name.toStdString()), false); }
    bool hasAutomaticName() const { return state_.nameSource == NameSource::Automatic; }
    /// The name that the settings had when they were loaded. It identifies an example after edits.
    QString loadedName() const { return loadedName_; }
    /// Using the controls of a demo does not count.
    bool dirty() const { return state_.json != saved_ && !onlyControlsMoved_; }
    /// The settings for a session file, with a mark if the user typed the name.
    QString text() const;
    /// What the last edit adjusted; empty if nothing.
    QString adjustment() const { return adjustment_; }

  Q_SIGNALS:
    void changed();                       ///< after every change, undo and redo included
    void changedAt(const QString& path);  ///< undo or redo changed this place
    void titleChanged();                  ///< file() or dirty()
    /// Before changed(). `isReplaced` is true if the document now holds another experiment.
    void exampleChanged(bool isReplaced);
    /// After changed(): a sentence about the other settings that an edit adjusted. An empty one withdraws it.
    void settingsAdjusted(const QString& sentence);

  private:
    struct State {
        boost::json::value json;
        NameSource nameSource = NameSource::Example;
        OwnSettings own = {};
        std::string conflict = {};  ///< the path of the choice that the problems come from, if one does
        bool operator==(const State&) const = default;
    };
    /// Typing or dragging that is under way.
    struct Gesture {
        std::string path;
        State start;
    };
    void commit(const State& start, boost::json::value requested, const std::string& path, bool typing,
                const QString& conversion = {});
    /// Commits what `own` has derived after a click.
    void commitChoice(const OwnSettings& own, const RunSpec& next, const std::string& path);
    static State stateOf(boost::json::value json, NameSource source, const QString& file);
    void set(const State& state, bool isReplaced = false);
    void readExample(bool isReplaced);
    QString whyUnreadable(const std::string& text, const QString& file) const;
    bool differsOnlyInControls() const;
    boost::json::value withDroppedSettings(boost::json::value demo) const;
    void replay(const State& state, const std::string& path);
    void reset(const State& state, const QString& file, bool dirty);
    void announce(const QString& sentence);

    State state_;
    boost::json::value saved_;  ///< as they stand in the file or preset; null: in none
    ResolvedRun valid_, readable_;
    Problems problems_;
    UndoHistory<State> history_;
    QString file_, loadedName_, adjustment_;
    std::optional<Gesture> gesture_;
    Preset example_;
    bool onlyControlsMoved_ = false;
    /// By the path of a control, the latest settings from which it had not dropped anything.
    std::map<std::string, RunSpec> beforeDropping_;
};

}  // namespace rondo::ui
