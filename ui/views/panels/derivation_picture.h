#pragma once

#include <QPainter>
#include <optional>
#include <vector>

#include "engine/account/derivation.h"
#include "ui/kit/theme.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The parts of a step as a bar with its legend.
struct StepBar {
    struct Part {
        QString name;
        double seconds = 0;
        Phase look = Phase::Wait;
        double paleness = 0;  ///< tells parts with the same look apart
    };
    double step = 0;
    std::vector<Part> parts = {};
    double overlapped = 0;  ///< measured communication beside the compute

    static StepBar of(const StepAccount& account);
    /// Empty if the run has no steps.
    static std::optional<StepBar> measuredIn(const Report& report);
};

/// The derivation of a step, as the Lab's card and a lesson's page draw it.
struct DerivationPicture {
    QString title;
    std::optional<StepBar> parts;
    std::vector<DerivationLine> lines;
    QString hint;

    /// True if all of it fits into `area` in full size.
    bool fits(const QRectF& area, const Theme& theme) const;
    /// Uses smaller type, and leaves out the hint and the symbols, until the lines fit into `area`.
    void paint(QPainter& painter, QRectF area, const Theme& theme) const;
};

/// False if a fault by hand or a branch has made the run differ from what its settings predict.
bool followsItsSettings(const RunStore& store);
/// The samples of each client, for predictedWork(); empty for other runs, and if some client does not tell
/// them.
std::vector<std::int64_t> clientAmountsIn(const RunStore& store);
/// "Why a step takes 408 ms", for parts that were measured.
QString measuredStepTitle(const RunSpec* spec, const std::optional<StepBar>& parts);

}  // namespace rondo::ui
