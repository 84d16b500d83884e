#include "engine/results/verdict.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "engine/algorithms/graph.h"
#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/data_words.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/results/learning_checks.h"
#include "engine/results/lost_updates.h"
#include "engine/results/outside_report.h"
#include "engine/results/verdict_remedies.h"

namespace rondo {

namespace {

using Sentences = std::vector<std::string>;

/// Joins texts with single spaces, also where they have line breaks.
std::string asParagraph(const Sentences& sentences) {
    std::string text;
    for (const std::string& sentence : sentences)
        for (const char c : sentence + ' ') {
            const bool isSpace = c == ' ' || c == '\n' || c == '\r' || c == '\t';
            if (!isSpace || (!text.empty() && text.back() != ' ')) text += isSpace ? ' ' : c;
        }
    if (!text.empty()) text.pop_back();
    return text;
}

/// A verdict that reads from its cause on, and is shortened from its end.
Verdict makeVerdict(VerdictKind kind, bool alert, std::string headline, const std::string& cause,
                    Sentences details = {}) {
    std::erase(details, "");
    Verdict verdict{kind, alert, std::move(headline), asParagraph({cause}), std::move(details)};
    verdict.text = verdict.cause;
    for (const std::string& detail : verdict.details) {
        verdict.shorter.insert(verdict.shorter.begin(), verdict.text);
        verdict.text = asParagraph({verdict.text, detail});
    }
    return verdict;
}

/// Puts details before the cause. They are also what remains if space is short.
Verdict leadingWith(const Sentences& lead, Verdict verdict) {
    if (lead.empty()) return verdict;
    verdict.details.insert(verdict.details.begin(), lead.begin(), lead.end());
    verdict.text = asParagraph({asParagraph(lead), verdict.text});
    for (std::string& wording : verdict.shorter) wording = asParagraph({asParagraph(lead), wording});
    verdict.shorter.insert(verdict.shorter.end(), {asParagraph(lead), lead.front()});
    return verdict;
}

/// Appends details, which are the first to go if space is short.
Verdict endingWith(const Sentences& sentences, Verdict verdict) {
    for (const std::string& sentence : sentences) {
        if (sentence.empty()) continue;
        verdict.details.push_back(sentence);
        verdict.shorter.insert(verdict.shorter.begin(), verdict.text);
        verdict.text = asParagraph({verdict.text, sentence});
    }
    return verdict;
}

Verdict verdictOnCosts(const ExerciseCheck& check) {
    const std::string headline = check.passed ? "Solved" : "Correct, but not yet within the targets";
    if (check.costs.empty()) return makeVerdict(VerdictKind::Grade, !check.passed, headline, check.feedback);
    const auto missed =
        std::ranges::find(check.costs.rbegin(), check.costs.rend(), false, &CostCheck::passed);
    const std::int64_t ranks = (missed == check.costs.rend() ? check.costs.back() : *missed).workers;
    std::string all, firstMissed;
    for (const CostCheck& cost : check.costs) {
        if (cost.workers != ranks) continue;
        std::string one = cost.title() + ' ' + cost.textOf(cost.measured);
        one.front() = static_cast<char>(std::tolower(one.front()));
        one += " (target " + cost.textOf(cost.target) + ')';
        all += (all.empty() ? "" : ", ") + one;
        if (!cost.passed && firstMissed.empty()) firstMissed = one;
    }
    const std::string lead = "With " + counted(ranks, "rank") + ": ";
    Verdict verdict =
        makeVerdict(VerdictKind::Grade, !check.passed, headline, headline + '.', {lead + all + '.'});
    if (!firstMissed.empty()) verdict.shorter = {verdict.cause + ' ' + lead + firstMissed + '.'};
    return verdict;
}

/// Each rule returns nothing if it does not apply.
class VerdictRules {
  public:
    VerdictRules(const RunSpec& spec, const VerdictEvidence& evidence)
        : spec_(spec),
          traits_(traitsOf(spec)),
          known_(evidence),
          outside_(evidence.report ? evidence.report->outside.get() : nullptr),
          noLearning_(evidence.report ? noLearningSentences(*evidence.report) : Sentences()) {}

