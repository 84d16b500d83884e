#include <QPushButton>

#include "engine/settings/run_spec_json.h"
#include "ui/panels/preset_hint.h"
#include "ui/window/cluster_place.h"
#include "ui/window/frame.h"
#include "ui/window/lesson_guide.h"
#include "ui/window/main_window.h"
#include "ui/window/notice_overlay.h"
#include "ui/window/preset_guide.h"
#include "ui/window/recorded_runs.h"
#include "ui/window/transport_keys.h"

namespace rondo::ui {

ClusterPlace& MainWindow::cluster() {
    if (cluster_) return *cluster_;
    cluster_ = std::make_unique<ClusterPlace>(
        ClusterPlace::Window{*this, topBar(), *keys_, frame_->notices(), *messages_, session_, *files_, *lab_,
                             recordedRuns_->showAction()},
        ClusterPlace::Paths{places_.engine.file, places_.resources,
                            places_.recordings + "/cluster-draft.json"},
        JobWorkloads{places_.resources + "/runs", [this] { return toJson(document_.validSpec()); }}, theme_);
    connect(cluster_.get(), &ClusterPlace::statusMessage, this, &MainWindow::showStatus);
    connect(&cluster_->files(), &ClusterFiles::opened, this, [this] { showPlace(Place::Cluster); });
    return *cluster_;
}

void MainWindow::openCluster(JobsSpec spec) {
    cluster().files().openSettings(std::move(spec));
}

void MainWindow::connectCluster() {
    frame_->setPage(Place::Cluster, [this] { return &cluster().page(); });
    connect(files_, &SettingsFiles::clusterChosen, this,
            [this](const QString& file) { cluster().files().open(file); });
    connect(files_, &SettingsFiles::clusterAsideChosen, this,
            [this](const Session::Settings& settings) { cluster().files().openAside(settings); });
    connect(lessons_.get(), &LessonGuide::clusterWanted, this, &MainWindow::openCluster);
    connect(frame_, &Frame::placeChanged, this, [this](Place now) {
        if (!cluster_) return;
        cluster_->setShown(now == Place::Cluster);
        if (now == Place::Cluster) return;
        frame_->notices().setRow(presets_->hint()->textArea());
        keys_->setRunButton(*topBar().runButton(), *transport_->actions().run);
    });
}

}  // namespace rondo::ui
