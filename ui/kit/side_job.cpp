#include "ui/kit/side_job.h"

#include <QCoreApplication>
#include <utility>

namespace rondo::ui {

void SideJob::Token::post(std::function<void()> callback) const {
    auto deliver = [token = *this, callback = std::move(callback)] {
        if (!token.stop_requested()) callback();
    };
    QMetaObject::invokeMethod(job_, std::move(deliver), Qt::QueuedConnection);
}

SideJob::~SideJob() {
    cancel();
    wait();
}

void SideJob::start(Work work, Done done) {
    start([work = std::move(work)](const Token&) { return QString::fromStdString(textOf(work())); },
          std::move(done));
}

void SideJob::cancel() {
    stop_.request_stop();
    queued_ = nullptr;
    done_ = nullptr;
    pending_.set(false);
}

void SideJob::wait() {
    for (const auto& thread : threads_) thread->wait();
}

void SideJob::finish() {
    while (busy()) {
        wait();
        QCoreApplication::sendPostedEvents(this, QEvent::MetaCall);
    }
}

void SideJob::enqueue(std::function<void(const Token&)> work, std::function<void()> done) {
    cancel();
    stop_ = {};
    queued_ = std::move(work);
    done_ = std::move(done);
    pending_.set(!isPartOfRun_);
    if (order_ == Order::Overlapping || !busy()) launch();
}

void SideJob::launch() {
    const Token token(stop_.get_token(), *this);
    QThread* thread = threads_.emplace_back(QThread::create(std::exchange(queued_, nullptr), token)).get();
    connect(thread, &QThread::finished, this, [this, thread, token] { onFinished(thread, token); });
    thread->start();
}

void SideJob::onFinished(const QThread* thread, const std::stop_token& stop) {
    // The destructor of a thread from QThread::create() waits for the thread's last instructions.
    std::erase_if(threads_, [thread](const auto& owned) { return owned.get() == thread; });
    if (queued_) return launch();
    if (stop.stop_requested()) return;
    pending_.set(false);
    std::exchange(done_, nullptr)();
}

}  // namespace rondo::ui
