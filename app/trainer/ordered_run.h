#pragma once

#include <boost/json/value.hpp>
#include <optional>

#include "app/trainer/device_choice.h"
#include "app/trainer/gpu_runner.h"
#include "engine/comm/control/run_control.h"
#include "engine/studies/run_order.h"
#include "engine/training/ranks/data_source.h"

namespace rondo::cli {

struct OrderResult {
    /// A run that cannot begin, for example because its data is missing, has a failed report too.
    Report report;
    bool isRefused = false;                        ///< true for such a run
    std::optional<PictureGuessed> inversion = {};  ///< instead of the report's metrics

    /// With the settings of its order.
    RunOutcome outcome() const;
    /// The report, or what `rondo-cli reconstruct --json` prints.
    boost::json::value json() const;
};

/// Makes one run of a set on the calling thread. It does not throw.
class OrderedRun {
  public:
    /// `device` has the order's settings with the device that was chosen for it.
    OrderedRun(RunOrder order, DeviceChoice device);
    OrderResult make(const DataSource& source, GpuRunner& gpu);
    /// Any thread, at any time.
    void stop() { control_.stop(); }

  private:
    Report train(const DataSource& files);

    const RunSpec ordered_;
    const RunOrder order_;  ///< with the chosen device
    const std::string deviceNote_;
    const RunSpec trained_;  ///< it differs from the order's settings if it skips the network
    RunControl control_;
};

boost::json::object inversionJson(const PictureGuessed& result);

}  // namespace rondo::cli
