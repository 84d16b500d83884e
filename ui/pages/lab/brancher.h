#pragma once

#include <QAction>
#include <QObject>
#include <optional>

#include "engine/training/branch/branch.h"

namespace rondo::ui {

class BranchSheet;
class Focus;
class KeptRuns;
class MessageBar;
class PanelTabs;
class RunController;
class RunStarter;
class SettingsDocument;

/// "Branch from here": opens the BranchSheet at the time cursor, and runs the branch. Parent and branch are
/// both kept for comparison, and the form takes the branch's settings as one undo step. If the branch cannot
/// begin, the parent is shown again. Thread: GUI only.
class Brancher final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        QWidget& window;
        QWidget& lab;
        PanelTabs& panels;
        RunStarter& starter;
        RunController& controller;
        Focus& focus;
        KeptRuns& kept;
        SettingsDocument& document;
        MessageBar& messages;
    };
    explicit Brancher(const Parts& parts);
    /// For the Run menu. While it is disabled, its tooltip gives the reason.
    QAction& action() const { return *action_; }
    /// If killed workers have ended the run, shows a message that offers to continue without them, and
    /// returns true.
    bool explainKill();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    QString whyImpossible() const;
    void refresh();
    /// The step at the time cursor, else the selected one, else a likely choice; counted from 1.
    int stepHere() const;
    void open(int step);
    void close();
    void place();
    void request(const BranchChoice& choice);
    void startWhenParentIsOver();
    void onBranchStarted();
    void onRunEnded();
    void keepShownRun();

    const Parts parts_;
    QAction *action_, *contextAction_;
    BranchSheet* sheet_ = nullptr;  ///< made when it is first opened
    int contextStep_ = 0;           ///< under the pointer when a context menu opened
    std::optional<BranchChoice> requested_;
    QString killMessage_;
    QString parentFile_;         ///< of the branch that is requested or in progress
    bool awaitsBranch_ = false;  ///< its settings are not yet in the form
};

}  // namespace rondo::ui
