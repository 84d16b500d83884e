// KeptRuns: earlier experiments, and the previous run of the current one.
#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "engine/results/run_names.h"
#include "ui/kit/run_style.h"
#include "ui/run/store/run_excerpt.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

bool isComplete(const KeptRun& run) {
    return run.ending.state != RunState::Stopped;
}

/// A simulation that was stopped early is the beginning of a complete one with the same settings.
bool repeatEachOther(const KeptRun& a, const KeptRun& b) {
    if (!isSameRun(a.spec, b.spec) || a.faults.size() != b.faults.size() ||
        !isSameRun(a.settingsAsRun(), b.settingsAsRun()))
        return false;
    if (a.spec.runOn == RunOn::Virtual && !isOutside(a.spec) && isComplete(a) != isComplete(b)) return true;
    return std::ranges::all_of(std::array{Metric::Seconds, Metric::Steps, Metric::TrainLoss},
                               [&](Metric metric) { return a.metrics[metric] == b.metrics[metric]; });
}

}  // namespace

void KeptRuns::archive() {
    removed_.clear();
    if (entries_.empty()) return;
    const QString name = experiment_.isEmpty() ? entries_.front().name : experiment_;
    earlier_.push_back({name, std::exchange(entries_, {})});
}

void KeptRuns::startExperiment(const QString& name) {
    const bool hadRuns = !entries_.empty() || !removed_.empty();
    archive();
    experiment_ = name.simplified();
    remembers_ = true;
    history_.clear();
    if (hadRuns) regroup();
    forgetPrevious();
}

void KeptRuns::forgetPrevious() {
    latest_ = beforeLatest_ = nullptr;
    storeIsForeign_ = true;
    relist();
    Q_EMIT previousForgotten();
}

void KeptRuns::setRemembers(bool on) {
    if (std::exchange(remembers_, on) != on) forgetPrevious();
}

void KeptRuns::setQuestion(const ExampleQuestion& question) {
    question_ = question;
    named_.clear();
}

void KeptRuns::setHidesAttack(bool on) {
    hidesAttack_ = on;
    relist();
}

void KeptRuns::showEarlier(std::size_t index) {
    if (index >= earlier_.size()) return;
    Experiment chosen = std::move(earlier_[index]);
    earlier_.erase(earlier_.begin() + static_cast<std::ptrdiff_t>(index));
    archive();
    experiment_ = chosen.name;
    entries_ = std::move(chosen.entries);
    regroup();
}

std::vector<KeptRuns::Entry> KeptRuns::stored() const {
    std::vector<Entry> all;
    const auto take = [&all](const std::vector<Entry>& entries, std::size_t archive, const QString& name) {
        for (const Entry& entry : entries) {
            all.push_back(entry);
            all.back().archive = static_cast<int>(archive);
            all.back().experiment = name;
        }
    };
    take(entries_, 0, experiment_);
    for (std::size_t i = 0; i < earlier_.size(); ++i) take(earlier_[i].entries, i + 1, earlier_[i].name);
    return all;
}

void KeptRuns::restore(std::vector<Entry> runs) {
    std::map<int, Experiment> experiments;
    for (Entry& entry : runs) {
        entry.id = nextId_++;
        Experiment& experiment = experiments[entry.archive];
        experiment.name = entry.archive == kUnassigned ? tr("Kept by an earlier version") : entry.experiment;
        experiment.entries.push_back(std::move(entry));
    }
    for (auto& [archive, experiment] : experiments) {
        if (archive == 0 && entries_.empty()) {
            experiment_ = experiment.name;
            entries_ = std::move(experiment.entries);
        } else {
            earlier_.push_back(std::move(experiment));
        }
    }
    regroup();
}

void KeptRuns::follow(const RunStore& store) {
    followed_ = &store;
    connect(&store, &RunStore::changed, this, [this, &store](const RunStore::Changes& changes) {
        if (changes.reset) storeIsForeign_ = false;
        if (changes.state && store.over() && !storeIsForeign_ && remembers_) remember(store);
        if (changes.reset || changes.state || changes.has<FaultHappened>()) relist();
    });
}

