#include "engine/data/hold_out/late_dates.h"

#include <algorithm>
#include <numeric>
#include <ranges>

#include "engine/base/mean_and_deviation.h"
#include "engine/data/hold_out/series.h"

namespace rondo {

namespace {

using FittedValues = std::vector<double>;

bool liesBeyondTraining(const TableColumn& dates, const SampleChoice& division) {
    double latest = -HUGE_VAL;
    for (const std::uint32_t sample : division.train) latest = std::fmax(latest, dates.number(sample));
    const auto later = std::ranges::count_if(
        division.test, [&](std::uint32_t sample) { return dates.number(sample) > latest; });
    return 2 * later > std::ssize(division.test);
}

/// Ridge regression on the first of some samples, which is scored on the others.
class LinearTrial {
  public:
    LinearTrial(const LabelledSamples& samples, const SampleNumbers& earlier, const SampleNumbers& later)
        : samples_(samples), rows_(earlier), fitted_(earlier.size()) {
        constexpr std::size_t kMaxOutputs = 10;
        rows_.append_range(later);
        const SampleColumn& label = samples.columns[samples.labelColumn];
        if (samples.isRegression())
            outputs_.push_back(standardised([&](std::uint32_t row) { return label.number(row); }));
        for (std::size_t own = 0; own < std::min(samples.classes.size(), kMaxOutputs); ++own)
            outputs_.push_back(
                standardised([&](std::uint32_t row) { return samples.bins[row] == own ? 1.0 : 0.0; }));
    }

    void addInput(std::size_t feature) {
        constexpr std::size_t kMaxWords = 12, kMaxInputs = 100;
        const SampleColumn& column = samples_.columns[feature];
        if (!column.cells->hasWords())
            return inputs_.push_back(standardised([&](std::uint32_t row) { return column.number(row); }));
        for (std::size_t word = 0;
             word < std::min(column.cells->words.size(), kMaxWords) && inputs_.size() < kMaxInputs; ++word)
            inputs_.push_back(standardised(
                [&](std::uint32_t row) { return column.cells->codes[row] == word ? 1.0 : 0.0; }));
    }

    /// The sum of squares on the later samples.
    double error() const {
        constexpr int kSweeps = 200;
        constexpr double kRidge = 1e-3;
        const std::size_t width = inputs_.size();
        std::vector<FittedValues> products(width, FittedValues(width));
        for (std::size_t i = 0; i < width; ++i)
            for (std::size_t j = 0; j <= i; ++j)
                products[i][j] = products[j][i] = meanProduct(inputs_[i], inputs_[j]);
        double squares = 0;
        for (const FittedValues& output : outputs_) {
            FittedValues weights(width), wanted(width);
            for (std::size_t i = 0; i < width; ++i) wanted[i] = meanProduct(inputs_[i], output);
            for (int sweep = 0; sweep < kSweeps; ++sweep)  // Gauss–Seidel
                for (std::size_t i = 0; i < width; ++i) {
                    const double reached = std::inner_product(weights.begin(), weights.end(),
                                                              products[i].begin(), kRidge * weights[i]);
                    weights[i] += (wanted[i] - reached) / (products[i][i] + kRidge);
                }
            for (std::size_t row = fitted_; row < rows_.size(); ++row) {
                double rest = output[row];
                for (std::size_t i = 0; i < width; ++i) rest -= weights[i] * inputs_[i][row];
                squares += rest * rest;
            }
        }
        return squares;
    }

  private:
    double meanProduct(const FittedValues& a, const FittedValues& b) const {
        return std::inner_product(a.begin(), a.begin() + static_cast<std::ptrdiff_t>(fitted_), b.begin(),
                                  0.0) /
               static_cast<double>(fitted_);
    }

    /// A missing value gets the mean.
    FittedValues standardised(FunctionRef<double(std::uint32_t)> valueOf) const {
        FittedValues values(std::from_range, rows_ | std::views::transform(valueOf));
        FittedValues known(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(fitted_));
        std::erase_if(known, [](double value) { return std::isnan(value); });
        if (known.size() < 2) return FittedValues(values.size());
        const auto [mean, deviation] = MeanAndDeviation::of(known);
        for (double& value : values)
            value = std::isnan(value) || !(deviation > 0) ? 0 : (value - mean) / deviation;
        return values;
    }

    const LabelledSamples& samples_;
    SampleNumbers rows_;
    std::size_t fitted_;
    std::vector<FittedValues> inputs_, outputs_;
};

}  // namespace

std::vector<std::size_t> harmfulDates(const LabelledSamples& samples, const TestChoice& choice,
                                      const SampleChoice& division) {
    constexpr std::size_t kMaxRows = 3000, kPart = 5;
    constexpr double kClearlyLess = 0.8;
    std::vector<std::size_t> dates;
    std::size_t features = 0;
    for (std::size_t column = 0; column < samples.columns.size() && choice.set == TestSet::Latest; ++column) {
        const ColumnSchema& about = samples.columns[column].about;
        if (about.role != ColumnRole::Feature) continue;
        ++features;
        if ((about.type == ColumnType::Date || column == choice.column) &&
            liesBeyondTraining(samples.cells(column), division))
            dates.push_back(column);
    }
    if (dates.empty() || dates.size() == features) return {};
    std::vector<bool> trains(samples.size);
    for (const std::uint32_t sample : division.train) trains[sample] = true;
    const LabelledSamples training =
        samples.only([&](std::uint32_t sample) -> bool { return trains[sample]; });
    const SampleNumbers later = SampleSeries(training, choice.column).latest(training.numbers.size() / kPart);
    for (const std::uint32_t sample : later) trains[sample] = false;
    const SampleNumbers earlier =
        training.only([&](std::uint32_t sample) -> bool { return trains[sample]; }).numbers;
    LinearTrial trial(samples, someOf(earlier, kMaxRows), someOf(later, kMaxRows));
    for (const std::size_t feature : samples.measured)
        if (!std::ranges::contains(dates, feature)) trial.addInput(feature);
    const double without = trial.error();
    for (const std::size_t date : dates) trial.addInput(date);
    return trial.error() < kClearlyLess * without ? std::vector<std::size_t>() : dates;
}

}  // namespace rondo
