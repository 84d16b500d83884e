#include "engine/data/hold_out/subjects.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <span>
#include <tuple>
#include <vector>

#include "engine/base/random.h"
#include "engine/data/cells/column_names.h"

namespace rondo {

namespace {

/// What a column's name and type suggest, the likeliest to name subjects first.
enum class SubjectHint : std::uint8_t { Subject, Identifier, LeadingPart, Text, Number };

SubjectHint subjectHintOf(const SampleColumn& candidate) {
    const ColumnSchema& column = candidate.about;
    if (candidate.nameParts != 0) return SubjectHint::LeadingPart;
    if (isNamedLikeSubject(column.name)) return SubjectHint::Subject;
    // An array is stored beside the features for a purpose such as this.
    const bool isBeside = column.position == 0;
    if (isBeside || (isNamedLikeId(column.name) && !isNamedLikeClient(column.name)))
        return SubjectHint::Identifier;
    return column.type == ColumnType::Category || isNamedLikeClient(column.name) ? SubjectHint::Text
                                                                                 : SubjectHint::Number;
}

/// A row, another one with the same value in a column, and one with the next value.
struct RowTriple {
    std::uint32_t row, sibling, stranger;
};

struct KeyedRow {
    std::uint64_t stratum;
    double key;
    std::uint32_t row;
};

/// Compares only rows of the same stratum. Taking the stranger from the next value tells a name from a
/// quantity: two people aged 40 are no more alike than people aged 40 and 41.
std::vector<RowTriple> triplesAmong(std::vector<KeyedRow> keyed) {
    constexpr std::size_t kMaxPerValue = 100, kMaxTriples = 1000;
    std::ranges::stable_sort(keyed, {}, [](const KeyedRow& one) { return std::pair(one.stratum, one.key); });
    std::vector<std::span<const KeyedRow>> runs;
    for (std::size_t begin = 0, end = 1; begin < keyed.size(); ++end) {
        if (end < keyed.size() && keyed[end].stratum == keyed[begin].stratum &&
            keyed[end].key == keyed[begin].key)
            continue;
        runs.push_back(std::span(keyed).subspan(begin, end - begin));
        begin = end;
    }
    std::vector<RowTriple> triples;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        const std::span<const KeyedRow> own = runs[i];
        const auto isNeighbour = [&](std::size_t j) {
            return j < runs.size() && runs[j][0].stratum == own[0].stratum;
        };
        const std::size_t other = isNeighbour(i + 1) ? i + 1 : i - 1;
        if (!isNeighbour(other)) continue;
        for (std::size_t k = 0; k < std::min({own.size() / 2, runs[other].size(), kMaxPerValue}); ++k)
            triples.push_back(
                {own[2 * k].row, own[2 * k + 1].row, runs[other][runs[other].size() - 1 - k].row});
    }
    Random(1).shuffle(std::span(triples));
    triples.resize(std::min(triples.size(), kMaxTriples));
    return triples;
}

/// The distances to siblings and to strangers in one column.
struct TripleDistances {
    double toSiblings = 0, toStrangers = 0;
    bool areSquared = false;

