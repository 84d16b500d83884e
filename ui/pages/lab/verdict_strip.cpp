#include "ui/pages/lab/verdict_strip.h"

#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/lab/run_pair.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/views/comparison/remedy_button.h"
#include "ui/views/comparison/run_column.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// A bottleneck does not answer a question about what the model learns.
bool bearsOn(const ExampleQuestion& question, VerdictKind kind) {
    return question.measure.empty() || question.isAboutSpeed() || !isAboutSpeed(kind);
}

bool canStandSideBySide(const ExampleAnswers::Result* result) {
    return result && !result->recording.isEmpty() && result->outcome.ending.state != RunState::Failed;
}

}  // namespace

VerdictStrip::VerdictStrip(const Parts& parts)
    : QObject(&parts.lab),
      parts_(parts),
      sideBySide_(tr("Side by side")),
      button_(new RemedyButton(parts.store, sideBySide_, parts.explain)) {
    sideBySide_.setToolTip(tr("Shows the two compared runs on one clock"));
    parts_.line.setButton(*button_);
    connect(&sideBySide_, &QAction::triggered, this, &VerdictStrip::showSideBySide);
    connect(button_, &RemedyButton::chosen, &parts_.comparison, &Comparison::runRemedy);
    connect(button_, &RemedyButton::simulationWanted, &parts_.comparison, &Comparison::simulateClass);
    // A short run begins and ends in one change of the store, and the beginning of a run closes the pair.
    connect(&parts_.comparison, &Comparison::pairFinished, &parts_.pair, &RunPair::showKept,
            Qt::QueuedConnection);
    connect(&parts_.kept, &KeptRuns::changed, this, &VerdictStrip::compareRuns);
    connect(&parts_.answers, &ExampleAnswers::changed, this, &VerdictStrip::compareRuns);
    const auto hideAttack = [this] {
        parts_.kept.setHidesAttack(parts_.focus.liarsHidden());
        parts_.answers.setHidesAttack(parts_.focus.liarsHidden());
    };
    connect(&parts_.focus, &Focus::liarsHiddenChanged, this, hideAttack);
    connect(&parts_.picture, &TopologyView::bannerChanged, this, &VerdictStrip::refresh);
    connect(&parts_.line, &PresetHint::changed, this, &VerdictStrip::refresh);
    connect(&parts_.line, &PresetHint::noteChanged, this,
            [this] { parts_.lab.setShowsOtherRun(parts_.line.isForNextRun()); });
    connect(&parts_.lab, &LabPage::compactChanged, this, &VerdictStrip::compareRuns);
    connect(&parts_.lab, &LabPage::rebuilt, this, &VerdictStrip::refresh);
    hideAttack();
}

void VerdictStrip::setStandsInForPicture(bool on) {
    if (std::exchange(standsIn_, on) != on) refresh();
}

void VerdictStrip::setLeavesAnswerToChart(bool on) {
    if (std::exchange(showsChart_, on) != on) refresh();
}

void VerdictStrip::showSideBySide() {
    const ExampleAnswers::Result *before = parts_.answers.reference(), *now = parts_.answers.current();
    if (parts_.lab.isCompact() && before && now) {
        const auto recordingOf = [this](const ExampleAnswers::Result& run,
                                        const ExampleAnswers::Result& other) {
            return ComparedRecording{run.recording,
                                     differenceLabel(run.outcome.spec, other.outcome.spec,
                                                     parts_.focus.liarsHidden(), parts_.kept.question())};
        };
        parts_.pair.show(recordingOf(*before, *now), recordingOf(*now, *before));
    } else if (const auto runs = parts_.kept.tickedPair()) {
        parts_.pair.showKept(runs->first.id, runs->second.id);
    }
}

FormAgreement VerdictStrip::agreement() const {
    if (!differs_) return FormAgreement::Agrees;
    const bool asks = parts_.lab.isCompact() && !parts_.answers.isDisturbed();
    if (asks || (!parts_.picture.showsRun() && parts_.store.over())) return FormAgreement::ResultsFaded;
    return parts_.picture.showsRun() ? FormAgreement::ShowsOtherRun : FormAgreement::Agrees;
}

QStringList VerdictStrip::outdatedWordings(FormAgreement agreement) const {
    const auto shown = parts_.answers.shownSpec();
    if (!shown || agreement == FormAgreement::Agrees) return {};
    const RunSpec& wanted = parts_.document.validSpec();
    const ExampleQuestion& question = parts_.kept.question();
    const QString results =
        agreement == FormAgreement::ResultsFaded ? tr("The faded results") : tr("These results");
    const QString plain = tr("%1 are for the previous settings.").arg(results);
    const QString before = differencePhrase(*shown, wanted, parts_.focus.liarsHidden(), question),
                  next = differencePhrase(wanted, *shown, parts_.focus.liarsHidden(), question);
    if (before.isEmpty() || next.isEmpty()) return {plain};
    const QString named = tr("%1 are those with %2.").arg(results, before);
    if (!parts_.store.over()) return {named, plain};
    return {tr("%1 Press Run to get those with %2.").arg(named, next), named, plain};
}

