#include "engine/data/tables/label_guess.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "engine/data/cells/categories.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/pixel_guess.h"

namespace rondo {

namespace {

/// The limit for text and for whole numbers in the last column. These are less likely to be a quantity.
constexpr std::size_t kFewNamedClasses = 50;
constexpr int kCertainHint = 4;

/// The different values of a column, as far as they could be classes.
struct ColumnValues {
    std::size_t rows = 0, filled = 0;
    std::size_t different = 0;  ///< counts the signs of missing text, too
    std::size_t classes = 0;    ///< without those
    std::size_t most = 0;       ///< times that the most frequent one occurs
    bool isText = false;
    bool isWhole = false;
    bool isEnumeration = false;  ///< whole numbers from 0 or 1 on, without a gap

    explicit ColumnValues(const TableColumn& column) : rows(column.size()), isText(column.hasWords()) {
        std::vector<bool> missingWords;
        missingWords.reserve(column.words.size());
        for (const std::string& word : column.words) missingWords.push_back(meansMissing(word));
        std::map<double, std::size_t> times;
        for (std::size_t row = 0; row < rows; ++row) {
            const double value = column.value(row);
            if (std::isnan(value)) continue;
            if (!isText || !missingWords[column.codes[row]]) ++filled;
            if (times.size() <= kMaxClasses) most = std::max(most, ++times[value]);
        }
        different = std::max(column.words.size(), times.size());
        classes = different - static_cast<std::size_t>(std::ranges::count(missingWords, true));
        isWhole =
            std::ranges::all_of(times, [](const auto& one) { return one.first == std::floor(one.first); });
        double next = times.contains(0) ? 0 : 1;
        isEnumeration =
            !isText && std::ranges::all_of(times, [&](const auto& one) { return one.first == next++; });
    }
    bool fitLabel() const { return different > 1 && different <= kMaxClasses && 2 * different <= rows; }
    bool areQuantity() const {
        return !isText && different > kFewClasses && (!isWhole || (rows >= kFewRows && !fitLabel()));
    }
    bool mostlyEmpty() const { return 2 * filled < rows; }
    bool areFew() const {
        return fitLabel() && classes > 1 && classes <= (isText ? kFewNamedClasses : kFewClasses);
    }
};

bool othersArePixels(std::span<const TableColumn> cells, std::span<const std::size_t> candidates) {
    return sideOfImage(candidates.size() - 1) >= kMinGuessedSide &&
           std::all_of(candidates.begin() + 1, candidates.end() - 1,
                       [&](std::size_t i) { return !cells[i].bytes.empty(); });
}

bool isNamedLikeComment(const std::string& name) {
    return hasNameAmong(name, {"comment", "comments", "note", "notes", "remark", "remarks", "description"});
}

/// True for the names of what regression tasks usually predict, such as SalePrice or median_house_value.
bool isNamedLikeRegressionTarget(const std::string& name) {
    const std::string folded = foldedSpelling(name);
    return folded.find("price") != std::string::npos || folded.ends_with("house_value") ||
           hasNameAmong(name, {"charges", "cost", "fare_amount", "medv", "mpg", "profit", "rent", "revenue",
                               "sales", "yield"});
}

class LabelSearch {
  public:
    LabelSearch(std::span<const ColumnSchema> columns, std::span<const TableColumn> cells,
                std::span<const std::size_t> candidates, TargetKind target, bool asEarlier)
        : columns_(columns), cells_(cells), all_(candidates), kept_(candidates), asEarlier_(asEarlier) {
        while (kept_.size() > 2 && isComment(kept_.back())) kept_ = kept_.first(kept_.size() - 1);
        label_ = labelByPosition(columns, cells, kept_);
        if (!isNamed(label_) || label_ != kept_.back()) preferUsualName(target);
        if (!isNamed(label_) && !othersArePixels(cells, kept_) && !looksLikeLabel()) preferFewValues();
        if (target != TargetKind::Class && !othersArePixels(cells, kept_)) preferQuantity(target);
    }

    std::size_t label() const { return label_; }
    bool isCertain() const {
        return othersArePixels(cells_, kept_) || hintOf(label_) > 1 ||
               (isNamed(label_) && label_ == kept_.back());
    }
    /// The columns that a user is most likely to have meant instead.
    std::vector<std::size_t> rivals() const {
        std::vector<std::size_t> found;
        for (const std::size_t i : kept_) {
            const ColumnValues values(cells_[i]);
            const bool plausible = values.fitLabel() && (values.isText || values.different <= kFewClasses);
            const bool isAtEnd = i == kept_.back() || (i == kept_.front() && label_ != kept_.back());
            const bool isOuterQuantity = isAtEnd && !columns_[i].name.empty() && !isNamed(label_) &&
                                         columns_[i].type == ColumnType::Number && values.areQuantity();
            if (i != label_ && (plausible || i == passedOver_ || isLikelyQuantity(i) || isOuterQuantity))
                found.push_back(i);
        }
        // The last column is the likeliest.
        std::ranges::stable_partition(found, [this](std::size_t i) { return i == kept_.back(); });
        return found;
    }

