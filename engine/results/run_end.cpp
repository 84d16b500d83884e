#include "engine/results/run_end.h"

#include <boost/json/serialize.hpp>

#include "engine/results/report.h"

namespace rondo {

void publishEnd(EventSink& sink, Stamp stamp, const Report& report, bool hasBegun,
                const ReportLimits& limits) {
    const auto endWith = [&](const Report& result) {
        return Event(RunEnded{stamp, result.status, boost::json::serialize(toJson(result, limits))});
    };
    if (sharesSamples(report.spec) || !std::holds_alternative<CsvData>(report.spec.data))
        return sink.publish(endWith(report));
    Report shown = report;
    shown.data = report.data.withoutCells();
    for (std::string& notice : shown.notices) notice = report.data.withoutCells(std::move(notice));
    if (!hasBegun && !report.error.empty())
        shown.error =
            "The run could not start. Only the computer that started it shows the cause, which may "
            "quote a private table";
    const Event standIn = endWith(shown);
    sink.publishPrivately(endWith(report), &standIn);
}

}  // namespace rondo
