#include "ui/pages/course/lesson_panel.h"

#include <QVBoxLayout>
#include <utility>

#include "engine/settings/form.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/themed.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/player/lesson_player.h"
#include "ui/pages/lab/model_questions.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/sources/run_controller.h"
#include "ui/views/timeline/scrubber.h"

namespace rondo::ui {

LessonPanel::LessonPanel(const Parts& parts, std::vector<std::shared_ptr<const RunStore>> earlier)
    : parts_(parts),
      earlier_(std::move(earlier)),
      column_(new QVBoxLayout(this)),
      heading_(styledLabel({}, TextStyle::Title, this)),
      noModel_(new QWidget(this)) {
    unavailable_.setEnabled(false);
    unavailable_.setVisible(false);
    heading_->setObjectName(QStringLiteral("panelHeading"));
    heading_->setWordWrap(true);
    QPushButton* train = styledButton(tr("Train the model"), ButtonStyle::Secondary, noModel_);
    train->setObjectName(QStringLiteral("trainModel"));
    auto* middle = new QVBoxLayout(noModel_);
    middle->addStretch();
    middle->addWidget(styledLabel(tr("This page queries the trained model."), TextStyle::Body), 0,
                      Qt::AlignCenter);
    middle->addWidget(train, 0, Qt::AlignCenter);
    middle->addStretch();
    column_->setSizeConstraint(QLayout::SetNoConstraint);  // the type follows the size, and not the reverse
    column_->setContentsMargins(0, 0, 0, 0);
    column_->addWidget(heading_);
    column_->addWidget(noModel_, 1);

    connect(train, &QPushButton::clicked, this,
            [this] { Q_EMIT trainingWanted(scene().runs.front().settings.spec()); });
    connect(&parts_.controller, &RunController::stateChanged, this, &LessonPanel::refresh,
            Qt::QueuedConnection);
    const auto followAttackers = [this] { focus_.hideLiars(parts_.focus.liarsHidden()); };
    connect(&parts_.focus, &Focus::liarsHiddenChanged, this, followAttackers);
    followAttackers();
    for (const auto& store : earlier_) {
        kept_.keep(*store);
        connect(store.get(), &RunStore::changed, this, [this, loaded = store.get()] { kept_.keep(*loaded); });
    }
}

LessonPanel::~LessonPanel() {
    delete panel();  // before the members that it refers to
}

std::vector<std::shared_ptr<const RunStore>> LessonPanel::earlierRuns(LessonPlayer& player,
                                                                      const LessonView& view) {
    const std::string name = view.option("name");
    const bool comparesRuns =
        name == "compare" || name == "curves" || name == "load" || name == "serving" || name == "compression";
    std::vector<std::shared_ptr<const RunStore>> earlier;
    const LessonRun& own = *player.lesson().run(view.runs.front());
    for (const LessonRun& run : player.lesson().runs) {
        if (&run == &own || !comparesRuns) break;
        if (name == "compare" || run.name == own.previous)
            earlier.push_back(player.results().store(run.name));
    }
    return earlier;
}

/// Null if the panel needs the model of its run, and the training process has another one.
std::shared_ptr<const RunStore> LessonPanel::wantedStore() const {
    const StageRun& run = scene().runs.front();
    const std::string name = scene().view.option("name");
    if (panelNameFor(QString::fromStdString(name)) != u"predictions" && name != "curious") {
        // A hidden run has a new empty store in every scene.
        const bool stillEmpty = run.state == StageRun::State::Missing && store_ && !store_->hasRun() &&
                                store_.get() != &parts_.live;
        return stillEmpty ? store_ : run.store;
    }
    const bool here =
        parts_.controller.canAsk() && parts_.live.hasRun() && parts_.live.spec() == run.settings.spec();
    return here ? std::shared_ptr<const RunStore>(std::shared_ptr<void>(), &parts_.live) : nullptr;
}

void LessonPanel::refresh() {
    if (scene().runs.empty()) return;
    heading_->setText(heading());
    if (auto store = wantedStore(); store != store_) replacePanel(std::move(store));
    noModel_->setVisible(!panel_);
    noModel_->setEnabled(!parts_.controller.busy());
    if (scene().view.option("name") == "compare" && store_->ended()) kept_.keep(*store_);
    const QString look = stageTheme().name + QString::number(stageTheme().fontPixels);
    if (!panel_ || std::exchange(panelTheme_, look) == look) return;
    panel_->widget->setStyleSheet(windowSheet(stageTheme()));
    setTheme(*panel_->widget, stageTheme());
}

void LessonPanel::replacePanel(std::shared_ptr<const RunStore> store) {
    delete panel();
    delete findChild<Scrubber*>();
    focus_.setPlayhead({});
    panel_.reset();
    panelTheme_.clear();
    focus_.clear();
    names_ = std::make_unique<ClassNames>();
    store_ = std::move(store);
    if (!store_) return;
    // The topology with a scrubber shows a collective chunk by chunk.
    const std::string name = scene().view.option("name");
    panel_ = panelNamed(name == "chunks" ? "topology" : name, *store_, focus_, kept_, *names_, parts_.room,
                        {unavailable_, unavailable_});
    if (!panel_) return;
    if (panel_->setShowsPredictions) panel_->setShowsPredictions(false);
    if (panel_->setInvites) panel_->setInvites(false);
    if (panel_->setPreview) panel_->setPreview(scene().runs.front().settings);
    connectToModel(*panel_->widget, parts_.controller);
    column_->addWidget(panel_->widget, 1);
    if (name == "chunks") column_->addWidget(new Scrubber(*store_, focus_));
    panel_->widget->show();
}

/// The run's name, and the setting that the page is about.
QString LessonPanel::heading() const {
    const StageRun& run = scene().runs.front();
    QString title = scene().title.isEmpty() ? run.label : scene().title;
    if (!run.headline.isEmpty()) title = tr("%1 · %2").arg(title, run.headline);
    const std::string path = scene().view.option("setting");
    if (path.empty()) return title;
    const RunSpec& spec = run.settings.spec();
    QString label = QString::fromStdString(path);
    std::string valuePath = path;
    for (const FormRow& row : allFormRows(spec))
        if (row.path == path || row.path == path + ".kind") {
            label = QString::fromStdString(row.label);
            valuePath = row.path;
        }
    return tr("%1 · %2: %3").arg(title, label, fieldText(valueAt(toStandardJson(spec), valuePath)));
}

}  // namespace rondo::ui