    /// The fraction of the column's variance that the groups explain, like an intraclass correlation.
    double likeness() const {
        if (toStrangers == 0) return 0;
        const double ratio = toSiblings / toStrangers;
        return 1 - (areSquared ? ratio : ratio * ratio);
    }
};

/// How alike the rows with the same value in a column are.
struct Likeness {
    std::size_t values = 0;
    double label = 0;
    double features = 0;      ///< the mean over all features
    double measurements = 0;  ///< the mean over those that vary within a group; 0 unless there are two
    double information = 0;   ///< in nats, that the features give about the group
    double deviations = 0;    ///< by which the features' likeness exceeds chance
};

void compareFeatures(const LabelledSamples& rows, std::size_t column, const std::vector<RowTriple>& triples,
                     Likeness& found) {
    constexpr double kMaxLikeness = 0.95;
    std::vector<double> leads(triples.size());
    double features = 0, measurements = 0;
    for (const std::size_t feature : rows.measured) {
        if (feature == column) continue;
        const SampleColumn& values = rows.columns[feature];
        TripleDistances sum{.areSquared = values.cells->hasWords()};
        for (std::size_t i = 0; i < triples.size(); ++i) {
            const double near = values.distance(triples[i].row, triples[i].sibling);
            const double far = values.distance(triples[i].row, triples[i].stranger);
            if (!(near + far > 0)) continue;
            sum.toSiblings += near;
            sum.toStrangers += far;
            leads[i] += (far - near) / (far + near);
        }
        if (sum.toStrangers == 0) continue;
        const double likeness = std::max(-1.0, sum.likeness());
        found.features += likeness;
        // A constant of each group may be derived from the column, or have only two values.
        found.information +=
            sum.toSiblings == 0 ? std::numbers::ln2 : -std::log(1 - std::min(likeness, kMaxLikeness)) / 2;
        ++features;
        if (sum.toSiblings == 0) continue;
        found.measurements += likeness;
        ++measurements;
    }
    found.features /= std::max(1.0, features);
    found.measurements = measurements >= 2 ? found.measurements / measurements : 0;
    double total = 0, squares = 0;
    for (const double lead : leads) total += lead, squares += lead * lead;
    const double scatter = squares - total * total / static_cast<double>(leads.size());
    if (total > 0) found.deviations = total / std::sqrt(std::max(scatter, 1e-9));
}

Likeness likenessBy(const LabelledSamples& rows, std::size_t column, const SampleNumbers& some,
                    SubjectHint hint) {
    constexpr std::size_t kMinTriples = 8, kDecilesPerStratum = 4, kStrataPerClient = 256;
    std::vector<double> keys = keysOf(rows.cells(column), some);
    std::vector<KeyedRow> keyed;
    for (std::size_t i = 0; i < some.size(); ++i) {
        const std::size_t bin = rows.bins[some[i]] / (rows.isRegression() ? kDecilesPerStratum : 1);
        if (!std::isnan(keys[i]))
            keyed.push_back({rows.clients[some[i]] * kStrataPerClient + bin, keys[i], some[i]});
    }
    const std::vector<RowTriple> triples = triplesAmong(keyed);
    if (triples.size() < kMinTriples) return {};
    Likeness found;
    compareFeatures(rows, column, triples, found);
    if (hint == SubjectHint::Number && found.deviations < 2) return {};

    std::erase_if(keys, [](double key) { return std::isnan(key); });
    std::ranges::sort(keys);
    found.values = static_cast<std::size_t>(std::unique(keys.begin(), keys.end()) - keys.begin());
    // A few equal measurements are chance, even if other columns are computed from them.
    if (hint == SubjectHint::Number && some.size() == rows.numbers.size() &&
        5 * found.values > 4 * some.size())
        return {};
    for (KeyedRow& one : keyed) {
        one.stratum = rows.clients[one.row];
        // Subjects are often numbered class by class, so the stranger must be any other subject.
        if (hint != SubjectHint::Number) one.key = Random(std::hash<double>()(one.key)).uniform();
    }
    TripleDistances label{.areSquared = !rows.isRegression()};
    for (const RowTriple& triple : triplesAmong(std::move(keyed))) {
        label.toSiblings += rows.labelDistance(triple.row, triple.sibling);
        label.toStrangers += rows.labelDistance(triple.row, triple.stranger);
    }
    found.label = label.likeness();
    return found;
}

/// The less a name suggests subjects, the more the rows have to show. A city or a product is an ordinary
/// feature, although its rows are somewhat alike.
bool namesSubjects(const Likeness& alike, SubjectHint hint, const ColumnSchema& column) {
    constexpr std::size_t kMinSubjects = 6;
    if (alike.values < kMinSubjects) return false;
    const bool areMany = alike.values >= kMinIdentifiers;
    if (hint == SubjectHint::Subject || (hint == SubjectHint::Identifier && areMany)) {
        // As a feature, the column alone lets a model look up a subject's label.
        if (hint == SubjectHint::Subject && areMany && column.role == ColumnRole::Feature &&
            alike.label >= 0.8)
            return true;
        return alike.deviations >= 4 &&
               (alike.features >= 0.25 || (alike.information >= 0.4 && alike.label >= 0.3));
    }
    if (alike.deviations < 5) return false;
    const bool ownsLabel = areMany ? alike.label >= 0.8 : alike.label >= 0.99;
    if (ownsLabel && alike.information >= (hint == SubjectHint::Number ? 1 : 0.7)) return true;
    if (!areMany || isNamedLikeClient(column.name)) return false;
    // The numbers of subjects may begin anew in each class, which hides that they own their labels.
    if (hint == SubjectHint::LeadingPart &&
        (alike.features >= 0.5 || (alike.information >= 0.4 && alike.label >= 0.5)))
        return true;
    return (alike.measurements >= 0.7 && alike.label >= 0.2) ||
           (alike.measurements >= 0.5 && alike.label >= 0.5);
}

}  // namespace

std::optional<std::size_t> subjectColumnOf(const LabelledSamples& rows) {
    constexpr std::size_t kMaxColumns = 30, kMaxRows = 20'000, kMaxRowsOfNumbers = 4000;
    std::vector<std::pair<SubjectHint, std::size_t>> candidates;
    for (std::size_t i = 0; i < rows.columns.size(); ++i) {
        const ColumnSchema& column = rows.columns[i].about;
        const bool isFree = column.role == ColumnRole::Feature || column.role == ColumnRole::Ignored;
        const bool mayName = column.type == ColumnType::Category || column.type == ColumnType::Number;
        if (isFree && mayName && !isNamedLikeDate(column.name) &&
            (column.position > 0 || !isNamedLikeTime(column.name)))
            candidates.emplace_back(subjectHintOf(rows.columns[i]), i);
    }
    std::ranges::sort(candidates);
    candidates.resize(std::min(candidates.size(), kMaxColumns));
    const SampleNumbers many = someOf(rows.numbers, kMaxRows), fewer = someOf(many, kMaxRowsOfNumbers);
    // Of a patient and that patient's visits, the coarser column keeps both together.
    std::optional<std::tuple<SubjectHint, std::size_t, std::size_t>> best;
    for (const auto& [hint, column] : candidates) {
        if (best && std::get<SubjectHint>(*best) < hint) break;
        const Likeness alike = likenessBy(rows, column, hint == SubjectHint::Number ? fewer : many, hint);
        const std::tuple rank(hint, alike.values, column);
        if (namesSubjects(alike, hint, rows.columns[column].about) && (!best || rank < *best)) best = rank;
    }
    return best ? std::optional(std::get<2>(*best)) : std::nullopt;
}

}  // namespace rondo