    Verdict result() const {
        using Self = VerdictRules;
        // Settings that do not fit would never start on real devices.
        if (auto verdict = known_.state ? std::nullopt : memory()) return *verdict;
        for (const auto rule :
             {&Self::grade, &Self::mistake, &Self::failure, &Self::lostUpdates, &Self::learning,
              &Self::memory, &Self::consensus, &Self::phones, &Self::subject, &Self::speed})
            if (auto verdict = (this->*rule)())
                return withDominantBottleneck(withStaleness(*std::move(verdict)));
        if (known_.state == RunState::Finished || known_.state == RunState::Stopped)
            return makeVerdict(VerdictKind::None, false, "No measurement",
                               "The run ended before its bottleneck was measured.");
        return makeVerdict(VerdictKind::None, false, "Not measured yet",
                           "The bottleneck has not been measured yet.");
    }

  private:
    using Kind = VerdictKind;
    using Found = std::optional<Verdict>;

    /// A fault or a slow worker is there to be watched, whereas some federated client is always the slowest.
    bool hasCulprit() const {
        return blamesOneRank() && (!traits_.hasClients() || known_.hasFaults || spec_.runOn == RunOn::Lab);
    }
    bool blamesOneRank() const {
        return known_.bottleneck.rank && known_.bottleneck.kind != BottleneckKind::Server;
    }
    bool bottleneckDominates() const {
        // A verdict on another subject also names a bottleneck that costs this much of the time.
        constexpr double kMinFraction = 0.5;
        return known_.bottleneck.kind != BottleneckKind::None && known_.bottleneck.fraction >= kMinFraction;
    }

    /// No verdict on the training hides what takes most of the time.
    Verdict withDominantBottleneck(Verdict verdict) const {
        if (verdict.kind < Kind::Attack || isAboutSpeed(verdict.kind) || !known_.state ||
            !bottleneckDominates())
            return verdict;
        return endingWith({known_.bottleneck.cause, known_.bottleneck.cost}, std::move(verdict));
    }

    Verdict withStaleness(Verdict verdict) const {
        if (!known_.report || verdict.kind < Kind::Attack) return verdict;
        return endingWith({stalenessSentence(*known_.report)}, std::move(verdict));
    }

    Found grade() const {
        if (!outside_ || !outside_->check) return {};
        const ExerciseCheck& check = *outside_->check;
        if (check.correct) return verdictOnCosts(check);
        if (known_.state == RunState::Stopped)
            return makeVerdict(Kind::Grade, false, "Not graded", "The check was stopped.");
        if (check.graded != true)
            return makeVerdict(Kind::Grade, true, check.graded ? "Not graded" : "Not passed", check.feedback);
        return makeVerdict(Kind::Grade, true, "Not solved",
                           "Not solved. " + (outside_->problem ? outside_->problem->text : check.feedback));
    }

    Found mistake() const {
        if (!outside_ || !outside_->problem) return {};
        constexpr std::array kHeadlines{"A rank failed",       "Deadlock",     "Mismatched calls",
                                        "A wait() is missing", "Wrong result", "No progress"};
        static_assert(kHeadlines.size() == namesOf(MistakeKind{}).size());
        const ScriptMistake& problem = *outside_->problem;
        Verdict verdict =
            makeVerdict(problem.kind == MistakeKind::Deadlock ? Kind::Deadlock : Kind::Mistake, true,
                        kHeadlines.at(static_cast<std::size_t>(problem.kind)), problem.text);
        if (verdict.kind == Kind::Deadlock && !problem.ranks.empty())
            verdict.shorter = {
                asParagraph({verdict.headline + ". Rank", std::to_string(problem.ranks.front().rank),
                             problem.ranks.front().doing + '.'})};
        return verdict;
    }

    Found failure() const {
        if (known_.state != RunState::Failed) return {};
        const bool hasFixedSize = spec_.runOn == RunOn::Virtual || spec_.runOn == RunOn::Threads;
        if (known_.report && hasFixedSize)
            if (const auto lost = fatallyKilledWorkers(spec_, known_.report->faults); !lost.empty())
                return makeVerdict(
                    Kind::Failure, false, "The run ended early",
                    "The run ended early, because it lost " + counted(lost.size(), "worker") + '.');
        std::string cause = asParagraph({known_.error});
        if (cause.empty() || !isOutside(spec_))
            cause = "The run failed" + (cause.empty() ? "" : ": " + cause);
        if (!cause.ends_with('.')) cause += '.';
        if (!known_.report || !known_.report->deadlocked)
            return makeVerdict(Kind::Failure, true, "The run failed", cause);
        Verdict verdict = makeVerdict(Kind::Deadlock, true, "Deadlock", cause);
        verdict.shorter = {
            "The run failed with a deadlock: the ranks wait for each other, so none can continue."};
        return verdict;
    }

