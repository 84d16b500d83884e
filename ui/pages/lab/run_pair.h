#pragma once

#include "ui/kit/side_job.h"
#include "ui/pages/lab/lab_mode.h"

namespace rondo::ui {

class Focus;
class KeptRuns;
class MessageBar;
class RecordingsFolder;
class SideBySide;
struct ComparedRecording;

/// Shows two recorded runs side by side in the Lab. Thread: GUI only.
class RunPair final : public LabMode {
    Q_OBJECT
  public:
    RunPair(QWidget& lab, const KeptRuns& kept, const RecordingsFolder& folder, const Focus& focus,
            MessageBar& messages);
    void showFiles(const QString& a, const QString& b);
    /// Two runs of the present experiment.
    void show(const ComparedRecording& a, const ComparedRecording& b);
    /// Looks for the recordings of two kept runs, which are given by their IDs.
    void showKept(int a, int b);

    /// Null unless it is active.
    const SideBySide* shown() const { return isShown_ ? view_ : nullptr; }
    bool isActive() const override { return isShown_; }
    void describe(LabLook& look) const override;
    void leave() override;

  private:
    SideBySide& open();

    const KeptRuns& kept_;
    const RecordingsFolder& folder_;
    const Focus& focus_;
    MessageBar& messages_;
    SideBySide* view_ = nullptr;  ///< created when it is first needed
    bool isShown_ = false;
    SideJob search_;
};

}  // namespace rondo::ui
