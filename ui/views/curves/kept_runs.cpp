#include "ui/views/curves/kept_runs.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <utility>

#include "engine/settings/run_spec_json.h"

namespace rondo::ui {

namespace {

/// Settings without those in which members of a group may differ.
std::string keyOf(RunSpec spec) {
    spec.seed = 0;
    spec.name.clear();
    return boost::json::serialize(toJson(spec));
}

bool holdsRun(const std::vector<KeptRuns::Entry>& entries, qint64 begun, const RunSpec& spec) {
    return std::ranges::any_of(entries, [&](const KeptRuns::Entry& entry) {
        return entry.run->begun == begun && entry.run->spec == spec;
    });
}

std::vector<KeptRuns::Group> groupsOf(const std::vector<KeptRuns::Entry>& entries) {
    struct Found {
        std::map<std::int64_t, std::size_t> latest;  // by seed
        std::size_t first = 0;
    };
    std::map<std::string, Found> found;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        const RunSpec spec = entries[i].run->settingsAsRun();
        if (!entries[i].run->forks.empty()) continue;  // a branch had other settings before its fork
        auto [it, fresh] = found.try_emplace(keyOf(spec));
        if (fresh) it->second.first = i;
        it->second.latest[spec.seed] = i;
    }
    std::vector<KeptRuns::Group> groups;
    for (const auto& [key, one] : found) {
        if (one.latest.size() < 2) continue;
        KeptRuns::Group group{
            key,
            KeptRuns::tr("%1: mean of %2 seeds").arg(entries[one.first].name).arg(one.latest.size()),
            {},
            true};
        for (const auto& [seed, place] : one.latest) group.members.push_back(place);
        std::sort(group.members.begin(), group.members.end());
        groups.push_back(std::move(group));
    }
    std::sort(groups.begin(), groups.end(),
              [](const auto& a, const auto& b) { return a.members.front() < b.members.front(); });
    return groups;
}

}  // namespace

void KeptRuns::regroup() {
    groups_ = groupsOf(entries_);
    for (Group& group : groups_) {
        const auto apart = [this](std::size_t member) { return entries_[member].apart; };
        group.asOne = std::none_of(group.members.begin(), group.members.end(), apart);
        for (const std::size_t member : group.members) entries_[member].apart = !group.asOne;
    }
    relist();
    Q_EMIT changed();
}

int KeptRuns::freeSlot(int wanted) const {
    const auto isFree = [this](int slot) {
        return std::none_of(entries_.begin(), entries_.end(),
                            [slot](const Entry& entry) { return entry.slot == slot; });
    };
    if (wanted >= 0 && isFree(wanted)) return wanted;
    int slot = 0;
    while (!isFree(slot)) ++slot;
    return slot;
}

QString KeptRuns::freeName(const QString& wanted, int except) const {
    const auto taken = [&](const QString& name) {
        return std::any_of(entries_.begin(), entries_.end(),
                           [&](const Entry& e) { return e.id != except && e.name == name; });
    };
    QString name = wanted;
    for (int i = 2; taken(name); ++i) name = QStringLiteral("%1 (%2)").arg(wanted).arg(i);
    return name;
}

QString KeptRuns::nameFor(const KeptRun& run) const {
    QString name = QString::fromStdString(run.spec.name).simplified();
    if (name.isEmpty()) name = tr("Run");
    const auto same = std::find_if(entries_.begin(), entries_.end(),
                                   [&](const Entry& e) { return e.run->spec.name == run.spec.name; });
    if (same == entries_.end()) return freeName(name);
    const QString difference = differenceWords(run.settingsAsRun(), same->run->settingsAsRun());
    return freeName(difference.isEmpty() ? name : name + QStringLiteral(" · ") + difference);
}

bool KeptRuns::has(const RunStore& store) const {
    return store.hasRun() && holdsRun(entries_, store.started()->unixMilliseconds, store.spec());
}

bool KeptRuns::has(const KeptRun& run) const {
    return holdsRun(entries_, run.begun, run.spec);
}

