#include "ui/pages/shared_cluster/jobs_page.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QFileInfo>
#include <QListView>
#include <QRegularExpression>
#include <algorithm>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/value_slider.h"
#include "ui/kit/widgets.h"
#include "ui/pages/shared_cluster/cluster_rows.h"
#include "ui/pages/shared_cluster/job_list.h"
#include "ui/run/form/setting_note.h"
#include "ui/run/form/setting_rows.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The first entries of the workload menu. Presets follow.
enum WorkloadEntry { kPlainWorkload, kOwnRunWorkload, kLabWorkload };

std::optional<double> typedArrivalSeconds(const QString& text) {
    static const QRegularExpression kForm(
        QStringLiteral(R"(^\s*(\d*\.?\d+(?:e[-+]?\d+)?)\s*(ms|s|min|h|)\s*$)"));
    const QRegularExpressionMatch parts = kForm.match(text.toLower());
    bool valid = false;
    const double number = parts.captured(1).toDouble(&valid);
    if (!valid) return {};
    const QString unit = parts.captured(2);
    return unit == u"ms" ? number / 1000 : number * (unit == u"min" ? 60 : unit == u"h" ? 3600 : 1);
}

/// Runs are shifted by parts of a step, and plain jobs by seconds.
ValueSlider::Scale arrivalScale(bool ofRun) {
    const std::vector<double> fine{0,    0.01, 0.02, 0.03, 0.04, 0.05, 0.06, 0.07, 0.08, 0.09, 0.1,
                                   0.12, 0.14, 0.16, 0.18, 0.2,  0.5,  1,    2,    5,    10};
    const std::vector<double> coarse{0, 1, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 60, 120, 300, 600, 1800, 3600};
    const auto format = [](double seconds) {
        return seconds > 0 && seconds < 1 ? tr("%1 ms").arg(seconds * 1000, 0, 'g', 9)
                                          : tr("%1 s").arg(seconds, 0, 'g', 9);
    };
    return {ofRun ? fine : coarse, format, typedArrivalSeconds, tr("Enter a time, such as 40 ms or 5 s.")};
}

/// Leaves out the settings that have a control of their own, or no use in this job. The list of speeds comes
/// last, because its heading would seem to cover whatever follows it.
void arrangeJobRows(std::vector<FormRow>& rows, const std::string& path, const JobSpec& job) {
    const std::string arrival = path + ".arrival_seconds", run = path + ".run", speeds = path + ".speeds";
    const std::string unused = path + (job.run.is_null() ? ".train" : ".seconds");
    std::erase_if(rows, [&](const FormRow& row) {
        return row.path == arrival || row.path == run ||
               (row.path == unused && (row.value.is_null() || row.value == false));
    });
    std::stable_partition(rows.begin(), rows.end(),
                          [&](const FormRow& row) { return !isWithin(row.path, speeds); });
}

}  // namespace