void VerdictStrip::compareRuns() {
    const bool isCompact = parts_.lab.isCompact();
    const auto runs =
        isCompact || parts_.store.state() == RunState::Failed ? std::nullopt : parts_.kept.tickedPair();
    // A failed run has no metrics to compare with.
    outcome_ = runs && runs->first.run->ending.state != RunState::Failed
                   ? ChangeOutcome::of(*runs->second.run, *runs->first.run, parts_.kept.question(),
                                       parts_.focus.liarsHidden())
                   : ChangeOutcome();
    const auto shown = parts_.answers.shownSpec();
    differs_ = shown && !isSameRun(*shown, parts_.document.validSpec()) && !isOutside(parts_.store.spec()) &&
               !parts_.kept.question().measures(Metric::ReconstructionError);
    outdated_.clear();
    refresh();
}

/// A single run's answer continues with the verdict, which says why. That of a run that went wrong says it
/// all.
void VerdictStrip::showAnswer(const DiagramBanner& verdict) {
    using Tone = PresetHint::Tone;
    const ExampleAnswers& answers = parts_.answers;
    const ChangeOutcome& answer = answers.answer();
    const bool isAboutStep = isAboutSpeed(verdict.kind) && parts_.kept.question().isAboutSpeed();
    if (answers.comparesRuns())
        return parts_.line.setVerdict(answer.wordings, answer.alert ? Tone::Alert : Tone::Outcome);
    if (answer.wordings.isEmpty() || (answer.alert && verdict.alert && !isAboutSpeed(verdict.kind)) ||
        (isAboutStep && parts_.focus.cursor())) {
        const bool bears = isAboutStep || isAboutHarm(verdict.kind) ||
                           verdict.kind == VerdictKind::Deadlock || verdict.kind == VerdictKind::Failure ||
                           verdict.kind == VerdictKind::Phones || parts_.line.example().subtitle.isEmpty();
        return bears ? parts_.line.setVerdict(verdict.wordings, verdict.alert ? Tone::Alert : Tone::Plain)
                     : parts_.line.setVerdict({parts_.line.example().subtitle}, Tone::Plain);
    }
    QStringList wordings;
    if (isAboutStep && parts_.store.over())
        wordings << answer.wordings.first() + u' ' + verdict.wordings.first();
    parts_.line.setVerdict(wordings + answer.wordings, answer.alert ? Tone::Alert : Tone::Plain);
}

void VerdictStrip::refresh() {
    using Tone = PresetHint::Tone;
    const DiagramBanner verdict = parts_.picture.banner();
    const ExampleAnswers& answers = parts_.answers;
    // A worker that the user has slowed down becomes the subject.
    const bool showsRun = parts_.picture.showsRun(), asks = parts_.lab.isCompact() && !answers.isDisturbed();
    const FormAgreement now = agreement();
    if (outdated_.isEmpty() || now != agreement_) outdated_ = outdatedWordings(now);
    // A baseline or a branch differs from the form on purpose, so its outcome matters more.
    const bool isOnPurpose = now == FormAgreement::ShowsOtherRun && parts_.starter.isForComparison();
    const bool isOutdated = now != FormAgreement::Agrees && !isOnPurpose &&
                            (asks ? !answers.comparesRuns() : parts_.line.note().isEmpty());
    // The grade of an exercise matters more than its speed.
    const bool compares = showsRun && !outcome_.wordings.isEmpty() && verdict.kind != VerdictKind::Grade;
    sideBySide_.setEnabled(asks ? answers.comparesRuns() && canStandSideBySide(answers.reference()) &&
                                      canStandSideBySide(answers.current())
                                : showsRun && !outcome_.wordings.isEmpty());
    // A remedy would give away the answer before the first change.
    const bool spoils = asks && (answers.count() < 2 || parts_.lab.isPresenting());
    // On a projector, the answer for all alternatives needs the whole line.
    const bool needsRoom =
        asks && answers.comparesRuns() && !answers.reference() && parts_.lab.theme().sparse;
    const bool hasRemedies =
        showsRun && !needsRoom && !isOutdated && !spoils && bearsOn(parts_.kept.question(), verdict.kind);
    // At the time cursor the banner judges a single step, whereas a remedy is for the whole run.
    if (!showsRun || !parts_.focus.cursor())
        button_->setVerdict(hasRemedies ? verdict.kind : VerdictKind::None);
    if (isOutdated)
        parts_.line.setVerdict(outdated_, Tone::Plain);
    else if (showsChart_)
        parts_.line.setVerdict({QString()}, Tone::Plain);
    else if (asks)
        showAnswer(verdict);
    else if (compares)
        parts_.line.setVerdict(outcome_.wordings, outcome_.alert ? Tone::Alert : Tone::Outcome);
    else if (parts_.lab.isCompact() || (standsIn_ && parts_.picture.isHidden()))
        parts_.line.setVerdict(verdict.wordings, verdict.alert ? Tone::Alert : Tone::Plain);
    else
        parts_.line.setVerdict({}, Tone::Plain);
    if (std::exchange(agreement_, now) != now) Q_EMIT agreementChanged(now);
}

}  // namespace rondo::ui