  private:
    int hintOf(std::size_t i) const { return labelHint(columns_[i].name); }
    bool isNamed(std::size_t i) const { return hintOf(i) > 0 || hasNameAmong(columns_[i].name, {"y"}); }
    bool isComment(std::size_t i) const {
        if (isNamed(i)) return false;
        const ColumnValues values(cells_[i]);
        return isNamedLikeComment(columns_[i].name) || values.mostlyEmpty() ||
               (values.isText && values.rows >= kFewRows && values.classes > 1 && !values.fitLabel());
    }

    bool isLikelyQuantity(std::size_t i) const {
        return columns_[i].type == ColumnType::Number &&
               (isNamed(i) || isNamedLikeRegressionTarget(columns_[i].name)) &&
               ColumnValues(cells_[i]).areQuantity();
    }
    void preferQuantity(TargetKind target) {
        const bool isAsked = target == TargetKind::Number;
        if (isNamed(label_) && !(isAsked && cells_[label_].hasWords())) return;
        const ColumnValues guessed(cells_[label_]);
        // A price is also a usual feature, so a classifier's label at either end of the table takes
        // precedence.
        const bool hasUsualPlace =
            label_ == kept_.back() || (label_ == kept_.front() && guessed.classes == 2);
        if (!isAsked && hasUsualPlace && !guessed.areQuantity()) return;
        const bool isInMiddle = label_ != kept_.back() && label_ != kept_.front();
        const bool mayBeAnywhere = isAsked || guessed.areQuantity();
        for (const std::size_t i : kept_)
            if (isAsked && columns_[i].type == ColumnType::Number) label_ = i;
        for (const std::size_t i : kept_) {
            // Elsewhere than at the end, and beside a class, y is a coordinate.
            const bool isCoordinate = hasNameAmong(columns_[i].name, {"y"}) &&
                                      (i != kept_.back() || !mayBeAnywhere) && i != kept_.front();
            const bool beatsGuess = mayBeAnywhere || i == kept_.back() || (isInMiddle && !asEarlier_);
            if (beatsGuess && !isCoordinate && isLikelyQuantity(i)) label_ = i;
        }
    }
    void preferUsualName(TargetKind target) {
        const bool mayBeQuantity = target != TargetKind::Class && !asEarlier_;
        for (const std::size_t i : all_) {
            if (hintOf(i) <= hintOf(label_)) continue;
            const bool isNumericTarget = mayBeQuantity && hintOf(i) == kCertainHint && isLikelyQuantity(i);
            if (isNumericTarget || ColumnValues(cells_[i]).fitLabel()) label_ = i;
        }
    }
    /// True if the position and the values of the present guess both speak for it.
    bool looksLikeLabel() const {
        const ColumnValues values(cells_[label_]);
        if (values.rows < kFewRows) return true;
        if (values.mostlyEmpty()) return false;
        if (label_ != kept_.back()) return label_ == kept_.front() && values.areFew();
        if (!values.fitLabel() || values.classes < 2) return false;
        const bool few = values.classes <= kFewNamedClasses;
        if (values.isText || values.areFew() || (few && values.isEnumeration)) return true;
        // Whole numbers may be the codes of classes.
        constexpr std::size_t kMinRowsPerClass = 10;
        const ColumnSchema& column = columns_[label_];
        return values.isWhole && column.type != ColumnType::Date && !isNamedLikeQuantity(column.name) &&
               (few || values.isEnumeration || values.filled >= kMinRowsPerClass * values.classes);
    }
    void preferFewValues() {
        // A numeric "target" is meant as the label even if it is a quantity.
        if (const std::size_t last = kept_.back(); hintOf(last) > 1 && !cells_[last].hasWords()) {
            label_ = last;
            return;
        }
        std::optional<std::pair<bool, std::size_t>> best;
        for (const std::size_t i : all_) {
            const ColumnValues values(cells_[i]);
            if (!values.areFew() || values.filled < kFewRows || columns_[i].type == ColumnType::Date ||
                isNamedLikeComment(columns_[i].name))
                continue;
            const std::pair rank(values.mostlyEmpty(), values.classes);
            if (best && *best < rank) continue;
            best = rank;
            label_ = i;
            passedOver_ = kept_.back();
        }
    }