    std::string defenceName() const {
        constexpr std::array kNames{
            "plain averaging", "the median",           "the trimmed mean", "Krum",
            "Multi-Krum",      "the geometric median", "norm clipping",    "held-out validation"};
        static_assert(kNames.size() == std::variant_size_v<DefenceSpec>);
        return kNames.at(spec_.defence.index());
    }

    std::string defenceClause(const AttackTally& tally) const {
        if (std::holds_alternative<NoDefence>(spec_.defence))
            return std::holds_alternative<DifferentialPrivacySpec>(spec_.privacy)
                       ? "only clipping limits the damage"
                       : "plain averaging has no defence";
        if (!rejectsUpdates(spec_.defence) || !tally.caught) return "the defence is " + defenceName();
        return defenceName() + " has caught " + groupedDigits(*tally.caught);
    }

    /// False if the report shows that no Byzantine client took part.
    bool mayHaveAttacked() const {
        if (!known_.report || known_.report->liars.empty()) return true;
        const auto& clients = known_.report->clients;
        return std::ranges::any_of(known_.report->liars, [&](std::int64_t client) {
            const auto index = static_cast<std::size_t>(client);
            return index >= clients.size() || clients[index].rounds > 0;
        });
    }

    /// An attack, or a defence that harms honest participants.
    Found attack() const {
        if (!known_.attack) return {};
        const AttackTally& tally = *known_.attack;
        const auto& seats = known_.signs.phones;
        const std::string all = traits_.hasClients() ? groupedDigits(seats ? seats->real + seats->simulated
                                                                           : clientsOf(spec_)->clients) +
                                                           " clients"
                                                     : groupedDigits(spec_.workers) + " workers";
        if (tally.byzantine > 0 || (!known_.state && isAttacked(spec_))) {
            const std::string who =
                (tally.byzantine > 0 ? groupedDigits(tally.byzantine) + " of " : "Some of the ") + all +
                (tally.byzantine == 1 ? " is Byzantine" : " are Byzantine");
            const bool struck = mayHaveAttacked();
            Verdict verdict = makeVerdict(
                Kind::Attack, struck, who,
                who + (struck ? ", and " + defenceClause(tally) : ", but no round selected an attacker") +
                    '.');
            verdict.shorter = {who + '.'};
            return verdict;
        }
        if (tally.accused == 0) return {};
        std::string rejects =
            defenceName() + " usually rejects " + groupedDigits(tally.accused) + " of " + all;
        rejects.front() = static_cast<char>(std::toupper(rejects.front()));
        return makeVerdict(Kind::Learning, true, rejects, rejects + ", although none is Byzantine.",
                           {neverCountedSentence()});
    }

    std::string neverCountedSentence() const {
        constexpr std::size_t kMaxNamed = 3;
        std::vector<std::string> names;
        for (std::size_t i = 0; known_.report && i < known_.report->clients.size(); ++i)
            if (const ClientFigures& client = known_.report->clients[i];
                client.rounds > 0 && client.counted == 0)
                names.push_back(clientName(spec_, known_.report->data, i));
        return names.empty() ? "" : "No update from " + listOfNames(names, kMaxNamed) + " was aggregated.";
    }

    Found lostUpdates() const {
        if (!known_.report || known_.signs.diverged || !lostEveryUpdate(*known_.report)) return {};
        return makeVerdict(Kind::Learning, true, "No update was aggregated",
                           lostUpdatesSentence(*known_.report), {rejectedClientsSentence(*known_.report)});
    }