void KeptRuns::remember(const RunStore& store) {
    auto run = KeptRun::of(store);
    if (!run) return;
    KeptRun plain = *run;
    run->excerpt = excerptOf(store, false);
    run->servingPoints = store.serving().points();
    if (latest_ && !latest_->isIn(store)) beforeLatest_ = latest_;
    latest_ = std::make_shared<const KeptRun>(std::move(*run));
    record(std::move(plain));
}

void KeptRuns::record(KeptRun run) {
    if (std::ranges::count(history_, run.begun, &KeptRun::begun) > 0) return;
    const auto twin =
        std::ranges::find_if(history_, [&](const auto& other) { return repeatEachOther(*other, run); });
    if (twin != history_.end()) {
        // The run that the user has watched is preferred to its copy from the background.
        const auto rank = [this](const KeptRun& one) {
            return std::tuple(isComplete(one), latest_ && latest_->begun == one.begun, one.begun);
        };
        if (rank(**twin) > rank(run)) return drop(run.begun);
        drop((*twin)->begun);
    }
    const auto later = std::ranges::upper_bound(history_, run.begun, {}, &KeptRun::begun);
    history_.insert(later, std::make_shared<const KeptRun>(std::move(run)));
    if (history_.size() > kMost) drop(history_.front()->begun);
    relist();
}

void KeptRuns::drop(qint64 begun) {
    std::erase_if(history_, [begun](const auto& run) { return run->begun == begun; });
    Q_EMIT dropped(begun);
}

void KeptRuns::clearHistory() {
    if (!std::exchange(history_, {}).empty()) relist();
}

std::shared_ptr<const KeptRun> KeptRuns::previous(const RunStore& store) const {
    const auto& run = latest_ && latest_->isIn(store) ? beforeLatest_ : latest_;
    return run && (!store.hasRun() || run->spec.origin == store.spec().origin) ? run : nullptr;
}

namespace {

RunSpec settingsToName(RunSpec spec, bool hideAttack) {
    spec.name.clear();
    if (!hideAttack) return spec;
    spec.attack = NoAttack{};
    spec.liars = {};
    return spec;
}

}  // namespace

void KeptRuns::nameRuns() {
    std::vector<RunSpec> runs;
    const auto add = [&](RunSpec spec) {
        spec = settingsToName(std::move(spec), hidesAttack_);
        if (std::ranges::count(runs, spec) == 0) runs.push_back(std::move(spec));
    };
    for (const auto& run : history_) add(run->settingsAsRun());
    if (followed_ && followed_->hasRun()) add(settingsAsRun(*followed_));
    if (runs != named_) names_ = namesOfRuns(runs, question_);
    named_ = std::move(runs);
}

QString KeptRuns::nameAmongRuns(const RunSpec& settingsAsRun) const {
    const auto found = std::ranges::find(named_, settingsToName(settingsAsRun, hidesAttack_));
    if (found == named_.end()) return {};
    return QString::fromStdString(names_[static_cast<std::size_t>(found - named_.begin())]);
}

QStringList KeptRuns::previousNames(const RunStore& store, bool hideAttack) const {
    const QString plain = tr("previous run");
    const auto before = previous(store);
    if (!before || !store.hasRun()) return {plain};
    const RunSpec earlier = before->settingsAsRun(), now = settingsAsRun(store);
    const QString label = differenceLabel(earlier, now, hideAttack, question_);
    if (label.isEmpty())
        return isSameRun(earlier, now) ? QStringList{tr("previous run: same settings"), plain}
                                       : QStringList{plain};
    const QString name = hideAttack == hidesAttack_ ? nameAmongRuns(earlier) : QString();
    // The verdict may quote a complete run of these settings, which was made in the background.
    const QString role = isComplete(*before) ? plain : tr("stopped early");
    return {tr("%1 (%2)").arg(name.isEmpty() ? label : name, role), label, plain};
}