JobsPage::JobsPage(ClusterDocument& document, ClusterFocus& focus, JobWorkloads workloads, QWidget* parent)
    : Themed(parent),
      document_(document),
      focus_(focus),
      workloads_(std::move(workloads)),
      count_(styledLabel({}, TextStyle::Section, this)),
      add_(styledButton(tr("Add"), ButtonStyle::Link, this)),
      remove_(styledButton(tr("Remove"), ButtonStyle::Link, this)),
      list_(new JobList(document, this)),
      arrival_(new ValueSlider(tr("Arrival"), arrivalScale(false), this)),
      workload_(new QComboBox(this)),
      note_(new SettingNote(this)),
      rows_(makeClusterRows(document, this)) {
    add_->setAccessibleName(tr("Add a copy of the selected job"));
    remove_->setAccessibleName(tr("Remove the selected job"));
    for (QPushButton* button : {add_, remove_}) button->setToolTip(button->accessibleName());
    arrival_->setFocusProxy(nullptr);
    makeWorkloads();
    auto* heading = new QHBoxLayout;
    heading->addWidget(count_, 1);
    heading->addWidget(add_);
    heading->addWidget(remove_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->addLayout(heading);
    for (QWidget* part : std::initializer_list<QWidget*>{
             list_, arrival_, styledLabel(tr("Workload"), TextStyle::Body, this), workload_, note_, rows_})
        column->addWidget(part);

    const auto removeJob = [this] { document_.removeJob(selected_); };
    connect(add_, &QPushButton::clicked, this, &JobsPage::addJob);
    connect(remove_, &QPushButton::clicked, this, removeJob);
    connect(list_, &JobList::removeWanted, this, removeJob);
    connect(list_, &JobList::chosen, this, &JobsPage::select);
    connect(arrival_, &ValueSlider::edited, this, [this](double seconds) {
        document_.change(pathOfJob(selected_) + ".arrival_seconds", seconds, true);
    });
    connect(arrival_, &ValueSlider::finished, &document_, &ClusterDocument::endTyping);
    connect(&focus_, &ClusterFocus::changed, this, [this, seen = kNone]() mutable {
        const int job = focus_.selectedJob();
        if (std::exchange(seen, job) != job && job != kNone && job != selected_) select(job);
    });
}

void JobsPage::makeWorkloads() {
    workload_->setAccessibleName(tr("Workload"));
    workload_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    workload_->setFocusPolicy(Qt::StrongFocus);
    workload_->installEventFilter(new WheelGuard(workload_));
    workload_->addItems(
        {tr("A fixed duration"), tr("A run with its own settings"), tr("The Lab's current settings")});
    for (const Preset& preset : findPresets(workloads_.presets)) {
        if (preset.topic != u"data parallel" && preset.topic != u"model parallel" &&
            preset.topic != u"compression" && preset.topic != u"convergence")
            continue;
        const QString name = QFileInfo(preset.file).completeBaseName();
        workload_->addItem(name, name);
        workload_->setItemData(workload_->count() - 1, plainTip(preset.title), Qt::ToolTipRole);
    }
    connect(workload_, &QComboBox::activated, this, &JobsPage::chooseWorkload);
}

void JobsPage::themeChanged() {
    layout()->setSpacing(theme().space(1) + 1);
}

void JobsPage::select(int job) {
    selected_ = job;
    present(problems_);
    focus_.selectJob(selected_);
}

void JobsPage::present(const Problems& problems) {
    problems_ = problems;
    selected_ = std::clamp(selected_, 0, document_.jobCount() - 1);
    count_->setText(countedText(document_.jobCount(), tr("1 job"), tr("%1 jobs")));
    remove_->setEnabled(document_.jobCount() > 1);
    list_->present(selected_);
    const JobSpec& job = document_.job(selected_);
    const std::string path = pathOfJob(selected_);
    std::vector<FormRow> rows = document_.jobRows(selected_);
    arrival_->setScale(arrivalScale(!job.run.is_null()));
    arrival_->setValue(
        std::ranges::find(rows, path + ".arrival_seconds", &FormRow::path)->value.to_number<double>());
    arrangeJobRows(rows, path, job);
    const auto withoutRow = std::ranges::find_if(problems, [&](const Problem& problem) {
        return isWithin(problem.where, path) && std::ranges::none_of(rows, [&](const FormRow& row) {
                   return isWithin(problem.where, row.path);
               });
    });
    note_->present(withoutRow == problems.end() ? QString() : problemSentence(*withoutRow),
                   SettingNote::Kind::Problem);
    rows_->present(std::move(rows), problems);
    presentWorkload();
}

void JobsPage::presentWorkload() {
    const boost::json::value& run = document_.job(selected_).run;
    const int preset =
        run.is_string() ? workload_->findData(QString::fromUtf8(run.get_string().c_str())) : -1;
    workload_->setCurrentIndex(run.is_null() ? kPlainWorkload : preset < 0 ? kOwnRunWorkload : preset);
    static_cast<QListView*>(workload_->view())
        ->setRowHidden(kOwnRunWorkload, workload_->currentIndex() != kOwnRunWorkload);
}

void JobsPage::chooseWorkload(int entry) {
    constexpr double kUsualSeconds = 10;
    const JobSpec& old = document_.job(selected_);
    if (entry == kOwnRunWorkload || (entry == kPlainWorkload && old.run.is_null())) return presentWorkload();
    if (entry > kLabWorkload && old.run == workload_->itemData(entry).toString().toStdString().c_str())
        return;
    JobSpec job;
    job.name = old.name;
    job.arrivalSeconds = old.arrivalSeconds;
    job.speeds = old.speeds;
    if (entry == kPlainWorkload) {
        job.devices = old.devices;
        job.seconds = kUsualSeconds;
    } else if (entry == kLabWorkload) {
        job.run = workloads_.settingsOfLab();
    } else {
        job.run = workload_->itemData(entry).toString().toStdString();
    }
    document_.replaceJob(selected_, std::move(job));
}

void JobsPage::addJob() {
    JobSpec job = document_.job(selected_);
    job.name.clear();
    document_.appendJob(std::move(job));
    select(document_.jobCount() - 1);
}

}  // namespace rondo::ui
