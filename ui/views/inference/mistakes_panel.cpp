#include "ui/views/inference/mistakes_panel.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QToolButton>
#include <algorithm>
#include <functional>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/views/inference/confusion.h"
#include "ui/views/inference/sample_list.h"

namespace rondo::ui {

namespace {

struct Totals {
    std::int64_t all = 0, right = 0, worstCount = 0;
    Confusion::Cell worst;  ///< the commonest mistake

    static Totals of(const ModelExamined& look) {
        Totals totals;
        for (int label = 0; label < look.classes; ++label)
            for (int answer = 0; answer < look.classes; ++answer) {
                const std::int64_t count = countOf(look, {label, answer}).count;
                totals.all += count;
                if (label == answer) totals.right += count;
                if (label != answer && count > totals.worstCount)
                    totals.worstCount = count, totals.worst = {label, answer};
            }
        return totals;
    }
};

}  // namespace

MistakesPanel::MistakesPanel(const RunStore& store, ClassNames& names, QWidget* parent)
    : RunPanel(store, tr("Mistakes on the test set"), {.words = 17, .whole = 45}, parent),
      names_(names),
      right_(addLine("title")),
      step_(addLine("muted")),
      worst_(addLine()),
      hint_(addLine("muted")) {
    auto* picture = new QWidget(this);
    matrix_ = new Confusion(store, names_, picture);
    samples_ = new SampleList(store, names_, picture);
    caption_ = new QLabel(picture);
    caption_->setTextFormat(Qt::PlainText);
    caption_->setWordWrap(true);
    again_ = textButton(picture, tr("Refresh"), tr("Evaluates the current weights"));
    again_->setProperty("framed", true);
    auto* head = new QHBoxLayout;
    head->addWidget(caption_, 1);
    head->addWidget(again_, 0, Qt::AlignTop);
    auto* right = new QVBoxLayout;
    right->setContentsMargins(8, 4, 4, 0);
    right->addLayout(head);
    right->addWidget(samples_, 1);
    auto* row = new QHBoxLayout(picture);
    row->setContentsMargins(0, 0, 0, 0);
    row->addWidget(matrix_, 5);
    row->addLayout(right, 4);
    setPicture(picture);
    setFocusProxy(matrix_);
    connect(again_, &QToolButton::clicked, this, &MistakesPanel::lookWanted);
    connect(matrix_, &Confusion::chosen, this, &MistakesPanel::showSamples);
    connect(samples_, &SampleList::chosen, this, &MistakesPanel::sampleChosen);
    connect(&names_, &ClassNames::changed, this, &MistakesPanel::refreshInSight);
    applyTheme(*this);
    refreshInSight();
}

void MistakesPanel::setAbsence(const QString& why) {
    if (why == absence_) return;
    absence_ = why;
    refreshInSight();
}

void MistakesPanel::lookIfNew() {
    if (!absence_.isEmpty() || !store_.hasRun()) return;
    const Moment now{store_.started()->unixMilliseconds, store_.evaluationsEver(), store_.over()};
    if (now == looked_) return;
    looked_ = now;
    Q_EMIT lookWanted();
}

void MistakesPanel::refresh() {
    names_.follow(store_);
    lookIfNew();
    const auto& all = store_.all<ModelExamined>();
    const ModelExamined* look = examined(store_);
    const Totals totals = look ? Totals::of(*look) : Totals();
    again_->setEnabled(absence_.isEmpty());
    showWords(totals.all > 0);
    const QString problem = all.empty() ? QString() : QString::fromStdString(all.back().problem);
    showPicture(totals.all > 0, !absence_.isEmpty()  ? absence_
                                : !problem.isEmpty() ? problem
                                                     : tr("Evaluating on the test set…"));
    if (totals.all == 0) return;
    const double share = static_cast<double>(totals.right) / static_cast<double>(totals.all);
    say(right_, tr("%1 test accuracy").arg(percentText(share)));
    const QString part = tr("%1 samples").arg(countText(totals.all));
    say(step_, serves(store_.spec()) ? part : tr("%1, after step %2").arg(part, countText(look->step)));
    say(worst_, totals.worstCount > 0
                    ? tr("Most common error: %1 predicted as %2 (%3 of %4)")
                          .arg(names_.of(totals.worst.label), names_.of(totals.worst.answer),
                               countText(totals.worstCount), countText(countOf(*look, totals.worst).ofLabel))
                    : tr("No errors"));
    say(hint_, absence_);
    matrix_->setAccessibleDescription(words());
    matrix_->update();
    showSamples();
}

void MistakesPanel::showSamples() {
    const ModelExamined* look = examined(store_);
    if (!look) return;
    const auto cell = matrix_->cell();
    std::vector<int> places;
    for (std::size_t i = 0; i < std::min(look->labels.size(), look->answers.size()); ++i)
        if (cell ? *cell == Confusion::Cell{look->labels[i], look->answers[i]}
                 : look->labels[i] != look->answers[i])
            places.push_back(static_cast<int>(i));
    std::ranges::stable_sort(places, std::greater(), [look](int place) {
        return static_cast<std::size_t>(place) < look->shares.size()
                   ? look->shares[static_cast<std::size_t>(place)]
                   : 0;
    });
    if (isSparse())
        caption_->setText(cell ? tr("%1 as %2").arg(names_.of(cell->label), names_.of(cell->answer))
                               : tr("Errors"));
    else
        caption_->setText(cell ? tr("%1 predicted as %2 (%3 of %4), most confident first")
                                     .arg(names_.of(cell->label), names_.of(cell->answer),
                                          countText(countOf(*look, *cell).count),
                                          countText(countOf(*look, *cell).ofLabel))
                          : places.empty() ? tr("Click a cell to see its samples.")
                                           : tr("Errors, most confident first. Click a cell to filter."));
    samples_->present(places);
}

void MistakesPanel::mirror(const MistakesPanel& shown) {
    absence_ = shown.absence_;
    matrix_->choose(shown.matrix_->cell());
    refresh();
    RunPanel::mirror(shown);
}

Sheet MistakesPanel::sheet() const {
    const ModelExamined* look = examined(store_);
    Sheet sheet{{tr("Label")}, {}};
    for (int answer = 0; look && answer < look->classes; ++answer) sheet.header << names_.of(answer);
    for (int label = 0; look && label < look->classes; ++label) {
        QStringList& row = sheet.rows.emplace_back(names_.of(label));
        for (int answer = 0; answer < look->classes; ++answer)
            row << cellOf(countOf(*look, {label, answer}).count);
    }
    return sheet;
}

}  // namespace rondo::ui
