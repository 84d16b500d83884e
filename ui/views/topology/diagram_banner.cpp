#include "ui/views/topology/diagram_banner.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/outside/exercise/exercise_check.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"
#include "ui/views/topology/federated_round.h"
#include "ui/views/topology/grade_words.h"

namespace rondo::ui {

namespace {

QString bottleneckNoun(const DiagramScene& scene) {
    const auto rank = scene.bottleneck.rank;
    const QString who = rank ? rankWord(*rank, scene.names()) : QString();
    switch (scene.bottleneck.kind) {
        case BottleneckKind::Worker:
            return rank ? who : tr("the workers");
        case BottleneckKind::Link:
            return rank ? tr("%1's link").arg(who) : tr("bandwidth");
        case BottleneckKind::Server:
            return tr("the server");
        case BottleneckKind::Latency:
            return tr("latency");
        case BottleneckKind::Bubble:
            return tr("the pipeline bubble");
        case BottleneckKind::Cpu:
            return tr("the CPU");
        case BottleneckKind::Data:
            return tr("data loading");
        case BottleneckKind::None:
            break;
    }
    return {};
}

QString firstSentenceOf(const QString& text) {
    const qsizetype end = text.indexOf(QStringLiteral(". "));
    return end < 0 ? text : text.left(end + 1);
}

/// The sentence as it reads after a lead-in such as "Predicted:".
QString midSentence(const QString& sentence) {
    const bool acronym = sentence.size() > 1 && sentence[1].isUpper();
    return acronym ? sentence : sentence.left(1).toLower() + sentence.mid(1);
}

QStringList undiagnosedWordings(const DiagramScene& scene, bool predicting) {
    if (!scene.hasRun()) {
        if (predicting && scene.spec().runOn == RunOn::Virtual) return {tr("Predicting the bottleneck…")};
        return {tr("Not run yet. The bottleneck appears here once it has been measured."), tr("Not run yet")};
    }
    if (scene.run().over())
        return {tr("The run ended before its bottleneck was measured."), tr("No measurement")};
    if (scene.run().state() == RunState::Preparing) return {tr("Preparing the run…")};
    if (serves(scene.spec()))
        return {tr("The bottleneck appears here when the run finishes."), tr("Measuring…")};
    return {traitsOf(scene.spec()).represented ? tr("Simulating the first step…")
                                               : tr("Measuring the first step…")};
}

QStringList failureWordings(const RunStore& run) {
    QString cause = run.stateDetail().simplified();
    if (cause.isEmpty() && run.result()) cause = QString::fromStdString(run.result()->error).simplified();
    const QString failed = tr("The run failed.");
    if (cause.isEmpty()) return {failed};
    if (isOutside(run.spec()))
        return {cause, firstSentenceOf(cause), cause.section(QStringLiteral(": "), 0, 0), failed};
    cause[0] = cause[0].toUpper();
    const QStringList items = cause.split(QStringLiteral("; "));
    const QString firstItems = items.size() > 2 ? tr("%1; %2, and so on").arg(items[0], items[1]) : cause;
    QStringList wordings;
    for (const QString& part : {cause, firstSentenceOf(cause), firstItems, items.first(),
                                cause.section(QStringLiteral(": "), 0, 0)})
        wordings << (part.endsWith(QLatin1Char('.')) ? tr("%1 %2") : tr("%1 %2.")).arg(failed, part);
    return wordings << failed;
}

DiagramBanner gradeBanner(const RunStore& run, const ExerciseCheck& check) {
    if (check.correct) return {gradeWordings(check), !check.passed};
    if (run.state() == RunState::Stopped) return {{tr("The check was stopped.")}};
    if (!isGraded(check))
        return {{tr("Not graded, because the exercise's check.py has failed."), tr("Not graded.")}, true};
    QStringList wordings = run.state() == RunState::Failed
                               ? failureWordings(run)
                               : QStringList{QString::fromStdString(check.feedback)};
    for (QString& wording : wordings) wording = tr("Not solved. %1").arg(wording);
    return {wordings << tr("Not solved."), true};
}

QStringList bottleneckWordings(const DiagramScene& scene, std::optional<int> step) {
    const QString text = QString::fromStdString(scene.bottleneck.text);
    QStringList wordings{text, firstSentenceOf(text)};
    // The third sentence of a trace's verdict names a rank, which says more than the percentages of the
    // second.
    if (const QString third = text.section(QStringLiteral(". "), 2);
        isOutside(scene.spec()) && !third.isEmpty())
        wordings.insert(1, firstSentenceOf(text) + u' ' + third);
    if (scene.bottleneck.kind != BottleneckKind::None)
        wordings << tr("Limited by %1").arg(bottleneckNoun(scene));
    else
        wordings << (serves(scene.spec()) ? tr("Not saturated on average") : tr("No bottleneck"));
    if (scene.hasRun() && !step) return wordings;
    const QString leadIn = !scene.hasRun() ? tr("Predicted") : stepTitle(scene.spec(), *step);
    for (QString& wording : wordings) wording = tr("%1: %2").arg(leadIn, midSentence(wording));
    return wordings;
}

/// What the server does about the attackers, as a clause.
QString defenceClause(const DiagramScene& scene) {
    const RunSpec& spec = scene.spec();
    if (std::holds_alternative<NoDefence>(spec.defence))
        return std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)
                   ? tr("only clipping limits the damage")
                   : tr("plain averaging has no defence");
    const TrustHistory& trust = scene.run().trust();
    if (!rejectsUpdates(spec.defence) || trust.rounds().empty())
        return tr("the server's defence is %1").arg(aggregationName(spec));
    return tr("%1 has caught %2").arg(aggregationName(spec), countText(trust.tally().found));
}

QStringList attackWordings(const DiagramScene& scene) {
    if (scene.focus.liarsHidden()) return {};
    const RunSpec& spec = scene.spec();
    const auto tally = scene.run().trust().tally();
    const bool federated = traitsOf(spec).hasClients();
    const ClientHistory& clients = scene.run().clients();
    const QString all =
        federated ? tr("%1 clients")
                        .arg(countText(clients.hasSeats() ? clients.present() : clientsOf(spec)->clients))
                  : tr("%1 workers").arg(countText(spec.workers));
    QString who;
    if (tally.liars() > 0)
        who = (tally.liars() == 1 ? tr("%1 of %2 is Byzantine") : tr("%1 of %2 are Byzantine"))
                  .arg(countText(tally.liars()), all);
    else if (!scene.hasRun() && !attackName(spec).isEmpty())
        who = tr("Some of the %1 are Byzantine").arg(all);
    if (!who.isEmpty()) return {tr("%1, and %2.").arg(who, defenceClause(scene)), tr("%1.").arg(who)};
    if (tally.accused == 0) return {};
    const QString rejects =
        tr("%1 usually rejects %2 of %3").arg(aggregationName(spec), countText(tally.accused), all);
    return {tr("%1, although none is Byzantine.").arg(rejects), tr("%1.").arg(rejects)};
}

/// Empty if the model fits. The diagrams that draw memory have their own words for it.
QStringList memoryWordings(const DiagramScene& scene, const Diagram& diagram) {
    const auto& report = scene.run().result();
    const auto& memory = report && report->memory ? report->memory : scene.events().prediction().memory;
    const AlgorithmTraits traits = traitsOf(scene.spec());
    if (traits.sharding || traits.represented)
        if (QStringList own = diagram.finding(); !own.isEmpty()) return own;
    if (!memory || memory->fits) return {};
    const QString lead = tr("The model does not fit in memory.");
    return {tr("%1 %2").arg(lead, QString::fromStdString(memory->shortfall)), lead};
}

/// Says first that the run learnt nothing or diverged, and then what may be the cause.
DiagramBanner learningBanner(const DiagramScene& scene) {
    const auto& report = scene.run().result();
    QStringList sentences;
    const QString nothing = report ? QString::fromStdString(noLearningText(*report)) : QString();
    if (!nothing.isEmpty()) sentences << nothing;
    const bool diverged = hasDiverged(scene.run());
    if (diverged) sentences << tr("Training diverged.");
    const QStringList attack = attackWordings(scene);
    DiagramBanner banner{{}, true, diverged ? Finding::Divergence : Finding::Learning};
    for (const QString& cause : attack) banner.wordings << (sentences + QStringList{cause}).join(u' ');
    if (!sentences.isEmpty())
        banner.wordings << sentences.join(u' ') << firstSentenceOf(sentences.first())
                        << (diverged                ? sentences.last()
                            : report->data.majority ? tr("No better than the majority class.")
                                                    : tr("The model learnt nothing."));
    if (scene.focus.liarsHidden()) banner.finding = Finding::None;
    return banner;
}

/// What harms the model; without wordings if nothing does.
DiagramBanner findingBanner(const DiagramScene& scene, const Diagram& diagram) {
    if (!scene.hasRun() && !scene.showsPredictions) return {};
    DiagramBanner learning = learningBanner(scene);
    const auto& report = scene.run().result();
    // A few dozen steps are run for their timing or memory, which then remains the subject.
    const bool isBrief = report && isTooShortToLearn(*report) && learning.finding != Finding::Divergence;
    if (!learning.wordings.isEmpty() && !isBrief) return learning;
    if (QStringList memory = memoryWordings(scene, diagram); !memory.isEmpty())
        return {memory, true, Finding::Memory};
    return {diagram.finding(), true};
}

QStringList privacyWordings(const DiagramScene& scene, const RunVerdict& verdict) {
    const QString method = tr("Differential privacy clips each update and adds noise.");
    if (!scene.hasRun() || !verdict.epsilon) return {method, tr("Differential privacy adds noise.")};
    if (!std::isfinite(*verdict.epsilon)) return {tr("This run has no privacy guarantee: ε is unbounded.")};
    const QString spent = epsilonText(*verdict.epsilon);
    if (const auto& report = scene.run().result();
        report && report->machinePrivacy && report->machinePrivacy->clients > 1)
        return {tr("Differential privacy has spent ε = %1 for one client, but %2 for a machine with its own "
                   "data.")
                    .arg(spent, epsilonText(report->machinePrivacy->epsilon)),
                tr("ε = %1 for a client, %2 for a machine")
                    .arg(spent, epsilonText(report->machinePrivacy->epsilon))};
    return {tr("%1 It has spent ε = %2.").arg(method, spent),
            tr("Differential privacy has spent ε = %1.").arg(spent)};
}

QStringList phonesWordings(const RunStore& run) {
    if (run.clients().present() == 0) return {tr("The first round waits for a phone.")};
    const QString who = seatsText(run.clients());
    if (isFromFiles(run.spec().data)) return {tr("The clients are %1.").arg(who)};
    return {tr("The clients are %1. The accuracy is measured on generated digits, not on real handwriting.")
                .arg(who),
            tr("The clients are %1. The test digits are generated.").arg(who),
            tr("The clients are %1.").arg(who)};
}

/// What the run is about if that is not its speed; empty otherwise.
QStringList subjectWordings(const DiagramScene& scene, const RunVerdict& verdict) {
    const RunSpec& spec = scene.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    // A fault or a slow worker is there to be watched, whereas some federated client is always the slowest.
    const bool hasCulprit = scene.bottleneck.rank && scene.bottleneck.kind != BottleneckKind::Server &&
                            (!traits.hasClients() || !scene.run().faults().empty());
    if (!traits.trains || hasCulprit) return {};
    if (std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)) return privacyWordings(scene, verdict);
    if (std::holds_alternative<SecureAggregationSpec>(spec.privacy))
        return {tr("With secure aggregation, the server sees only the sum of the updates."),
                tr("The server sees only the sum.")};
    const auto ratio =
        scene.hasRun() ? verdict.compressionRatio : scene.events().prediction().compressionRatio;
    if (ratio > 1 && !std::holds_alternative<NoCompression>(spec.compression))
        return {(traits.hasClients() ? tr("Compression makes each update %1 smaller.")
                                     : tr("Compression makes each gradient %1 smaller."))
                    .arg(compressionRatioText(*ratio))};
    if (std::holds_alternative<IidSplit>(spec.split)) return {};
    if (traits.trainsLocally() || traits.layout == RankLayout::Neighbours || traits.stepsPerRound > 1)
        return {tr("The data is non-IID, so local training pulls the models apart."),
                tr("Non-IID data pulls the models apart.")};
    return {};
}

}  // namespace

