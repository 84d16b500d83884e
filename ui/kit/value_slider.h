#pragma once

#include <QWidget>
#include <functional>
#include <optional>
#include <vector>

class QHBoxLayout;
class QLabel;
class QLineEdit;
class QSlider;

namespace rondo::ui {

/// A labelled slider over round values, with its value in a field where any other can be typed. A click on
/// the groove jumps to that place.
class ValueSlider final : public QWidget {
    Q_OBJECT
  public:
    /// The values of a slider, and their notation.
    struct Scale {
        std::vector<double> stops;  ///< ascending, at least two
        std::function<QString(double)> format;
        /// Empty if the text is not a valid value.
        std::function<std::optional<double>(const QString&)> parse;
        QString expected;  ///< shown for invalid text: "Enter a whole number from 1 to 64."

        /// Whole numbers: every one up to 8, then 10, 12, 16, 20, 24, 32, 50, 64, 100, 128, …
        static Scale count(int min, int max);
        static Scale bandwidth();  ///< in Gbit/s; "10 Mbit/s", "10M" and "0.01" are the same
        static Scale latency();    ///< in µs
        static Scale speed();      ///< a factor
    };

    ValueSlider(const QString& label, Scale scale, QWidget* parent = nullptr);
    void setLabel(const QString& label);
    /// Puts a small button at the end of the groove.
    void addButton(QWidget* button);
    /// Puts a widget above the groove.
    void addChart(QWidget* chart);
    void setScale(Scale scale);
    double value() const { return value_; }
    /// Shows any value exactly, with the handle at the nearest stop. Emits nothing.
    void setValue(double value);
    QSlider& slider() const { return *slider_; }
    QLineEdit& field() const { return *field_; }

  Q_SIGNALS:
    /// The user changed the value. A drag emits it at every stop.
    void edited(double value);
    /// The drag, key press or typing is over, so the next edit is a new undo step.
    void finished();

  private:
    void takeTypedValue();
    void showError(const QString& text);

    Scale scale_;
    double value_ = 0;
    QLabel* label_;
    QLineEdit* field_;
    QSlider* slider_;
    QHBoxLayout* groove_;
};

}  // namespace rondo::ui
