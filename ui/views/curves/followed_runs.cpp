// KeptRuns: the runs that it lists, ticks and names by itself.
#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "ui/run/settings/run_name.h"
#include "ui/run/store/run_excerpt.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/run_family.h"

namespace rondo::ui {

namespace {

bool isComplete(const KeptRun& run) {
    return run.ending.state != RunState::Stopped;
}

bool haveSameSettings(const KeptRun& a, const KeptRun& b) {
    return isSameRun(a.spec, b.spec) && a.forks == b.forks && isSameRun(a.settingsAsRun(), b.settingsAsRun());
}

bool areSameSimulation(const KeptRun& a, const KeptRun& b) {
    return a.spec.runOn == RunOn::Virtual && !isOutside(a.spec) && haveSameSettings(a, b);
}

/// A simulation that was stopped early is the beginning of a complete one with the same settings.
bool repeatEachOther(const KeptRun& a, const KeptRun& b) {
    if (isComplete(a) != isComplete(b) && areSameSimulation(a, b)) return true;
    return std::ranges::all_of(std::array{Metric::Seconds, Metric::Steps, Metric::TrainLoss},
                               [&](Metric metric) { return a.metrics[metric] == b.metrics[metric]; }) &&
           haveSameSettings(a, b);
}

bool isOutOfSight(const KeptRuns::Entry& entry) {
    return !entry.shown && !entry.isKept;
}

/// As much of a run under way as its name needs.
KeptRun outlineOf(const RunStore& store) {
    KeptRun run;
    run.spec = store.spec();
    run.begun = store.started()->unixMilliseconds;
    run.forks = forksOf(store.all<RunBranched>());
    run.faults = store.faults();
    return run;
}

}  // namespace

void KeptRuns::follow(const RunStore& store) {
    followed_ = &store;
    connect(&store, &RunStore::changed, this, &KeptRuns::onStoreChanged);
}

void KeptRuns::onStoreChanged(const RunStore::Changes& changes) {
    if (!changes.reset && !changes.state && !changes.has<FaultHappened, RunBranched>()) return;
    const RunStore& store = *followed_;
    if (changes.reset) storeIsForeign_ = false;
    if (underWay_ && !underWay_->run->isIn(store)) underWay_.reset();
    if (store.hasRun() && !storeIsForeign_ && remembers_) {
        if (changes.reset || shownBegun_ != store.started()->unixMilliseconds) beginRun();
        if (underWay_) underWay_->run = std::make_shared<const KeptRun>(outlineOf(store));
        if (changes.state && store.over()) endRun();
    }
    update();
}

void KeptRuns::beginRun() {
    const RunStore& store = *followed_;
    const bool isReplay =
        std::exchange(shownBegun_, store.started()->unixMilliseconds) == store.started()->unixMilliseconds;
    if (isReplay && entryOf(store)) return;
    auto before = previous(store);
    // An experiment that was reopened has had no run on the screen yet.
    for (const Entry& entry : entries_)
        if (!latest_ && entry.shown && !isOnScreen(entry)) before = entry.run;
    const bool hasSameData = before && before->spec.data.index() == store.spec().data.index();
    const Entry* staysTicked = hasSameData ? entryFor(*before) : nullptr;
    for (Entry& entry : entries_)
        entry.shown = isOnScreen(entry) || &entry == staysTicked || (entry.isKept && entry.shown);
    mergeRepeats();
    if (entryOf(store)) return;
    underWay_ = newEntry(outlineOf(store));
    for (const Entry& entry : entries_)
        if (isOutOfSight(entry) && areSameSimulation(*entry.run, *underWay_->run))
            takeLooks(*underWay_, entry);
}

void KeptRuns::endRun() {
    const RunStore& store = *followed_;
    auto run = KeptRun::of(store);
    if (!run) return;
    const auto plain = std::make_shared<const KeptRun>(*run);
    run->excerpt = excerptOf(store, false);
    run->servingPoints = store.serving().points();
    if (latest_ && !latest_->isIn(store)) beforeLatest_ = latest_;
    latest_ = std::make_shared<const KeptRun>(std::move(*run));
    if (Entry* listed = find(plain->begun, plain->spec)) {
        if (!isComplete(*listed->run))
            listed->run = plain;  // it was kept before its end, or read from a file
    } else if (underWay_) {
        underWay_->run = plain;
        entries_.push_back(*underWay_);
    }
    const std::optional<Entry> ended = std::exchange(underWay_, std::nullopt);
    mergeRepeats();
    for (Entry& twin : entries_) {  // whose looks the run took, and which it has not repeated after all
        if (!ended || isOnScreen(twin)) continue;
        if (twin.slot == ended->slot) twin.slot = freeSlot();
        if (twin.name == ended->name) twin.name = freeName(twin.name, twin.id);
    }
}

void KeptRuns::takeLooks(Entry& entry, const Entry& twin) {
    entry.slot = twin.slot;
    entry.name = twin.name;
    entry.automaticName = twin.automaticName;
}

void KeptRuns::record(KeptRun run) {
    if (find(run.begun, run.spec) || (underWay_ && underWay_->run->begun == run.begun)) return;
    Entry entry = newEntry(std::move(run));
    entry.shown = false;
    if (underWay_ && areSameSimulation(*entry.run, *underWay_->run)) takeLooks(entry, *underWay_);
    const auto later = std::ranges::find_if(
        entries_, [&](const Entry& other) { return !other.isKept && other.run->begun > entry.run->begun; });
    entries_.insert(later, std::move(entry));
    mergeRepeats();
    update();
}

void KeptRuns::relist(KeptRun run, Looks looks) {
    if (find(run.begun, run.spec) || (underWay_ && underWay_->run->begun == run.begun)) return;
    Entry entry = newEntry(std::move(run));
    for (Experiment& experiment : earlier_)
        std::erase_if(experiment.entries, [&](const Entry& kept) {
            if (kept.run->begun != entry.run->begun || kept.run->spec != entry.run->spec) return false;
            entry.isKept = true;
            entry.apart = kept.apart;
            entry.name = freeName(kept.name);
            entry.automaticName = kept.automaticName;
            return true;
        });
    std::erase_if(earlier_, [](const Experiment& experiment) { return experiment.entries.empty(); });
    entry.shown = looks.shown;
    entry.slot = freeSlot(looks.slot);
    const auto later = std::ranges::find_if(
        entries_, [&](const Entry& other) { return other.run->begun > entry.run->begun; });
    entries_.insert(later, std::move(entry));
    update();
}

/// Two runs that repeat each other become one as soon as either is out of sight.
void KeptRuns::mergeRepeats() {
    const auto rank = [this](const Entry& entry) {
        return std::tuple(isComplete(*entry.run), isOnScreen(entry), entry.isKept, entry.shown,
                          entry.run->begun);
    };
    for (std::size_t i = entries_.size(); i-- > 0;) {
        const Entry loser = entries_[i];
        if (loser.isKept || isOnScreen(loser)) continue;
        const auto winner = std::ranges::find_if(entries_, [&](const Entry& other) {
            return (isOutOfSight(loser) || isOutOfSight(other)) && rank(other) > rank(loser) &&
                   repeatEachOther(*other.run, *loser.run);
        });
        if (winner == entries_.end()) continue;
        if (isOutOfSight(*winner) && (loser.shown || winner->name.isEmpty())) takeLooks(*winner, loser);
        winner->shown |= loser.shown;
        entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(i));
        Q_EMIT dropped(loser.run->begun);
    }
}

