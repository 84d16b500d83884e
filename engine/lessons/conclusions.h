#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/lessons/claim.h"
#include "engine/results/example_question.h"
#include "engine/studies/answer.h"

namespace rondo {

/// The sentences that a built-in example may answer its question with. Each quotes numbers as a lesson does,
/// and is used only if its claims hold, nothing but the example's controls has changed, and every run has
/// learnt unless the sentence says otherwise. resources/runs/README.md describes how they are written.
class Conclusions {
  public:
    Conclusions() = default;
    /// From an entry of presets.json and its settings. A conclusion with a malformed claim is left out.
    Conclusions(const boost::json::value& entry, RunSpec settings);
    /// Empty unless a built-in example asks this question about the same alternatives and measure.
    static const Conclusions& of(const ExampleQuestion& question);

    /// The first conclusion that holds, longest wording first; empty if none does. There is a run for each
    /// alternative. With repeats, a claim must hold at both ends of every range.
    std::vector<std::string> wordings(std::span<const NamedOutcome> runs) const;
    /// True if `why` is the example's explanation, and the runs so far are of another experiment or rule out
    /// every conclusion.
    bool refute(std::string_view why, std::span<const std::optional<RunOutcome>> runs) const;

  private:
    struct Conclusion {
        std::string text;
        std::vector<std::string> failing;  ///< the letters of runs whose failure to learn the text describes
        std::vector<Claim> claims = {};

        bool ignoresFailureOf(const RunOutcome& run, std::size_t index, std::vector<Metric> measure) const;
    };
    ExampleQuestion question_;
    std::string why_;
    std::vector<Conclusion> conclusions_;
};

/// Why the first control makes no difference to any of these runs, as the answer; otherwise empty.
std::string idleControlAnswer(const ExampleQuestion& question, std::span<const NamedOutcome> runs);

}  // namespace rondo
