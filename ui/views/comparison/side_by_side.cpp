#include "ui/views/comparison/side_by_side.h"

#include <QGridLayout>
#include <algorithm>
#include <cmath>

#include "ui/kit/cards.h"
#include "ui/kit/number_text.h"
#include "ui/kit/replay_bar.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/outside_facts.h"
#include "ui/run/store/run_forks.h"
#include "ui/views/comparison/pair_words.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/timeline/timeline_view.h"

namespace rondo::ui {

namespace {

constexpr double kPairReplaySeconds = 8;

/// Two steps at a run's first fault, or else after its first step, which is often untypical. A run without
/// steps gets a part of its time.
TimeWindow tellingStepsOf(const RunStore& store) {
    const double from =
        std::max(forkSeconds(store), store.faults().empty() ? 0 : secondsOf(store.faults().front().stamp.at));
    const auto& steps = store.steps();
    if (steps.empty()) return {from, from + store.duration() / 100};
    const auto first =
        std::min(std::ranges::upper_bound(steps.begin() + 1, steps.end(), from, {}, &StepPoint::seconds),
                 steps.end() - 1);
    return {first->begin, std::min(first + 1, steps.end() - 1)->seconds};
}

}  // namespace

SideBySide::SideBySide(const Focus& shared)
    : columns_{new RunColumn(tr("A")), new RunColumn(tr("B"))},
      header_(new QWidget),
      headline_(new FittingLabel),
      results_(new FittingLabel),
      resultLines_(new FittingLabel),
      accuracy_(new LineChart),
      replay_(new ReplayBar(this)),
      clock_(styledLabel({}, TextStyle::Caption)) {
    setAccessibleName(tr("Two runs side by side"));
    makeCards();
    columns_[0]->timeline().shareTimeAxisWith(columns_[1]->timeline());
    for (RunColumn* one : columns_) {
        RunColumn* other = columns_[one == columns_[0] ? 1 : 0];
        connect(one, &RunColumn::loaded, this, &SideBySide::onLoaded);
        connect(one, &RunColumn::failed, this, &SideBySide::failed);
        connect(&one->focus(), &Focus::cursorChanged, other,
                [one, other] { other->focus().setCursor(one->focus().cursor()); });
        const auto hideLiars = [one, &shared] { one->focus().hideLiars(shared.liarsHidden()); };
        connect(&shared, &Focus::liarsHiddenChanged, one, hideLiars);
        hideLiars();
    }
    connect(&shared, &Focus::liarsHiddenChanged, this, &SideBySide::onLoaded);
    connect(replay_, &ReplayBar::moved, this, &SideBySide::showReplay);
}

void SideBySide::makeCards() {
    headline_->setProperty("textStyle", "title");
    results_->setProperty("muted", true);
    clock_->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    QPushButton* back = styledButton(tr("Back to one run"), ButtonStyle::Secondary);
    back->setToolTip(tr("Close the comparison (Esc)"));
    connect(back, &QPushButton::clicked, this, &SideBySide::closeWanted);
    auto* lines = new QVBoxLayout;
    lines->setSpacing(2);
    lines->addWidget(headline_);
    lines->addWidget(results_);
    auto* head = new QHBoxLayout(header_);
    head->addLayout(lines, 1);
    head->addWidget(back);
    replay_->layout()->addWidget(clock_);
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins({});
    grid->setSpacing(kCardGap);
    grid->addWidget(cardAround("pairHeader", header_), 0, 0, 1, 3);
    for (int i = 0; RunColumn * column : columns_) {
        QWidget* card = cardAround("pairRun", column);
        card->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
        grid->addWidget(card, 1, i);
        grid->setColumnStretch(i++, 9);
    }
    auto* chart = new QWidget;
    auto* titled = new QVBoxLayout(chart);
    titled->addWidget(scoreTitle_ = styledLabel({}, TextStyle::Title));
    titled->addWidget(accuracy_, 5);
    titled->addWidget(resultLines_, 3);
    resultLines_->setWordWrap(true);
    resultLines_->setProperty("muted", true);
    grid->addWidget(accuracyCard_ = cardAround("pairAccuracy", chart), 1, 2);
    grid->addWidget(cardAround("pairClock", replay_), 2, 0, 1, 3);
    showAccuracy({});
    grid->setRowStretch(1, 1);
}

void SideBySide::themeChanged() {
    const int vertical = theme().sparse ? 0 : theme().space(1);
    header_->layout()->setContentsMargins(theme().space(3), vertical, theme().space(1), vertical);
    replay_->layout()->setContentsMargins(theme().space(1), 0, theme().space(3), 0);
    clock_->setFixedWidth(theme().space(36));
}

void SideBySide::showAccuracy(ChartSpec chart) {
    const bool shown = !chart.series.empty();
    if (shown) {
        chart.series[0].slot = columns_[0]->slot().value_or(0);
        chart.series[1].slot = columns_[1]->slot().value_or(1);
        scoreTitle_->setText(chart.y.title);
        accuracy_->present(std::move(chart));
    }
    static_cast<QGridLayout*>(layout())->setColumnStretch(2, shown ? 5 : 0);
    accuracyCard_->setVisible(shown);
    results_->setVisible(!shown);
}

void SideBySide::clear() {
    replay_->reset({});
    for (RunColumn* column : columns_) column->clear();
}

void SideBySide::compare(const ComparedRecording& a, const ComparedRecording& b,
                         const ExampleQuestion& question) {
    clear();
    question_ = question;
    headline_->setWordings({tr("Reading the two recordings…")});
    results_->setWordings({});
    columns_[0]->load(a);
    columns_[1]->load(b);
}

void SideBySide::onLoaded() {
    const auto &a = columns_[0]->run(), &b = columns_[1]->run();
    if (!a || !b) return;
    const bool estimated = std::ranges::any_of(columns_, [](const auto& column) {
        const OutsideReport* details = outsideReportOf(column->store());
        return details && details->estimated;
    });
    const bool hideAttack = columns_[0]->focus().liarsHidden();
    QStringList headlines = pairHeadlines(*a, *b, question_, hideAttack);
    if (estimated) headlines = QStringList{tr("By this estimate: %1").arg(headlines.first())};
    showAccuracy(pairAccuracyChart(*a, *b, question_, hideAttack));
    const bool secret = hideAttack && (a->spec.attack != b->spec.attack || a->spec.liars != b->spec.liars);
    const QString settings = pairSettingsText(a->settingsAsRun(), b->settingsAsRun(), headlines.first());
    if (!secret && !settings.isEmpty() && question_.phraseFor(a->spec, b->spec).empty())
        headlines.prepend(headlines.first() + u' ' + settings);
    headline_->setWordings(headlines);
    QStringList results =
        pairResultWordings(*a, *b, pairWeightsText(columns_[0]->store(), columns_[1]->store()));
    results_->setWordings(results);
    resultLines_->setWordings(results.replaceInStrings(QStringLiteral(" · "), QStringLiteral("\n")));

    const TimeWindow ofA = tellingStepsOf(columns_[0]->store()), ofB = tellingStepsOf(columns_[1]->store());
    double begin = std::max(ofA.begin, ofB.begin);
    if (begin >= std::min(columns_[0]->store().duration(), columns_[1]->store().duration()))
        begin = std::min(ofA.begin, ofB.begin);
    columns_[0]->timeline().moveTo({begin, begin + std::max(ofA.length(), ofB.length())});
    replay_->reset([] { return kPairReplaySeconds; });
    showReplay(1);
}

void SideBySide::showReplay(double position) {
    const TimeWindow& window = columns_[0]->timeline().window();
    const double seconds = std::lerp(std::max(0.0, window.begin), window.end, position);
    clock_->setText(position < 1 ? tr("%1 in both runs").arg(durationText(seconds)) : tr("Whole runs"));
    for (RunColumn* column : columns_) {
        const bool within = position < 1 && seconds < column->store().duration();
        column->focus().setPlayhead(within ? std::optional(Playhead{seconds}) : std::nullopt);
    }
}

}  // namespace rondo::ui
