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

QString branchName(const Lineage& run, bool hideAttack) {
    constexpr qsizetype kMaxNamed = 2;
    QStringList words;
    for (std::size_t i = 0; i < run.forks.size(); ++i) {
        RunSpec next = i + 1 < run.forks.size() ? run.forks[i + 1].parent : run.spec;
        if (hideAttack) next.attack = run.forks[i].parent.attack;
        words = branchWords(run.forks[i], next) + words;
    }
    if (words.isEmpty()) return hideAttack ? tr("Branch") : tr("Branch: no changes");
    if (words.size() > kMaxNamed) words = words.first(kMaxNamed) << QStringLiteral("…");
    return tr("Branch: %1").arg(words.join(QStringLiteral(", ")));
}

}  // namespace rondo::ui
