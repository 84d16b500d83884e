#pragma once

#include <QWidget>
#include <functional>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/kit/value_slider.h"
#include "ui/pages/shared_cluster/cluster_sections.h"
#include "ui/run/form/summary_row.h"

class QBoxLayout;
class QLabel;
class QMenu;

namespace rondo::ui {

/// The first page of the cluster's form: the examples, the settings that matter most, and a summary row for
/// each section.
class ClusterFrontPage final : public Themed<QWidget> {
    Q_OBJECT
  public:
    ClusterFrontPage(ClusterDocument& document, QMenu& examples, QWidget* parent);
    void present(const Problems& problems);
    /// True for the choices that only this page offers.
    bool offersChoice(std::string_view path) const;
    SummaryRow& rowOf(ClusterSection section) const { return *rows_[static_cast<std::size_t>(section)]; }

  Q_SIGNALS:
    void sectionChosen(rondo::ui::ClusterSection section);

  private:
    void themeChanged() override;

    struct Control {
        std::string path;
        bool isChoice = false;
        std::function<void(const FormRow&)> present;
    };
    void addHeading(const QString& title);
    /// `labels` are in the order of the setting's options.
    QWidget* makeChoice(const std::string& path, const QString& name, const QStringList& labels);
    void addChoice(const std::string& path, const QString& name, const QStringList& labels);
    void addSlider(const std::string& path, const QString& name, ValueSlider::Scale scale);

    ClusterDocument& document_;
    QBoxLayout* upper_;
    QLabel* caption_;
    std::vector<QLabel*> headings_;
    std::vector<Control> controls_;
    std::vector<SummaryRow*> rows_;
};

}  // namespace rondo::ui
