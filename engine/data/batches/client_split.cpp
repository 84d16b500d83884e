#include "engine/data/batches/client_split.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/functions.h"
#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/base/text.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

using Indices = std::vector<std::int64_t>;

/// A gamma-distributed random number (Marsaglia, Tsang 2000).
double gammaOf(double shape, Random& random) {
    if (shape < 1) return gammaOf(shape + 1, random) * std::pow(1 - random.uniform(), 1 / shape);
    const double d = shape - 1.0 / 3, c = 1 / std::sqrt(9 * d);
    for (;;) {
        const double x = random.normal(), v = std::pow(1 + c * x, 3);
        if (v <= 0) continue;
        if (std::log(1 - random.uniform()) < 0.5 * x * x + d - d * v + d * std::log(v)) return d * v;
    }
}

/// The owners among which samples are divided, clients or workers, and how error messages name them.
struct SplitOwners {
    std::int64_t count = 0;
    const char* word = "client";
    const char* path = "algorithm.clients";
};

class Splitter {
  public:
    Splitter(const SplitOwners& owners, std::int64_t seed, double quantitySkew, const Samples& train)
        : train_(train),
          owners_(owners),
          clients_(static_cast<std::size_t>(owners.count)),
          random_(seedFor(static_cast<std::uint64_t>(seed), "split among clients")),
          shares_(clients_, 1.0),
          parts_(clients_) {
        if (quantitySkew > 0)
            for (double& share : shares_) share = std::exp(quantitySkew * random_.normal());
    }

    void split(const SplitSpec& how) {
        std::visit(Overloaded{
                       [&](const ShardsSplit& s) { byShards(static_cast<std::size_t>(s.perWorker)); },
                       [&](const DirichletSplit& s) { byDirichlet(s.alpha); },
                       [&](const LabelsSplit& s) { byLabels(static_cast<std::size_t>(s.perWorker)); },
                       [&](const WritersSplit&) { byWriters(); },
                       [&](const ColumnSplit&) { byColumn(); },
                       [&](const auto&) { deal(shuffled(), allOwners(), shares_); },
                   },
                   how);
        for (Indices& part : parts_) std::sort(part.begin(), part.end());
    }

    const std::vector<Indices>& parts() const { return parts_; }
    /// Throws BadInput if an owner has no samples.
    void requireSamples() const {
        for (std::size_t client = 0; client < parts_.size(); ++client)
            if (parts_[client].empty())
                throw BadInput(
                    Problem{owners_.path, std::string(owners_.word) + " " + std::to_string(client) + " of " +
                                              std::to_string(parts_.size()) + " gets none of the " +
                                              counted(train_.size(), "training sample") + "; use fewer " +
                                              owners_.word + "s or another split"});
    }

  private:
    Indices shuffled() {
        Indices all(static_cast<std::size_t>(train_.size()));
        std::iota(all.begin(), all.end(), std::int64_t{0});
        random_.shuffle(std::span(all));
        return all;
    }
    std::vector<std::size_t> allOwners() const {
        std::vector<std::size_t> all(clients_);
        std::iota(all.begin(), all.end(), std::size_t{0});
        return all;
    }
    /// Where to cut a list of n samples into parts in these proportions. No part is empty if there are enough
    /// samples.
    static Indices cuts(std::int64_t n, std::span<const double> shares) {
        const auto parts = static_cast<std::int64_t>(shares.size());
        const std::int64_t atLeast = n >= parts ? 1 : 0;
        const double all = std::accumulate(shares.begin(), shares.end(), 0.0);
        const auto rest = static_cast<double>(n - atLeast * parts);
        Indices cuts{0};
        double until = 0;
        for (std::int64_t i = 1; i <= parts; ++i) {
            until += shares[static_cast<std::size_t>(i - 1)];
            cuts.push_back(i == parts ? n : atLeast * i + std::llround(std::min(1.0, until / all) * rest));
        }
        return cuts;
    }
    /// Cuts `samples` into one part for each of these owners, in this order.
    void deal(const Indices& samples, std::span<const std::size_t> to, std::span<const double> shares) {
        const Indices at = cuts(static_cast<std::int64_t>(samples.size()), shares);
        for (std::size_t i = 0; i < to.size(); ++i)
            parts_[to[i]].insert(parts_[to[i]].end(), samples.begin() + at[i], samples.begin() + at[i + 1]);
    }
    std::vector<Indices> byLabel() {
        std::vector<Indices> all(static_cast<std::size_t>(train_.shape.labels()));
        for (const std::int64_t sample : shuffled())
            all[train_.labels[static_cast<std::size_t>(sample)]].push_back(sample);
        return all;
    }

