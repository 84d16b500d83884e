#include "ui/views/comparison/run_column.h"

#include <QBoxLayout>
#include <QRegularExpression>

#include "ui/kit/number_text.h"
#include "ui/kit/run_style.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

RunColumn::RunColumn(QString letter)
    : letter_(std::move(letter)),
      swatch_(new QLabel(this)),
      name_(new FittingLabel(this)),
      picture_(std::make_unique<TopologyView>(store_, focus_)),
      timeline_(std::make_unique<TimelineView>(store_, focus_)) {
    name_->setProperty("textStyle", "title");
    picture_->setInvites(false);
    timeline_->setInvites(false);
    auto* title = new QWidget;
    auto* head = new QHBoxLayout(title);
    head->setContentsMargins(4, 0, 0, 0);
    head->addWidget(swatch_);
    head->addWidget(name_, 1);
    picture_->setTitleWidget(*title);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addWidget(picture_.get(), 5);
    column->addWidget(timeline_.get(), 3);
    for (QWidget* view : std::initializer_list<QWidget*>{picture_.get(), timeline_.get()})
        view->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    connect(&loader_, &RecordingLoader::loaded, this,
            [this](const QString&, const std::shared_ptr<Recording>& recording) { take(*recording); });
    connect(&loader_, &RecordingLoader::failed, this,
            [this](const QString&, const QString& why) { Q_EMIT failed(why); });
}

RunColumn::~RunColumn() = default;

void RunColumn::themeChanged() {
    swatch_->setVisible(source_.slot.has_value());
    if (source_.slot)
        swatch_->setPixmap(RunStyle::of(*source_.slot, theme()).swatch(theme(), devicePixelRatioF(), false));
}

void RunColumn::clear() {
    loader_.cancel();
    run_.reset();
    focus_.clear();
    focus_.setPlayhead({});
    store_.clear();
    name_->setWordings({letter_});
}

void RunColumn::load(const ComparedRecording& recording) {
    clear();
    source_ = recording;
    themeChanged();
    loader_.load(recording.file);
}

void RunColumn::take(const Recording& recording) {
    store_.apply(recording.events);
    if (!store_.over()) store_.interrupt();
    run_ = KeptRun::of(store_);
    QString name = source_.name;
    if (name.isEmpty())
        name = RecordingsFolder::nameOf(source_.file,
                                        run_ ? QString::fromStdString(run_->spec.name) : QString());
    if (!run_) return Q_EMIT failed(tr("%1 has no completed step to compare.").arg(name));
    QStringList parts{recording.cut ? tr("%1 (incomplete)").arg(letter_) : letter_, name};
    if (const auto seconds = run_->metrics[Metric::StepSeconds])
        parts << (clientsOf(run_->spec) ? tr("%1 per round") : tr("%1 per step")).arg(durationText(*seconds));
    const QString whole = parts.join(QStringLiteral(" · "));
    // The step time matters more than a remark such as "(this run)".
    static const QRegularExpression kRemark(QStringLiteral(R"( \([^()]*\)$)"));
    parts[1].remove(kRemark);
    name_->setWordings(QStringList{whole} + leadingParts(parts.join(QStringLiteral(" · "))));
    Q_EMIT loaded();
}

}  // namespace rondo::ui
