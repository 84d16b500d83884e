#include "ui/views/curves/run_family.h"

#include <algorithm>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

/// Empty for a fault that has no short description.
QString addedFaultWords(const FaultSpec& fault, const QString& who) {
    if (fault.kind == FaultKind::Kill) return tr("without %1").arg(who);
    if (fault.kind != FaultKind::Slow || fault.forSeconds) return {};
    return tr("%1 slowed %2×").arg(who, significantText(fault.factor));
}

/// The rank that a survivor had before the fork.
std::int64_t rankInParent(std::int64_t worker, std::vector<std::int64_t> killed) {
    std::ranges::sort(killed);
    for (const std::int64_t gone : killed) worker += gone <= worker ? 1 : 0;
    return worker;
}

/// What the parent has instead of the branch's changes.
QStringList parentWords(const Fork& fork, RunSpec branch) {
    const RunSpec survivors = withoutWorkers(fork.parent, fork.killed);
    branch.faults = survivors.faults;
    QStringList words = differencesOf(survivors, branch);
    if (!fork.killed.empty()) words.prepend(tr("all %1 workers").arg(fork.parent.workers));
    return words;
}

/// All of `words` on one line, then with fewer and fewer of them.
QStringList shorterAndShorter(const QString& prefix, const QStringList& words) {
    QStringList labels;
    for (qsizetype named = std::min<qsizetype>(words.size(), 3); named > 0; --named) {
        const QString some = prefix + words.first(named).join(QStringLiteral(", "));
        labels << (named == words.size() ? some : tr("%1 and %2 more").arg(some).arg(words.size() - named));
    }
    return labels;
}

}  // namespace

Lineage lineageOf(const RunStore& store) {
    return {forksOf(store.all<RunBranched>()), store.spec(), store.started()->unixMilliseconds};
}

QStringList branchWords(const Fork& fork, const RunSpec& spec) {
    const QString who = clientsOf(spec) ? tr("client %1") : tr("worker %1");
    QStringList words;
    for (const std::int64_t worker : fork.killed)
        words << tr("without %1").arg(who.arg(fork.numberOf(worker)));
    const RunSpec before = withoutWorkers(fork.parent, fork.killed);
    RunSpec rest = spec;
    std::erase_if(rest.faults, [&](const FaultSpec& fault) {
        if (std::ranges::count(before.faults, fault) > 0) return false;
        const QString said =
            addedFaultWords(fault, who.arg(fork.numberOf(rankInParent(fault.worker, fork.killed))));
        if (!said.isEmpty()) words << said;
        return !said.isEmpty();
    });
    return words << differencesOf(rest, before);
}

QStringList familyLabels(const Lineage& run, std::span<const Lineage> shown, bool hideAttack) {
    const auto isRelative = [&run](const Lineage& other) { return commonSteps(run, other) > 0; };
    if (std::ranges::none_of(shown, isRelative)) return {};
    const auto described = [hideAttack](const Fork& fork, RunSpec spec) {
        if (hideAttack) spec.attack = fork.parent.attack;
        return spec;
    };
    if (!run.forks.empty()) {
        QStringList words;
        for (std::size_t i = 0; i < run.forks.size(); ++i) {
            const RunSpec& next = i + 1 < run.forks.size() ? run.forks[i + 1].parent : run.spec;
            words = branchWords(run.forks[i], described(run.forks[i], next)) + words;
        }
        return shorterAndShorter({}, words)
               << (words.isEmpty() && !hideAttack ? tr("no changes") : tr("branch"));
    }
    QStringList words;
    for (const Lineage& other : shown) {
        if (!isRelative(other)) continue;
        const Fork& fork = other.forks.front();
        words << parentWords(fork, described(fork, other.upTo(fork.step + 1).spec));
    }
    words.removeDuplicates();
    return shorterAndShorter(tr("original: "), words) << tr("original");
}

}  // namespace rondo::ui
