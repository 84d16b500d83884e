#include "ui/pages/study/study_preview.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "engine/base/phrases.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The stored plan with the further values of `wanted`. Empty unless that has all stored values, and no other
/// setting than the seed besides.
std::optional<StudyPlan> extensionOf(const StudyPlan& stored, const Sweep& wanted) {
    const auto settingsIn = [](const std::vector<Sweep::Axis>& axes) {
        auto keys = axes | std::views::transform(&Sweep::Axis::key) | std::ranges::to<std::vector>();
        std::erase(keys, "seed");
        return keys;
    };
    const Result<Sweep> before = Sweep::of(stored.axes);
    if (!before || settingsIn(stored.axes) != settingsIn(wanted.axes())) return std::nullopt;
    const Result<Sweep> both = before->extendedBy(wanted);
    if (!both || both->runs() != wanted.runs()) return std::nullopt;
    StudyPlan plan = stored;
    plan.axes = both->axes();
    return plan;
}

QString studyProblemText(const Problems& problems) {
    Problem first = problems.front();
    if (first.where.starts_with("--sweep")) first.where.erase(0, std::size("--sweep"));
    return QString::fromStdString(first.where.empty() ? capitalised(first.what) : first.text()) + '.';
}

QString roughDuration(double seconds) {
    constexpr double kMinute = 60, kHour = 3600;
    if (seconds < kMinute) return tr("less than a minute");
    if (seconds < 2 * kHour) return tr("about %1 min").arg(std::lround(seconds / kMinute));
    return tr("about %L1 hours").arg(std::lround(seconds / kHour));
}

}  // namespace

StudyPreview StudyPreview::of(const std::shared_ptr<const Study>& stored,
                              const std::optional<Result<Sweep>>& sweep, const boost::json::value& settings) {
    if (sweep && !*sweep) return {.problem = studyProblemText(sweep->problems())};
    StudyPreview preview{.study = stored, .continues = true};
    const std::optional<StudyPlan> extension =
        stored && sweep ? extensionOf(stored->plan, **sweep) : std::nullopt;
    if (extension && extension->axes != stored->plan.axes) {
        Study extended = *stored;
        extended.plan = *extension;
        extended.missing += (*sweep)->runs() - stored->plan.values().size();
        preview.study = std::make_shared<const Study>(std::move(extended));
    } else if (!extension && sweep) {
        const Study fresh{.keys = (*sweep)->keys(),
                          .plan = {.settings = settings, .axes = (*sweep)->axes()},
                          .missing = (*sweep)->runs()};
        preview = {.study = std::make_shared<const Study>(fresh)};
    }
    try {
        preview.grid.emplace(*preview.study);
        if (preview.study->missing > 0)
            preview.secondsLeft = secondsLeftOf(*preview.study, preview.study->plan.runs());
    } catch (const BadInput& bad) {
        preview.problem = studyProblemText(bad.problems());
    }
    return preview;
}

QString StudyPreview::status(bool isRunning) const {
    constexpr qsizetype kMaxErrorLength = 200;
    if (!problem.isEmpty() || !study) return problem;
    const auto isRefused = [](const Report& report) {
        return report.status == RunState::Failed && !isSettled(report);
    };
    const auto refused = std::ranges::find_if(study->runs, isRefused, &Study::Run::report);
    if (refused == study->runs.end() || isRunning) return progress(isRunning);
    const QString why =
        QString::fromStdString(refused->report.error).section('\n', 0, 0).left(kMaxErrorLength);
    return tr("%1 · A run could not begin: %2").arg(progress(false), why);
}

QString StudyPreview::progress(bool isRunning) const {
    const qint64 made = std::ranges::count_if(study->runs, isSettled, &Study::Run::report);
    const QString all = countedText(made + static_cast<qint64>(study->missing), tr("1 run"), tr("%1 runs"));
    const QString time = secondsLeft ? roughDuration(*secondsLeft) : QString();
    if (study->missing == 0)
        return study->answer.empty() || study->answer.contains('\n') ? tr("Complete: %1").arg(all)
                                                                     : QString::fromStdString(study->answer);
    if (!continues && !isRunning)
        return (time.isEmpty() ? all + '.' : tr("%1, %2 on this PC.").arg(all, time)) + ' ' +
               tr("Each run is saved as it finishes.");
    const QString count =
        (study->plan.isFair ? tr("%1 of about %2") : tr("%1 of %2")).arg(countText(made), all);
    return time.isEmpty() ? count : tr("%1 · %2 left").arg(count, time);
}

QStringList StudyPreview::sweepOptions() const {
    QStringList options;
    for (const Sweep::Axis& axis : study->plan.axes)
        options << QString::fromStdString(
            "--sweep=" + axis.key + '=' +
            (axis.values | std::views::join_with(',') | std::ranges::to<std::string>()));
    return options;
}

StudyReading StudyReading::of(const QString& file) {
    try {
        std::optional<Study> study = readStudy(file.toStdString());
        if (!study) return {.problem = tr("It is not a report.")};
        study->otherRuns.clear();
        for (Study::Run& run : study->runs) run.stored = run.settings = nullptr;
        return {std::make_shared<const Study>(*std::move(study))};
    } catch (const BadInput& bad) {
        return {.problem = QString::fromStdString(capitalised(bad.problems().front().what) + '.')};
    }
}

}  // namespace rondo::ui
