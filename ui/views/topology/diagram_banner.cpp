#include "ui/views/topology/diagram_banner.h"

#include <QTextBoundaryFinder>

#include "engine/data/sources/data_files.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The sentence as it reads after a lead-in such as "Predicted:".
QString midSentence(const QString& sentence) {
    const bool acronym = sentence.size() > 1 && sentence[1].isUpper();
    return acronym ? sentence : sentence.left(1).toLower() + sentence.mid(1);
}

QStringList progressWordings(const DiagramScene& scene, bool predicting) {
    if (!scene.hasRun()) {
        if (predicting && hasModelledTimes(scene.spec())) return {tr("Predicting the bottleneck…")};
        return {tr("Not run yet. The bottleneck appears here once it has been measured."), tr("Not run yet")};
    }
    if (scene.run().state() == RunState::Preparing) {
        QStringList wordings{tr("Preparing the run…")};
        if (scene.spec().runOn == RunOn::Lab && isFromFiles(scene.spec().data))
            wordings =
                QStringList{tr("Sending the data to the machines. The Machines page shows their progress."),
                            tr("Sending the data…")};
        return wordings;
    }
    if (serves(scene.spec()))
        return {tr("The bottleneck appears here when the run finishes."), tr("Measuring…")};
    return {traitsOf(scene.spec()).represented ? tr("Simulating the first step…")
                                               : tr("Measuring the first step…")};
}

QStringList wordingsOf(const Verdict& verdict) {
    QStringList wordings{QString::fromStdString(verdict.text)};
    for (const std::string& wording : verdict.shorter) wordings << QString::fromStdString(wording);
    // An error message, or the text of an older recording, comes in one piece.
    QTextBoundaryFinder sentences(QTextBoundaryFinder::Sentence, wordings.first());
    sentences.toEnd();
    while (verdict.shorter.empty() && verdict.details.empty() && sentences.toPreviousBoundary() > 0)
        wordings << wordings.first().left(sentences.position()).trimmed();
    return wordings << QString::fromStdString(verdict.headline);
}

}  // namespace

DiagramBanner DiagramBanner::of(const DiagramScene& scene, const RunVerdict& measured, bool predicting) {
    if (scene.hasRun() && measured.stale)
        return {{tr("Waiting: this step is taking unusually long, and no data is moving."),
                 tr("No data is moving")}};
    VerdictEvidence evidence = scene.hasRun() ? evidenceIn(scene.run(), measured) : scene.predicted;
    evidence.bottleneck = scene.bottleneck;
    const bool hidesAttack = scene.focus.liarsHidden();
    if (hidesAttack) evidence.attack.reset();
    const Verdict verdict = verdictOn(scene.spec(), evidence);
    if (scene.hasRun() ? verdict.kind == VerdictKind::None && !scene.run().over()
                       : verdict.kind == VerdictKind::None || !scene.showsPredictions)
        return {progressWordings(scene, predicting)};

    DiagramBanner banner{wordingsOf(verdict), verdict.alert, verdict.kind};
    // A defence among the remedies would give the attack away.
    if (hidesAttack && (verdict.kind == VerdictKind::Learning || verdict.kind == VerdictKind::Divergence))
        banner.kind = VerdictKind::None;
    if (verdict.kind != VerdictKind::Speed || (scene.hasRun() && !measured.step)) return banner;
    const QString leadIn = scene.hasRun() ? stepTitle(scene.spec(), *measured.step) : tr("Predicted");
    for (QString& wording : banner.wordings) wording = tr("%1: %2").arg(leadIn, midSentence(wording));
    return banner;
}

}  // namespace rondo::ui