    void byShards(std::size_t each) {
        if (clients_ * each > static_cast<std::size_t>(train_.size()))
            throw BadInput(Problem{"split.per_worker",
                                   counted(each, "shard") + " for each of " +
                                       counted(clients_, owners_.word) + " would exceed the " +
                                       counted(train_.size(), "training sample") + "; use fewer shards"});
        Indices inOrder;
        for (const Indices& label : byLabel()) inOrder.insert(inOrder.end(), label.begin(), label.end());
        std::vector<std::size_t> owners;
        for (std::size_t shard = 0; shard < clients_ * each; ++shard) owners.push_back(shard % clients_);
        random_.shuffle(std::span(owners));
        std::vector<double> sizes;
        for (const std::size_t owner : owners) sizes.push_back(shares_[owner]);
        deal(inOrder, owners, sizes);
    }

    void byDirichlet(double alpha) {
        for (const Indices& label : byLabel()) {
            std::vector<double> shares(clients_);
            for (std::size_t i = 0; i < clients_; ++i) shares[i] = gammaOf(alpha, random_) * shares_[i];
            // With a very small alpha all shares are rounded to 0: then one owner gets all samples of the
            // label.
            if (!(std::accumulate(shares.begin(), shares.end(), 0.0) > 0))
                shares[random_.below(clients_)] = 1;
            cutLoosely(label, shares);
        }
        // An owner that got no samples takes one from the owner that has most.
        for (Indices& part : parts_) {
            if (!part.empty()) continue;
            Indices& most =
                *std::max_element(parts_.begin(), parts_.end(),
                                  [](const Indices& a, const Indices& b) { return a.size() < b.size(); });
            if (most.size() < 2) break;
            part.push_back(most.back());
            most.pop_back();
        }
    }
    /// Like deal(), but parts may be empty, since not every owner needs samples of every label.
    void cutLoosely(const Indices& samples, std::span<const double> shares) {
        const double all = std::accumulate(shares.begin(), shares.end(), 0.0);
        double until = 0;
        std::size_t from = 0;
        for (std::size_t i = 0; i < clients_; ++i) {
            until += shares[i];
            const std::size_t to =
                i + 1 == clients_
                    ? samples.size()
                    : std::min(samples.size(), static_cast<std::size_t>(std::llround(
                                                   until / all * static_cast<double>(samples.size()))));
            for (; from < to; ++from) parts_[i].push_back(samples[from]);
        }
    }

