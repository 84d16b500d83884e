#pragma once

#include <map>
#include <optional>

#include "ui/run/form/form_page.h"
#include "ui/run/form/key_editors.h"
#include "ui/run/form/sweep_axis.h"
#include "ui/run/settings/form_sections.h"

class QPushButton;
class QVBoxLayout;

namespace rondo::ui {

class OverridesLine;
class StrategyTiles;
class SummaryRow;

/// The first page of the form: the strategy with its key controls, the cluster, and a summary of each other
/// section. Nothing on it moves when the settings change; a section with a problem is marked.
class FrontPage final : public FormPage {
    Q_OBJECT
  public:
    FrontPage(SettingsDocument& document, QWidget* parent);
    void present(const FormState& state) override;
    std::vector<QWidget*> tabOrder() const override;
    /// From the next present() on, highlights the way to a section.
    void suggest(std::optional<Section> section) { suggested_ = section; }
    /// Whether the link leads back to the question of a demo, or offers to make one.
    void offerQuestion(bool on);
    /// The row or link that opens a section.
    QWidget& entryTo(Section section) const;

  Q_SIGNALS:
    void sweepWanted(const rondo::ui::SweepAxis& axis);
    void questionWanted();
    void sectionChosen(rondo::ui::Section section);

  private:
    void themeChanged() override;
    void addHeading(Section section);
    QVBoxLayout* addControlArea();
    std::vector<SettingEditor*> presentControls(const std::vector<KeyControl>& controls,
                                                const FormState& state, QVBoxLayout& area, QWidget* footer);
    void sizeStrategyArea();
    void alignChoice(SettingEditor& editor) const;
    void presentEntry(Section section, const FormState& state);
    /// One row stands for the sections that are not in use, until it is clicked.
    void foldUnusedRows(const RunSpec& spec, bool hidesAttack);

    QVBoxLayout *upper_, *strategyArea_, *clusterArea_;
    StrategyTiles* tiles_;
    QLabel* caption_;
    QPushButton* question_;
    OverridesLine* overrides_;
    SummaryRow* unfold_;
    std::vector<SummaryRow*> folded_;
    bool isUnfolded_ = false;
    std::map<Section, QPushButton*> links_;
    std::map<Section, SummaryRow*> rows_;
    std::optional<Section> suggested_;
};

}  // namespace rondo::ui
