#pragma once

#include <QPainter>
#include <QRectF>

#include "engine/model/large/parallel_plan.h"
#include "ui/kit/theme.h"

namespace rondo::ui {

/// The GPUs of one or more pipeline stages, machine by machine. A bar joins the GPUs of each tensor group,
/// and lines join the machines. It shows as many machines as fit, so its cost is bounded by its area.
class GpuBlock {
  public:
    struct Colours {
        QColor gpu, tensorLink, network;
    };

    /// `unit` is the height of a line of text.
    GpuBlock(const LargeRun& run, std::int64_t stages, const QRectF& area, double unit);

    std::int64_t gpus() const { return gpus_; }
    std::int64_t machines() const { return machines_; }
    /// The first GPU is marked as the one that is simulated.
    void paint(QPainter& painter, const Theme& theme, const Colours& colours) const;

    static void paintRepresentative(QPainter& painter, const QRectF& box, const QColor& fill,
                                    const Theme& theme);

  private:
    QRectF machineBox(int index) const;
    void paintNetwork(QPainter& painter, const Theme& theme, const QColor& colour) const;
    void paintMachine(QPainter& painter, const Theme& theme, const Colours& colours, int index) const;

    std::int64_t tensor_, perMachine_, gpus_, machines_;
    int slots_;  ///< the GPUs that are drawn in a machine
    int columns_ = 1, shown_ = 0;
    double pitch_ = 0, gap_ = 0;  ///< from one GPU to the next, and between machines
    QRectF first_;                ///< the box of the first machine
};

}  // namespace rondo::ui
