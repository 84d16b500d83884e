#include "ui/run/sources/preview_job.h"

#include <QPainter>
#include <mutex>

#include "engine/preview/step_preview.h"
#include "ui/kit/themed.h"

namespace rondo::ui {

std::shared_ptr<const PredictedStep> predictStep(const ResolvedRun& run, const std::stop_token& stop) {
    static std::mutex mutex;
    static std::weak_ptr<const PredictedStep> latest;
    const std::lock_guard lock(mutex);
    if (stop.stop_requested()) return nullptr;
    if (auto known = latest.lock();
        known && known->run.spec() == run.spec() && known->run.data() == run.data())
        return known;
    auto step = std::make_shared<PredictedStep>();
    step->run = run;
    step->events.moveToThread(nullptr);  // it outlives this thread, and never changes again
    try {
        step->events.apply(previewStep(run));
        step->verdict = previewVerdict(run);
        // The preview of a simulated run that cannot be predicted is empty, and no error.
        if (step->events.hasRun() || run.spec().runOn != RunOn::Virtual)
            step->prediction = previewPrediction(run);
    } catch (const std::exception& error) {  // the settings may be invalid, which the form reports
        step->verdict.bottleneck.cause = std::string("There is no prediction: ") + error.what();
    }
    latest = step;
    return step;
}

PreviewJob::PreviewJob(QWidget& view) : QObject(&view), view_(view) {
    grace_.setSingleShot(true);
    grace_.setInterval(100);
    connect(&grace_, &QTimer::timeout, this, [this] {
        if (pending()) view_.update();
    });
}

void PreviewJob::start(const ResolvedRun& run,
                       std::function<void(std::shared_ptr<const PredictedStep>)> done) {
    if (!pending()) grace_.start();
    job_.start([run](const std::stop_token& stop) { return predictStep(run, stop); }, std::move(done));
}

void PreviewJob::paintFade(QPainter& painter) const {
    if (pending() && !grace_.isActive()) painter.fillRect(view_.rect(), faded(themeOf(view_).panel, 150));
}

}  // namespace rondo::ui
