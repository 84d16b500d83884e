#include "ui/views/charts/data_sample.h"

#include <algorithm>
#include <exception>
#include <span>

#include "engine/data/sources/overview.h"
#include "engine/data/text/sequence_text.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kSampledBytes = 4'000'000;
constexpr std::int64_t kSampledRows = 24, kSampledImages = 60, kSampledPoints = 1500, kSampledFeatures = 16;

/// The same data with only as many generated samples as are shown.
DataSpec shortened(DataSpec data) {
    std::visit(
        [](auto& kind) {
            const SampleShape shape = kind.shape();
            kind.train = std::min(kind.train, shape.isSequence() ? kSampledRows
                                              : shape.isPoint()  ? kSampledPoints
                                                                 : kSampledImages);
            kind.test = 10;
        },
        data);
    return data;
}

void takeImages(DataSample& sample, const Samples& images) {
    if (images.size() == 0 || images.shape.dims.size() != 3) return;
    const auto count = std::min(images.size(), kSampledImages);
    sample.preview.height = static_cast<std::int32_t>(images.shape.dims[1]);
    sample.preview.width = static_cast<std::int32_t>(images.shape.dims[2]);
    sample.preview.pixels.assign(images.pixels.begin(),
                                 images.pixels.begin() + count * images.shape.features());
    sample.preview.labels.assign(images.labels.begin(), images.labels.begin() + count);
}

void takePoints(DataSample& sample, const Samples& points, const std::optional<TargetSchema>& target) {
    const std::int64_t features = points.shape.features();
    if (points.shape.isInPlane() && !target) {
        const auto count = std::min(points.size(), kSampledPoints);
        sample.preview.points.assign(points.values.begin(), points.values.begin() + 2 * count);
        sample.preview.labels.assign(points.labels.begin(), points.labels.begin() + count);
        return;
    }
    const auto rows = std::min(points.size(), kSampledRows);
    for (std::int64_t feature = 0; feature < std::min(features, kSampledFeatures); ++feature) {
        auto& column =
            sample.columns.emplace_back(DataSample::Column{tr("Feature %1").arg(feature + 1), tr("number")});
        for (std::int64_t row = 0; row < rows; ++row)
            column.cells << significantText(
                points.values[static_cast<std::size_t>(row * features + feature)]);
    }
    auto& label = sample.columns.emplace_back(
        DataSample::Column{target ? tr("Target") : tr("Class"), tr("label"), {}, true});
    for (std::int64_t row = 0; row < rows; ++row)
        label.cells << (target
                            ? significantText(target->valueOf(points.targets[static_cast<std::size_t>(row)]))
                            : sample.classes.value(points.labels[static_cast<std::size_t>(row)]));
}

void takeSequences(DataSample& sample, const DataSpec& data, const Dataset& dataset) {
    const Samples& train = dataset.train;
    const SequenceText text(data, dataset.alphabet);
    const auto* task = std::get_if<SequencesData>(&data);
    const auto positions = static_cast<std::size_t>(train.shape.positions);
    const std::size_t length = task ? positions / 2 : positions;
    const auto written = [&](const std::vector<std::uint8_t>& all, std::size_t from) {
        const auto part = std::span(all).subspan(from, length);
        QString words = QString::fromStdString(text.write({part.begin(), part.end()}));
        return task ? words.replace(u' ', QStringLiteral("   ")) : words.replace(u'\n', u'↵');
    };
    DataSample::Column input{tr("Input"), task ? tr("tokens") : tr("characters")};
    DataSample::Column target{tr("Target"), task ? tr("tokens") : tr("the next characters"), {}, true};
    for (std::size_t row = 0; row < static_cast<std::size_t>(std::min(train.size(), kSampledRows)); ++row) {
        input.cells << written(train.pixels, row * positions);
        target.cells << written(train.labels, (row + 1) * positions - length);
    }
    sample.columns = {input, target};
    if (task)
        sample.summary =
            (task->task == SequenceTask::Sort ? tr("The model learns to sort a sequence of %1 tokens.")
                                              : tr("The model learns to copy a sequence of %1 tokens."))
                .arg(task->length);
}

void takeTable(DataSample& sample, const DataOverview& overview) {
    if (overview.rows.empty()) return;
    for (std::size_t i = 0; i < overview.schema.columns.size(); ++i) {
        const ColumnSchema& schema = overview.schema.columns[i];
        const auto role = schema.role == ColumnRole::Feature ? nameOf(schema.type) : nameOf(schema.role);
        auto& column =
            sample.columns.emplace_back(DataSample::Column{QString::fromStdString(schema.title()),
                                                           QString::fromStdString(std::string(role)),
                                                           {},
                                                           schema.role == ColumnRole::Label});
        for (const auto& row : overview.rows)
            column.cells << (i < row.size() ? QString::fromStdString(row[i]).simplified() : QString());
    }
}

void takeDataset(DataSample& sample, const DataSpec& data, const Dataset& dataset, bool whole) {
    const Samples& train = dataset.train;
    if (train.shape.isSequence()) return takeSequences(sample, data, dataset);
    sample.classes.clear();
    sample.isRegression = train.shape.isRegression();
    for (int label = 0; label < train.shape.labels(); ++label)
        sample.classes << QString::fromStdString(dataset.schema.className(label));
    if (whole) {
        sample.classCounts.resize(static_cast<std::size_t>(train.shape.labels()));
        for (const std::uint8_t label : train.labels) ++sample.classCounts.at(label);
    }
    if (!train.shape.isPoint()) return takeImages(sample, train);
    if (sample.columns.empty() || (train.shape.isInPlane() && !sample.isRegression))
        takePoints(sample, train, dataset.schema.target);
}

}  // namespace

DataSample DataSample::of(const DataSpec& data, std::uint64_t seed, const LoadWatch& watch) {
    DataSample sample;
    try {
        const auto overview = overviewOf(data, kSampledBytes, watch);
        if (!overview) {
            takeDataset(sample, data, loadDataset(shortened(data), seed, 1, watch), false);
            return sample;
        }
        sample.summary = QString::fromStdString(overview->schema.summary);
        for (const std::string& name : overview->schema.classes)
            sample.classes << QString::fromStdString(name);
        for (int decile = 0; overview->schema.target && decile < kTargetQuantiles; ++decile)
            sample.classes << QString::fromStdString(overview->schema.className(decile));
        takeImages(sample, overview->pictures);
        takeTable(sample, *overview);
        // Loading every image would take as long as the start of a run.
        if (overview->whole && sample.preview.labels.empty())
            takeDataset(sample, data, loadDataset(data, seed, 1, watch), true);
    } catch (const DataCancelled&) {
        return {};
    } catch (const BadInput& bad) {
        sample.isUnreadable = true;
        sample.summary =
            tr("The data can't be read: %1").arg(QString::fromStdString(bad.problems().front().what));
    } catch (const std::exception& error) {
        sample.summary = tr("The data can't be read: %1").arg(QString::fromUtf8(error.what()));
    }
    return sample;
}

}  // namespace rondo::ui
