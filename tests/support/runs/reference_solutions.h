#pragma once

#include <array>
#include <cmath>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "engine/data/batches/batch_plan.h"
#include "engine/data/dataset.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/runs/small_runs.h"

namespace rondo::test {

using Matrix = std::vector<std::vector<double>>;

/// X of A·X = B by Gauss, with the largest pivot of each column.
inline Matrix solve(Matrix a, Matrix b) {
    const std::size_t n = a.size();
    for (std::size_t column = 0; column < n; ++column) {
        std::size_t pivot = column;
        for (std::size_t row = column; row < n; ++row)
            if (std::abs(a[row][column]) > std::abs(a[pivot][column])) pivot = row;
        std::swap(a[column], a[pivot]);
        std::swap(b[column], b[pivot]);
        for (std::size_t row = 0; row < n; ++row) {
            if (row == column) continue;
            const double factor = a[row][column] / a[column][column];
            for (std::size_t i = column; i < n; ++i) a[row][i] -= factor * a[column][i];
            for (std::size_t i = 0; i < b[row].size(); ++i) b[row][i] -= factor * b[column][i];
        }
    }
    for (std::size_t row = 0; row < n; ++row)
        for (double& value : b[row]) value /= a[row][row];
    return b;
}

/// Weights of a linear layer for points in the plane, as a model has them: W row by row, then b.
using Line = std::vector<double>;

/// The gradient of half the mean squared distance between W·x + b and the one-hot labels.
inline Line leastSquaresGradient(const Samples& samples, std::span<const std::int64_t> chosen,
                                 const Line& line) {
    const auto classes = static_cast<std::size_t>(samples.shape.classes);
    Line gradient(3 * classes);
    for (const std::int64_t sample : chosen) {
        const auto i = static_cast<std::size_t>(sample);
        const double x = samples.values[2 * i], y = samples.values[2 * i + 1];
        for (std::size_t c = 0; c < classes; ++c) {
            const double error = line[2 * c] * x + line[2 * c + 1] * y + line[2 * classes + c] -
                                 (samples.labels[i] == c ? 1 : 0);
            gradient[2 * c] += error * x;
            gradient[2 * c + 1] += error * y;
            gradient[2 * classes + c] += error;
        }
    }
    for (double& value : gradient) value /= static_cast<double>(chosen.size());
    return gradient;
}

/// The weights with the least squared distance over all these samples, by the normal equations.
inline std::vector<float> leastSquaresOptimum(std::span<const Samples* const> all) {
    const auto classes = static_cast<std::size_t>(all.front()->shape.classes);
    Matrix square(3, std::vector<double>(3)), right(3, std::vector<double>(classes));
    for (const Samples* samples : all)
        for (std::size_t i = 0; i < samples->labels.size(); ++i) {
            const std::array<double, 3> seen{samples->values[2 * i], samples->values[2 * i + 1], 1};
            for (std::size_t row = 0; row < 3; ++row) {
                for (std::size_t column = 0; column < 3; ++column)
                    square[row][column] += seen[row] * seen[column];
                right[row][samples->labels[i]] += seen[row];
            }
        }
    const Matrix solved = solve(square, right);
    std::vector<float> optimum(3 * classes);
    for (std::size_t c = 0; c < classes; ++c)
        for (std::size_t row = 0; row < 3; ++row)
            optimum[row < 2 ? 2 * c + row : 2 * classes + c] = static_cast<float>(solved[row][c]);
    return optimum;
}

/// The weights that a loop without ranks, algorithms and messages comes to after so many steps: at each, the
/// mean gradient of the samples that are the workers' then, and one update.
inline std::vector<float> plainLoop(const RunSpec& spec, const std::vector<WorkersFrom>& worlds,
                                    std::int64_t steps) {
    const auto seed = static_cast<std::uint64_t>(spec.seed);
    const auto data = loadData(spec, {});
    Replica replica(planModel(spec, data->train.shape), seed);
    const auto optimizer = makeOptimizer(spec.optimizer);
    BatchPlan::Start start{Step{0}, {}};
    std::int64_t before = 0;  // samples of an epoch
    for (std::size_t w = 0; w < worlds.size(); ++w) {
        const std::int64_t end = w + 1 < worlds.size() ? worlds[w + 1].step : steps;
        RunSpec world = spec;
        world.workers = worlds[w].workers;
        world.missingParts = worlds[w].missing;
        EpochOrders orders(data->train.size(), seed, splitAmongWorkers(world, data->train));
        if (w > 0) start.place.used = start.place.used * orders.samples() / before;
        before = orders.samples();
        BatchPlan plan(orders, spec.batch, static_cast<int>(world.workers), spec.split, start);
        for (std::int64_t i = worlds[w].step; i < end; ++i) {
            const Step step{static_cast<std::int32_t>(i)};
            std::vector<std::int64_t> chosen;
            for (std::int32_t rank = 0; rank < worlds[w].workers; ++rank) {
                const auto slice = plan.slice(Rank{rank}, step).samples;
                chosen.insert(chosen.end(), slice.begin(), slice.end());
            }
            const Batch batch = batchOf(data->train, chosen);
            replica.flatGradients().zero_();
            (replica.lossSum(replica.forward(batch.inputs), batch.targets) /
             static_cast<double>(chosen.size()))
                .backward();
            const torch::NoGradGuard noGrad;
            optimizer->update(replica.flatWeights(), replica.flatGradients());
            start = {Step{step.value + 1}, plan.placeAfter(step)};
        }
    }
    const auto weights = replica.weights();
    return {weights.begin(), weights.end()};
}

}  // namespace rondo::test
