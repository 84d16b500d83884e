#pragma once

#include <span>
#include <stop_token>

#include "engine/estimate/cause_words.h"
#include "engine/estimate/predict.h"
#include "engine/results/measured_class.h"
#include "engine/results/run_remedy.h"

namespace rondo {

struct ClassMeasured;
struct Report;

// Turns the measured links and speeds of a class into a simulated cluster. The measured step plays no part.
// All of these need MeasuredClass::hasLinks().

/// Settings that simulate `real` on these machines, without its faults. The cluster has the values of the
/// median machine, so added workers are like it. Machines within the noise of the measurement get no
/// override.
RunSpec simulatedClass(const RunSpec& real, const MeasuredClass& measured);
/// Sentences about the values that simulatedClass() had to assume; empty if there are none.
std::string assumptionsOfSimulation(const RunSpec& real, const MeasuredClass& measured);

/// In a report's `predicted`: the simulated step divided by the measured one.
inline constexpr const char* kClassStepRatioKey = "class_step_ratio";
/// "3.9× too fast" if the simulated class is more than 25% off the run's measured step, and else empty.
std::string errorOfSimulation(const Report& report);
/// simulatedClass() for a finished run. Its name states that error, so that a saved file keeps it.
RunSpec simulationOf(const Report& report, const std::string& name);

/// `real` with the times and the delay of the simulated class. `amounts` are those of predict().
Prediction predictOnClass(Prediction real, const ResolvedRun& run, const MeasuredClass& measured,
                          std::span<const std::int64_t> amounts);
RealMachines realMachinesOf(const MeasuredClass& measured);
/// speedRemedies() for the real run, without those that need other hardware.
std::vector<RunRemedy> remediesOnClass(const ResolvedRun& run, const MeasuredClass& measured,
                                       const MinorDelay& cause, const std::stop_token& stop = {});

/// The content of a ClassMeasured event.
std::string classEventText(const MeasuredClass& measured, const Prediction& prediction);
MeasuredClass readClassEvent(const ClassMeasured& event, Prediction& prediction);

}  // namespace rondo
