#include "ui/views/curves/kept_runs.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <set>
#include <utility>

#include "engine/settings/run_spec_json.h"
#include "ui/kit/run_style.h"

namespace rondo::ui {

namespace {

/// Settings without those in which members of a group may differ.
std::string keyOf(RunSpec spec) {
    spec.seed = 0;
    spec.name.clear();
    return boost::json::serialize(toJson(spec));
}

bool keepsRun(const std::vector<KeptRuns::Entry>& entries, qint64 begun, const RunSpec& spec) {
    return std::ranges::any_of(entries, [&](const KeptRuns::Entry& entry) {
        return entry.isKept && entry.run->begun == begun && entry.run->spec == spec;
    });
}

std::vector<KeptRuns::Group> groupsOf(const std::vector<KeptRuns::Entry>& entries) {
    struct Found {
        std::map<std::int64_t, std::size_t> latest;  // by seed
        std::size_t first = 0;
    };
    std::map<std::string, Found> found;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        // A branch had other settings before its fork. The runs of a report have names, but are not kept.
        if ((!entries[i].isKept && entries[i].automaticName) || !entries[i].run->forks.empty()) continue;
        const RunSpec spec = entries[i].run->settingsAsRun();
        auto [it, fresh] = found.try_emplace(keyOf(spec));
        if (fresh) it->second.first = i;
        it->second.latest[spec.seed] = i;
    }
    std::vector<KeptRuns::Group> groups;
    for (const auto& [key, one] : found) {
        if (one.latest.size() < 2) continue;
        KeptRuns::Group group{key, nameOfSeeds(entries[one.first], one.latest.size()), {}, true};
        for (const auto& [seed, place] : one.latest) group.members.push_back(place);
        std::sort(group.members.begin(), group.members.end());
        groups.push_back(std::move(group));
    }
    std::sort(groups.begin(), groups.end(),
              [](const auto& a, const auto& b) { return a.members.front() < b.members.front(); });
    return groups;
}

}  // namespace

QString nameOfSeeds(const KeptRuns::Entry& first, std::size_t seeds) {
    const QString name = QString(first.name).remove(QStringLiteral(", seed %1").arg(first.run->spec.seed));
    return KeptRuns::tr("%1: mean of %2 seeds").arg(name, QString::number(seeds));
}

void KeptRuns::update() {
    while (entries_.size() > kMost) {
        const auto oldest = std::ranges::min_element(
            entries_, {}, [](const Entry& entry) { return std::pair(entry.isKept, entry.shown); });
        const qint64 begun = oldest->run->begun;
        entries_.erase(oldest);
        Q_EMIT dropped(begun);
    }
    nameRuns();
    groups_ = groupsOf(entries_);
    for (Group& group : groups_) {
        const auto apart = [this](std::size_t member) { return entries_[member].apart; };
        group.asOne = std::none_of(group.members.begin(), group.members.end(), apart);
        for (const std::size_t member : group.members) entries_[member].apart = !group.asOne;
    }
    Q_EMIT changed();
}

int KeptRuns::freeSlot(int wanted) const {
    std::set<int> used, tickedColours;
    const auto note = [&](const Entry& entry) {
        used.insert(entry.slot);
        if (entry.shown && entry.slot >= 0) tickedColours.insert(RunStyle::colourOf(entry.slot));
    };
    std::ranges::for_each(entries_, note);
    if (underWay_) note(*underWay_);
    if (!followed_) used.insert(0);  // for the run of the view that draws these
    if (wanted >= 0 && !used.contains(wanted)) return wanted;
    tickedColours.erase(0);
    if (std::ssize(tickedColours) == RunStyle::kColours) tickedColours.clear();
    int slot = 0;
    while (used.contains(slot) || tickedColours.contains(RunStyle::colourOf(slot))) ++slot;
    return slot;
}

QString KeptRuns::freeName(const QString& wanted, int except) const {
    const auto taken = [&](const QString& name) {
        const auto hasIt = [&](const Entry& entry) { return entry.id != except && entry.name == name; };
        return std::ranges::any_of(entries_, hasIt) || (underWay_ && hasIt(*underWay_));
    };
    QString name = wanted;
    for (int i = 2; taken(name); ++i) name = QStringLiteral("%1 (%2)").arg(wanted, QString::number(i));
    return name;
}

KeptRuns::Entry* KeptRuns::find(qint64 begun, const RunSpec& spec) {
    const auto found = std::ranges::find_if(
        entries_, [&](const Entry& entry) { return entry.run->begun == begun && entry.run->spec == spec; });
    return found == entries_.end() ? nullptr : &*found;
}

KeptRuns::Entry KeptRuns::newEntry(KeptRun run) {
    return {.id = nextId_++,
            .slot = freeSlot(),
            .name = {},
            .run = std::make_shared<const KeptRun>(std::move(run)),
            .isKept = false,
            .automaticName = QString()};
}

bool KeptRuns::keeps(qint64 begun, const RunSpec& spec) const {
    return keepsRun(entries_, begun, spec) ||
           std::ranges::any_of(earlier_, [&](const Experiment& experiment) {
               return keepsRun(experiment.entries, begun, spec);
           });
}