std::shared_ptr<const KeptRun> KeptRuns::inHistory(const std::shared_ptr<const KeptRun>& run) const {
    const auto twin =
        std::ranges::find_if(history_, [&](const auto& other) { return repeatEachOther(*other, *run); });
    return twin == history_.end() || (*twin)->begun == run->begun ? run : *twin;
}

void KeptRuns::relist() {
    constexpr int kCurrentId = std::numeric_limits<int>::max();
    nameRuns();
    std::vector<Entry> pair;
    const auto add = [&](int id, int slot, const std::shared_ptr<const KeptRun>& run, const QString& plain) {
        const QString name = nameAmongRuns(run->settingsAsRun());
        if (!has(*run))
            pair.push_back({id, slot, name.isEmpty() ? plain : tr("%1 (%2)").arg(name, plain.toLower()), true,
                            false, run});
    };
    if (const auto before = followed_ && followed_->hasRun() ? previous(*followed_) : nullptr) {
        const bool isOver = latest_ && latest_->isIn(*followed_) && followed_->over();
        // A run that has been repeated on the screen is listed twice on purpose.
        const bool isRepeated = isOver && repeatEachOther(*before, *latest_);
        add(kCurrentId - 1, RunStyle::kPreviousSlot, isRepeated ? before : inHistory(before),
            tr("Previous run"));
        if (isOver) add(kCurrentId, RunStyle::kCurrentSlot, latest_, tr("This run"));
    }
    listed_ = entries_;
    listHistory(pair);
    listed_.insert(listed_.end(), pair.begin(), pair.end());
    Q_EMIT listChanged();
}

void KeptRuns::listHistory(const std::vector<Entry>& pair) {
    constexpr int kFirstId = std::numeric_limits<int>::max() - 2 * static_cast<int>(kMost);
    QStringList names;
    for (const auto& run : history_) names << nameAmongRuns(run->settingsAsRun());
    for (std::size_t i = history_.size(); i-- > 0 && listed_.size() + pair.size() < kMost;) {
        const KeptRun& run = *history_[i];
        const bool isShown = followed_ && run.isIn(*followed_);
        const bool isInPair = std::ranges::any_of(pair, [&](const Entry& one) {
            return one.run->begun == run.begun || (isComplete(*one.run) && repeatEachOther(*one.run, run));
        });
        if (has(run) || isInPair || (isShown && history_.size() == 1)) continue;
        const QString plain = isShown ? tr("This run") : tr("Run %1").arg(i + 1);
        QString name = names[static_cast<qsizetype>(i)];
        if (name.isEmpty())
            name = plain;
        else if (isShown || names.count(name) > 1)
            name = tr("%1 (%2)").arg(name, plain.toLower());
        listed_.insert(
            listed_.begin() + std::ssize(entries_),
            {kFirstId + static_cast<int>(i), isShown ? RunStyle::kCurrentSlot : RunStyle::kPreviousSlot, name,
             isShown, false, history_[i]});
    }
}

int KeptRuns::keepListed(int id) {
    const auto found = std::ranges::find(listed_, id, &Entry::id);
    if (found == listed_.end() || found->slot >= 0 || room() == 0) return id;
    entries_.push_back({nextId_++, freeSlot(), nameFor(*found->run), true, false, found->run});
    regroup();
    return entries_.back().id;
}

std::optional<std::pair<KeptRuns::Entry, KeptRuns::Entry>> KeptRuns::latestPair() const {
    if (!followed_ || !followed_->over() || !latest_ || !latest_->isIn(*followed_)) return std::nullopt;
    const auto before = previous(*followed_);
    if (!before) return std::nullopt;
    const auto entryOf = [this](const KeptRun& run) {
        return std::ranges::find_if(listed_, [&](const Entry& entry) {
            return entry.run->begun == run.begun && entry.run->spec == run.spec;
        });
    };
    auto earlier = entryOf(*before);
    if (earlier == listed_.end()) earlier = entryOf(*inHistory(before));
    if (earlier == listed_.end() || entryOf(*latest_) == listed_.end()) return std::nullopt;
    return std::pair(*earlier, *entryOf(*latest_));
}

}  // namespace rondo::ui
