// Views of a probe's result (engine/lessons/probe.h). Each run needs the probe in brackets.
//
// device (int8): a microcontroller with the model in its memories, for one run in two number formats or for
//     two runs in one. `flash: 256000` and `ram: 32000` are its bytes; `formats: float32, int8` (or int4).
//     note @run flash FORMAT, note @run ram FORMAT
// weights (int8): some weights of one neuron on the integer grid. `formats: int8, int4`.
//     note @run largest FORMAT (the largest in magnitude), note @run error FORMAT (the largest error)
// c_file (int8): passages of the exported C file.
//     note @run part weights|arithmetic|layers
// inversion (inversion): the private image and its reconstruction, for 1 to 6 runs.
//     note @run original, note @run reconstruction
#include "engine/lessons/views/model_kinds.h"

#include <algorithm>
#include <cmath>
#include <sstream>

#include "engine/algorithms/visible_updates.h"
#include "engine/lessons/figure.h"
#include "engine/lessons/trimmed.h"
#include "engine/lessons/view_kinds.h"
#include "engine/quantization/fused_layers.h"

namespace rondo {

namespace {

std::string whyNotQuantizable(const LessonView& /*view*/, const ResolvedRun& run) {
    if (run.spec().weights.modelled) return "a shape-only model has no weights to quantise";
    const auto fused = fuseLayers(run.model());
    return fused ? std::string() : fused.error();
}

std::string whyBadFormats(const LessonView& view, const std::vector<std::string>& known) {
    const std::vector<std::string> formats = numberFormatsOf(view);
    for (const std::string& format : formats)
        if (std::ranges::count(known, format) == 0)
            return "unknown format \"" + format + "\", expected one of " + listed(known);
    if (formats.empty() || formats.size() * view.runs.size() > 2)
        return "the view has room for one run in two formats, or two runs in one format";
    return {};
}

std::string whyNoDevice(const LessonView& view, const ResolvedRun& run) {
    for (const std::string memory : {"flash", "ram"})
        if (memoryBytesOf(view, memory) < 1) return memory + ": must be a number of bytes, such as 256000";
    const std::string why = whyBadFormats(view, {"float32", "int8", "int4"});
    return why.empty() ? whyNotQuantizable(view, run) : why;
}

std::string whyNoWeights(const LessonView& view, const ResolvedRun& run) {
    const std::string why = whyBadFormats(view, {"int8", "int4"});
    return why.empty() ? whyNotQuantizable(view, run) : why;
}

std::string whyNoInversion(const LessonView& /*view*/, const ResolvedRun& run) {
    if (!serverReceivesUpdates(run.spec())) return "no server receives updates in this run";
    if (run.spec().weights.modelled) return "a shape-only model has no gradients to invert";
    if (run.data().shape.isSequence() || run.data().shape.isPoint()) return "gradient inversion needs images";
    return {};
}

std::string whyNotOneOf(const LessonNote& note, const std::vector<std::string>& allowed) {
    if (note.arguments.size() == 1 && std::ranges::count(allowed, note.arguments.front()) > 0) return {};
    return "\"" + note.target + "\" must be followed by one of " + listed(allowed);
}

std::string whyNoFormat(const LessonView& view, const LessonNote& note, const ResolvedRun& /*run*/) {
    return whyNotOneOf(note, numberFormatsOf(view));
}

std::string whyNoPassage(const LessonView& /*view*/, const LessonNote& note, const ResolvedRun& /*run*/) {
    return whyNotOneOf(note, {"weights", "arithmetic", "layers"});
}

std::string whyNoImage(const LessonView& /*view*/, const LessonNote& note, const ResolvedRun& /*run*/) {
    return note.arguments.empty() ? "" : "\"" + note.target + "\" takes no arguments";
}

}  // namespace

std::vector<std::string> numberFormatsOf(const LessonView& view) {
    std::vector<std::string> formats;
    std::istringstream list(view.option("formats", "int8"));
    for (std::string format; std::getline(list, format, ',');) formats.emplace_back(trimmed(format));
    return formats;
}

double memoryBytesOf(const LessonView& view, std::string_view memory) {
    const auto bytes = figureOf(view.option(memory), {});
    return bytes && std::isfinite(*bytes) ? *bytes : 0;
}

std::vector<ViewKind> modelKinds() {
    const ViewKey formats{.name = "formats"};
    return {{.name = "device",
             .keys = {{.name = "flash", .required = true}, {.name = "ram", .required = true}, formats},
             .targets = {"flash", "ram"},
             .whyEmpty = whyNoDevice,
             .whyNoTarget = whyNoFormat,
             .probe = "int8"},
            {.name = "weights",
             .maxRuns = 1,
             .keys = {formats},
             .targets = {"largest", "error"},
             .whyEmpty = whyNoWeights,
             .whyNoTarget = whyNoFormat,
             .probe = "int8"},
            {.name = "c_file",
             .maxRuns = 1,
             .targets = {"part"},
             .whyEmpty = whyNotQuantizable,
             .whyNoTarget = whyNoPassage,
             .probe = "int8"},
            {.name = "inversion",
             .maxRuns = 6,
             .targets = {"original", "reconstruction"},
             .whyEmpty = whyNoInversion,
             .whyNoTarget = whyNoImage,
             .probe = "inversion"}};
}

}  // namespace rondo
