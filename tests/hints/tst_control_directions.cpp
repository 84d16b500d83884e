// Moves every control of every example from end to end, for each alternative of its first control. Where
// theory knows the direction of the step time, the throughput, the traffic or the memory, the prediction must
// follow it.
#include <QDir>
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/results/demo_file.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_control_directions {

using namespace rondo;

namespace {

enum class Trend { Rises, Falls };

/// What a higher value of a setting does, unless it changes nothing.
struct Direction {
    const char* path;
    Metric metric;
    Trend trend;
    bool (*applies)(const RunSpec&) = [](const RunSpec&) { return true; };
};

bool hasFreePasses(const RunSpec& spec) {
    return spec.cluster.passOverheadMs.value_or(0) == 0 && spec.cluster.times.messageMs == 0;
}
bool addsBatches(const RunSpec& spec) {
    return traitsOf(spec).trains && !traitsOf(spec).shardsModel() && !clientsOf(spec);
}

/// A batch with the whole training set is divided among the workers instead.
bool addsWork(const RunSpec& spec) {
    const auto* generated = std::get_if<LinearData>(&spec.data);
    return addsBatches(spec) && !(generated && spec.batch >= generated->train);
}

std::vector<Direction> knownDirections() {
    using enum Metric;
    using enum Trend;
    return {{"cluster.link.gbit_per_s", StepSeconds, Falls},
            {"cluster.link.gbit_per_s", SamplesPerSecond, Rises},
            {"cluster.groups.gbit_per_s", StepSeconds, Falls},
            {"cluster.link.latency_us", StepSeconds, Rises},
            {"cluster.overrides.0.speed", StepSeconds, Falls},
            {"cluster.pass_overhead_ms", StepSeconds, Rises},
            {"workers", StepSeconds, Rises, addsWork},
            {"workers", StepTraffic, Rises, addsBatches},
            {"workers", PeakMemory, Falls, [](const RunSpec& spec) { return traitsOf(spec).shardsModel(); }},
            {"accumulation", PeakMemory, Falls},
            {"algorithm.micro_batches", Bubble, Falls, hasFreePasses},
            {"algorithm.micro_batches", StepSeconds, Falls, hasFreePasses},
            {"algorithm.micro_batches", SamplesPerSecond, Rises, hasFreePasses},
            {"algorithm.chunks", Bubble, Falls},
            {"algorithm.period", StepTraffic, Falls},
            {"algorithm.period", StepSeconds, Falls},
            {"algorithm.fraction", StepTraffic, Rises},
            {"algorithm.local_epochs", StepSeconds, Rises},
            {"algorithm.stage", PeakMemory, Falls},
            {"algorithm.expert", PeakMemory, Falls},
            {"algorithm.context", PeakMemory, Falls},
            {"algorithm.imbalance", StepSeconds, Rises},
            {"model.sequence", PeakMemory, Rises},
            {"compression.density", StepTraffic, Rises},
            {"compression.density", StepSeconds, Rises},
            {"compression.rank", StepTraffic, Rises},
            {"compression.rank", StepSeconds, Rises}};
}

std::optional<double> predicted(const RunSpec& spec, Metric metric) {
    const Prediction prediction = predict(resolveRun(spec));
    if (metric == Metric::StepTraffic) return prediction.payloadPerStep();
    return MetricValues::predictedBy(prediction)[metric];
}

/// The example's settings, with each alternative of the first control if another one moves.
std::vector<RunSpec> startsFor(const ExampleQuestion& question, const ExampleControl& moved) {
    const ExampleControl& first = question.controls.front();
    std::vector starts{question.baseline};
    if (&moved == &first || !test::exhaustive()) return starts;
    for (const boost::json::value& value : first.values)
        starts.push_back(valueOrThrow(question.with(question.baseline, first, value)));
    return starts;
}

}  // namespace

class TestControlDirections final : public QObject {
    Q_OBJECT
    QStringList wrong_;
    int comparisons_ = 0;

    void move(const ExampleQuestion& question, const ExampleControl& control, const Direction& direction,
              const RunSpec& start) {
        constexpr double kRounding = 1e-9;
        if (control.valueIn(start).is_null() || !direction.applies(start)) return;
        std::optional<double> before;
        for (const boost::json::value& value : control.values) {
            const auto now = predicted(valueOrThrow(question.with(start, control, value)), direction.metric);
            if (before && now) {
                ++comparisons_;
                const double rise = (*now - *before) / std::max(*before, 1e-12);
                if (direction.trend == Trend::Rises ? rise < -kRounding : rise > kRounding)
                    wrong_ << QString("%1: at %2 = %3, %4 goes from %5 to %6")
                                  .arg(start.name.c_str(), direction.path, control.nameOf(value).c_str(),
                                       infoOf(direction.metric).key, QString::number(*before),
                                       QString::number(*now));
            }
            before = now;
        }
    }

  private Q_SLOTS:
    void everyControl_movesInTheDirectionOfTheory() {
        for (const QFileInfo& file : QDir(test::sourcePath("resources/runs")).entryInfoList({"*.json"})) {
            if (file.fileName() == "presets.json") continue;
            const ExampleQuestion question = valueOrThrow(loadQuestion(file.filePath().toStdString()));
            if (isFromFiles(question.baseline.data)) continue;
            for (const ExampleControl& control : question.controls)
                for (const Direction& direction : knownDirections())
                    if (direction.path == control.path)
                        for (const RunSpec& start : startsFor(question, control))
                            move(question, control, direction, start);
        }
        QVERIFY2(wrong_.isEmpty(), qPrintable(wrong_.join('\n')));
        QVERIFY2(comparisons_ > 200, qPrintable(QString::number(comparisons_)));
    }
};

RONDO_TEST(TestControlDirections)

}  // namespace tst_control_directions

#include "tst_control_directions.moc"
