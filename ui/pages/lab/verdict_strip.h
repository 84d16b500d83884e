#pragma once

#include <QAction>
#include <QObject>

#include "ui/views/comparison/outcome.h"

namespace rondo::ui {

class Comparison;
class Focus;
class LabPage;
class PresetHint;
class RemedyButton;
class RunPair;
class TopologyView;

/// Fills the line above the Lab's cards. After a change it states the outcome. Otherwise it has the verdict
/// while the Lab is compact, and else the hint. Its one button leads to the next comparison. Thread: GUI
/// only.
class VerdictStrip final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        LabPage& lab;
        PresetHint& line;
        TopologyView& picture;
        Comparison& comparison;
        RunPair& pair;
        KeptRuns& kept;
        const RunStore& store;
        const Focus& focus;
    };
    explicit VerdictStrip(const Parts& parts);
    RemedyButton& button() const { return *button_; }
    /// Whether it also has the verdict while the topology is hidden.
    void setStandsInForPicture(bool on);

  private:
    void compareRuns();
    void refresh();

    const Parts parts_;
    QAction sideBySide_;
    RemedyButton* button_;
    ChangeOutcome outcome_;
    bool standsIn_ = false;
};

}  // namespace rondo::ui
