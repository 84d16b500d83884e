#include "ui/pages/lab/run_pair.h"

#include <algorithm>

#include "ui/views/comparison/side_by_side.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

RunPair::RunPair(QWidget& lab, const KeptRuns& kept, const RecordingsFolder& folder, const Focus& focus,
                 MessageBar& messages)
    : LabMode(&lab), kept_(kept), folder_(folder), focus_(focus), messages_(messages) {}

SideBySide& RunPair::open() {
    if (!view_) {
        view_ = new SideBySide(focus_);
        connect(view_, &SideBySide::closeWanted, this, &RunPair::leave);
        connect(view_, &SideBySide::failed, this, [this](const QString& why) {
            leave();
            messages_.show(Severity::Error, why);
        });
    }
    isShown_ = true;
    Q_EMIT changed();
    return *view_;
}

void RunPair::describe(LabLook& look) const {
    look.title = tr("Two runs side by side");
    look.cards.cover = view_;
    look.cards.staysBesideCover = false;
}

void RunPair::leave() {
    search_.cancel();
    if (!std::exchange(isShown_, false)) return;
    Q_EMIT changed();
    view_->clear();
}

void RunPair::showFiles(const QString& a, const QString& b) {
    search_.cancel();
    open().compare({a}, {b});
}

void RunPair::show(const ComparedRecording& a, const ComparedRecording& b) {
    search_.cancel();
    open().compare(a, b, kept_.question());
}

void RunPair::showKept(int a, int b) {
    const auto& entries = kept_.entries();
    const auto first = std::ranges::find(entries, a, &KeptRuns::Entry::id),
               second = std::ranges::find(entries, b, &KeptRuns::Entry::id);
    if (first == entries.end() || second == entries.end()) return;
    search_.start(
        [one = *first, other = *second, folder = folder_](const std::stop_token& stop) {
            const auto recordingOf = [&](const KeptRuns::Entry& entry) {
                return ComparedRecording{folder.fileOf(entry.run->begun, stop), entry.name, entry.slot};
            };
            return std::array{recordingOf(one), recordingOf(other)};
        },
        [this](const std::array<ComparedRecording, 2>& found) {
            for (const ComparedRecording& recording : found)
                if (recording.file.isEmpty())
                    return messages_.show(Severity::Warning,
                                          tr("%1 cannot be shown side by side, because Runs has no recording "
                                             "of it. Run it again first.")
                                              .arg(recording.name));
            open().compare(found[0], found[1], kept_.question());
        });
}

}  // namespace rondo::ui