void KeptRuns::clearHistory() {
    if (std::erase_if(entries_, [this](const Entry& one) { return !one.isKept && !isOnScreen(one); }) > 0)
        update();
}

void KeptRuns::forgetPrevious() {
    latest_ = beforeLatest_ = nullptr;
    underWay_.reset();
    shownBegun_.reset();
    storeIsForeign_ = true;
    for (Entry& entry : entries_) entry.shown &= entry.isKept || isOnScreen(entry);
    update();
    Q_EMIT previousForgotten();
}

void KeptRuns::setRemembers(bool on) {
    if (std::exchange(remembers_, on) != on) forgetPrevious();
}

const KeptRuns::Entry* KeptRuns::entryOf(const RunStore& store) const {
    if (underWay_ && underWay_->run->isIn(store)) return &*underWay_;
    const auto found = std::ranges::find_if(entries_, [&](const Entry& one) { return one.run->isIn(store); });
    return found == entries_.end() ? nullptr : &*found;
}

int KeptRuns::slotOf(const RunStore& store) const {
    if (const Entry* entry = entryOf(store)) return entry->slot;
    const auto plotsFirstSlot = [](const Entry& entry) { return entry.shown && entry.slot == 0; };
    return std::ranges::any_of(entries_, plotsFirstSlot) ? freeSlot() : 0;
}