    /// Says first that the run learnt nothing, diverged or learnt poorly, and then what may be the cause.
    Found learning() const {
        const bool diverged = known_.signs.diverged;
        // A few dozen steps are run for their timing or memory, which then remains the subject.
        if (!diverged && !noLearning_.empty() && isTooShortToLearn(*known_.report)) return {};
        Sentences outcome = noLearning_;
        if (diverged) outcome.emplace_back("Training diverged.");
        if (diverged && outside_)
            outcome.emplace_back(
                "The latest losses are infinite or NaN, so they are missing from the curve.");
        const auto poor = outcome.empty() && known_.report ? poorLearningOf(*known_.report) : std::nullopt;
        if (poor) outcome.push_back(poor->sentence);
        Found cause = attack();
        if (!cause && sumsGradients(spec_) && !spec_.weights.modelled && (!known_.state || !outcome.empty()))
            cause = makeVerdict(Kind::Learning, !outcome.empty(), "The gradients are summed",
                                "The gradients are summed instead of averaged.");
        const std::string rejected =
            known_.report && !diverged ? rejectedClientsSentence(*known_.report) : "";
        if (!cause && !rejected.empty())
            cause = makeVerdict(Kind::Learning, true, "Updates were rejected", rejected,
                                {"Check the scale of that data, or lower the learning rate."});
        if (outcome.empty()) return cause;
        if (std::string lost = known_.report && !diverged ? lostUpdatesSentence(*known_.report) : "";
            !cause && !lost.empty())
            outcome.push_back(std::move(lost));
        Verdict verdict = cause ? leadingWith(outcome, *cause)
                                : makeVerdict(Kind::Learning, true, "", outcome.front(),
                                              {outcome.begin() + 1, outcome.end()});
        if (verdict.kind == Kind::Attack) {
            // However short, it names the attack.
            verdict.shorter = {verdict.shorter.front(), outcome.back() + ' ' + verdict.headline + '.'};
            return verdict;
        }
        if (diverged) verdict.kind = Kind::Divergence;
        if (diverged)
            verdict.headline = "Training diverged";
        else if (poor)
            verdict.headline = poor->headline;
        else
            verdict.headline = known_.report->data.majority ? "No better than the majority class"
                                                            : "The model learnt nothing";
        if (cause || isOutside(spec_)) return verdict;
        if (diverged || !failsToGeneralise(*known_.report))
            return endingWith({suspectsSentence(spec_, known_.signs.skew, !known_.attack)}, verdict);
        verdict.headline = "The model does not generalise";
        return endingWith({"It fits its training data well, so either it overfits or the test data differs."},
                          verdict);
    }

    Found memory() const {
        if (known_.memoryShortfall.empty()) return {};
        return leadingWith({"The model does not fit in memory."},
                           makeVerdict(Kind::Memory, true, "Out of memory", known_.memoryShortfall));
    }

    Found consensus() const {
        const auto* gossip = std::get_if<GossipAlgorithm>(&spec_.algorithm);
        if (!gossip || !traits_.trains || !centralBridge(*gossip, static_cast<int>(spec_.workers))) return {};
        // Workers that compute the same updates agree on any graph, up to rounding.
        constexpr double kRoundingError = 1e-4;
        const double distance = known_.consensusDistance.value_or(0);
        const bool disagree = distance > kRoundingError;
        if (hasCulprit() || (known_.state && !disagree)) return {};
        return makeVerdict(
            Kind::Consensus, true, "A single bridge limits mixing",
            "A single bridge limits how fast the workers reach consensus.",
            {disagree ? "Their consensus distance is " + roundedNumber(distance, 2) + '.' : ""});
    }

    Found phones() const {
        const auto& seats = known_.signs.phones;
        if (!seats) return {};
        if (seats->real + seats->simulated == 0)
            return makeVerdict(Kind::Phones, false, "No phone yet", "The first round waits for a phone.");
        const std::string who =
            seats->real == 0 ? "All clients are simulated" : "The clients are " + seats->text();
        return makeVerdict(Kind::Phones, false, who, who + '.',
                           {isFromFiles(spec_.data)
                                ? ""
                                : "The accuracy is measured on generated digits, not on real handwriting."});
    }

    Verdict differentialPrivacy() const {
        const std::string method = "Differential privacy clips each update and adds noise.";
        if (!known_.state || !known_.epsilon)
            return makeVerdict(Kind::Privacy, false, "Differential privacy adds noise", method);
        if (!std::isfinite(*known_.epsilon))
            return makeVerdict(Kind::Privacy, false, "No privacy guarantee",
                               "This run has no privacy guarantee: ε is unbounded.");
        const std::string spent = "ε = " + formatEpsilon(*known_.epsilon);
        const auto machine = known_.report ? known_.report->machinePrivacy : std::nullopt;
        if (machine && machine->clients > 1)
            return makeVerdict(Kind::Privacy, false,
                               spent + " for a client, " + formatEpsilon(machine->epsilon) + " for a machine",
                               "Differential privacy has spent " + spent + " for one client, but " +
                                   formatEpsilon(machine->epsilon) + " for a machine with its own data.");
        Verdict verdict = makeVerdict(Kind::Privacy, false, "Differential privacy has spent " + spent, method,
                                      {"It has spent " + spent + '.'});
        verdict.shorter.clear();  // the headline says more than the cause alone
        return verdict;
    }