    void byLabels(std::size_t each) {
        const std::vector<Indices> labels = byLabel();
        std::vector<std::vector<std::size_t>> owners(labels.size());
        std::vector<std::size_t> order(labels.size());
        std::iota(order.begin(), order.end(), std::size_t{0});
        for (std::size_t client = 0; client < clients_; ++client) {
            // Prefers the labels that the fewest clients have so far; chance decides between equals.
            random_.shuffle(std::span(order));
            std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
                return owners[a].size() < owners[b].size();
            });
            for (std::size_t i = 0; i < std::min(each, order.size()); ++i) owners[order[i]].push_back(client);
        }
        for (std::size_t label = 0; label < labels.size(); ++label) {
            if (owners[label].empty()) continue;
            std::vector<double> shares;
            for (const std::size_t owner : owners[label]) shares.push_back(shares_[owner]);
            deal(labels[label], owners[label], shares);
        }
    }

    void byColumn() {
        for (std::int64_t sample = 0; sample < std::ssize(train_.writers); ++sample) {
            const auto client = static_cast<std::size_t>(train_.writers[static_cast<std::size_t>(sample)]);
            if (client >= clients_)
                throw BadInput(Problem{owners_.path, "is " + std::to_string(clients_) +
                                                         ", but split.column has more distinct values"});
            parts_[client].push_back(sample);
        }
    }

    void byWriters() {
        std::vector<Indices> writers;
        for (const std::int64_t sample : shuffled()) {
            const auto writer = static_cast<std::size_t>(train_.writers.at(static_cast<std::size_t>(sample)));
            if (writers.size() <= writer) writers.resize(writer + 1);
            writers[writer].push_back(sample);
        }
        std::erase_if(writers, [](const Indices& samples) { return samples.empty(); });
        random_.shuffle(std::span(writers));
        if (clients_ <= writers.size()) {
            const Indices at = cuts(static_cast<std::int64_t>(writers.size()), shares_);
            for (std::size_t i = 0; i < clients_; ++i)
                for (std::int64_t w = at[i]; w < at[i + 1]; ++w) {
                    const Indices& samples = writers[static_cast<std::size_t>(w)];
                    parts_[i].insert(parts_[i].end(), samples.begin(), samples.end());
                }
            return;
        }
        // With fewer writers than clients, several clients share the samples of a writer.
        for (std::size_t w = 0; w < writers.size(); ++w) {
            std::vector<std::size_t> owners;
            std::vector<double> shares;
            for (std::size_t client = w; client < clients_; client += writers.size()) {
                owners.push_back(client);
                shares.push_back(shares_[client]);
            }
            deal(writers[w], owners, shares);
        }
    }

    const Samples& train_;
    const SplitOwners owners_;
    const std::size_t clients_;
    Random random_;
    std::vector<double> shares_;  ///< relative amount of samples, by owner
    std::vector<Indices> parts_;
};

}  // namespace

ClientSplit::ClientSplit(const std::vector<std::vector<std::int64_t>>& samples) {
    for (const auto& part : samples) {
        begins_.push_back(static_cast<std::int64_t>(samples_.size()));
        amounts_.push_back(static_cast<std::int64_t>(part.size()));
        samples_.insert(samples_.end(), part.begin(), part.end());
    }
}

std::span<const std::int64_t> ClientSplit::samplesOf(std::int64_t client) const {
    const auto place = static_cast<std::size_t>(client);
    return std::span(samples_).subspan(static_cast<std::size_t>(begins_[place]),
                                       static_cast<std::size_t>(amounts_[place]));
}

ClientSplit splitAmongClients(const RunSpec& spec, const Samples& train) {
    Splitter splitter({clientsOf(spec)->clients}, spec.seed, spec.quantitySkew, train);
    splitter.split(spec.split);
    const bool keepsEmptyClients = std::holds_alternative<ColumnSplit>(spec.split) &&
                                   std::holds_alternative<DifferentialPrivacySpec>(spec.privacy);
    if (!keepsEmptyClients) splitter.requireSamples();
    return ClientSplit(splitter.parts());
}

std::vector<std::int64_t> partsOfWorkers(const RunSpec& spec) {
    const std::vector<std::int64_t>& missing = spec.missingParts;
    std::vector<std::int64_t> parts;
    for (std::int64_t part = 0; static_cast<std::int64_t>(parts.size()) < spec.workers; ++part)
        if (!std::binary_search(missing.begin(), missing.end(), part)) parts.push_back(part);
    return parts;
}

