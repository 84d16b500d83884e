#pragma once

#include <QAction>
#include <QMenu>
#include <QTest>
#include <QWidget>
#include <stdexcept>

#include "engine/results/sweep.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/window_folder.h"
#include "ui/run/settings/question_page.h"
#include "ui/run/settings/setup_form.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"

namespace rondo::test {

/// A window operated as the hint of a preset says: the preset is chosen in the menu, and everything else by
/// the words on the screen. A name that isn't there throws.
class PresetWindow {
  public:
    PresetWindow() : window_(folder_.open(false)) {
        window_->show();
        if (!QTest::qWaitForWindowExposed(window_.get())) fail("no window");
    }

    /// By the name of its file, without suffix.
    void open(const QString& file) {
        for (const ui::Preset& preset : ui::findPresets(sourcePath("resources/runs")))
            if (QFileInfo(preset.file).baseName() == file) return choose("E&xamples", {}, preset.title);
        fail("no preset " + file);
    }
    /// The example's hint and its explanation.
    QString text() const {
        const ui::Preset& example = window_->findChild<ui::PresetHint*>()->example();
        return example.hint + ' ' + example.why;
    }

    /// An entry of the Topology menu: choose("Parameter server", "Synchronous").
    void topology(const QString& family, const QString& name) { choose("&Topology", family, name); }

    /// A field of the form, by its label (enterSetting). `section` is the key that its path begins with, for
    /// labels that occur twice.
    void set(const QString& label, const QString& value, const QString& section = {}) {
        for (const FormRow& row : window_->document().rows()) {
            if (!row.applies || row.editor == FormRow::Editor::Heading || row.label != label.toStdString() ||
                !row.path.starts_with(section.toStdString()))
                continue;
            if (!enterSetting(window_->setup(), row.path, value)) fail(label + " does not accept " + value);
            return;
        }
        fail("the form has no " + label);
    }

    /// What Run would train.
    const RunSpec& spec() const {
        if (!window_->document().problems().empty())
            fail(QString::fromStdString(textOf(window_->document().problems())));
        return window_->document().validSpec();
    }
    /// What "Run all" would train, in its order.
    std::vector<RunSpec> all() const {
        std::vector<RunSpec> specs;
        for (const auto& one : window_->setup().questionPage().alternatives()) specs.push_back(one.value());
        return specs;
    }
    /// The present settings with each combination of these values, which are written as for --sweep.
    std::vector<RunSpec> swept(const std::vector<std::string>& axes) const {
        const auto specs = Sweep::parse(axes)->specsFrom(toJson(spec()));
        if (!specs) fail(QString::fromStdString(specs.error()));
        return *specs;
    }
    ui::MainWindow& window() { return *window_; }

  private:
    [[noreturn]] static void fail(const QString& why) {
        qWarning("%s", qPrintable(why));  // Qt Test doesn't print the exception's text
        throw std::runtime_error(why.toStdString());
    }
    void choose(const QString& title, const QString& family, const QString& name) {
        for (QMenu* menu : window_->findChildren<QMenu*>()) {
            if (menu->title() != title) continue;
            Q_EMIT menu->aboutToShow();
            bool within = family.isEmpty();
            for (QAction* entry : entriesOf(*menu)) {
                if (!family.isEmpty() && !entry->isCheckable()) within = entry->text() == family;
                if (!within || entry->text() != name || !entry->isEnabled()) continue;
                entry->trigger();
                QCoreApplication::processEvents();
                return;
            }
        }
        fail(title + " has no " + family + " " + name);
    }

    WindowFolder folder_;
    std::unique_ptr<ui::MainWindow> window_;
};

}  // namespace rondo::test
