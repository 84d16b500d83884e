#pragma once

class QWidget;

namespace rondo::ui {

class RunController;

/// Sends the queries of a Predictions or Gradient inversion panel to the model of the live run, and tells
/// the panel why there is none. The responses arrive as events. Other panels are left alone.
void connectToModel(QWidget& panel, RunController& controller);

}  // namespace rondo::ui