    /// What the run is about, if that is not its speed.
    Found subject() const {
        const Bottleneck& bottleneck = known_.bottleneck;
        if (!traits_.trains || hasCulprit() || bottleneck.cause.empty() || !noLearning_.empty()) return {};
        if (std::holds_alternative<DifferentialPrivacySpec>(spec_.privacy)) return differentialPrivacy();
        if (std::holds_alternative<SecureAggregationSpec>(spec_.privacy))
            return makeVerdict(Kind::Privacy, false, "The server sees only the sum",
                               "With secure aggregation, the server sees only the sum of the updates.");
        if (bottleneck.kind == BottleneckKind::Compression && bottleneckDominates()) return {};
        if (known_.compressionRatio > 1 && !std::holds_alternative<NoCompression>(spec_.compression)) {
            const std::string smaller = formatRatio(*known_.compressionRatio) + " smaller";
            return makeVerdict(Kind::Compression, false,
                               (traits_.hasClients() ? "Updates are " : "Gradients are ") + smaller,
                               std::string("Compression makes each ") +
                                   (traits_.hasClients() ? "update " : "gradient ") + smaller + '.',
                               {bottleneck.cause});
        }
        return nonIid();
    }

    Found nonIid() const {
        const bool drifts =
            traits_.trainsLocally() || traits_.layout == RankLayout::Neighbours || traits_.stepsPerRound > 1;
        const auto& skew = known_.signs.skew;
        if (!drifts || !skew || std::holds_alternative<IidSplit>(spec_.split)) return {};
        if ((!skew->hasLabelSkew() && !skew->hasFeatureSkew()) || (blamesOneRank() && bottleneckDominates()))
            return {};
        const std::string measured =
            skew->hasLabelSkew() ? "Its label skew is " + roundedNumber(skew->labels, 2) + ", against " +
                                       roundedNumber(skew->labelsIfIid, 2) + " for an IID split."
                                 : std::string("Differences between ") +
                                       (traits_.hasClients() ? "clients" : "workers") + " explain at least " +
                                       formatPercent(skew->features) + " of the variance within a class.";
        return makeVerdict(Kind::NonIid, false, "The data is non-IID",
                           "The data is non-IID, so local training can pull the models apart.", {measured});
    }

    std::string speedHeadline() const {
        const auto rank = known_.bottleneck.rank;
        const bool isStage =
            traits_.mesh.pipeline > 1 && (traits_.represented || traits_.mesh.pipeline == spec_.workers);
        const char* noun = isOutside(spec_) || !traits_.trains ? "rank "
                           : traits_.hasClients()              ? "client "
                           : isStage                           ? "stage "
                                                               : "worker ";
        const bool isNamed = rank && *rank >= 0 && *rank < std::ssize(known_.machines) &&
                             !known_.machines[static_cast<std::size_t>(*rank)].empty();
        const std::string who = isNamed ? known_.machines[static_cast<std::size_t>(*rank)]
                                        : noun + std::to_string(rank.value_or(0));
        const std::array<std::string, namesOf(BottleneckKind{}).size()> limits{
            "",
            rank               ? who
            : isOutside(spec_) ? "waiting"
                               : "the workers",
            rank ? who + "'s link" : "bandwidth",
            "the server",
            "latency",
            "the pipeline bubble",
            "the CPU",
            "data loading",
            "compression",
            "the pass overhead",
            "recovery"};
        const std::string& limit = limits.at(static_cast<std::size_t>(known_.bottleneck.kind));
        const bool isWatched = outside_ && spec_.origin == RunOrigin::Live;
        const bool hasOnlyHostTimes =
            isWatched && !outside_->device.empty() && outside_->analysedSteps.empty();
        // Stored reports have only this wording to tell an open question from an all-clear.
        const bool isUndecided = limit.empty() && known_.bottleneck.cause.contains(" not decide");
        if (hasOnlyHostTimes || isUndecided) return "Bottleneck unknown";
        if (!limit.empty()) return "Limited by " + limit;
        if (isWatched && known_.bottleneck.fraction > 0) return "No certain bottleneck";
        return serves(spec_) ? "Not saturated on average" : "No bottleneck found";
    }