    std::span<const ColumnSchema> columns_;
    std::span<const TableColumn> cells_;
    std::span<const std::size_t> all_;
    std::span<const std::size_t> kept_;  ///< without the comments at the end
    bool asEarlier_;
    std::size_t label_ = 0;
    std::optional<std::size_t> passedOver_;  ///< the last column, if one with fewer values was preferred
};

/// True if every client has a single value in this column.
bool followsClient(const TableColumn& cells, const TableColumn& clients) {
    std::vector<std::optional<double>> valueOf(clients.words.size());
    for (std::size_t row = 0; row < std::min(cells.size(), clients.codes.size()); ++row) {
        if (std::isnan(cells.value(row))) continue;
        std::optional<double>& known = valueOf.at(clients.codes[row]);
        if (known.value_or(cells.value(row)) != cells.value(row)) return false;
        known = cells.value(row);
    }
    // With hardly more rows than clients, every column would.
    return 2 * valueOf.size() <= cells.size();
}

/// True if the column counts each client's rows, like a time step.
bool numbersRowsOfClients(const TableColumn& cells, const TableColumn& clients) {
    std::vector<std::optional<double>> latest(clients.words.size());
    for (std::size_t row = 0; row < std::min(cells.size(), clients.codes.size()); ++row) {
        const auto previous = std::exchange(latest.at(clients.codes[row]), cells.value(row));
        if (previous && cells.value(row) != *previous + 1) return false;
    }
    return !cells.hasWords() && kFewClasses * latest.size() < cells.size();
}

bool cannotBeLabel(const ColumnSchema& column, const TableColumn& cells, const TableColumn* clients) {
    const ColumnValues values(cells);
    if (values.different < 2) return true;
    // Clients may each have only one class, but then the label has to be called that.
    if (labelHint(column.name) > 0) return false;
    if (isNamedLikeId(column.name) && !(values.fitLabel() && values.classes < kMinIdentifiers)) return true;
    return clients && (followsClient(cells, *clients) || numbersRowsOfClients(cells, *clients));
}

}  // namespace

LabelGuess guessLabel(DataSchema& schema, std::span<const TableColumn> cells,
                      std::vector<std::size_t> candidates, std::optional<std::size_t> client,
                      const CsvData& data) {
    const TargetKind target =
        data.target == TargetKind::Auto && data.use.needsClasses ? TargetKind::Class : data.target;
    const auto isUnfit = [&](std::size_t i) {
        return !data.earlierReading &&
               cannotBeLabel(schema.columns[i], cells[i], client ? &cells[*client] : nullptr);
    };
    // They are only removed if one was chosen, because an image has constant pixels, too. A label and a
    // feature must remain.
    if (isUnfit(LabelSearch(schema.columns, cells, candidates, target, data.earlierReading).label()) &&
        std::ranges::count_if(candidates, std::not_fn(isUnfit)) >= 2 && !othersArePixels(cells, candidates))
        std::erase_if(candidates, isUnfit);
    const LabelSearch search(schema.columns, cells, candidates, target, data.earlierReading);
    if (search.isCertain()) return {search.label()};
    LabelGuess guess{search.label(), search.rivals()};
    std::vector<std::string> rivals;
    rivals.reserve(guess.rivals.size());
    for (const std::size_t i : guess.rivals) rivals.push_back(schema.columns[i].title());
    if (!rivals.empty())
        schema.warnings.push_back(
            "The label is assumed to be " + plainCell(schema.columns[guess.label].title()) +
            ". Set data.label to confirm it, or to predict another column such as " + listOfNames(rivals, 3));
    return guess;
}

std::size_t labelByPosition(std::span<const ColumnSchema> columns, std::span<const TableColumn> cells,
                            std::span<const std::size_t> candidates) {
    const std::size_t first = candidates.front(), last = candidates.back();
    const ColumnValues front(cells[first]), back(cells[last]);
    const bool pixels = othersArePixels(cells, candidates) && !cells[last].bytes.empty();
    const auto isCalledLabel = [&](std::size_t i) {
        return hasNameAmong(columns[i].name, {"label", "class", "target", "y"});
    };
    if (isCalledLabel(last) && (pixels || back.fitLabel())) return last;
    if (isCalledLabel(first) && (pixels || front.fitLabel())) return first;
    // A pixel at the edge is nearly always the same; of labels, each is about as frequent as the others.
    if (pixels)
        return cells[first].bytes.empty() ||
                       (front.fitLabel() && (!back.fitLabel() || front.most <= back.most))
                   ? first
                   : last;
    if (back.rows < kFewRows || back.fitLabel()) return last;
    if (front.fitLabel()) return first;
    for (const std::size_t i : candidates)
        if (cells[i].hasWords() && ColumnValues(cells[i]).fitLabel()) return i;
    return last;
}

int labelHint(const std::string& name) {
    const std::string folded = foldedSpelling(name);
    if (hasNameAmong(name, {"label", "labels", "target"})) return kCertainHint;
    if (hasNameAmong(name, {"outcome", "survived", "diagnosis", "churn", "attrition", "exited"})) return 3;
    const bool compound = folded.ends_with("label") || folded.starts_with("label_") ||
                          folded.ends_with("_target") || folded.starts_with("target_");
    return compound ? 2 : hasNameAmong(name, {"class", "species"}) ? 1 : 0;
}

}  // namespace rondo
