#include "ui/run/sources/background_runs.h"

#include <QJsonDocument>
#include <QJsonValue>
#include <algorithm>
#include <utility>

#include "engine/results/example_question.h"
#include "ui/run/sources/recordings.h"
#include "ui/run/sources/runner_process.h"

namespace rondo::ui {

BackgroundRuns::BackgroundRuns(const QString& program, QObject* parent)
    : QObject(parent), runner_(RunnerProcess::of(program)) {}

BackgroundRuns::~BackgroundRuns() {
    cancel();
}

void BackgroundRuns::start(RunOrder order) {
    if (!order.recording.empty())
        order.lastWeights =
            RecordingsFolder::weightsOf(QString::fromStdString(order.recording)).toStdString();
    const std::int64_t id = runner_->start(order, [this](const RunnerReply& reply) { take(reply); });
    orders_[id] = {std::move(order)};
}

void BackgroundRuns::cancel(const std::function<bool(const RunSpec&)>& isUnwanted) {
    std::erase_if(orders_, [&](const auto& one) {
        const bool goes = !isUnwanted || isUnwanted(one.second.order.spec);
        if (goes) runner_->cancel(one.first);
        return goes;
    });
}

bool BackgroundRuns::has(const RunSpec& spec) const {
    return std::ranges::any_of(orders_,
                               [&](const auto& one) { return isSameRun(one.second.order.spec, spec); });
}

bool BackgroundRuns::isUnderWay(const RunSpec& spec) const {
    if (std::ranges::any_of(orders_, [](const auto& one) { return one.second.hasBegun; }))
        return hasBegun(spec);
    return !orders_.empty() && isSameRun(orders_.begin()->second.order.spec, spec);
}

bool BackgroundRuns::hasBegun(const RunSpec& spec) const {
    return std::ranges::any_of(orders_, [&](const auto& one) {
        return one.second.hasBegun && isSameRun(one.second.order.spec, spec);
    });
}

void BackgroundRuns::take(const RunnerReply& reply) {
    if (reply.kind == RunnerReply::Kind::Began) {
        orders_.at(reply.id).hasBegun = true;
        return Q_EMIT began();
    }
    const RunOrder order = std::move(orders_.extract(reply.id).mapped().order);
    if (reply.kind == RunnerReply::Kind::Ended && order.purpose == RunPurpose::Inversion) {
        const QJsonValue error =
            QJsonDocument::fromJson(QByteArray::fromStdString(reply.result))[u"distance"];
        RunOutcome outcome{order.spec, {}};
        outcome.metrics[Metric::ReconstructionError] = error.toDouble();
        if (error.isDouble()) return Q_EMIT finished(order, outcome, {});
    } else if (const auto report = readReport(reply.result)) {
        RunOutcome outcome = RunOutcome::of(*report);
        outcome.spec = order.spec;
        return Q_EMIT finished(order, outcome, QString::fromStdString(report->error));
    }
    Q_EMIT failed(order, QString::fromStdString(reply.reason()));
}

}  // namespace rondo::ui
