#pragma once

#include <QObject>
#include <QString>
#include <QStringList>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "engine/results/answer.h"
#include "engine/results/example_question.h"
#include "engine/spec/run_spec.h"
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
    /// The first evaluation that reached an accuracy (0–1); empty when none did.
    std::optional<CurvePoint> reached(double target) const;
};

/// The runs that are kept for comparison, in the order in which they were added. They belong to one
/// experiment: an example or file with all edits made to it. The runs of earlier experiments are archived,
/// and can be shown again. Thread: GUI only.
class KeptRuns final : public QObject {
    Q_OBJECT
  public:
    static constexpr std::size_t kMost = 64;        ///< in one experiment
    static constexpr std::size_t kMaxStored = 256;  ///< in all experiments together

    struct Entry {
        int id = 0;    ///< unique while it is kept
        int slot = 0;  ///< selects its colour and line style: the lowest free number
        QString name;  ///< unique
        bool shown = true;
        bool apart = false;  ///< its group is drawn as separate runs
        std::shared_ptr<const KeptRun> run;
        // Set in stored() and in files.
        int archive = kUnassigned;  ///< 0 for the current experiment, else the number of an earlier one
        QString experiment = {};    ///< its name
    };
    static constexpr int kUnassigned = -1;  ///< from a file that has no experiments
    struct Experiment {
        QString name;
        std::vector<Entry> entries;  ///< at least one
    };
    /// Runs that differ only in their seed: for each seed the latest one.
    struct Group {
        std::string key;
        QString name;
        std::vector<std::size_t> members;  ///< indices in entries(); at least two
        bool asOne = true;                 ///< drawn as mean and range
    };
    enum class Answer { Kept, Already, Full, Nothing };

    using QObject::QObject;

    /// Names it like its settings; if that name is taken, adds what differs.
    Answer keep(const RunStore& store);
    /// Keeps runs of another comparison, with their names and styles as far as these are free. Those that are
    /// kept already are left out. Returns how many were new; none where there isn't room for all of them.
    std::optional<std::size_t> add(std::vector<Entry> runs);
    /// True if the current experiment has this run.
    bool has(const RunStore& store) const;
    bool has(const KeptRun& run) const;
    /// True if any experiment has this run.
    bool has(qint64 begun, const RunSpec& spec) const;
    void remove(std::span<const int> ids);
    /// Undoes the latest remove().
    void putBack();
    bool canPutBack() const { return !removed_.empty(); }
    void setShown(int id, bool shown);
    void rename(int id, const QString& name);
    void setAsOne(const std::string& key, bool asOne);
    /// Whether the run that is starting will be kept. It is then drawn in its own style from the start.
    void expectRun(bool expected) { expectsRun_ = expected; }
    std::optional<int> expectedSlot() const { return expectsRun_ ? std::optional(freeSlot()) : std::nullopt; }
    /// How many more runs can be kept.
    std::size_t room() const;

    /// Archives the kept runs and forgets the previous run. Call it when the settings are replaced.
    void startExperiment(const QString& name);
    /// Oldest first.
    const std::vector<Experiment>& earlier() const { return earlier_; }
    /// Makes an earlier experiment's runs the current ones, which are archived in turn.
    void showEarlier(std::size_t index);
    /// The runs of all experiments, and the reverse. Runs without an experiment are archived together.
    std::vector<Entry> stored() const;
    void restore(std::vector<Entry> runs);

    /// Remembers each run of this store when it is over, for previous().
    void follow(const RunStore& store);
    /// The latest completed run of this experiment other than the one in the store; null if there is none.
    std::shared_ptr<const KeptRun> previous(const RunStore& store) const;

    /// The latest kMost runs of this experiment that are over, oldest first.
    const std::vector<std::shared_ptr<const KeptRun>>& history() const { return history_; }
    /// Adds a run to it. Of two that repeat each other, the more complete or else the later one stays.
    void record(KeptRun run);
    void clearHistory();

    /// The name of these settings among the runs of this experiment; empty if nothing sets them apart.
    QString nameAmongRuns(const RunSpec& settingsAsRun) const;
    /// The names of previous() for a legend, longest first.
    QStringList previousNames(const RunStore& store, bool hideAttack) const;
    /// The question of the example that is this experiment. Its controls have the words for the runs.
    const ExampleQuestion& question() const { return question_; }
    void setQuestion(const ExampleQuestion& question);

    /// Forgets the previous run and the one in the store, because the next belongs to another experiment.
    void forgetPrevious();
    /// While it is off, runs are not remembered. A lesson's runs are not part of the Lab's experiment.
    void setRemembers(bool on);
    /// The run in the store is being replaced before its end, so the one before it remains the previous run.
    void supersedeRun() { storeIsForeign_ = storeIsForeign_ || latest_; }
    /// Whether the names in listed() must not give away the attack.
    void setHidesAttack(bool on);

    const std::vector<Entry>& entries() const { return entries_; }
    /// entries(), followed by the other runs of history(), of which only the previous and the current one are
    /// drawn. Renaming, showing or hiding one of these keeps it.
    const std::vector<Entry>& listed() const { return listed_; }
    /// The entries of listed() for the previous run and for the current one, once that is over.
    std::optional<std::pair<Entry, Entry>> latestPair() const;
    const std::vector<Group>& groups() const { return groups_; }

  Q_SIGNALS:
    void changed();
    void listChanged();  ///< listed(); also after changed()
    /// previous() has been forgotten. It also changes when the store is reset.
    void previousForgotten();
    /// A run has left history(), other than by clearHistory().
    void dropped(qint64 begun);

  private:
    void regroup();  ///< after each change of the entries
    void relist();
    void nameRuns();
    void listHistory(const std::vector<Entry>& pair);
    /// The run of history() that stands for this one, or else the run itself.
    std::shared_ptr<const KeptRun> inHistory(const std::shared_ptr<const KeptRun>& run) const;
    void drop(qint64 begun);
    /// Keeps a run that is only listed, and returns its new ID. Any other ID is returned as it is.
    int keepListed(int id);
    void archive();
    void remember(const RunStore& store);
    int freeSlot(int wanted = -1) const;
    QString freeName(const QString& wanted, int except = -1) const;
    QString nameFor(const KeptRun& run) const;

    std::vector<Entry> entries_, removed_, listed_;
    const RunStore* followed_ = nullptr;
    bool remembers_ = true, hidesAttack_ = false;
    std::vector<Group> groups_;
    int nextId_ = 1;
    bool expectsRun_ = false;
    QString experiment_;
    ExampleQuestion question_;
    std::vector<Experiment> earlier_;
    std::shared_ptr<const KeptRun> latest_, beforeLatest_;
    std::vector<std::shared_ptr<const KeptRun>> history_;
    std::vector<RunSpec> named_;  ///< the runs of history() and of the store
    std::vector<std::string> names_;
    bool storeIsForeign_ = false;  ///< the followed store's run began in an earlier experiment
};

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
