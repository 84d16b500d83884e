#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <stdexcept>
#include <vector>

#include "app/bench/bench.h"
#include "app/bench/loopback.h"
#include "engine/base/platform/cores.h"

namespace rondo::cli::stream_bench {

namespace {

const int kRounds = isBrief() ? 1 : 9;
constexpr std::array<std::int64_t, 3> kBytes{64'000, 1'000'000, 8'000'000};
const std::int64_t kPerRound = isBrief() ? 20'000'000 : 200'000'000;

double streamOver(RankNetwork& from, RankNetwork& to, const std::vector<float>& message) {
    Communicator& sender = from.communicator(Lane::Compute);
    Communicator& receiver = to.communicator(Lane::Compute);
    return stream(
        kPerRound, static_cast<std::int64_t>(message.size() * sizeof(float)),
        [&] { send(sender, to.rank(), parcelOf(message, 1)); },
        [&] {
            receiver.receive(from.rank(), 1, [&](ReceivedBytes bytes) {
                if (bytes.size() != message.size() * sizeof(float))
                    throw std::logic_error("received a message of the wrong size");
            });
        });
}

}  // namespace

static boost::json::object run() {
    const LoopbackWorld loopback(2);
    std::array<std::unique_ptr<RankNetwork>, 2> ranks;
    onEveryRank(2, [&](int rank) { ranks[static_cast<std::size_t>(rank)] = loopback.connect(rank); });
    PlainTcp tcp;
    boost::json::array results;
    for (const std::int64_t bytes : kBytes) {
        std::fprintf(stderr, "messages of %lld bytes …\n", static_cast<long long>(bytes));
        const std::vector<float> message(static_cast<std::size_t>(bytes) / sizeof(float), 1.0f);
        std::vector<float> received(message.size());
        std::vector<double> plain, unmasked, masked, unmaskedRatio, maskedRatio;
        for (int round = 0; round < kRounds; ++round) {
            plain.push_back(stream(
                kPerRound, bytes, [&] { tcp.send(message); }, [&] { tcp.receive(received); }));
            // Rank 1 has connected to rank 0, so it is the client, whose frames are masked.
            unmasked.push_back(streamOver(*ranks[0], *ranks[1], message));
            masked.push_back(streamOver(*ranks[1], *ranks[0], message));
            unmaskedRatio.push_back(unmasked.back() / plain.back());
            maskedRatio.push_back(masked.back() / plain.back());
        }
        results.push_back(boost::json::object{{"bytes", bytes},
                                              {"tcp_gb_per_s", median(plain)},
                                              {"unmasked_gb_per_s", median(unmasked)},
                                              {"masked_gb_per_s", median(masked)},
                                              {"unmasked_to_tcp", median(unmaskedRatio)},
                                              {"masked_to_tcp", median(maskedRatio)}});
    }
    return {{"cores", platform::usableCores()}, {"rounds", kRounds}, {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text =
        "      bytes   TCP GB/s   unmasked GB/s   masked GB/s   unmasked vs TCP   masked vs TCP\n";
    for (const auto& o : r.at("results").as_array())
        text += formatText("{:11.0f} {:10.2f} {:15.2f} {:13.2f} {:16.2f}× {:14.2f}×\n", numberAt(o, "bytes"),
                           numberAt(o, "tcp_gb_per_s"), numberAt(o, "unmasked_gb_per_s"),
                           numberAt(o, "masked_gb_per_s"), numberAt(o, "unmasked_to_tcp"),
                           numberAt(o, "masked_to_tcp"));
    return text + formatText(
                      "One-way bandwidth over loopback; medians of {} trials.\nA WebSocket server sends "
                      "unmasked frames, and a client sends masked frames.",
                      kRounds);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::stream_bench
