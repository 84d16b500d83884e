#pragma once

#include <cstdint>
#include <span>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/events/event.h"

namespace rondo {

/// The drawings of one phone, and the most samples for which its update counts.
inline constexpr std::int64_t kSamplesPerPhone = 15;
inline constexpr std::int64_t kClassesPerPhone = 3;
inline constexpr std::int64_t kMaxPhoneParameters = 65'536;
/// An attacker multiplies its update by this.
inline constexpr float kPhoneAttackFactor = -10;

/// How a phone trains: an MLP with ReLU on max-pooled images of 28 × 28 pixels, with plain SGD.
struct RemoteTask {
    std::int64_t pool = 1;
    std::vector<std::int64_t> widths;    ///< from the inputs to the classes
    std::int64_t epochs = 1, steps = 0;  ///< of local training; one of them is 0
    std::int64_t batch = 1;
    /// Some test samples, on which a phone evaluates a model of its own: pooled pixels, and then the labels.
    std::vector<std::uint8_t> testPixels, testLabels;
    bool generatedTests = false;  ///< they are no real handwriting
};

/// A client number of the run, in one round.
struct RemoteSeat {
    enum class Use : std::uint8_t { Empty, Simulated, Remote };
    Use use = Use::Empty;
    bool attacks = false;

    // The rest is set only for a remote client.
    ClientReturned::Outcome outcome = ClientReturned::Outcome::Late;
    double seconds = 0;  ///< until it answered, left or was given up
    std::int64_t samples = 0;
    double loss = 0;
    std::vector<float> update;  ///< empty unless the outcome is Counted
};

struct RemoteRound {
    std::vector<RemoteSeat> seats;  ///< by client
    double seconds = 0;             ///< since the model was sent
    std::vector<std::string> notices;
};

/// Clients outside Rondo, which may join, leave or stay silent at any time. Thread: the server's lane.
class RemoteClients {
  public:
    struct Request {
        std::int64_t round = 0;
        std::span<const float> weights;
        double learningRate = 0;
        std::span<const std::int64_t> chosen;  ///< the seats that may take part
    };

    virtual ~RemoteClients() = default;
    virtual void begin(const RemoteTask& task, std::int64_t seats) = 0;
    /// Sends the model, and waits for the updates until a deadline. While nobody could train, it waits for
    /// the first client. A stop request ends it within a second.
    virtual RemoteRound collect(const Request& request, const std::stop_token& stop) = 0;
    /// Hands out the final model.
    virtual void finish(std::span<const float> weights) = 0;
};

}  // namespace rondo
