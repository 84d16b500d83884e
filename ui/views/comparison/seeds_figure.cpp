#include "ui/views/comparison/seeds_figure.h"

#include <algorithm>

#include "engine/base/mean_and_deviation.h"
#include "ui/kit/curve_quantity.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

RunOutcome outcomeWithCurve(const KeptRun& run, Metric score) {
    RunOutcome outcome = run.outcome();
    const auto auc = run.otherCurves.find(QLatin1String(infoOf(CurveQuantity::Auc).name));
    if (score == Metric::Auc && auc == run.otherCurves.end()) return outcome;
    for (const CurvePoint& point : score == Metric::Auc ? auc->second : run.scores()) {
        HistoryEntry& entry =
            outcome.history.emplace_back(HistoryEntry{.step = point.done, .seconds = point.seconds});
        entry.testAccuracy = entry.testR2 = entry.auc = point.value;  // only `score` is read
    }
    return outcome;
}

/// The ticked entries, of which each is alone unless its group is drawn as one.
std::vector<std::vector<const KeptRuns::Entry*>> tickedBySettings(const KeptRuns& kept) {
    std::vector<std::vector<const KeptRuns::Entry*>> all(kept.entries().size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const auto group = std::ranges::find_if(kept.groups(), [i](const KeptRuns::Group& one) {
            return one.asOne && std::ranges::contains(one.members, i);
        });
        const KeptRuns::Entry& entry = kept.entries()[i];
        if (entry.shown) all[group == kept.groups().end() ? i : group->members.front()].push_back(&entry);
    }
    std::erase_if(all, [](const auto& seeds) { return seeds.empty(); });
    return all;
}

LearningFigure::Row rowOfSeeds(const std::vector<const KeptRuns::Entry*>& seeds, Metric score) {
    const KeptRuns::Entry& first = *seeds.front();
    LearningFigure::Row row{first.name, outcomeWithCurve(*first.run, score), {}, {}, first.slot};
    std::vector<double> finals;
    for (const KeptRuns::Entry* seed : seeds) {
        if (seed != &first) row.outcome.repeats.push_back(outcomeWithCurve(*seed->run, score));
        if (const auto value = seed->run->metrics[score]) finals.push_back(*value);
    }
    if (seeds.size() > 1) row.name.remove(tr(", seed %1").arg(first.run->spec.seed));
    const auto [mean, deviation] = MeanAndDeviation::of(finals);
    if (finals.size() < seeds.size())
        row.cells << tr("%1 of %2 seeds have a result").arg(finals.size()).arg(seeds.size());
    else if (seeds.size() > 1)
        row.cells << tr("%1 ± %2").arg(metricText(score, mean), metricText(score, deviation));
    else
        row.cells << metricText(score, mean);
    return row;
}

}  // namespace

std::optional<AnswerFigure> figureOfSeeds(const KeptRuns& kept) {
    const auto ticked = tickedBySettings(kept);
    if (std::ranges::none_of(ticked, [](const auto& seeds) { return seeds.size() > 1; })) return std::nullopt;
    AnswerFigure figure;
    LearningFigure& curves = figure.curves;
    curves.metric = ticked.back().front()->run->metrics.judgedScore();
    curves.showsDeviation = true;
    std::size_t minSeeds = SIZE_MAX, maxSeeds = 0, maxPoints = 0;
    for (const auto& seeds : ticked) {
        if (!seeds.front()->run->metrics[curves.metric] && seeds.size() == 1) continue;
        curves.rows.push_back(rowOfSeeds(seeds, curves.metric));
        minSeeds = std::min(minSeeds, seeds.size());
        maxSeeds = std::max(maxSeeds, seeds.size());
        maxPoints = std::max(maxPoints, curves.rows.back().outcome.history.size());
    }
    if (maxPoints == 0) return std::nullopt;
    const QString score = metricLabel(curves.metric);
    const QString seeds =
        minSeeds == maxSeeds ? QString::number(maxSeeds) : tr("%1 to %2").arg(minSeeds).arg(maxSeeds);
    figure.wordings << (maxSeeds > 1 ? tr("%1: mean ± standard deviation over %2 seeds").arg(score, seeds)
                                     : tr("%1, with one seed each").arg(score));
    return figure;
}

}  // namespace rondo::ui
