#pragma once

#include <QObject>
#include <QString>
#include <QStringList>
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "engine/results/example_question.h"
#include "engine/results/run_names.h"
#include "engine/spec/run_spec.h"
#include "engine/studies/answer.h"
#include "engine/training/branch/branch.h"
#include "ui/run/store/run_store.h"
#include "ui/views/curves/curve_points.h"

namespace rondo::ui {

/// A copy of what is needed of a run to compare others with it. At most about a megabyte for a run of any
/// length.
struct KeptRun {
    static constexpr std::size_t kMostPoints = 8192;
    static constexpr double kNotableSpeedup = 1.05;

    RunSpec spec;
    QString algorithm;  ///< how its ranks are connected, in words
    QString status;     ///< in words
    qint64 begun = 0;   ///< milliseconds since 1970: distinguishes runs with the same settings
    double stepsPerEpoch = 1;
    std::size_t stepsAPoint = 1;                ///< each point of `loss` is the mean of so many steps
    std::vector<CurvePoint> loss, accuracy;     ///< accuracy 0–1, at the steps and seconds of the report
    std::vector<CurvePoint> backdoor, privacy;  ///< the backdoor's success rate and ε, at each evaluation
    std::vector<CurvePoint> progress;           ///< completed steps, of a shape-only run
    std::map<QString, std::vector<CurvePoint>> otherCurves;  ///< by the names of their plots
    MetricValues metrics;
    std::optional<ServingFigures> serving, predictedServing;  ///< of a run that answers requests
    std::optional<double> memoryCapacity;                     ///< bytes of the fullest rank
    std::vector<Fork> forks;                                  ///< of a branch
    // Comparison files do not store these.
    RunEnding ending = {.state = RunState::Stopped};
    std::vector<FaultHappened> faults;
    MetricValues theory;
    // Only the previous run has these, so that other views than the curves can draw it.
    std::shared_ptr<const RunStore> excerpt;  ///< see excerptOf()
    std::vector<ServingPoint> servingPoints;

    /// Empty when there is no run, or it has no step and no answer yet.
    static std::optional<KeptRun> of(const RunStore& store);
    /// Its curves have only the evaluations.
    static KeptRun of(const Report& report, qint64 begun);
    static bool canBeKept(const RunStore& store) {
        return store.hasRun() &&
               !(store.steps().empty() && store.evaluations().empty() && store.serving().empty());
    }
    /// True if this is a copy of the run in the store.
    bool isIn(const RunStore& store) const {
        return store.hasRun() && begun == store.started()->unixMilliseconds && spec == store.spec();
    }
    /// Sets the serving metrics from `serving`.
    void takeServing();
    /// The value of a metric that the run has, and whether its memory fits.
    QString textOf(Metric metric) const;
    bool exceedsMemory() const { return memoryCapacity && metrics[Metric::PeakMemory] > memoryCapacity; }
    /// With the faults that the user injected.
    RunSpec settingsAsRun() const;
    RunOutcome outcome() const { return {settingsAsRun(), metrics, ending, {}, theory}; }
    Lineage lineage() const { return {forks, spec, begun}; }
    /// By throughput if the batches differ, and else by step time; empty if that is unknown.
    std::optional<double> speedupOver(const KeptRun& other) const;
    /// The curve of the main score: `accuracy`, or R² among the other curves.
    const std::vector<CurvePoint>& scores() const;
    /// The first evaluation that reached this score (0–1); empty when none did.
    std::optional<CurvePoint> reached(double target) const;
};

/// The runs of one experiment, which is an example or file with all edits made to it. Each has a name, a
/// colour, and a tick that decides whether it is plotted and compared. The run on the screen and the one
/// before it are ticked automatically. A run that the user ticks is kept: it stays ticked, is stored, and is
/// archived when another experiment begins. Thread: GUI only.
class KeptRuns final : public QObject {
    Q_OBJECT
  public:
    static constexpr std::size_t kMost = 64;        ///< in one experiment
    static constexpr std::size_t kMaxStored = 256;  ///< kept in all experiments together

