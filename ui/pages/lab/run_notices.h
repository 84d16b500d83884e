#pragma once

#include <QObject>
#include <functional>

#include "ui/run/sources/run_controller.h"

namespace rondo::ui {

class MessageBar;
class NoticeList;

/// Lists the notices of the run on the screen. Only the reply to a command of the user's appears in the
/// message bar instead. Thread: GUI only.
class RunNotices final : public QObject {
    Q_OBJECT
  public:
    /// Nothing is shown while `quiet` returns true.
    RunNotices(RunController& controller, NoticeList& list, MessageBar& messages, std::function<bool()> quiet,
               QObject* parent);

  private:
    void onStore(const RunStore::Changes& changes);
    void show(const Notice& notice, bool isReply);
    void showWhyStopped();
    void offerToSkipDownloads();

    const std::function<bool()> quiet_;
    const RunStore& store_;
    RunController& controller_;
    NoticeList& list_;
    MessageBar& messages_;
    QString offer_;  ///< to start without slow downloads, while that is possible
    std::size_t noticesShown_ = 0;
    bool awaitsReply_ = false;
};

}  // namespace rondo::ui