DiagramBanner DiagramBanner::of(const DiagramScene& scene, const Diagram& diagram, const RunVerdict& verdict,
                                bool predicting) {
    // The picture marks a killed worker, and a message explains it.
    if (!fatallyKilledWorkers(scene.run()).empty()) return {{tr("The run ended early.")}};
    const OutsideReport* outside = outsideReportOf(scene.run());
    if (outside && outside->check) return gradeBanner(scene.run(), *outside->check);
    if (scene.run().state() == RunState::Failed) return {failureWordings(scene.run()), true};
    if (outside && outside->problem) {
        const QString text = QString::fromStdString(outside->problem->text);
        return {{text, text.section(QStringLiteral(": "), 0, 0)}, true};
    }
    if (DiagramBanner finding = findingBanner(scene, diagram); !finding.wordings.isEmpty()) return finding;
    if (scene.run().clients().hasSeats()) return {phonesWordings(scene.run())};
    if (scene.bottleneck.text.empty()) return {undiagnosedWordings(scene, predicting)};
    const QStringList bottleneck = bottleneckWordings(scene, verdict.step);
    const QString speed = firstSentenceOf(bottleneck.first());
    if (const QStringList tooShort = learningBanner(scene).wordings; scene.hasRun() && !tooShort.isEmpty())
        return {
            QStringList{tr("%1 %2").arg(tooShort.first(), speed), tr("%1 %2").arg(tooShort.last(), speed)} +
                bottleneck,
            true, Finding::Speed};
    QStringList subject = subjectWordings(scene, verdict);
    if (subject.isEmpty()) return {bottleneck, scene.bottleneck.kind != BottleneckKind::None, Finding::Speed};
    // Compression is there for speed, whereas privacy and non-IID data have nothing to do with it.
    if (scene.spec().privacy.index() != 0 || std::holds_alternative<NoCompression>(scene.spec().compression))
        return {subject};
    subject.prepend(tr("%1 %2").arg(subject.first(), speed));
    return {subject, false, Finding::Speed};
}

}  // namespace rondo::ui
