#include "ui/views/schedules/schedule_words.h"

#include <QStringList>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/tr.h"
#include "ui/views/timeline/schedule_marks.h"

namespace rondo::ui {

namespace {

bool isPairedPass(const PipelineSchedule& schedule, int stage, const RaceSpan& span) {
    return ScheduleMarks(schedule).isPaired(
        stage, {.phase = span.phase,
                .microBatch = static_cast<std::int16_t>(span.microBatch % schedule.microBatches),
                .chunk = static_cast<std::int16_t>(span.chunk)});
}

QString spanWords(const Racer& racer, int stage, const RaceSpan& span) {
    const PipelineSchedule& schedule = racer.schedule;
    QString words = span.fused ? tr("Backward (input and weight)") : phaseName(span.phase, false);
    words += tr(" of micro-batch %1").arg(span.microBatch % schedule.microBatches);
    if (racer.batches > 1) words += tr(" of batch %1").arg(span.microBatch / schedule.microBatches);
    if (schedule.chunks > 1) words += tr(", chunk %1").arg(span.chunk);
    if (isPairedPass(schedule, stage, span)) words += tr(", in an overlapped pair");
    return words;
}

/// What a stage waits for in its bubble.
QString awaitedWords(const Racer& racer, int stage, const RaceSpan& next) {
    const PipelineSchedule& schedule = racer.schedule;
    const int part = schedule.partOf(stage, next.chunk);
    if (isPairedPass(schedule, stage, next)) return tr("for the inputs of both passes of an overlapped pair");
    if (next.phase == Phase::Forward && part > 0)
        return tr("for the activations of micro-batch %1 from stage %2")
            .arg(next.microBatch % schedule.microBatches)
            .arg(schedule.stageOf(part - 1));
    if (next.phase != Phase::Forward && part + 1 < schedule.partCount())
        return tr("for the gradient of micro-batch %1 from stage %2")
            .arg(next.microBatch % schedule.microBatches)
            .arg(schedule.stageOf(part + 1));
    return {};
}

}  // namespace

QString placeText(int place) {
    return place == 1 ? tr("1st") : place == 2 ? tr("2nd") : place == 3 ? tr("3rd") : tr("%1th").arg(place);
}

QString activationsText(double micro) {
    return std::abs(micro - std::round(micro)) < 1e-9 ? QString::number(std::lround(micro))
                                                      : QString::number(micro, 'f', 1);
}

QString listText(const QStringList& names) {
    if (names.size() < 2) return names.join(QString());
    return tr("%1 and %2").arg(names.mid(0, names.size() - 1).join(QStringLiteral(", ")), names.last());
}

QString stageTip(const Racer& racer, int stage, double seconds) {
    const auto& spans = racer.track.spans(stage);
    const auto after = std::partition_point(
        spans.begin(), spans.end(), [seconds](const RaceSpan& span) { return span.begin <= seconds; });
    const auto [from, to] = racer.track.timeFor(stage);
    if (seconds < from || seconds >= to) return {};
    const QString where = tr("%1, stage %2").arg(racer.name).arg(stage) + QLatin1Char('\n');
    const auto bubble = [&](double begin, const RaceSpan& next) {
        return where + tr("Bubble: idle for %1, until %2, waiting %3")
                           .arg(durationText(next.begin - begin), durationText(next.begin),
                                awaitedWords(racer, stage, next));
    };
    if (after == spans.begin()) return bubble(from, *after);
    const RaceSpan& span = *std::prev(after);
    if (seconds < span.end)
        return where + tr("%1: %2, from %3 to %4")
                           .arg(spanWords(racer, stage, span), durationText(span.end - span.begin),
                                durationText(span.begin), durationText(span.end));
    if (after == spans.end())
        return where + tr("Bubble: finished %1 before the slowest stage").arg(durationText(to - span.end));
    return bubble(span.end, *after);
}

QString finishWords(const std::vector<Racer>& racers) {
    const std::vector<int> places = placesOf(racers);
    QStringList told;
    double best = 0;
    for (int place = 1; place <= static_cast<int>(racers.size()); ++place) {
        QStringList names;
        double end = 0;
        for (std::size_t i = 0; i < racers.size(); ++i) {
            if (places[i] != place) continue;
            names << racers[i].name;
            end = racers[i].track.end();
        }
        if (names.isEmpty()) continue;
        if (place == 1) {
            best = end;
            const auto going = std::count_if(places.begin(), places.end(), [](int one) { return one > 0; });
            told << (going == 1          ? tr("%1 takes %2")
                     : names.size() == 1 ? tr("%1 is fastest at %2")
                                         : tr("%1 tie at %2"))
                        .arg(listText(names), durationText(end));
        } else {
            told << (names.size() == 1 ? tr("%1 takes %2 (%3)") : tr("%1 take %2 (%3)"))
                        .arg(listText(names), durationText(end), differenceText(end, best));
        }
    }
    if (told.isEmpty()) return tr("None of these schedules can run.");
    return told.join(QStringLiteral("; ")) + QLatin1Char('.');
}

QString theoryWords(const Racer& racer) {
    QStringList lines;
    if (!racer.ok()) return {};
    const auto formula = [&](const char* name) -> const ClosedForm* {
        if (!racer.theory) return nullptr;
        for (const ClosedForm& line : racer.theory->lines)
            if (line.name == name) return &line;
        return nullptr;
    };
    const auto text = [](const std::string& words) { return QString::fromStdString(words); };
    // Published formulas leave out messages: when messages take time, both values are shown.
    const auto beside = [](const QString& theory, const QString& here) {
        return theory == here ? theory : tr("%1; simulated %2").arg(theory, here);
    };
    const QString bubble = percentText(racer.track.total(racer.track.end()).bubble()),
                  cost = durationText(racer.played.cost * 1e-3);
    if (const ClosedForm* line = formula("bubble of total time"); line && line->formula != "0")
        lines << tr("Bubble %1 = %2").arg(text(line->formula), beside(percentText(line->value), bubble));
    else
        lines << tr("Bubble %1").arg(bubble);
    // Only a single batch can be compared with the formula for a step.
    const ClosedForm* line = formula(racer.batches == 1 ? "cost of a step" : "cost of k batches");
    if (!line) line = formula("cost of k batches");
    if (line)
        lines << tr("Cost %1 = %2").arg(text(line->formula), beside(durationText(line->value * 1e-3), cost));
    else
        lines << (racer.batches == 1 ? tr("Cost %1").arg(cost)
                                     : tr("Cost of %1 batches %2").arg(racer.batches).arg(cost));
    double most = 0;
    for (const double peak : racer.schedule.peakActivations()) most = std::max(most, peak);
    line = formula("activations at most");
    lines << (line ? tr("Peak activations %1 = %2").arg(text(line->formula), activationsText(line->value))
                   : tr("Peak activations %1").arg(activationsText(most)));
    if (racer.schedule.recompute) {
        int inputs = 0;
        for (const int one : racer.schedule.peakInputs()) inputs = std::max(inputs, one);
        lines << tr("Peak inputs stored for recomputation %1").arg(inputs);
    }
    if ((line = formula("versions of the weights")))
        lines << tr("Weight versions %1 = %2").arg(text(line->formula)).arg(line->value);
    return lines.join(QLatin1Char('\n'));
}

QString weightsWords(const std::vector<Racer>& racers) {
    QStringList same, others;
    for (const Racer& racer : racers)
        if (racer.ok()) (isSynchronous(racer.choice) ? same : others) << racer.name;
    QStringList words;
    if (same.size() > 1) words << tr("%1 train the same weights.").arg(listText(same));
    if (!others.isEmpty()) words << tr("The weights differ with %1.").arg(listText(others));
    return words.join(QLatin1Char(' '));
}

QString weightsReason() {
    return tr(
        "GPipe, 1F1B, interleaved, zero bubble, DualPipeV and vanilla schedules accumulate the gradients of "
        "all "
        "micro-batches before one update, so they train the same weights as the unsplit model, apart from "
        "rounding. PipeDream and PipeDream-2BW don't flush the pipeline. They compute with stale weights, so "
        "their trained weights differ.");
}

}  // namespace rondo::ui
