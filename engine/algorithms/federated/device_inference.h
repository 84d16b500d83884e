#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/quantization/model_footprint.h"
#include "engine/spec/data_spec.h"

namespace rondo {

/// The cost of one inference on a device, either on-device or offloaded to a server.
struct DeviceInference {
    /// The cost of sending the sample and receiving the prediction. The server's compute time is not
    /// included.
    struct Offloaded {
        std::int64_t bytes = 0;
        double milliseconds = 0, joules = 0;
        std::optional<double> perCharge;
        static void fields(auto& io, auto& a) {
            io("bytes", a.bytes);
            io("milliseconds", a.milliseconds);
            io("joules", a.joules);
            io.optional("answers_per_charge", a.perCharge);
        }
        bool operator==(const Offloaded&) const = default;
    };
    std::string device;  ///< "phone"
    bool fits = true;    ///< the model fits in flash and RAM
    double milliseconds = 0, joules = 0;
    std::optional<double> perCharge;  ///< inferences on one battery charge; empty on mains power
    std::optional<Offloaded> server;  ///< empty if the device has no network
    static void fields(auto& io, auto& a) {
        io("device", a.device);
        io("fits", a.fits);
        io("milliseconds", a.milliseconds);
        io("joules", a.joules);
        io.optional("answers_per_charge", a.perCharge);
        io.optional("server", a.server);
    }
    bool operator==(const DeviceInference&) const = default;
};

/// Estimates for each kind of client device (client_devices.h) and for a microcontroller. One
/// multiply-accumulate (MAC) counts as two floating-point operations.
///
/// The microcontroller is an STM32L4R5 (Arm Cortex-M4, 120 MHz, 2 MB of flash, 640 kB of RAM). In MLPerf Tiny
/// v0.7 it classifies 3.96 images a second at 12.3 mJ and 12.5 million MACs each
/// (mlcommons/tiny_results_v0.7, closed/STMicroelectronics/results/NUCLEO_L4R5ZI/ic). We assume a battery of
/// two 2.5 Ah AA cells.
std::vector<DeviceInference> estimateDeviceInference(const ModelFootprint& need, const SampleShape& sample);

/// Formats the estimates as a table for the terminal.
std::string textOf(const std::vector<DeviceInference>& devices);

}  // namespace rondo
