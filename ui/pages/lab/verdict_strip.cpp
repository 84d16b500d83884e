#include "ui/pages/lab/verdict_strip.h"

#include "engine/results/learning_checks.h"
#include "ui/kit/number_text.h"
#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/lab/run_pair.h"
#include "ui/tr.h"
#include "ui/views/comparison/remedy_button.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// An example that features its curves or its data asks what the model learns, which a bottleneck does not
/// answer. A worker that the user has slowed down becomes the subject again.
DiagramBanner aboutSubject(DiagramBanner banner, const Preset& example, const RunStore* run) {
    if (example.feature.isEmpty() || !isAboutSpeed(banner.kind)) return banner;
    if (run && (!run->faults().empty() || !run->spec().cluster.overrides.empty())) return banner;
    if (!run || !run->result() || !run->result()->testAccuracy) return {{example.subtitle}};
    if (!noLearningSentences(*run->result()).empty()) return banner;
    return {{tr("The model reaches %1 test accuracy.").arg(percentText(*run->result()->testAccuracy))}};
}

}  // namespace

VerdictStrip::VerdictStrip(const Parts& parts)
    : QObject(&parts.lab),
      parts_(parts),
      sideBySide_(tr("Side by side")),
      button_(new RemedyButton(parts.store, sideBySide_, *parts.comparison.actions().all)) {
    sideBySide_.setToolTip(tr("Shows this run beside the previous one"));
    parts_.line.setButton(*button_);
    connect(&sideBySide_, &QAction::triggered, this, [this] {
        if (const auto runs = parts_.kept.latestPair()) parts_.pair.showKept(runs->first.id, runs->second.id);
    });
    connect(button_, &RemedyButton::chosen, &parts_.comparison, &Comparison::runRemedy);
    connect(&parts_.comparison, &Comparison::pairFinished, &parts_.pair, &RunPair::showKept);
    connect(&parts_.kept, &KeptRuns::listChanged, this, &VerdictStrip::compareRuns);
    connect(&parts_.focus, &Focus::liarsHiddenChanged, this,
            [this] { parts_.kept.setHidesAttack(parts_.focus.liarsHidden()); });
    connect(&parts_.picture, &TopologyView::bannerChanged, this, &VerdictStrip::refresh);
    connect(&parts_.line, &PresetHint::changed, this, &VerdictStrip::refresh);
    connect(&parts_.line, &PresetHint::noteChanged, this,
            [this] { parts_.lab.setShowsOtherRun(parts_.line.isForNextRun()); });
    for (const auto changed : {&LabPage::compactChanged, &LabPage::rebuilt})
        connect(&parts_.lab, changed, this, &VerdictStrip::refresh);
    parts_.kept.setHidesAttack(parts_.focus.liarsHidden());
}

void VerdictStrip::setStandsInForPicture(bool on) {
    if (std::exchange(standsIn_, on) != on) refresh();
}

void VerdictStrip::compareRuns() {
    const auto runs = parts_.store.state() == RunState::Failed ? std::nullopt : parts_.kept.latestPair();
    outcome_ = runs ? ChangeOutcome::of(*runs->second.run, *runs->first.run, parts_.focus.liarsHidden())
                    : ChangeOutcome();
    refresh();
}

void VerdictStrip::refresh() {
    using Tone = PresetHint::Tone;
    const bool showsRun = parts_.picture.showsRun(), compares = showsRun && !outcome_.wordings.isEmpty();
    const DiagramBanner banner =
        aboutSubject(parts_.picture.banner(), parts_.lab.isCompact() ? parts_.line.example() : Preset(),
                     showsRun ? &parts_.store : nullptr);
    sideBySide_.setEnabled(compares);
    // At the time cursor the banner judges a single step, whereas a remedy is for the whole run.
    if (!showsRun || !parts_.focus.cursor()) button_->setVerdict(showsRun ? banner.kind : VerdictKind::None);
    if (compares)
        parts_.line.setVerdict(outcome_.wordings, outcome_.alert ? Tone::Alert : Tone::Outcome);
    else if (parts_.lab.isCompact() || (standsIn_ && parts_.picture.isHidden()))
        parts_.line.setVerdict(banner.wordings, banner.alert ? Tone::Alert : Tone::Plain);
    else
        parts_.line.setVerdict({}, Tone::Plain);
}

}  // namespace rondo::ui