    struct Entry {
        int id = 0;    ///< unique while it is listed
        int slot = 0;  ///< selects its colour and line style
        QString name;  ///< unique
        bool shown = true;
        bool apart = false;  ///< its group is drawn as separate runs
        std::shared_ptr<const KeptRun> run;
        // Set in stored() and in files.
        int archive = kUnassigned;  ///< 0 for the current experiment, else the number of an earlier one
        QString experiment = {};    ///< its name
        // Files do not store these.
        bool isKept = true;
        std::optional<QString> automaticName = {};  ///< empty if the user or a file has named the run

        bool operator==(const Entry&) const = default;
    };
    static constexpr int kUnassigned = -1;  ///< from a file that has no experiments
    struct Experiment {
        QString name;
        std::vector<Entry> entries;  ///< at least one
    };
    /// Kept runs that differ only in their seed: for each seed the latest one.
    struct Group {
        std::string key;
        QString name;
        std::vector<std::size_t> members;  ///< indices in entries(); at least two
        bool asOne = true;                 ///< drawn as mean and standard deviation
    };
    enum class Answer { Kept, Already, Full, Nothing };

    using QObject::QObject;

    const std::vector<Entry>& entries() const { return entries_; }
    const std::vector<Group>& groups() const { return groups_; }
    std::ptrdiff_t tickedCount() const { return std::ranges::count_if(entries_, &Entry::shown); }
    /// The entry of the store's run, which is not in entries() until it is over. Null if it has none.
    const Entry* entryOf(const RunStore& store) const;
    /// The slot of the store's run, even if it has no entry.
    int slotOf(const RunStore& store) const;
    bool isOnScreen(const Entry& entry) const { return followed_ && entry.run->isIn(*followed_); }
    /// The two ticked runs that the headline compares, once the run on the screen is over: if possible the
    /// previous run and that one, and otherwise the latest.
    std::optional<std::pair<Entry, Entry>> tickedPair() const;

    Answer keep(const RunStore& store);
    /// Keeps runs of another comparison, with their names and styles as far as these are free. Those that are
    /// kept already are left out. Returns how many were new; none where there isn't room for all of them.
    std::optional<std::size_t> add(std::vector<Entry> runs);
    /// True if any experiment keeps this run.
    bool keeps(qint64 begun, const RunSpec& spec) const;
    /// How many more runs can be kept.
    std::size_t room() const;
    void remove(std::span<const int> ids);
    /// Undoes the latest remove().
    void putBack();
    bool canPutBack() const { return !removed_.empty(); }
    /// Ticking or renaming a run keeps it, if there is room.
    void setShown(int id, bool shown);
    void rename(int id, const QString& name);
    /// Names the run that began at this time, in any experiment, without keeping it.
    void takeName(qint64 begun, const QString& name);
    void setAsOne(const std::string& key, bool asOne);

    /// Archives the kept runs and forgets the others. Call it when the settings are replaced.
    void startExperiment(const QString& name);
    const QString& experiment() const { return experiment_; }
    /// Oldest first.
    const std::vector<Experiment>& earlier() const { return earlier_; }
    /// Lists an earlier experiment's runs instead of the kept ones, which are archived in turn.
    void showEarlier(std::size_t index);
    /// The kept runs of all experiments, and the reverse. Runs without an experiment are archived together.
    std::vector<Entry> stored() const;
    void restore(std::vector<Entry> runs);

    /// Lists each run of this store when it is over.
    void follow(const RunStore& store);
    /// Lists a run that was not on the screen, without a tick.
    void record(KeptRun run);
    /// How a run was listed when its experiment was last open.
    struct Looks {
        int slot = 0;
        bool shown = false;
    };
    /// Lists such a run again. If an earlier experiment keeps it, it moves here with its name.
    void relist(KeptRun run, Looks looks);
    /// Removes the runs that are not kept.
    void clearHistory();
    /// The run before the one in the store, with its excerpt; null if there is none or it has no tick.
    std::shared_ptr<const KeptRun> previous(const RunStore& store) const;
    /// The names of previous() for a view that draws it in grey, longest first.
    QStringList previousNames(const RunStore& store) const;
    /// The question of the example that is this experiment. Its controls have the words for the runs.
    const ExampleQuestion& question() const { return question_; }
    void setQuestion(const ExampleQuestion& question);

