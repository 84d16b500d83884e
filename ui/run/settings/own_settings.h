#pragma once

#include <QString>
#include <map>
#include <optional>

#include "ui/run/settings/strategies.h"

namespace rondo::ui {

/// The user's workers, batch and length, stored once, from which each strategy's values are derived. They are
/// read from the settings again only after the user has edited them, so rounding never adds up, and the order
/// of the clicks on strategies and places does not matter.
class OwnSettings {
  public:
    /// The same experiment under another strategy, with the options that it had last. The result has
    /// problems if the strategy cannot work with the other settings.
    RunSpec withStrategy(const ResolvedRun& now, Strategy strategy);
    /// The same with these options, for a strategy other than the present one.
    RunSpec withAlgorithm(const ResolvedRun& now, const AlgorithmSpec& algorithm);
    /// `slowed` turns pacing and traffic shaping on, except for serving.
    RunSpec withPlace(const ResolvedRun& now, RunOn place, bool slowed);

    /// How the last change of strategy converted and rounded the batch and the length; empty if it kept them.
    QString conversionSentence(const RunSpec& before) const;
    /// The last settings with a model that is really trained, if a GPT or Llama has replaced them.
    const std::optional<RunSpec>& trainedRun() const { return trained_; }

    /// The factor that the user has chosen. Without one, the window picks it.
    std::optional<double> slowMotion;
    bool operator==(const OwnSettings&) const = default;

  private:
    /// Settings, and the number of samples in each of their steps.
    struct Sized {
        RunSpec spec;
        double samplesPerStep = 0;
        bool operator==(const Sized&) const = default;
    };
    void adoptEdits(const ResolvedRun& now);
    void adoptWorkersAndBatch(const RunSpec& spec, const RunSpec* derived);
    void adoptOptions(const RunSpec& spec, const RunSpec* derived);
    RunSpec derive(const ResolvedRun& now, Strategy strategy, const std::optional<AlgorithmSpec>& algorithm);
    void deriveOptions(RunSpec& next, Strategy strategy, const DataFacts& data) const;
    void deriveLength(const DataFacts& data, RunSpec& next) const;
    void derivePlace(RunSpec& next) const;
    /// Real links replace those of a simulated class, which return when the links are simulated again.
    void deriveNetwork(const RunSpec& now, RunSpec& next);

    std::int64_t workers_ = 0, globalBatch_ = 0;
    Sized length_;  ///< the settings in which the user last set the length
    SplitSpec split_;
    bool paced_ = false, shaped_ = false;
    std::map<Strategy, RunSpec> options_;      ///< the settings in which the user last edited each strategy
    std::optional<StagesSpec> stages_;         ///< shared by the pipeline and the hybrid
    std::optional<ClientsSpec> clients_;       ///< shared by FedAvg and FedSGD
    std::optional<SplitSpec> splitOfClients_;  ///< if the user chose it for data that names its clients
    std::optional<std::int64_t> clientHosts_;  ///< the workers of a federated run that was loaded
    std::optional<RunSpec> trained_;
    std::optional<ClusterSpec> simulatedClass_;  ///< while the run uses real links
    std::optional<Sized> derived_;  ///< the result of the last click; whatever differs from it is an edit
};

}  // namespace rondo::ui
