#pragma once

#include <QString>
#include <functional>
#include <string>
#include <vector>

namespace rondo::ui {

/// A numeric setting, and the values through which its control can be swept.
struct SweepAxis {
    std::string path;
    QString label;
    std::vector<double> values;  ///< ascending
    std::function<QString(double)> format;
};

}  // namespace rondo::ui