    /// Forgets the previous run and the one in the store, because the next belongs to another experiment.
    void forgetPrevious();
    /// While it is off, runs are not listed. A lesson's runs are not part of the Lab's experiment.
    void setRemembers(bool on);
    /// The run in the store is being replaced before its end, so the one before it remains the previous run.
    void supersedeRun() { storeIsForeign_ = storeIsForeign_ || latest_; }
    /// Whether automatic names must not give away the attack.
    void setHidesAttack(bool on);

  Q_SIGNALS:
    void changed();
    /// previous() has been forgotten. It also changes when the store is reset.
    void previousForgotten();
    /// A run has left the list, other than by clearHistory() or with its experiment.
    void dropped(qint64 begun);

  private:
    /// Ends every change: it limits the list, names and groups the runs, and emits changed().
    void update();
    Entry* find(qint64 begun, const RunSpec& spec);
    Entry newEntry(KeptRun run);
    /// Lists kept runs from elsewhere.
    void adopt(std::vector<Entry> runs);
    void archive();
    /// The lowest unused slot whose colour no ticked run has, if there is one.
    int freeSlot(int wanted = -1) const;
    QString freeName(const QString& wanted, int except = -1) const;

    void onStoreChanged(const RunStore::Changes& changes);
    void beginRun();
    void endRun();
    /// Gives `entry` the colour and name of `twin`, which is the same simulation.
    static void takeLooks(Entry& entry, const Entry& twin);
    void mergeRepeats();
    /// The entry of this run, or else of one that has replaced it.
    const Entry* entryFor(const KeptRun& run) const;
    RunSpec settingsToName(const KeptRun& run) const;
    void resetNames();
    void nameRuns();

    std::vector<Entry> entries_, removed_;
    std::vector<Group> groups_;
    int nextId_ = 1;
    QString experiment_;
    std::vector<Experiment> earlier_;

    const RunStore* followed_ = nullptr;
    std::optional<Entry> underWay_;     ///< its run has only settings, faults and forks
    std::optional<qint64> shownBegun_;  ///< of the latest run that the store has had
    std::shared_ptr<const KeptRun> latest_, beforeLatest_;
    bool storeIsForeign_ = false;  ///< the followed store's run began in an earlier experiment
    bool remembers_ = true, hidesAttack_ = false;
    ExampleQuestion question_;
    std::string sharedName_;  ///< of the experiment's settings, so it sets no run apart
    RunNames names_;
};

/// "Ring: mean of 3 seeds".
QString nameOfSeeds(const KeptRuns::Entry& first, std::size_t seeds);

/// True if the steps of two runs have different numbers of samples, so that their times don't compare.
bool differInBatch(const RunOutcome& a, const RunOutcome& b);

/// How the ranks of a run are connected, and what compresses their gradients.
QString algorithmWords(const RunSpec& spec);

/// The settings of a store's run, with the faults that the user injected.
RunSpec settingsAsRun(const RunStore& store);

/// What sets `spec` apart from `other`: "8 workers", "no attack".
QStringList differencesOf(const RunSpec& spec, const RunSpec& other);
/// The same in one line; with more than three differences, the first three and "…".
QString differenceWords(const RunSpec& spec, const RunSpec& other);

/// What sets `spec` apart from `other`, to follow "with" in a sentence: "the median", "8 workers". Empty if
/// nothing does. The words of the question's controls take precedence.
QString differencePhrase(const RunSpec& spec, const RunSpec& other, bool hideAttack,
                         const ExampleQuestion& question = {});
/// The same as a label: "Median", "8 workers".
QString differenceLabel(const RunSpec& spec, const RunSpec& other, bool hideAttack,
                        const ExampleQuestion& question = {});

}  // namespace rondo::ui