    Found speed() const {
        const Bottleneck& found = known_.bottleneck;
        if (found.cause.empty()) return {};
        // Every distributed run pays for communication, so a cost that all ranks share is not a fault.
        const bool standsOut = found.rank || found.kind == BottleneckKind::Server ||
                               found.kind == BottleneckKind::Data || serves(spec_);
        const bool alert = (found.kind != BottleneckKind::None && standsOut) || !noLearning_.empty();
        if (!noLearning_.empty()) {
            Verdict verdict =
                leadingWith(noLearning_, makeVerdict(Kind::Speed, alert, speedHeadline(), found.cause));
            verdict.shorter = {found.cause};
            return verdict;
        }
        Verdict verdict =
            makeVerdict(Kind::Speed, alert, speedHeadline(), found.cause, {found.cost, found.remark});
        // A remark names a rank or a step, which says more than the percentages.
        if (verdict.details.size() > 1) verdict.shorter.front() = asParagraph({found.cause, found.remark});
        return verdict;
    }

    const RunSpec& spec_;
    const AlgorithmTraits traits_;
    const VerdictEvidence& known_;
    const OutsideReport* const outside_;
    const Sentences noLearning_;
};

}  // namespace

VerdictEvidence evidenceIn(const Report& report) {
    AttackTally tally{std::ssize(report.liars)};
    if (report.leftOut) {
        const std::set<std::int64_t> byzantine(report.liars.begin(), report.liars.end());
        tally.caught =
            std::ranges::count_if(*report.leftOut, [&](std::int64_t one) { return byzantine.contains(one); });
        tally.accused = std::ssize(*report.leftOut) - *tally.caught;
    }
    // Otherwise the bottleneck is not that of the last generation, whose machines these are.
    const bool namesRanks = report.predicted.contains("delay") && !report.measuredClass.machines.empty();
    return {
        .state = report.status,
        .report = &report,
        .error = report.error,
        .bottleneck = report.bottleneck,
        .signs = report.signs,
        .attack = tally,
        .hasFaults = !report.faults.empty(),
        .memoryShortfall = report.memory ? report.memory->shortfall : "",
        .compressionRatio = report.compression ? report.compression->ratio() : std::nullopt,
        .epsilon = report.epsilon,
        .consensusDistance = report.history.empty() ? std::nullopt : report.history.back().consensusDistance,
        .machines =
            namesRanks ? report.measuredClass.names() : rankTitles(report.spec, report.data.clients())};
}

VerdictEvidence evidenceIn(const Prediction& prediction, Bottleneck bottleneck) {
    return {.bottleneck = std::move(bottleneck),
            .attack = AttackTally{},
            .memoryShortfall = prediction.memory ? prediction.memory->shortfall : "",
            .compressionRatio = prediction.compressionRatio,
            .machines = prediction.machines};
}

Verdict verdictOn(const RunSpec& spec, const VerdictEvidence& evidence) {
    return VerdictRules(spec, evidence).result();
}

Verdict verdictOn(const Report& report) {
    Verdict verdict = verdictOn(report.spec, evidenceIn(report));
    verdict.remedies = knownRemedies(report, verdict.kind);
    return verdict;
}

boost::json::object toJson(const Verdict& verdict) {
    boost::json::object json;
    JsonFieldWriter io(json);
    io("kind", verdict.kind);
    io("headline", verdict.headline);
    io("text", verdict.text);
    io("cause", verdict.cause);
    io("details", verdict.details);
    io("remedies", verdict.remedies);
    return json;
}

std::vector<std::int64_t> fatallyKilledWorkers(const RunSpec& spec,
                                               const std::vector<FaultHappened>& faults) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.trains || traits.hasClients() || !traits.lockStep()) return {};
    std::set<std::int64_t> killed;
    for (const FaultHappened& fault : faults)
        if (fault.kind == FaultKind::Kill) killed.insert(fault.stamp.rank.value);
    return {killed.begin(), killed.end()};
}

}  // namespace rondo