std::size_t KeptRuns::room() const {
    const auto kept = static_cast<std::size_t>(std::ranges::count_if(entries_, &Entry::isKept));
    std::size_t all = kept;
    for (const Experiment& experiment : earlier_) all += experiment.entries.size();
    return std::min(kMost - std::min(kMost, kept), kMaxStored - std::min(kMaxStored, all));
}

KeptRuns::Answer KeptRuns::keep(const RunStore& store) {
    if (!KeptRun::canBeKept(store)) return Answer::Nothing;
    Entry* entry = find(store.started()->unixMilliseconds, store.spec());
    if (entry && entry->isKept) return Answer::Already;
    if (room() == 0) return Answer::Full;
    auto run = KeptRun::of(store);
    if (!run) return Answer::Nothing;
    if (entry && isOnScreen(*entry) && &store == followed_ && store.over()) {
        entry->run = std::make_shared<const KeptRun>(std::move(*run));
    } else if (!entry) {
        Entry added = newEntry(std::move(*run));
        if (underWay_ && underWay_->run->isIn(store)) {
            takeLooks(added, *underWay_);
            underWay_.reset();
        }
        entry = &entries_.emplace_back(std::move(added));
    }
    entry->isKept = entry->shown = true;
    update();
    return Answer::Kept;
}

void KeptRuns::adopt(std::vector<Entry> runs) {
    for (const Entry& run : runs)
        if (const Entry* listed = find(run.run->begun, run.run->spec); listed && !listed->isKept)
            entries_.erase(entries_.begin() + (listed - entries_.data()));
    const std::size_t first = entries_.size();
    for (Entry& entry : runs) {
        entry.id = nextId_++;
        entry.name = freeName(entry.name);
        entry.automaticName.reset();
        if (freeSlot(entry.slot) != entry.slot) entry.slot = -1;
        entries_.push_back(std::move(entry));
    }
    // Only now is it known which slots the others leave free.
    for (std::size_t i = first; i < entries_.size(); ++i)
        if (entries_[i].slot < 0) entries_[i].slot = freeSlot();
}

std::optional<std::size_t> KeptRuns::add(std::vector<Entry> runs) {
    std::erase_if(runs,
                  [this](const Entry& one) { return keepsRun(entries_, one.run->begun, one.run->spec); });
    const std::size_t count = runs.size();
    const auto kept = static_cast<std::size_t>(std::ranges::count_if(entries_, &Entry::isKept));
    if (count > (std::ranges::any_of(runs, &Entry::isKept) ? room() : kMost - std::min(kMost, kept)))
        return std::nullopt;
    adopt(std::move(runs));
    if (count > 0) update();
    return count;
}

void KeptRuns::remove(std::span<const int> ids) {
    const auto gone = std::ranges::stable_partition(
        entries_, [ids](int id) { return std::ranges::count(ids, id) == 0; }, &Entry::id);
    if (gone.empty()) return;
    removed_.assign(gone.begin(), gone.end());
    entries_.erase(gone.begin(), gone.end());
    for (const Entry& entry : removed_) Q_EMIT dropped(entry.run->begun);
    update();
}

void KeptRuns::putBack() {
    for (Entry& entry : std::exchange(removed_, {})) {
        if (find(entry.run->begun, entry.run->spec) || (entry.isKept && room() == 0)) continue;
        entry.slot = freeSlot(entry.slot);
        entry.name = freeName(entry.name);
        const auto later = std::ranges::find_if(
            entries_, [&](int id) { return id > entry.id; }, &Entry::id);
        entries_.insert(later, std::move(entry));
    }
    update();
}

void KeptRuns::setShown(int id, bool shown) {
    const auto entry = std::ranges::find(entries_, id, &Entry::id);
    if (entry == entries_.end() || entry->shown == shown) return;
    entry->isKept |= shown && room() > 0;
    entry->shown = shown;
    update();
}

void KeptRuns::rename(int id, const QString& name) {
    const QString wanted = name.simplified();
    const auto entry = std::ranges::find(entries_, id, &Entry::id);
    if (entry == entries_.end() || wanted.isEmpty() || entry->name == wanted) return;
    entry->isKept |= room() > 0;
    entry->name = freeName(wanted, id);
    entry->automaticName.reset();
    update();
}

void KeptRuns::takeName(qint64 begun, const QString& name) {
    const auto rename = [&](Entry& entry, bool isListed) {
        if (entry.run->begun != begun) return;
        entry.name = isListed ? freeName(name, entry.id) : name;
        entry.automaticName.reset();
    };
    for (Entry& entry : entries_) rename(entry, true);
    if (underWay_) rename(*underWay_, true);
    for (Experiment& experiment : earlier_)
        for (Entry& entry : experiment.entries) rename(entry, false);
    update();
}

void KeptRuns::setAsOne(const std::string& key, bool asOne) {
    const auto group =
        std::find_if(groups_.begin(), groups_.end(), [&](const Group& one) { return one.key == key; });
    if (group == groups_.end() || group->asOne == asOne) return;
    for (const std::size_t member : group->members) entries_[member].apart = !asOne;
    update();
}

}  // namespace rondo::ui
