#pragma once

#include <QAbstractSpinBox>

namespace rondo::ui {

/// A number with buttons for up and down. Any text can be typed: errors are shown below the field, and
/// nothing is corrected silently. Steps stay within the limits; wide ranges go 1, 2, 5, 10 …
class NumberEdit final : public QAbstractSpinBox {
    Q_OBJECT
  public:
    struct Limits {
        double low, high;
        bool whole = false;
    };
    explicit NumberEdit(Limits limits, QWidget* parent = nullptr);
    QString typed() const { return text(); }
    void setTyped(const QString& text);
    void setPlaceholder(const QString& text);

    void stepBy(int steps) override;
    QValidator::State validate(QString&, int&) const override { return QValidator::Acceptable; }
    /// One step up or down from `value`, which may leave the limits.
    static double stepped(double value, bool up, const Limits& limits);

  Q_SIGNALS:
    void edited(const QString& text);

  protected:
    StepEnabled stepEnabled() const override { return StepUpEnabled | StepDownEnabled; }
    void wheelEvent(QWheelEvent* event) override;

  private:
    Limits limits_;
};

}  // namespace rondo::ui
