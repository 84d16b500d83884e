#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "app/command_line/interrupt.h"
#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/ordered_run.h"
#include "engine/base/plain_number.h"
#include "engine/base/terminal.h"
#include "engine/base/text.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/gradient_inversion/invert_update.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli {

namespace {

/// Draws the original and the reconstruction side by side. A character is twice as high as it is wide.
std::string asciiArt(const PictureGuessed& result) {
    constexpr std::string_view kShades = " .:-=+*#%@";
    constexpr int kMaxColumns = 36;
    const int cellWidth = (result.width + kMaxColumns - 1) / kMaxColumns, cellHeight = 2 * cellWidth;
    const auto character = [&](const std::vector<std::uint8_t>& pixels, int left, int top) {
        int sum = 0, count = 0;
        for (int y = top; y < std::min(top + cellHeight, result.height); ++y)
            for (int x = left; x < std::min(left + cellWidth, result.width); ++x, ++count)
                sum += pixels[static_cast<std::size_t>(y) * result.width + x];
        const int shade = sum * 9 / (255 * count);
        return kShades[static_cast<std::size_t>(shade)];
    };
    std::string lines;
    for (int top = 0; top < result.height; top += cellHeight) {
        for (int left = 0; left < result.width; left += cellWidth)
            lines += character(result.original, left, top);
        lines += "   |   ";
        for (int left = 0; left < result.width; left += cellWidth)
            lines += character(result.guessed, left, top);
        lines += '\n';
    }
    return lines;
}

}  // namespace

int reconstructCommand(const ReconstructOptions& options) {
    useOneTorchThread();
    std::stop_source stop;
    const Interrupt interrupt([&] { stop.request_stop(); });
    const bool terminal = isatty(STDERR_FILENO) != 0;
    PictureGuessed last;
    invertUpdate(options.client, initialSnapshot(load(options.settings), stop.get_token()), stop.get_token(),
                 [&](PictureGuessed result) {
                     last = std::move(result);
                     if (terminal)
                         showStatusLine("iteration " + std::to_string(last.attempts) + " of " +
                                        std::to_string(last.mostAttempts) + ", MSE " +
                                        roundedNumber(last.distance));
                 });
    if (terminal) showStatusLine("");
    if (last.guessed.empty()) return kDone;  // interrupted before the first result
    if (options.json) {
        print(prettyPrint(inversionJson(last)) + "\n");
        return kDone;
    }
    char line[200];
    std::snprintf(
        line, sizeof line,
        "Original (left): label %d. Reconstruction (right): label %d.\nMean squared error: %.4f after %s.\n",
        last.label, last.guessedLabel, last.distance, counted(last.attempts, "iteration").c_str());
    print(asciiArt(last) + line + last.text + ".\n");
    return kDone;
}

}  // namespace rondo::cli
