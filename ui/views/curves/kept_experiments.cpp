// KeptRuns: earlier experiments.
#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

void KeptRuns::archive() {
    removed_.clear();
    std::vector<Entry> kept;
    std::ranges::copy_if(entries_, std::back_inserter(kept), &Entry::isKept);
    if (kept.empty()) return;
    std::erase_if(entries_, [](const Entry& entry) { return entry.isKept; });
    const QString name = experiment_.isEmpty() ? kept.front().name : experiment_;
    earlier_.push_back({name, std::move(kept)});
}

void KeptRuns::startExperiment(const QString& name) {
    archive();
    entries_.clear();
    experiment_ = name.simplified();
    sharedName_ = name.toStdString();
    resetNames();
    remembers_ = true;
    forgetPrevious();
}

void KeptRuns::showEarlier(std::size_t index) {
    if (index >= earlier_.size()) return;
    Experiment chosen = std::move(earlier_[index]);
    earlier_.erase(earlier_.begin() + static_cast<std::ptrdiff_t>(index));
    archive();
    experiment_ = chosen.name;
    adopt(std::move(chosen.entries));
    update();
}

std::vector<KeptRuns::Entry> KeptRuns::stored() const {
    std::vector<Entry> all;
    const auto take = [&all](const std::vector<Entry>& entries, std::size_t archive, const QString& name) {
        for (const Entry& entry : entries) {
            if (!entry.isKept) continue;
            all.push_back(entry);
            all.back().archive = static_cast<int>(archive);
            all.back().experiment = name;
        }
    };
    take(entries_, 0, experiment_);
    for (std::size_t i = 0; i < earlier_.size(); ++i) take(earlier_[i].entries, i + 1, earlier_[i].name);
    return all;
}

void KeptRuns::restore(std::vector<Entry> runs) {
    std::map<int, Experiment> experiments;
    for (Entry& entry : runs) {
        Experiment& experiment = experiments[entry.archive];
        experiment.name = entry.archive == kUnassigned ? tr("Kept without an experiment") : entry.experiment;
        experiment.entries.push_back(std::move(entry));
    }
    for (auto& [archive, experiment] : experiments) {
        if (archive == 0 && std::ranges::none_of(entries_, &Entry::isKept)) {
            experiment_ = experiment.name;
            adopt(std::move(experiment.entries));
        } else {
            earlier_.push_back(std::move(experiment));
        }
    }
    update();
}

}  // namespace rondo::ui
