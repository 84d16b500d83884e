#pragma once

#include <QObject>

#include "ui/kit/side_job.h"

namespace rondo::ui {

class Focus;
class KeptRuns;
class LabPage;
class MessageBar;
class RecordingsFolder;
class RunStore;
class SideBySide;

/// Shows two recorded runs side by side in the Lab. Thread: GUI only.
class RunPair final : public QObject {
    Q_OBJECT
  public:
    RunPair(LabPage& lab, const KeptRuns& kept, const RecordingsFolder& folder, const Focus& focus,
            MessageBar& messages);
    /// Closes the pair when the store gets another run.
    void yieldTo(const RunStore& store);
    void showFiles(const QString& a, const QString& b);
    /// Looks for the recordings of two kept runs, which are given by their IDs.
    void showKept(int a, int b);
    /// Returns false if no pair was shown.
    bool close();

  private:
    SideBySide& open();

    LabPage& lab_;
    const KeptRuns& kept_;
    const RecordingsFolder& folder_;
    const Focus& focus_;
    MessageBar& messages_;
    SideBySide* view_ = nullptr;  ///< created when it is first needed
    SideJob search_;
};

}  // namespace rondo::ui
