#pragma once

#include <QWidget>
#include <boost/json/value.hpp>

#include "engine/base/result.h"

class QLineEdit;

namespace rondo {
struct RunSpec;
}

namespace rondo::ui {

class SegmentedControl;
class SettingRows;

/// Where a script runs, and its workers, cluster and arguments.
class ScriptForm final : public QWidget {
    Q_OBJECT
  public:
    explicit ScriptForm(QWidget* parent = nullptr);
    void load(const RunSpec& spec);
    void clearArguments();
    /// True if the script is to run on this computer, not in simulation.
    bool isReal() const;
    /// Everything after the dashes of `rondo-cli launch`.
    QStringList arguments() const;
    /// The first problem, in the form's labels; empty if the script can run.
    QString problem() const { return problem_; }
    /// The last options of `rondo-cli launch`.
    QStringList launchOptions() const;

  private:
    void change(const std::string& path, const boost::json::value& value);
    void refresh();
    RunSpec readableSpec() const;

    boost::json::value settings_;
    QString problem_;
    SegmentedControl* runOn_;
    QLineEdit* arguments_;
    SettingRows* rows_;
};

}  // namespace rondo::ui