bool KeptRuns::has(qint64 begun, const RunSpec& spec) const {
    return holdsRun(entries_, begun, spec) ||
           std::ranges::any_of(earlier_, [&](const Experiment& experiment) {
               return holdsRun(experiment.entries, begun, spec);
           });
}

std::size_t KeptRuns::room() const {
    std::size_t all = entries_.size();
    for (const Experiment& experiment : earlier_) all += experiment.entries.size();
    return std::min(kMost - std::min(kMost, entries_.size()), kMaxStored - std::min(kMaxStored, all));
}

KeptRuns::Answer KeptRuns::keep(const RunStore& store) {
    auto run = KeptRun::of(store);
    if (!run) return Answer::Nothing;
    if (has(store)) return Answer::Already;
    if (room() == 0) return Answer::Full;
    const QString name = nameFor(*run);
    entries_.push_back(
        {nextId_++, freeSlot(), name, true, false, std::make_shared<const KeptRun>(std::move(*run))});
    regroup();
    return Answer::Kept;
}

std::optional<std::size_t> KeptRuns::add(std::vector<Entry> runs) {
    std::erase_if(runs, [this](const Entry& entry) { return has(*entry.run); });
    if (runs.size() > room()) return std::nullopt;
    const std::size_t first = entries_.size();
    for (Entry& entry : runs) {
        entry.id = nextId_++;
        entry.name = freeName(entry.name);
        if (freeSlot(entry.slot) != entry.slot) entry.slot = -1;
        entries_.push_back(std::move(entry));
    }
    // Only now is it known which slots the others leave free.
    for (std::size_t i = first; i < entries_.size(); ++i)
        if (entries_[i].slot < 0) entries_[i].slot = freeSlot();
    if (!runs.empty()) regroup();
    return runs.size();
}

void KeptRuns::remove(std::span<const int> ids) {
    for (const Entry& entry : std::vector(listed_)) {
        if (std::ranges::count(ids, entry.id) == 0) continue;
        drop(entry.run->begun);
        if (entry.slot >= 0) continue;
        for (auto* run : {&latest_, &beforeLatest_})
            if (*run == entry.run) *run = nullptr;
        regroup();
    }
    std::vector<Entry> gone, left;
    for (Entry& entry : entries_) {
        const bool named = std::find(ids.begin(), ids.end(), entry.id) != ids.end();
        (named ? gone : left).push_back(std::move(entry));
    }
    entries_ = std::move(left);
    if (gone.empty()) return;
    removed_ = std::move(gone);
    regroup();
}

void KeptRuns::putBack() {
    for (Entry& entry : removed_) {
        if (room() == 0) break;
        entry.slot = freeSlot(entry.slot);
        entry.name = freeName(entry.name);
        entries_.push_back(std::move(entry));
    }
    removed_.clear();
    std::sort(entries_.begin(), entries_.end(), [](const Entry& a, const Entry& b) { return a.id < b.id; });
    regroup();
}

void KeptRuns::setShown(int id, bool shown) {
    if (const auto one = std::ranges::find(listed_, id, &Entry::id);
        one != listed_.end() && one->shown != shown)
        id = keepListed(id);
    for (Entry& entry : entries_) {
        if (entry.id != id || entry.shown == shown) continue;
        entry.shown = shown;
        regroup();
    }
}

void KeptRuns::rename(int id, const QString& name) {
    const QString wanted = name.simplified();
    if (!wanted.isEmpty()) id = keepListed(id);
    for (Entry& entry : entries_) {
        if (entry.id != id || wanted.isEmpty() || entry.name == wanted) continue;
        entry.name = freeName(wanted, id);
        regroup();
    }
}

void KeptRuns::setAsOne(const std::string& key, bool asOne) {
    const auto group =
        std::find_if(groups_.begin(), groups_.end(), [&](const Group& one) { return one.key == key; });
    if (group == groups_.end() || group->asOne == asOne) return;
    for (const std::size_t member : group->members) entries_[member].apart = !asOne;
    regroup();
}

}  // namespace rondo::ui
