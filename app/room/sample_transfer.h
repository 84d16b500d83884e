#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/data/batches/sample_share.h"
#include "engine/data/dataset.h"
#include "engine/data/samples_codec.h"
#include "net/membership/host.h"
#include "net/wire/control_message.h"
#include "net/wire/frame.h"

namespace rondo::cli {

/// Sends training samples of this computer to the members that ask for them (net/PROTOCOL.md, "Data sets"),
/// in pieces. All members share one copy of the samples, and only a few pieces wait in each member's
/// outbox. Thread: any.
class SampleSender {
  public:
    explicit SampleSender(net::Host& host) : host_(host) {}

    /// Members may ask for these samples from now on, by the SHA-256 that it returns. Computing that takes a
    /// second a gigabyte, unless the data is the same as last time.
    std::string offer(std::shared_ptr<const Dataset> data);
    /// Keeps the data for offered(), but lets no member ask for it.
    void withhold(std::shared_ptr<const Dataset> data);
    /// Only this member may ask for these samples, by the SHA-256 that it returns.
    std::string offerShare(net::MemberId member, SampleShare share);
    /// Ends all offers, also for members that have only a part of the samples.
    void withdraw();
    std::shared_ptr<const Dataset> offered() const;
    /// Of the present offer, to all members together.
    std::int64_t bytesSent() const { return bytesSent_; }

    // Called by the host's handlers, on its thread.
    void wanted(net::MemberId member, const net::Want& want);
    void drained(net::MemberId member);
    void gone(net::MemberId member);

  private:
    struct Offer {
        Offer(std::shared_ptr<const Dataset> set, std::vector<std::byte> preamble)
            : data(std::move(set)), packed(data->train, std::move(preamble)) {}
        std::shared_ptr<const Dataset> data;
        PackedSamples packed;
        std::string sha256;
    };
    /// To one member.
    struct Transfer {
        std::shared_ptr<const Offer> offer;
        std::uint32_t id = 0;
        std::size_t sent = 0;
    };
    /// False: the member is gone.
    bool sendMore(net::MemberId member, Transfer& transfer);  // mutex held

    net::Host& host_;
    std::atomic<std::int64_t> bytesSent_ = 0;
    mutable std::mutex mutex_;
    std::shared_ptr<const Dataset> data_;
    std::shared_ptr<const Offer> offer_;  ///< to all members
    std::map<net::MemberId, std::shared_ptr<const Offer>> shares_;
    std::map<net::MemberId, Transfer> transfers_;
    std::uint32_t lastId_ = 0;
    /// The data that was offered last, if it still exists.
    std::weak_ptr<const Dataset> last_;
    std::string lastSha256_;
};

/// Receives the samples that SampleSender sends. Thread: `expect` and `await` the rank's, `received` the
/// connection's.
class SampleReceiver {
  public:
    /// Drops what has come of other samples. True: the caller must ask the host for these. False: an earlier
    /// world has asked, and they are on their way.
    bool expect(const std::string& sha256);
    /// Blocks until all samples are here; empty if they exceed kMost. Throws BadInput if the host doesn't
    /// have them or sends others, and CommError once `stop` is requested; what has come by then is kept for
    /// the next call.
    std::optional<Samples> await(const std::stop_token& stop);
    /// The same for what SampleSender::offerShare() has offered.
    std::optional<SampleShare> awaitShare(const std::stop_token& stop);

    /// How much has arrived; none if await() would not block, or nothing is expected.
    std::optional<int> percent();

    void received(const net::ControlMessage& message);
    void received(const net::FrameHeader& header, std::span<const std::byte> piece);

    static constexpr std::int64_t kMost = std::int64_t{4} << 30;

  private:
    std::optional<std::vector<std::byte>> awaitBytes(const std::stop_token& stop);
    void refuse(const std::string& why);  // mutex held
    void forget();                        // mutex held

    std::mutex mutex_;
    std::condition_variable_any changed_;
    std::string sha256_;
    bool asked_ = false;
    std::optional<net::BlobComes> coming_;
    /// Growing a single buffer would copy gigabytes on the connection's thread, which would miss heartbeats.
    std::vector<std::vector<std::byte>> blocks_;
    std::int64_t receivedBytes_ = 0;
    std::optional<std::string> refused_;
};

/// For samples that are too large to send: reads the files of the settings on this machine. Throws BadInput
/// unless their training samples have this SHA-256.
std::shared_ptr<const Dataset> readOwnCopy(const RunSpec& spec, const std::string& sha256,
                                           const std::stop_token& stop);
/// The same for a worker's share.
SampleShare readOwnShare(const RunSpec& spec, Rank worker, const std::string& sha256,
                         const std::stop_token& stop);

}  // namespace rondo::cli
