#include "app/room/sample_transfer.h"

#include <algorithm>
#include <utility>

#include "engine/base/sha256.h"
#include "engine/comm/communicator.h"
#include "engine/data/samples_codec.h"
#include "engine/training/ranks/data_source.h"
#include "engine/training/ranks/worker_share.h"

namespace rondo::cli {

namespace {

constexpr std::size_t kPiece = std::size_t{128} << 10;
/// How much goes into an outbox at once: enough that the connection is never idle, and little enough that
/// commands behind it don't wait long.
constexpr std::size_t kAtATime = 4 * kPiece;
constexpr std::size_t kBlockBytes = std::size_t{1} << 20;

/// Frees each block once it is copied.
std::vector<std::byte> joinBlocks(std::vector<std::vector<std::byte>> blocks, std::int64_t size) {
    std::vector<std::byte> bytes;
    bytes.reserve(static_cast<std::size_t>(size));
    for (std::vector<std::byte>& stored : blocks) {
        const std::vector<std::byte> block = std::move(stored);
        bytes.insert(bytes.end(), block.begin(), block.end());
    }
    return bytes;
}

BadInput needsCopy(const std::string& rest) {
    return BadInput(
        Problem{"data", "the host's dataset exceeds the " + std::to_string(SampleReceiver::kMost >> 30) +
                            " GiB that it can send, so this machine needs a copy at the same path" + rest});
}

std::shared_ptr<const Dataset> loadOwnCopy(const RunSpec& spec, const std::stop_token& stop) {
    try {
        return loadData(spec, stop);
    } catch (const BadInput& missing) {
        throw needsCopy(std::string(": ") + missing.what());
    }
}

void requireSame(const PackedSamples& own, const std::string& sha256) {
    if (own.sha256() != sha256) throw needsCopy(", but its samples differ from the host's");
}

}  // namespace

std::string SampleSender::offer(std::shared_ptr<const Dataset> data) {
    auto offer = std::make_shared<Offer>(std::move(data), std::vector<std::byte>());
    {
        const std::lock_guard lock(mutex_);
        if (last_.lock() == offer->data) offer->sha256 = lastSha256_;
    }
    // Without the lock, since it takes a second a gigabyte.
    if (offer->sha256.empty()) offer->sha256 = offer->packed.sha256();
    const std::lock_guard lock(mutex_);
    last_ = offer->data;
    lastSha256_ = offer->sha256;
    data_ = offer->data;
    offer_ = offer;
    return offer->sha256;
}

void SampleSender::withhold(std::shared_ptr<const Dataset> data) {
    const std::lock_guard lock(mutex_);
    data_ = std::move(data);
    offer_.reset();
}

std::string SampleSender::offerShare(net::MemberId member, SampleShare share) {
    std::vector<std::byte> preamble = share.preamble();
    auto offer = std::make_shared<Offer>(
        std::make_shared<const Dataset>(Dataset{std::move(share.samples), {}}), std::move(preamble));
    offer->sha256 = offer->packed.sha256();
    const std::lock_guard lock(mutex_);
    shares_[member] = offer;
    return offer->sha256;
}

void SampleSender::withdraw() {
    const std::lock_guard lock(mutex_);
    for (const auto& [member, transfer] : transfers_)
        host_.send(member, net::NoBlob{transfer.offer->sha256, "the run is over"});
    transfers_.clear();
    shares_.clear();
    offer_.reset();
    data_.reset();
    bytesSent_ = 0;
}

std::shared_ptr<const Dataset> SampleSender::offered() const {
    const std::lock_guard lock(mutex_);
    return data_;
}

void SampleSender::wanted(net::MemberId member, const net::Want& want) {
    const std::lock_guard lock(mutex_);
    const auto share = shares_.find(member);
    const std::shared_ptr<const Offer> offer = share == shares_.end() ? offer_ : share->second;
    if (!offer || offer->sha256 != want.sha256) {
        host_.send(member, net::NoBlob{want.sha256, "no current run uses this dataset"});
        return;
    }
    const auto before = transfers_.find(member);
    if (before != transfers_.end() && before->second.offer->sha256 == want.sha256) return;
    const auto found = transfers_.insert_or_assign(member, Transfer{offer, ++lastId_}).first;
    Transfer& transfer = found->second;
    host_.send(member, net::BlobComes{want.sha256, transfer.id,
                                      static_cast<std::int64_t>(transfer.offer->packed.size())});
    const bool tooLarge = std::cmp_greater(transfer.offer->packed.size(), SampleReceiver::kMost);
    if (tooLarge || !sendMore(member, transfer)) transfers_.erase(found);
}

void SampleSender::drained(net::MemberId member) {
    const std::lock_guard lock(mutex_);
    const auto found = transfers_.find(member);
    if (found == transfers_.end()) return;
    Transfer& transfer = found->second;
    const bool whole = transfer.sent == transfer.offer->packed.size();
    if (whole || !sendMore(member, transfer)) transfers_.erase(found);
}

void SampleSender::gone(net::MemberId member) {
    const std::lock_guard lock(mutex_);
    transfers_.erase(member);
    shares_.erase(member);
}

bool SampleSender::sendMore(net::MemberId member, Transfer& transfer) {
    const PackedSamples& packed = transfer.offer->packed;
    net::FrameHeader header;
    header.kind = net::FrameHeader::Kind::Blob;
    header.tag = transfer.id;
    for (std::size_t left = std::min(kAtATime, packed.size() - transfer.sent); left > 0;) {
        const std::size_t size = std::min(left, kPiece);
        header.payloadBytes = size;
        std::vector<std::byte> bytes(net::FrameHeader::kBytes + size);
        std::ranges::copy(encode(header), bytes.begin());
        packed.read(transfer.sent, std::span(bytes).subspan(net::FrameHeader::kBytes));
        if (host_.send(member, net::Outgoing(std::move(bytes))) != net::Connection::Sent::Yes) return false;
        transfer.sent += size;
        bytesSent_ += static_cast<std::int64_t>(size);
        left -= size;
    }
    return true;
}

bool SampleReceiver::expect(const std::string& sha256) {
    const std::lock_guard lock(mutex_);
    refused_.reset();
    if (asked_ && sha256_ == sha256) return false;
    sha256_ = sha256;
    forget();
    return asked_ = true;
}

std::optional<Samples> SampleReceiver::await(const std::stop_token& stop) {
    const auto bytes = awaitBytes(stop);
    return bytes ? std::optional(valueOrThrow(unpackSamples(*bytes))) : std::nullopt;
}

std::optional<SampleShare> SampleReceiver::awaitShare(const std::stop_token& stop) {
    const auto bytes = awaitBytes(stop);
    return bytes ? std::optional(valueOrThrow(unpackShare(*bytes))) : std::nullopt;
}

std::optional<std::vector<std::byte>> SampleReceiver::awaitBytes(const std::stop_token& stop) {
    std::vector<std::vector<std::byte>> blocks;
    std::int64_t size = 0;
    std::string wanted;
    {
        std::unique_lock lock(mutex_);
        const bool came = changed_.wait(lock, stop, [&] {
            return refused_ || (coming_ && (coming_->bytes > kMost || receivedBytes_ == coming_->bytes));
        });
        if (!came)
            throw CommError(CommError::Kind::Cancelled, "the host cancelled the run before the data arrived");
        if (refused_) throw BadInput(Problem{"data", *refused_});
        const bool tooLarge = coming_->bytes > kMost;
        blocks = std::exchange(blocks_, {});
        size = receivedBytes_;
        wanted = sha256_;
        forget();
        if (tooLarge) return std::nullopt;
    }
    // Without the lock, since it takes a second a gigabyte.
    std::vector<std::byte> bytes = joinBlocks(std::move(blocks), size);
    if (sha256(bytes) != wanted)
        throw BadInput(
            Problem{"data", "the dataset from the host does not match the SHA-256 that the host announced"});
    return bytes;
}

std::optional<int> SampleReceiver::percent() {
    const std::lock_guard lock(mutex_);
    if (!asked_) return std::nullopt;
    if (!coming_) return 0;
    if (coming_->bytes > kMost || receivedBytes_ == coming_->bytes) return std::nullopt;
    return static_cast<int>(100 * receivedBytes_ / coming_->bytes);
}

void SampleReceiver::refuse(const std::string& why) {
    refused_ = why;
    forget();
    changed_.notify_all();
}

void SampleReceiver::forget() {
    asked_ = false;
    coming_.reset();
    blocks_.clear();
    receivedBytes_ = 0;
}

void SampleReceiver::received(const net::ControlMessage& message) {
    const std::lock_guard lock(mutex_);
    if (!asked_) return;
    if (const auto* none = std::get_if<net::NoBlob>(&message); none && none->sha256 == sha256_)
        return refuse("the host did not send the dataset: " + none->why);
    const auto* comes = std::get_if<net::BlobComes>(&message);
    if (!comes || comes->sha256 != sha256_) return;
    coming_ = *comes;
    blocks_.clear();
    receivedBytes_ = 0;
    changed_.notify_all();
}

void SampleReceiver::received(const net::FrameHeader& header, std::span<const std::byte> piece) {
    const std::lock_guard lock(mutex_);
    if (!coming_ || header.tag != coming_->id || coming_->bytes > kMost) return;
    receivedBytes_ += std::ssize(piece);
    if (receivedBytes_ > coming_->bytes) return refuse("the host sent more data than it announced");
    // Memory grows with the pieces that have come, not at once to the size that the host has announced.
    if (blocks_.empty() || blocks_.back().size() >= kBlockBytes) blocks_.emplace_back();
    blocks_.back().insert(blocks_.back().end(), piece.begin(), piece.end());
    if (receivedBytes_ == coming_->bytes) changed_.notify_all();
}

std::shared_ptr<const Dataset> readOwnCopy(const RunSpec& spec, const std::string& sha256,
                                           const std::stop_token& stop) {
    auto data = loadOwnCopy(spec, stop);
    requireSame(PackedSamples(data->train), sha256);
    return data;
}

SampleShare readOwnShare(const RunSpec& spec, Rank worker, const std::string& sha256,
                         const std::stop_token& stop) {
    const auto data = loadOwnCopy(spec, stop);
    SampleShare share = shareOfWorker(spec, data->train, splitForShares(spec, data->train), worker);
    requireSame(PackedSamples(share.samples, share.preamble()), sha256);
    return share;
}

}  // namespace rondo::cli
