#pragma once

#include <QStringList>
#include <vector>

#include "engine/data/load_watch.h"
#include "engine/events/event.h"
#include "engine/spec/data_spec.h"

namespace rondo::ui {

/// A few samples of a dataset of any kind, for the Data view.
struct DataSample {
    struct Column {
        QString name, role;  ///< the role is "label", "ignored" or the type of a feature
        QStringList cells = {};
        bool isLabel = false;
    };
    DataPreview preview;              ///< images, or points in the plane; without labels for other data
    std::vector<Column> columns;      ///< the first rows of a table, or inputs and targets of sequences
    QStringList classes;              ///< the names, by label
    bool isRegression = false;        ///< the labels are then the deciles of the target
    std::vector<qint64> classCounts;  ///< of the whole training set; empty if it was not read
    QString summary;                  ///< one sentence, or why the data can't be read
    bool isUnreadable = false;

    /// Reads or generates the samples. Of a large file only the beginning is read. Thread: any but the GUI's.
    static DataSample of(const DataSpec& data, std::uint64_t seed, const LoadWatch& watch);
};

}  // namespace rondo::ui
