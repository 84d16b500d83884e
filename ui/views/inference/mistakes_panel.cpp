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

    static Totals of(const ConfusionMatrix& matrix) {
        Totals totals;
        for (int label = 0; label < matrix.classes(); ++label)
            for (int answer = 0; answer < matrix.classes(); ++answer) {
                const std::int64_t count = matrix.at(label, answer);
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
      scores_(addLine()),
      worst_(addLine()),
      hint_(addLine("muted")) {
    auto* picture = new QWidget(this);
    matrix_ = new Confusion(names_, picture);
    samples_ = new SampleList(store, names_, picture);
    caption_ = new QLabel(picture);
    caption_->setTextFormat(Qt::PlainText);
    caption_->setWordWrap(true);
    again_ = textButton(picture, tr("Refresh"), tr("Evaluates the current weights"));
    again_->setProperty("framed", true);
    auto* head = new QHBoxLayout;
    head->addWidget(caption_, 1);
    head->addWidget(again_, 0, Qt::AlignTop);
    sampleColumn_ = new QWidget(picture);
    auto* right = new QVBoxLayout(sampleColumn_);
    right->setContentsMargins(8, 4, 4, 0);
    right->addLayout(head);
    right->addWidget(samples_, 1);
    auto* row = new QHBoxLayout(picture);
    row->setContentsMargins(0, 0, 0, 0);
    row->addWidget(matrix_, 5);
    row->addWidget(sampleColumn_, 4);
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

const ModelExamined* MistakesPanel::liveLook() const {
    const ModelExamined* look = examined(store_);
    const auto& recorded = store_.all<PredictionsCounted>();
    const bool isOutdated =
        look && !absence_.isEmpty() && !recorded.empty() && recorded.back().step > look->step;
    return isOutdated ? nullptr : look;
}

ConfusionMatrix MistakesPanel::latestMatrix() const {
    if (const ModelExamined* look = liveLook()) return {look->classes, look->counts};
    const auto& recorded = store_.all<PredictionsCounted>();
    return recorded.empty() ? ConfusionMatrix() : ConfusionMatrix(recorded.back());
}

void MistakesPanel::refresh() {
    names_.follow(store_);
    lookIfNew();
    const ModelExamined* look = liveLook();
    matrix_->present(latestMatrix());
    const bool hasCounts = weakestClass(matrix_->classes()).has_value();
    QString instead = absence_;
    if (const auto& all = store_.all<ModelExamined>(); instead.isEmpty() && !all.empty())
        instead = QString::fromStdString(all.back().problem);
    again_->setEnabled(absence_.isEmpty());
    sampleColumn_->setVisible(look || absence_.isEmpty());
    showWords(hasCounts);
    showPicture(hasCounts, instead.isEmpty() ? tr("Evaluating on the test set…") : instead);
    if (!hasCounts) return;
    describe(look ? look->step : store_.all<PredictionsCounted>().back().step);
    matrix_->setAccessibleDescription(words());
    showSamples();
}

void MistakesPanel::describe(std::int32_t step) {
    const Totals totals = Totals::of(matrix_->matrix());
    const std::vector<ClassCounts>& classes = matrix_->classes();
    const double share = static_cast<double>(totals.right) / static_cast<double>(totals.all);
    say(right_, tr("%1 test accuracy").arg(percentText(share)));
    const QString part = tr("%1 samples").arg(countText(totals.all));
    const QString when = clientsOf(store_.spec()) ? tr("%1, after round %2") : tr("%1, after step %2");
    say(step_, serves(store_.spec()) ? part : when.arg(part, countText(step)));
    const std::size_t weakest = weakestClass(classes).value_or(0);
    const QString macro =
        tr("Macro F1: %1").arg(percentText(macroAverage(classes).value_or(ClassScores()).f1));
    say(scores_, isSparse() ? macro
                            : tr("%1. The weakest class is %2, with %3.")
                                  .arg(macro, names_.of(static_cast<int>(weakest)),
                                       percentText(scoresOf(classes[weakest]).value_or(ClassScores()).f1)));
    say(worst_, totals.worstCount > 0
                    ? tr("Most common error: %1 predicted as %2 (%3 of %4)")
                          .arg(names_.of(totals.worst.label), names_.of(totals.worst.answer),
                               countText(totals.worstCount),
                               countText(classes[static_cast<std::size_t>(totals.worst.label)].testSamples))
                    : tr("No errors"));
    say(hint_, liveLook() ? absence_ : QString());
}

void MistakesPanel::showSamples() {
    const ModelExamined* look = liveLook();
    if (!look) samples_->present({});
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
        caption_->setText(
            cell ? tr("%1 predicted as %2 (%3 of %4), most confident first")
                       .arg(names_.of(cell->label), names_.of(cell->answer),
                            countText(matrix_->matrix().at(cell->label, cell->answer)),
                            countText(matrix_->classes()[static_cast<std::size_t>(cell->label)].testSamples))
            : places.empty() ? tr("Click a cell to see its samples.")
                             : tr("Errors, most confident first. Click a cell to filter."));
    samples_->present(places);
}

void MistakesPanel::mirror(const MistakesPanel& shown) {
    absence_ = shown.absence_;
    refresh();
    matrix_->choose(shown.matrix_->cell());
    RunPanel::mirror(shown);
}

Sheet MistakesPanel::sheet() const {
    const ConfusionMatrix matrix = latestMatrix();
    Sheet sheet{{tr("Label")}, {}};
    for (int answer = 0; answer < matrix.classes(); ++answer) sheet.header << names_.of(answer);
    for (int label = 0; label < matrix.classes(); ++label) {
        QStringList& row = sheet.rows.emplace_back(names_.of(label));
        for (int answer = 0; answer < matrix.classes(); ++answer) row << cellOf(matrix.at(label, answer));
    }
    return sheet;
}

}  // namespace rondo::ui
