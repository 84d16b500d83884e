#include "ui/views/outside/output_view.h"

#include "engine/base/terminal.h"
#include "ui/kit/code_style.h"

namespace rondo::ui {

OutputView::OutputView(const RunStore& store) : store_(store) {
    setAccessibleName(tr("The script's output"));
    setReadOnly(true);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.has<OutputWritten, RunEnded>()) refresh();
    });
    refresh();
}

void OutputView::themeChanged() {
    styleAsCode(*this, theme());
}

void OutputView::refresh() {
    QStringList lines;
    for (const OutputWritten& line : store_.all<OutputWritten>())
        lines << (line.stamp.rank.value < 0 ? QString()
                                            : QStringLiteral("[%1] ").arg(line.stamp.rank.value)) +
                     QString::fromStdString(escapeControls(line.text));
    if (!concerns(store_.spec()))
        lines << tr("Open a PyTorch script to run it on the simulated cluster.")
              << tr("What its ranks print then appears here.");
    setPlainText(lines.isEmpty() ? tr("Nothing was printed.") : lines.join(u'\n'));
    moveCursor(QTextCursor::End);
}

}  // namespace rondo::ui
