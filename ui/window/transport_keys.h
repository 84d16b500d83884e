#pragma once

#include <QObject>

class QAction;
class QMainWindow;
class QWidget;

namespace rondo::ui {

/// Sends Space, N, R and P to the transport, except where the control that has the keyboard needs them
/// itself. A control that is disabled or hidden passes the keyboard to Run. Filters the events of the whole
/// application as long as it exists. Thread: GUI only.
class TransportKeys final : public QObject {
    Q_OBJECT
  public:
    /// All three must outlive it.
    TransportKeys(QMainWindow& window, QWidget& runButton, const QAction& run);
    ~TransportKeys() override;
    /// For a place with a transport of its own.
    void setRunButton(QWidget& runButton, const QAction& run) { runButton_ = &runButton, run_ = &run; }

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void onFocus(QWidget* old);
    bool needsSpace(const QWidget* widget) const;

    QMainWindow& window_;
    QWidget* runButton_;
    const QAction* run_;
    bool reachedByKeys_ = false;  ///< the control that has the keyboard got it by Tab or a mnemonic
    bool reachedByMouse_ = false;
};

}  // namespace rondo::ui
