#pragma once

#include <boost/json/array.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/results/metrics.h"

namespace rondo {

/// A setting that an example invites the user to change.
struct ExampleControl {
    std::string path;
    std::string label = {};               ///< empty for the form's label
    boost::json::array values = {};       ///< the alternatives; empty for a path, which takes any value
    std::vector<std::string> names = {};  ///< of the alternatives; empty for numbers or the form's names
    /// What follows "with" in a sentence: one for each alternative, or a single pattern such as
    /// "{} micro-batch{es}", where {} stands for the name, and letters in braces are the plural ending.
    std::vector<std::string> phrases = {};
    /// The settings that one alternative needs and the others rule out, such as {"compression": {"kind":
    /// "top_k", "density": 0.001}}. Null if the baseline has them.
    boost::json::value settings = {};
    /// Empty, or the learning rate that each alternative was tuned to. If the user has changed the rate, the
    /// others change in proportion.
    std::vector<double> learningRates = {};
    /// Empty, or an object for each alternative with the other settings that it was tuned to, by their paths.
    /// A setting that the user has changed stays as it is.
    boost::json::array ownSettings = {};

    bool isSlider() const;
    /// Null if these settings do not have it.
    boost::json::value valueIn(const RunSpec& spec) const;
    std::optional<std::size_t> indexOf(const boost::json::value& value) const;
    std::string nameOf(const boost::json::value& value) const;
    /// Empty if the control has no words for this value.
    std::string phraseOf(const boost::json::value& value) const;
};

/// What an example asks, the controls that answer it, and the metrics in which the answer is given.
struct ExampleQuestion {
    std::string text = {};  ///< empty outside of an example
    std::vector<ExampleControl> controls = {};
    std::vector<Metric> measure = {};  ///< one metric, or two for a trade-off
    RunSpec baseline = {};             ///< the example's own settings

    /// From a `demo` object as it is written, without the baseline. Whatever is malformed is left out; see
    /// readDemo().
    static ExampleQuestion of(const boost::json::value& entry);

    bool measures(Metric metric) const;
    /// True if a bottleneck bears on the answer.
    bool isAboutSpeed() const;
    /// `spec` with another value of a control. Settings that the value rules out are dropped, and those that
    /// it needs come back from the baseline.
    Result<RunSpec> with(const RunSpec& spec, const ExampleControl& control,
                         const boost::json::value& value) const;
    /// What with() has to bring back, in the form of ExampleControl::settings; null if `spec` has lost
    /// nothing.
    boost::json::value droppedFrom(const RunSpec& spec, const ExampleControl& control) const;
    /// What sets `spec` apart from `other`, to follow "with": "the median". Empty unless these controls alone
    /// do, and have words for it.
    std::string phraseFor(const RunSpec& spec, RunSpec other) const;
    /// True if `spec` differs from the baseline at most in these controls, its name and its seed.
    bool covers(const RunSpec& spec) const;
};

// Members of a `demo` object. They are empty if the member is missing or has another type.
std::string presetText(const boost::json::value& entry, std::string_view key);
boost::json::array presetList(const boost::json::value& entry, std::string_view key);
std::vector<std::string> presetTexts(const boost::json::value& entry, std::string_view key);

/// True if the settings differ at most in their names, their slow-motion factors, and the device that `auto`
/// took.
bool isSameRun(RunSpec a, const RunSpec& b);

}  // namespace rondo
