#include "ui/views/curves/plot_choice.h"

#include <algorithm>
#include <utility>

#include "engine/results/metrics.h"
#include "engine/spec/origin_traits.h"
#include "engine/spec/split_learning.h"

namespace rondo::ui {

namespace {

bool suitsRuns(CurveQuantity quantity, const PlotChoice::Runs& runs) {
    using enum CurveQuantity;
    const RunSpec& spec = runs.spec;
    if (*infoOf(quantity).name == 0) return false;
    if (isOutside(spec)) return runs.occurring[indexOf(quantity)];
    switch (quantity) {
        case Accuracy:
        case F1:
            return !spec.weights.modelled && (!runs.isRegression || runs.occurring[indexOf(quantity)]);
        case R2:
        case Rmse:
            return !spec.weights.modelled && (runs.isRegression || runs.occurring[indexOf(quantity)]);
        case TestLoss:
        case Loss:
        case Rate:
            return !spec.weights.modelled;
        case Progress:
            return spec.weights.modelled;
        case Link:
        case Traffic:
        case StepTime:
        case Efficiency:
            return true;
        case Bubble:
            return (meshOf(spec).pipeline > 1 && !isSplitLearning(spec)) || runs.occurring[indexOf(Bubble)];
        default:
            return runs.occurring[indexOf(quantity)];
    }
}

/// Plots are listed for classifiers or for regression, and the data may have changed since.
CurveQuantity forTaskOf(const PlotChoice::Runs& runs, CurveQuantity quantity) {
    for (const Metric metric : {Metric::TestAccuracy, Metric::MacroF1, Metric::TestR2, Metric::TestRmse})
        if (quantityOf(metric) == quantity)
            return quantityOf(counterpartOf(metric, mainScoreFor(runs.isRegression)));
    return quantity;
}

std::vector<CurveQuantity> usualPlots(const PlotChoice::Runs& runs) {
    using enum CurveQuantity;
    const RunSpec& spec = runs.spec;
    const auto occurs = [&](CurveQuantity quantity) { return runs.occurring[indexOf(quantity)]; };
    if (isThinned(spec.origin)) return occurs(Loss) ? std::vector{Loss, StepTime} : std::vector{StepTime};
    if (isOutside(spec)) return {Loss};
    const bool isPipeline = meshOf(spec).pipeline > 1 && !isSplitLearning(spec);
    if (spec.weights.modelled) return {Progress, isPipeline ? Bubble : Efficiency, Link, StepTime};
    if (occurs(Backdoor)) return {TestLoss, Accuracy, Backdoor, occurs(Epsilon) ? Epsilon : StepTime};
    if (occurs(Epsilon)) return {TestLoss, Accuracy, Epsilon, StepTime};
    if (isPipeline) return {TestLoss, Accuracy, Bubble, StepTime};
    if (runs.hasRateSchedule) return {TestLoss, Accuracy, Rate, StepTime};
    const bool sendsNothing = spec.workers == 1 && serversOf(spec) == 0 && !clientsOf(spec) && !occurs(Link);
    return {TestLoss, Accuracy, sendsNothing ? F1 : Link, StepTime};
}

}  // namespace

void PlotChoice::setPlots(std::vector<CurveQuantity> plots) {
    if (plots.size() > kMaxPlots) plots.resize(kMaxPlots);
    plots_ = std::move(plots);
}

void PlotChoice::replace(CurveQuantity shown, CurveQuantity wanted, const Runs& runs) {
    const std::vector<CurveQuantity> all = plots(runs);
    for (std::size_t place = 0; place < all.size(); ++place) {
        if (all[place] == wanted && replacements_[place]) replacements_[place].reset();
        if (all[place] == shown) replacements_[place] = wanted;
    }
    latestWanted_ = wanted;
}

std::optional<CurveQuantity> PlotChoice::latestWanted() const {
    return std::ranges::contains(replacements_, latestWanted_) ? latestWanted_ : std::nullopt;
}

void PlotChoice::reveal(CurveQuantity wanted, const Runs& runs) {
    const std::vector<CurveQuantity> all = plots(runs);
    if (std::ranges::count(all, wanted) > 0) return replace(wanted, wanted, runs);
    // The third plot is the one that depends on the strategy.
    replace(all[std::min<std::size_t>(2, all.size() - 1)], wanted, runs);
}

std::vector<CurveQuantity> PlotChoice::plots(const Runs& runs, std::size_t count) const {
    using enum CurveQuantity;
    std::vector<CurveQuantity> all;
    for (const CurveQuantity listed : plots_)
        if (const CurveQuantity quantity = forTaskOf(runs, listed);
            suitsRuns(quantity, runs) && std::ranges::count(all, quantity) == 0)
            all.push_back(quantity);
    const bool isUsual = all.empty();
    if (isUsual)
        for (const CurveQuantity usual : usualPlots(runs)) all.push_back(forTaskOf(runs, usual));
    if (isUsual && runs.hasRareClass && runs.occurring[indexOf(Auc)])
        std::ranges::replace(all, Accuracy, Auc);
    std::vector<CurveQuantity> byImportance;
    for (std::size_t place = 0; place < all.size(); ++place) {
        const auto wanted = replacements_[place];
        if (!wanted || !suitsRuns(*wanted, runs)) continue;
        std::ranges::replace(all, *wanted, CurveQuantity{all[place]});
        all[place] = *wanted;
        byImportance.push_back(*wanted);
    }
    // Whoever asks for the bandwidth watches it beside the loss.
    if (isUsual && std::ranges::contains(byImportance, Link)) byImportance.push_back(TestLoss);
    if (isUsual && runs.isAboutSpeed) byImportance.insert(byImportance.end(), {StepTime, Bubble, TestLoss});
    if (isUsual)
        byImportance.insert(byImportance.end(),
                            {Backdoor, Accuracy, Auc, R2, Epsilon, TestLoss, Progress, StepTime});
    byImportance.insert(byImportance.end(), all.begin(), all.end());
    const auto rank = [&](CurveQuantity quantity) { return std::ranges::find(byImportance, quantity); };
    while (all.size() > std::max<std::size_t>(1, count)) all.erase(std::ranges::max_element(all, {}, rank));
    return all;
}

std::vector<CurveQuantity> PlotChoice::offered(const Runs& runs) {
    std::vector<CurveQuantity> all;
    for (std::size_t i = 0; i < kQuantities; ++i)
        if (const auto quantity = static_cast<CurveQuantity>(i); suitsRuns(quantity, runs))
            all.push_back(quantity);
    return all;
}

}  // namespace rondo::ui
