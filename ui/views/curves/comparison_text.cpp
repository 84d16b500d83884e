#include "ui/views/curves/comparison_text.h"

#include <cmath>

namespace rondo::ui {

namespace {

std::optional<qint64> whole(std::optional<double> value) {
    return value ? std::optional<qint64>(std::llround(*value)) : std::nullopt;
}

QStringList cellsOf(const KeptRuns::Entry& entry, double target) {
    const KeptRun& run = *entry.run;
    std::optional<double> seconds, bytes, received, sent, joules;
    std::optional<int> step;
    if (const auto reached = run.reached(target)) {
        seconds = reached->seconds;
        step = reached->step;
        bytes = reached->bytes;
    }
    if (run.perClient) {
        received = run.perClient->received;
        sent = run.perClient->sent;
        joules = run.perClient->joules;
    }
    return {entry.name,
            run.algorithm,
            cellOf(run.spec.workers),
            cellOf(run.spec.seed),
            run.status,
            cellOf(run.steps),
            cellOf(run.seconds),
            cellOf(run.payloadBytes),
            cellOf(run.testAccuracy),
            cellOf(run.finalLoss),
            cellOf(target),
            cellOf(seconds),
            cellOf(step),
            cellOf(whole(bytes)),
            cellOf(whole(received)),
            cellOf(whole(sent)),
            cellOf(joules),
            cellOf(run.serving ? run.serving->answersPerSecond : std::nullopt),
            cellOf(run.serving ? run.serving->latencyMs.p50 : std::nullopt),
            cellOf(run.serving ? run.serving->latencyMs.p95 : std::nullopt),
            cellOf(run.serving ? run.serving->latencyMs.p99 : std::nullopt),
            cellOf(run.serving ? run.serving->machineSeconds : std::nullopt),
            cellOf(run.backdoorAccuracy),
            cellOf(run.epsilon),
            cellOf(run.bubble),
            cellOf(run.activations),
            cellOf(run.stepSeconds),
            cellOf(whole(run.peakMemory))};
}

}  // namespace

Sheet sheetOf(const KeptRuns& kept, double target) {
    Sheet sheet{{QStringLiteral("name"),
                 QStringLiteral("algorithm"),
                 QStringLiteral("workers"),
                 QStringLiteral("seed"),
                 QStringLiteral("status"),
                 QStringLiteral("steps"),
                 QStringLiteral("seconds"),
                 QStringLiteral("payload_bytes"),
                 QStringLiteral("test_accuracy"),
                 QStringLiteral("final_loss"),
                 QStringLiteral("target_accuracy"),
                 QStringLiteral("seconds_to_target"),
                 QStringLiteral("steps_to_target"),
                 QStringLiteral("payload_bytes_to_target"),
                 QStringLiteral("bytes_received_per_client"),
                 QStringLiteral("bytes_sent_per_client"),
                 QStringLiteral("joules_per_client"),
                 QStringLiteral("answers_per_second"),
                 QStringLiteral("latency_p50_ms"),
                 QStringLiteral("latency_p95_ms"),
                 QStringLiteral("latency_p99_ms"),
                 QStringLiteral("machine_seconds"),
                 QStringLiteral("backdoor_accuracy"),
                 QStringLiteral("epsilon"),
                 QStringLiteral("bubble_fraction"),
                 QStringLiteral("peak_activations"),
                 QStringLiteral("step_seconds"),
                 QStringLiteral("peak_memory_bytes")},
                {}};
    for (const KeptRuns::Entry& entry : kept.listed()) sheet.rows.push_back(cellsOf(entry, target));
    return sheet;
}

}  // namespace rondo::ui
