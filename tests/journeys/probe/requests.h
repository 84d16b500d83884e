#pragma once

#include <QJsonArray>
#include <QObject>
#include <QTimer>
#include <deque>
#include <functional>

#include "tests/journeys/probe/frames.h"
#include "tests/journeys/probe/input.h"
#include "tests/journeys/probe/x_events.h"

namespace rondo::probe {

/// Until the window manager has mapped a window, Qt may report it at the corner of the screen.
bool isPlacingWindow();

/// Serves a test's requests on a Unix socket, one per connection. A request is a JSON list of actions:
///
///     {"move": [x, y]}
///     {"aim": {"id": …, "text": …}, "across": 0.5}   moves to wherever that widget is by then
///     {"press": 1}  {"release": 1}                   a Qt::MouseButton
///     {"wheel": -3}  {"key": "Ctrl+Z"}  {"type": "text"}
///     {"file": "/path"}                              sets the name in the open file dialog
///     {"set": "property", "of": "Class", "to": 3}
///     {"sync": true}                                 waits for the real input that the X server has received
///
/// The reply comes when all are handled and the window has settled. It is "settled", or "missed" if the
/// target of an action was not there. The actions from that one on are then dropped.
class Requests final : public QObject {
  public:
    /// `beforeReply` writes what is on the screen.
    Requests(const QString& socketPath, std::function<void()> beforeReply);

    void noteShown(QWidget& window) { input_.noteShown(window); }
    /// From the first request on, the window is painted only by this and for requests.
    void paint() { frames_.paint(); }

  private:
    struct Step {
        std::function<void()> perform;
        bool followsAtOnce = false;  ///< Nothing can move between the previous step and this one.
    };

    void accept(int listener);
    void plan(const QJsonObject& action);
    void planKey(QKeyCombination key, const QString& text, bool followsAtOnce);
    void aim(const QJsonObject& target, double across);
    void setFileName(const QString& path);
    void miss();
    void customEvent(QEvent* event) override;
    void reply();

    const std::function<void()> beforeReply_;
    Frames frames_;
    Input input_;
    XEvents xEvents_;
    QTimer poll_;
    std::deque<Step> steps_;
    int client_ = -1;
    int quietTurns_ = 0, requestsServed_ = 0;
    bool hasMissed_ = false;
    bool managesFocus_ = false;  ///< from the first input that it delivers itself
};

}  // namespace rondo::probe
