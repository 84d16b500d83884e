#include "ui/pages/lab/example_answers.h"

#include <QFile>
#include <algorithm>
#include <utility>

#include "engine/data/sources/data_files.h"
#include "engine/lessons/conclusions.h"
#include "engine/preview/predicted_measures.h"
#include "ui/pages/lab/fair_checker.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/run/form/question_page.h"
#include "ui/run/settings/run_name.h"
#include "ui/run/sources/background_runs.h"
#include "ui/run/store/run_forks.h"

namespace rondo::ui {

namespace {

bool leftItsSettings(const RunStore& store) {
    return store.faults().size() > store.spec().faults.size() || isBranch(store);
}

}  // namespace

ExampleAnswers::ExampleAnswers(Parts parts, QObject* parent)
    : QObject(parent),
      parts_(std::move(parts)),
      trainer_(new BackgroundRuns(parts_.program, this)),
      checker_(new FairChecker(parts_.program, this)) {
    connect(&parts_.page, &QuestionPage::runAllClicked, this, &ExampleAnswers::toggleRunAll);
    connect(&parts_.document, &SettingsDocument::exampleChanged, this, [this] {
        columns_.clear();
        columnsOf_.clear();
    });
    connect(&parts_.document, &SettingsDocument::changed, this, &ExampleAnswers::onSettings);
    connect(&parts_.controller, &RunController::runEnded, this, &ExampleAnswers::onRunEnded);
    connect(&parts_.controller, &RunController::stateChanged, this, &ExampleAnswers::refresh);
    connect(&parts_.starter, &RunStarter::starting, this, [this] {
        // Two runs at once would slow each other down, which only simulated time does not notice.
        if (parts_.starter.latest().runOn != RunOn::Virtual) {
            trainer_->cancel();
            checker_->stop();
        }
        // Real runs that are waiting must not begin beside this one either.
        trainer_->cancel([](const RunSpec& spec) { return spec.runOn != RunOn::Virtual; });
        visit(parts_.starter.latest());
    });
    connect(trainer_, &BackgroundRuns::began, this, &ExampleAnswers::refresh);
    connect(trainer_, &BackgroundRuns::finished, this,
            [this](const RunOrder& order, const RunOutcome& outcome) {
                const QString recording = QString::fromStdString(order.recording);
                add({outcome, recording, true});
                Q_EMIT addedInBackground(recording);
            });
    connect(checker_, &FairChecker::changed, this, &ExampleAnswers::refresh);
    connect(checker_, &FairChecker::completed, this, &ExampleAnswers::chartCompleted);
    connect(checker_, &FairChecker::failed, this, &ExampleAnswers::failed);
    connect(trainer_, &BackgroundRuns::failed, this, [this](const RunOrder& order, const QString& why) {
        std::erase_if(queue_, [&](const RunSpec& spec) { return isSameRun(spec, order.spec); });
        refresh();
        Q_EMIT failed(tr("An alternative could not be run. %1").arg(why));
    });
}

void ExampleAnswers::reset() {
    trainer_->cancel();
    checker_->forget();
    queue_.clear();
    results_.clear();
    remembered_.clear();
    predictor_.cancel();
    charted_.clear();
    previous_.clear();
    owesChart_ = false;
    visited_ = reference_ = std::nullopt;
    refresh();
}

void ExampleAnswers::setHidesAttack(bool on) {
    if (std::exchange(hidesAttack_, on) != on) previous_.clear();
    refresh();
}

const ExampleAnswers::Result* ExampleAnswers::resultOf(const RunSpec& spec) const {
    const auto found = std::ranges::find_if(
        results_, [&](const Result& result) { return isSameRun(result.outcome.spec, spec); });
    return found == results_.end() ? nullptr : &*found;
}

const ExampleAnswers::Result* ExampleAnswers::current() const {
    return parts_.document.problems().empty() ? resultOf(parts_.document.validSpec()) : nullptr;
}

void ExampleAnswers::add(Result result) {
    // A run in slow motion has caught up with its copy, which Runs need not list as well.
    if (const Result* old = resultOf(result.outcome.spec);
        old && old->isFromBackground && !result.recording.isEmpty() && old->recording != result.recording)
        QFile::remove(old->recording);
    std::erase_if(results_,
                  [&](const Result& old) { return isSameRun(old.outcome.spec, result.outcome.spec); });
    results_.push_back(std::move(result));
    runNext();
}

void ExampleAnswers::visit(const RunSpec& spec) {
    if (visited_ && !isSameRun(*visited_, spec) && (resultOf(*visited_) || !reference_))
        reference_ = visited_;
    if (reference_ && isSameRun(*reference_, spec)) reference_.reset();
    visited_ = spec;
    // A new attack replaces the one that is under way, which the comparison still needs.
    if (reference_ && question().measures(Metric::ReconstructionError)) return runInBackground(*reference_);
    refresh();
}

std::optional<RunSpec> ExampleAnswers::shownSpec() const {
    const RunController& controller = parts_.controller;
    if (controller.source() == RunController::Source::Live) return parts_.starter.latest();
    if (!controller.store().hasRun()) return std::nullopt;
    const auto recalled = std::ranges::find(results_, controller.recordingFile(), &Result::recording);
    return recalled == results_.end() ? controller.store().spec() : recalled->outcome.spec;
}

bool ExampleAnswers::isDisturbed() const {
    return leftItsSettings(parts_.controller.store());
}

std::optional<RunOutcome> ExampleAnswers::outcomeIn(const RunStore& store) const {
    const std::optional<Report>& report = store.result();
    if (!report || !store.hasRun() || store.state() == RunState::Stopped || report->signs.phones ||
        leftItsSettings(store) || question().measures(Metric::ReconstructionError))
        return std::nullopt;
    return RunOutcome::of(*report);
}

void ExampleAnswers::onRunEnded() {
    const RunStore& store = parts_.controller.store();
    if (const auto outcome = outcomeIn(store); outcome && visited_ && store.spec() == parts_.starter.latest())
        return add({*outcome, parts_.controller.recordingFile()});
    runNext();
}

/// A paused run or one in slow motion does not count, because its result is a long way off.
bool ExampleAnswers::runsOnScreen(const RunSpec& spec) const {
    const RunController& controller = parts_.controller;
    return controller.busy() && controller.source() == RunController::Source::Live &&
           controller.state() != RunController::State::Paused && controller.speed() <= 0 &&
           isSameRun(parts_.starter.latest(), spec) && !question().measures(Metric::ReconstructionError);
}

void ExampleAnswers::runInBackground(const RunSpec& spec) {
    queue_.push_back(spec);
    runNext();
}

bool ExampleAnswers::isRunning() const {
    return !queue_.empty() || checker_->isRunning();
}

std::vector<RunSpec> ExampleAnswers::validAlternatives() const {
    std::vector<RunSpec> specs;
    for (const std::optional<RunSpec>& spec : parts_.page.alternatives())
        if (spec) specs.push_back(*spec);
    return specs;
}

bool ExampleAnswers::isCheckedFairly() const {
    return !checker_->outcomes().empty() && checker_->isAbout(validAlternatives());
}

std::optional<RunOutcome> ExampleAnswers::outcomeOf(const std::optional<RunSpec>& spec) const {
    if (!spec) return std::nullopt;
    const std::vector<RunSpec> checked = isCheckedFairly() ? validAlternatives() : std::vector<RunSpec>();
    for (std::size_t i = 0; i < checked.size(); ++i)
        if (isSameRun(checked[i], *spec)) return checker_->outcomes()[i];
    if (const Result* result = resultOf(*spec)) return result->outcome;
    for (const auto& [queued, outcome] : predicted_)
        if (isSameRun(queued, *spec)) return outcome;
    return std::nullopt;
}

namespace {

bool holdsSettings(const std::vector<std::optional<RunSpec>>& runs, const RunSpec& spec) {
    return std::ranges::any_of(
        runs, [&](const std::optional<RunSpec>& one) { return one && isSameRun(*one, spec); });
}

bool areSameRuns(const std::vector<std::optional<RunSpec>>& a, const std::vector<std::optional<RunSpec>>& b) {
    return std::ranges::equal(
        a, b, [](const auto& x, const auto& y) { return x && y ? isSameRun(*x, *y) : x == y; });
}

}  // namespace

const std::vector<ExampleAnswers::Column>& ExampleAnswers::columns() const {
    const Column& present = parts_.page.alternatives();
    const auto isPresent = [&](const Column& column) { return areSameRuns(column, present); };
    if (std::ranges::any_of(columns_, isPresent) || isPresent(columnsOf_)) return columns_;
    columnsOf_ = present;
    columns_.clear();
    if (question().controls.size() < 2) return columns_;
    const ExampleControl& second = question().controls[1];
    for (const boost::json::value& value : second.values) {
        Column& column = columns_.emplace_back(present);
        // An alternative without this setting is the same run in every column.
        for (std::optional<RunSpec>& spec : column) {
            if (!spec || second.valueIn(*spec).is_null()) continue;
            const auto changed = question().with(*spec, second, value);
            spec = changed ? std::optional(*changed) : std::nullopt;
        }
    }
    if (std::ranges::count_if(columns_, isPresent) != 1) columns_.clear();
    return columns_;
}

bool ExampleAnswers::isInColumns(const RunSpec& spec) const {
    return std::ranges::any_of(columns(), [&](const Column& column) { return holdsSettings(column, spec); });
}

AnswerChart::Entry ExampleAnswers::entryOf(const std::optional<RunSpec>& spec) const {
    const bool running = spec && (runsOnScreen(*spec) || trainer_->isUnderWay(*spec));
    return {outcomeOf(spec), running};
}

bool ExampleAnswers::hasChart() const {
    if (results_.size() < 2 || question().measure.empty()) return false;
    return std::ranges::count_if(results_, [this](const Result& result) {
               return isAlternative(result.outcome.spec) || isInColumns(result.outcome.spec);
           }) > 1;
}

AnswerGrid ExampleAnswers::grid() const {
    const Column& present = parts_.page.alternatives();
    AnswerGrid grid;
    // The other columns have not been tuned, so they would mislead beside a fair check.
    const bool standsAlone = columns().empty() || isCheckedFairly();
    for (const Column& column : standsAlone ? std::vector<Column>{present} : columns()) {
        if (areSameRuns(column, present)) grid.column = grid.columns.size();
        grid.columns.emplace_back();
        for (const auto& spec : column) grid.columns.back().push_back(entryOf(spec));
    }
    for (std::size_t i = 0; i < present.size(); ++i)
        if (present[i] && isSameRun(*present[i], parts_.document.validSpec())) grid.chosen = i;
    return grid;
}

std::vector<RunSpec> ExampleAnswers::missingRuns() const {
    std::vector<RunSpec> runs;
    const auto add = [&](const Column& column) {
        for (const auto& spec : column)
            if (spec && spec->runOn != RunOn::Lab && !resultOf(*spec)) runs.push_back(*spec);
    };
    add(parts_.page.alternatives());
    // Real runs take too long for a whole grid.
    if (parts_.document.validSpec().runOn == RunOn::Virtual)
        for (const Column& column : columns()) add(column);
    return runs;
}

bool ExampleAnswers::isAlternative(const RunSpec& spec) const {
    return holdsSettings(parts_.page.alternatives(), spec);
}

void ExampleAnswers::toggleRunAll() {
    owesChart_ = !isRunning();
    if (isRunning()) {
        trainer_->cancel();
        checker_->stop();
        queue_.clear();
        return refresh();
    }
    queue_ = missingRuns();
    runAllCount_ = queue_.size();
    visited_ = parts_.document.validSpec();
    reference_.reset();
    if (!queue_.empty()) return runNext();
    owesChart_ = false;
    std::vector<RunOutcome> known;
    for (const RunSpec& spec : validAlternatives())
        if (const Result* result = resultOf(spec)) known.push_back(result->outcome);
    checker_->start(validAlternatives(), question().measure, known);
}

void ExampleAnswers::runForPresentation() {
    if (!parts_.document.problems().empty() || !parts_.document.resolved().data().shapeKnown) return;
    if (parts_.document.validSpec().runOn != RunOn::Virtual || parts_.starter.usesPhones()) return;
    for (const RunSpec& spec : validAlternatives())
        if (spec.runOn == RunOn::Virtual) queue_.push_back(spec);
    runNext();
}

void ExampleAnswers::onSettings() {
    const auto isIdle = [this](const RunSpec& spec) {
        const auto isIt = [&](const std::optional<RunSpec>& other) {
            return other && isSameRun(*other, spec);
        };
        return !isIt(visited_) && !isIt(reference_) && !isAlternative(spec) && !isInColumns(spec);
    };
    std::erase_if(queue_, isIdle);
    if (checker_->isRunning() && !checker_->isAbout(validAlternatives())) checker_->stop();
    trainer_->cancel(isIdle);
    runNext();
}

void ExampleAnswers::predictQueue() {
    const auto isPredicted = [this](const RunSpec& spec) {
        return std::ranges::any_of(predicted_, [&](const auto& one) { return isSameRun(one.first, spec); });
    };
    if (predictor_.pending() || std::ranges::all_of(queue_, isPredicted)) return;
    predictor_.start(
        [specs = queue_, measure = question().measure](const std::stop_token& stop) {
            decltype(predicted_) all;
            for (const RunSpec& spec : specs)
                if (!stop.stop_requested()) all.emplace_back(spec, exactOutcome(resolveRun(spec), measure));
            return all;
        },
        [this](decltype(predicted_) all) {
            predicted_ = std::move(all);
            predictQueue();
            refresh();
        });
}

void ExampleAnswers::runNext() {
    for (const Result& earlier : remembered_) {
        const auto isIt = [&](const RunSpec& spec) { return isSameRun(spec, earlier.outcome.spec); };
        if (std::ranges::any_of(queue_, isIt) && !resultOf(earlier.outcome.spec) &&
            QFile::exists(earlier.recording))
            results_.push_back(earlier);
    }
    std::erase_if(queue_, [this](const RunSpec& spec) { return resultOf(spec) != nullptr; });
    trainer_->cancel([this](const RunSpec& spec) { return resultOf(spec) != nullptr; });
    for (const RunSpec& spec : queue_) {
        const bool mayBegin = spec.runOn == RunOn::Virtual || parts_.starter.mayBegin();
        if (!mayBegin || runsOnScreen(spec) || trainer_->has(spec)) continue;
        RunOrder order{spec, purposeFor(question().measure)};
        order.spec.name = automaticName(spec).toStdString();
        if (order.purpose == RunPurpose::Result)
            order.recording =
                parts_.controller.recordings().newFile(QString::fromStdString(order.spec.name)).toStdString();
        trainer_->start(std::move(order));
    }
    predictQueue();
    refresh();
}

void ExampleAnswers::keepPreviousAlternatives() {
    const auto& alternatives = parts_.page.alternatives();
    if (alternatives == charted_) return;
    // The stops that a drag passes have no results of their own.
    if (std::ranges::any_of(charted_, [this](const std::optional<RunSpec>& spec) {
            return spec && resultOf(*spec) && !isAlternative(*spec);
        }))
        previous_ = charted_;
    charted_ = alternatives;
    previousPhrase_.clear();
    if (previous_.size() != charted_.size() || question().controls.empty()) return previous_.clear();
    const ExampleControl& control = question().controls.front();
    for (std::size_t i = 0; i < charted_.size(); ++i) {
        const std::optional<RunSpec>&before = previous_[i], &now = charted_[i];
        if (!before || !now) continue;
        if (control.valueIn(*before) != control.valueIn(*now))
            return previous_.clear();  // the demo was edited
        if (previousPhrase_.isEmpty())
            previousPhrase_ = differencePhrase(*before, *now, hidesAttack_, question());
    }
    if (previousPhrase_.isEmpty()) previous_.clear();
}

void ExampleAnswers::refresh() {
    std::erase_if(predicted_, [this](const auto& one) {
        return std::ranges::none_of(queue_, [&](const RunSpec& spec) { return isSameRun(spec, one.first); });
    });
    keepPreviousAlternatives();
    std::vector<AnswerChart::Entry> entries;
    for (const auto& spec : charted_) {
        entries.push_back(entryOf(spec));
        if (!previous_.empty()) entries.back().previous = outcomeOf(previous_[entries.size() - 1]);
    }
    using RunAll = QuestionPage::RunAll;
    const std::vector<RunSpec> alternatives = validAlternatives();
    const auto runsOn = [&](RunOn place) { return std::ranges::count(alternatives, place, &RunSpec::runOn); };
    const bool canRun = parts_.document.problems().empty() && parts_.document.resolved().data().shapeKnown &&
                        parts_.document.validSpec().runOn != RunOn::Lab;
    const bool canCheck = alternatives.size() > 1 && runsOn(RunOn::Lab) == 0 &&
                          (runsOn(RunOn::Virtual) == std::ssize(alternatives) || parts_.starter.mayBegin());
    RunAll runAll = RunAll::Disabled;
    if (isRunning())
        runAll = RunAll::UnderWay;
    else if (canRun && !missingRuns().empty())
        runAll = RunAll::Offered;
    else if (canRun && canCheck)
        runAll = isCheckedFairly() ? RunAll::Checked : RunAll::Check;
    if (queue_.empty()) runAllCount_ = 0;
    const std::size_t total = std::max(runAllCount_, queue_.size());
    QString progress =
        runAllCount_ > 1 ? tr("%1 of %2").arg(total - queue_.size() + 1).arg(total) : QString();
    if (checker_->isRunning()) progress = checker_->progress();
    parts_.page.showAnswers(std::move(entries), runAll, previous_.empty() ? QString() : previousPhrase_,
                            progress);
    wordAnswer();
    Q_EMIT changed();
    const bool isComplete =
        std::ranges::all_of(charted_, [this](const auto& spec) { return !spec || resultOf(*spec); });
    if (owesChart_ && isComplete) Q_EMIT chartCompleted();
    owesChart_ &= !isComplete && isRunning();
}

void ExampleAnswers::wordAnswer() {
    answer_ = {};
    compares_ = false;
    const auto now =
        parts_.document.problems().empty() ? outcomeOf(parts_.document.validSpec()) : std::nullopt;
    const RunSpec& present = parts_.document.validSpec();
    if (!now || question().controls.empty() || !visited_ || !isSameRun(*visited_, present)) return;
    const ExampleControl& control = question().controls.front();
    std::vector<NamedOutcome> all;
    for (std::size_t i = 0; i < std::min(charted_.size(), control.values.size()); ++i)
        if (const auto outcome = outcomeOf(charted_[i]))
            all.push_back({control.phraseOf(control.values[i]), *outcome});
    if (const auto before = isCheckedFairly() ? std::nullopt : outcomeOf(reference_))
        answer_ = ChangeOutcome::of(*now, *before, question(), hidesAttack_);
    std::vector<std::string> conclusion = Conclusions::of(question()).wordings(all);
    if (std::string idle = idleControlAnswer(question(), all); !idle.empty()) conclusion = {std::move(idle)};
    if (!conclusion.empty() && isAlternative(present)) {
        answer_.wordings.clear();
        for (const std::string& wording : conclusion) answer_.wordings << QString::fromStdString(wording);
    }
    compares_ = !answer_.wordings.isEmpty();
    const std::vector<NamedOutcome> alone{{control.phraseOf(control.valueIn(now->spec)), *now}};
    if (!compares_ && !alone.front().phrase.empty()) {
        compares_ = all.size() == charted_.size();
        answer_ = ChangeOutcome::of(question().measure, compares_ ? all : alone);
        answer_.alert &= !compares_;
    }
    const std::string evidence = now->tunedFrom ? "" : evidenceSentence(question().measure, all);
    if (compares_ && !evidence.empty() && !answer_.wordings.isEmpty())
        answer_.wordings.prepend(answer_.wordings.first() + u' ' + QString::fromStdString(evidence));
}

}  // namespace rondo::ui