ClientSplit splitAmongWorkers(const RunSpec& spec, const Samples& train) {
    if (!workersOwnSamples(spec)) return {};
    const std::int64_t all = spec.workers + static_cast<std::int64_t>(spec.missingParts.size());
    Splitter splitter({all, "worker", "workers"}, spec.seed, spec.quantitySkew, train);
    splitter.split(spec.split);
    splitter.requireSamples();
    std::vector<Indices> own;
    for (const std::int64_t part : partsOfWorkers(spec))
        own.push_back(splitter.parts()[static_cast<std::size_t>(part)]);
    return ClientSplit(own);
}

ClientSplit splitOwnSamples(const RunSpec& spec, const Samples& own, std::span<const std::int64_t> clients) {
    const auto count = static_cast<std::int64_t>(clients.size());
    if (own.size() < count)
        throw BadInput(Problem{"local data", counted(own.size(), "sample") + " for " +
                                                 counted(count, "client") +
                                                 "; each client needs at least one"});
    std::vector<Indices> parts(static_cast<std::size_t>(clientsOf(spec)->clients));
    if (count > 0) {
        Splitter splitter({count}, spec.seed, 0, own);
        splitter.split(IidSplit{});
        for (std::size_t i = 0; i < clients.size(); ++i)
            parts[static_cast<std::size_t>(clients[i])] = splitter.parts()[i];
    }
    return ClientSplit(parts);
}

std::string unusedSamplesText(const ClientSplit& split, const Dataset& data, const std::string& owner) {
    const std::int64_t all = data.train.size();
    const std::int64_t unused =
        all - std::accumulate(split.amounts().begin(), split.amounts().end(), std::int64_t{0});
    if (split.clients() == 0 || unused == 0) return {};
    std::string text =
        "The split leaves " + std::to_string(unused) + " of the " + counted(all, "sample") + " unused.";
    if (data.train.shape.isSequence()) return text;
    std::vector<bool> owned(static_cast<std::size_t>(data.train.shape.labels()));
    for (std::int64_t client = 0; client < split.clients(); ++client)
        for (const std::int64_t sample : split.samplesOf(client))
            owned[data.train.labels[static_cast<std::size_t>(sample)]] = true;
    std::vector<std::string> lost;
    for (std::size_t label = 0; label < owned.size(); ++label)
        if (!owned[label]) lost.push_back(data.schema.className(static_cast<std::int64_t>(label)));
    return lost.empty()
               ? text
               : text + " No " + owner + (data.schema.target ? " has these values" : " has these classes") +
                     ", so they are never learned: " + listOfNames(lost) + ".";
}

std::vector<std::int32_t> labelCounts(const ClientSplit& split, const Samples& train) {
    const auto classes = static_cast<std::size_t>(train.shape.labels());
    std::vector<std::int32_t> counts(static_cast<std::size_t>(split.clients()) * classes);
    if (train.shape.positions > 1) return counts;
    for (std::int64_t client = 0; client < split.clients(); ++client)
        for (const std::int64_t sample : split.samplesOf(client))
            ++counts[static_cast<std::size_t>(client) * classes +
                     train.labels[static_cast<std::size_t>(sample)]];
    return counts;
}

double labelDivergence(std::span<const std::int32_t> counts, std::int64_t classes) {
    const auto width = static_cast<std::size_t>(classes);
    const std::size_t clients = counts.size() / width;
    std::vector<double> all(width);
    for (std::size_t i = 0; i < counts.size(); ++i) all[i % width] += counts[i];
    const double samples = std::accumulate(all.begin(), all.end(), 0.0);
    double sum = 0;
    for (std::size_t client = 0; client < clients; ++client) {
        const auto own = counts.subspan(client * width, width);
        const double amount = std::accumulate(own.begin(), own.end(), 0.0);
        for (std::size_t label = 0; amount > 0 && label < width; ++label)
            sum += std::abs(own[label] / amount - all[label] / samples) / 2;
    }
    return clients > 0 ? sum / static_cast<double>(clients) : 0;
}

}  // namespace rondo
