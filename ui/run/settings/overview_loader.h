#pragma once

#include <QObject>
#include <memory>

#include "engine/data/sources/overview.h"
#include "ui/kit/side_job.h"

namespace rondo::ui {

/// Looks at data in files on a thread of its own, so that typing never waits for a disk: first at the
/// beginning of large files, then at all of them. The destructor cancels, within a few MB of a file.
/// Thread: GUI only.
class OverviewLoader final : public QObject {
    Q_OBJECT
  public:
    using QObject::QObject;

    /// Cancels the look under way; no call waits for its thread.
    void look(const DataSpec& data);
    void cancel() { job_.cancel(); }  ///< no signal follows

  Q_SIGNALS:
    /// Once or twice: the second time all is exact.
    void found(const std::shared_ptr<const rondo::DataOverview>& overview);
    void failed(const QString& why);

  private:
    /// Runs on the background thread. Returns why it failed, if it did.
    std::optional<QString> read(const DataSpec& data, const SideJob::Token& token);

    SideJob job_{SideJob::Order::Overlapping};
};

}  // namespace rondo::ui
