#include "ui/views/panels/staleness_panel.h"

#include <QLabel>

#include "ui/kit/number_text.h"
#include "ui/views/charts/staleness.h"

namespace rondo::ui {

namespace {

QString clockWords(std::optional<qint64> spread) {
    if (!spread) return {};
    return countedText(*spread,
                       StalenessPanel::tr("The fastest worker was at most 1 step ahead of the slowest."),
                       StalenessPanel::tr("The fastest worker was at most %1 steps ahead of the slowest."));
}

}  // namespace

StalenessPanel::StalenessPanel(const RunStore& store, QWidget* parent)
    : RunPanel(store, tr("Staleness of gradients"), {.words = 28, .whole = 45}, parent),
      bars_(new StalenessBars(this)),
      mean_(addLine("title")),
      theory_(addLine()),
      clocks_(addLine()),
      meaning_(addLine("muted")) {
    setPicture(bars_);
    applyTheme(*this);
}

void StalenessPanel::refresh() {
    const auto theory = store_.hasRun() ? stalenessTheory(store_.spec()) : std::nullopt;
    const Staleness staleness = theory ? Staleness::of(store_) : Staleness{};
    const bool any = staleness.gradients() > 0;
    showWords(any);
    showPicture(any,
                theory ? tr("The staleness of the gradients appears here once the server applies them.")
                : store_.hasRun()
                    ? tr("This run has no parameter server, so its gradients are never stale. Choose the "
                         "parameter server strategy in Async or Stale (SSP) mode to see staleness.")
                    : tr("With parameter servers, this view shows how stale the applied gradients are."));
    bars_->set(staleness, theory);
    if (!any) return;
    say(mean_, tr("Mean staleness %1, max %2").arg(numberText(*staleness.mean, 0.01)).arg(staleness.most()));
    const QString difference =
        theory->bound ? QString() : differenceText(*staleness.mean, static_cast<double>(theory->updates));
    say(theory_, difference.isEmpty() ? tr("Theory: %1.").arg(theory->words)
                                      : tr("Theory: %1 (measured %2).").arg(theory->words, difference));
    say(clocks_, clockWords(staleness.clockSpread));
    const QString measured = countedText(static_cast<qint64>(staleness.gradients()),
                                         tr("Measured on 1 gradient."), tr("Measured on %1 gradients."));
    const QString meaning =
        tr("Staleness is the number of server updates between a worker's pull and its push.");
    say(meaning_, isSparse() ? QString() : meaning + u' ' + measured);
    bars_->setAccessibleDescription(words());
}

}  // namespace rondo::ui