const KeptRuns::Entry* KeptRuns::entryFor(const KeptRun& run) const {
    auto found = std::ranges::find_if(
        entries_, [&](const Entry& one) { return one.run->begun == run.begun && one.run->spec == run.spec; });
    if (found == entries_.end())
        found = std::ranges::find_if(
            entries_, [&](const Entry& one) { return !isOnScreen(one) && repeatEachOther(*one.run, run); });
    return found == entries_.end() ? nullptr : &*found;
}

std::shared_ptr<const KeptRun> KeptRuns::previous(const RunStore& store) const {
    const auto& run = latest_ && latest_->isIn(store) ? beforeLatest_ : latest_;
    if (!run || (store.hasRun() && run->spec.origin != store.spec().origin)) return nullptr;
    const Entry* entry = entryFor(*run);
    return entry && entry->shown ? run : nullptr;
}

QStringList KeptRuns::previousNames(const RunStore& store) const {
    const QString plain = tr("previous run");
    const auto before = previous(store);
    if (!before) return {plain};
    const QString& name = entryFor(*before)->name;
    return {tr("%1 (%2)").arg(name, isComplete(*before) ? plain : tr("stopped early")), name, plain};
}

std::optional<std::pair<KeptRuns::Entry, KeptRuns::Entry>> KeptRuns::tickedPair() const {
    const Entry* onScreen = followed_ && followed_->over() ? entryOf(*followed_) : nullptr;
    if (!onScreen || underWay_) return std::nullopt;
    std::vector<const Entry*> ticked;
    for (const Entry& entry : entries_)
        if (entry.shown && entry.run->spec.origin == onScreen->run->spec.origin) ticked.push_back(&entry);
    if (ticked.size() < 2) return std::nullopt;
    const auto before = previous(*followed_);
    const Entry* ofPrevious = before ? entryFor(*before) : nullptr;
    std::ranges::stable_sort(
        ticked, {}, [&](const Entry* entry) { return std::pair(entry == onScreen, entry == ofPrevious); });
    return std::pair(*ticked[ticked.size() - 2], *ticked.back());
}

void KeptRuns::setQuestion(const ExampleQuestion& question) {
    question_ = question;
    resetNames();
    update();
}

void KeptRuns::setHidesAttack(bool on) {
    if (std::exchange(hidesAttack_, on) == on) return;
    resetNames();
    update();
}

void KeptRuns::resetNames() {
    ExampleQuestion question = question_;
    // With the attack taken out of the settings, such a control would call every run "No attack".
    std::erase_if(question.controls, [this](const ExampleControl& control) {
        return hidesAttack_ && (control.path.starts_with("attack") || control.path.starts_with("liars"));
    });
    names_ = RunNames(std::move(question));
}

/// The name in the settings becomes the run's title only if somebody has chosen it for this run.
RunSpec KeptRuns::settingsToName(const KeptRun& run) const {
    RunSpec spec = run.settingsAsRun();
    const RunSpec& first = run.forks.empty() ? run.spec : run.forks.front().parent;
    const bool isShared = first.name == sharedName_ || first.name == question_.baseline.name ||
                          first.name == RunSpec().name || first.name == automaticName(first).toStdString();
    spec.name = isShared && !isOutside(spec) ? std::string()
                                             : QString::fromStdString(first.name).simplified().toStdString();
    if (!hidesAttack_) return spec;
    spec.attack = NoAttack{};
    spec.liars = {};
    return spec;
}

void KeptRuns::nameRuns() {
    std::vector<std::pair<Entry*, RunSpec>> runs;
    runs.reserve(entries_.size() + 1);
    for (Entry& entry : entries_) runs.emplace_back(&entry, settingsToName(*entry.run));
    if (underWay_) runs.emplace_back(&*underWay_, settingsToName(*underWay_->run));
    for (const auto& [entry, settings] : runs) names_.add(settings);
    std::vector<Entry*> renamed;
    for (const auto& [entry, settings] : runs) {
        const QString name = entry->run->forks.empty() ? QString::fromStdString(names_.of(settings))
                                                       : branchName(entry->run->lineage(), hidesAttack_);
        if (entry->automaticName.value_or(name) == name && !entry->name.isEmpty()) continue;
        entry->automaticName = name;
        entry->name.clear();
        renamed.push_back(entry);
    }
    for (Entry* entry : renamed) {
        const QString name = entry->automaticName.value_or(QString());
        entry->name = freeName(name.isEmpty() ? tr("Run") : name, entry->id);
    }
}

}  // namespace rondo::ui
