#include "ui/views/outside/script_form.h"

#include <QBoxLayout>
#include <QLineEdit>
#include <QProcess>
#include <boost/json/serialize.hpp>

#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/setting_rows.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/setting_labels.h"

namespace rondo::ui {

ScriptForm::ScriptForm(QWidget* parent)
    : QWidget(parent),
      runOn_(new SegmentedControl(tr("Run on"), {tr("Simulated"), tr("This PC")}, this)),
      arguments_(new QLineEdit(this)),
      rows_(new SettingRows(this)) {
    arguments_->setObjectName(QStringLiteral("scriptArguments"));
    arguments_->setAccessibleName(tr("The script's arguments"));
    arguments_->setPlaceholderText(tr("Such as --epochs 1"));
    auto* column = new QVBoxLayout(this);
    runOn_->setObjectName(QStringLiteral("scriptRunOn"));
    runOn_->option(1).setToolTip(tr("Run it for real under torchrun, and watch it live"));
    column->addWidget(styledLabel(tr("Run on"), TextStyle::Body));
    column->addWidget(runOn_);
    column->addWidget(styledLabel(tr("The script's arguments"), TextStyle::Body));
    column->addWidget(arguments_);
    column->addWidget(rows_);
    column->addStretch(1);
    connect(runOn_, &SegmentedControl::chosen, this, &ScriptForm::refresh);
    connect(rows_, &SettingRows::edited, this, &ScriptForm::change);
    connect(rows_, &SettingRows::itemRemoved, this, [this](const std::string& path) {
        auto items = valueAt(settings_, parentPath(path)).as_array();
        items.erase(items.begin() + std::stoi(path.substr(path.rfind('.') + 1)));
        change(std::string(parentPath(path)), items);
    });
    connect(rows_, &SettingRows::itemAdded, this, [this](const std::string& list) {
        const RunSpec spec = readableSpec();
        change(list + '.' + std::to_string(spec.cluster.overrides.size()), freshItem(spec, list));
    });
    load({.origin = RunOrigin::Script});
}

void ScriptForm::load(const RunSpec& spec) {
    runOn_->setCurrent(spec.origin == RunOrigin::Live ? 1 : 0);
    if (isReal()) return change("workers", spec.workers);  // The simulated cluster stays for later.
    settings_ = toStandardJson(spec);
    refresh();
}

bool ScriptForm::isReal() const {
    return runOn_->current() == 1;
}

QStringList ScriptForm::arguments() const {
    return QProcess::splitCommand(arguments_->text());
}

void ScriptForm::clearArguments() {
    arguments_->clear();
}

RunSpec ScriptForm::readableSpec() const {
    RunSpec spec;
    Problems ignored;
    readInto(spec, settings_.as_object(), ignored);
    return spec;
}

void ScriptForm::change(const std::string& path, const boost::json::value& value) {
    if (value.is_null())
        settings_ = withoutValue(settings_, path);
    else if (const auto changed = withValue(settings_, path, value))
        settings_ = *changed;
    refresh();
}

void ScriptForm::refresh() {
    const RunSpec spec = readableSpec();
    std::vector<FormRow> rows = allFormRows(spec);
    std::erase_if(rows, [this](const FormRow& row) {
        return (row.path != "workers" && (isReal() || !row.path.starts_with("cluster."))) ||
               row.path.ends_with("memory_gb");
    });
    for (FormRow& row : rows)
        if (const auto typed = valueAt(settings_, row.path); typed.is_primitive() && !typed.is_null())
            row.value = typed;
    const auto valid = scriptSpecFrom(settings_);
    problem_ = valid ? QString() : labelledProblem(valid.problems().front(), spec);
    rows_->present(std::move(rows), valid ? Problems() : valid.problems());
}

QStringList ScriptForm::launchOptions() const {
    const RunSpec spec = readableSpec();
    const std::string cluster = "cluster=" + boost::json::serialize(toStandardJson(spec).at("cluster"));
    return QStringList{"--workers", QString::number(spec.workers)} +
           (isReal() ? QStringList{"--real"} : QStringList{"--set", QString::fromStdString(cluster)}) +
           QStringList{"--"} + arguments();
}

}  // namespace rondo::ui
