#include "ui/pages/lab/run_picture.h"

#include "ui/kit/cards.h"
#include "ui/pages/course/views/client/updates_view.h"
#include "ui/pages/course/views/stage_view.h"
#include "ui/run/store/run_excerpt.h"
#include "ui/tr.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

/// SCAFFOLD's control variates are zero in round 1, so only a later round shows what it does.
void showLastRoundOfScaffold(StageScene& scene) {
    const auto lastRoundOf = [](const StageRun& run) {
        const auto& updates = run.store->all<ClientReturned>();
        return updates.empty() ? 1 : updates.back().round + 1;
    };
    const auto correctionOf = [](const StageRun& run) { return traitsOf(run.settings.spec()).correction; };
    const int round = lastRoundOf(scene.runs.front());
    if (round != lastRoundOf(scene.runs.back()) ||
        std::ranges::count(scene.runs, ClientCorrection::Scaffold, correctionOf) == 0)
        return;
    scene.view.options.push_back({.key = "round", .value = std::to_string(round)});
    scene.title = tr("The updates of round %1").arg(round);
}

}  // namespace

RunPicture::RunPicture(StageView* view, QString title, const RunStore& store, const KeptRuns& kept,
                       const Focus& focus)
    : view_(view), title_(std::move(title)), store_(store), kept_(kept), focus_(focus) {
    setAccessibleName(title_);
    gaplessBox(QBoxLayout::TopToBottom, this, 0)->addWidget(view_);
    connect(&kept, &KeptRuns::changed, this, &RunPicture::refresh);
    connect(&focus, &Focus::liarsHiddenChanged, this, &RunPicture::refresh);
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || (focus_.liarsHidden() && changes.has<Evaluated>())) refresh();
    });
}

void RunPicture::hideEvent(QHideEvent* /*event*/) {
    view_->setScene({});
}

void RunPicture::refresh() {
    if (!isVisible()) return;
    const bool hides = focus_.liarsHidden();
    StageScene scene{.title = title_};
    const auto add = [&](std::shared_ptr<const RunStore> run, const QString& label) {
        if (hides) run = excerptOf(*run, true);
        RunSpec spec = run->spec();
        if (hides) spec.attack = NoAttack{};
        scene.runs.push_back({.name = std::to_string(scene.runs.size()),
                              .label = label,
                              .state = run->hasRun() ? StageRun::State::Measured : StageRun::State::Missing,
                              .settings = run->resolved().with(spec),
                              .store = run});
    };
    QString label;
    if (const auto previous = kept_.previous(store_); previous && previous->excerpt->hasRun()) {
        const QStringList names = kept_.previousNames(store_);
        const QString name = names.size() > 2 ? names[1] : names.last();
        add(previous->excerpt, name.left(1).toUpper() + name.mid(1));
        if (store_.hasRun())
            label =
                differenceLabel(settingsAsRun(store_), previous->settingsAsRun(), hides, kept_.question());
        if (label.isEmpty()) label = tr("This run");
    }
    add({std::shared_ptr<void>(), &store_}, label);  // the window owns the store
    if (dynamic_cast<UpdatesView*>(view_) && store_.over()) showLastRoundOfScaffold(scene);
    view_->setScene(std::move(scene));
}

}  // namespace rondo::ui
