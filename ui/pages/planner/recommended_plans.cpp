#include "ui/pages/planner/recommended_plans.h"

#include <QAbstractButton>
#include <QBoxLayout>
#include <QPainter>

#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_text.h"
#include "ui/kit/widgets.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

class RecommendedPlans::Row final : public Themed<QAbstractButton> {
  public:
    Row() {
        setCheckable(true);
        setCursor(Qt::PointingHandCursor);
        setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Ignored);
        figures_->setProperty("textStyle", "title");
        figures_->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
        sentences_->setWordWrap(true);
        auto* head = new QHBoxLayout;
        head->addWidget(title_);
        head->addWidget(figures_, 1);
        auto* column = new QVBoxLayout(this);
        column->setSpacing(0);
        column->addLayout(head);
        column->addWidget(sentences_, 1);
        for (QLabel* label : findChildren<QLabel*>()) label->setAttribute(Qt::WA_TransparentForMouseEvents);
    }

    void present(const PlannedRequest& planned, const Recommendation& recommended) {
        plan_ = recommended.plan;
        const auto& [plan, estimate] = planned.list.plans[plan_];
        const auto budget = budgetOf(planned.request, estimate);
        const QString method = QString::fromStdString(recommended.method),
                      reason = QString::fromStdString(recommended.reason),
                      speed = QString::fromStdString(speedText(estimate)),
                      brief = QString::fromStdString(planInWords(plan));
        QStringList figures = leadingParts(speed);
        if (budget) {
            const QString total = QString::fromStdString(budgetText(*budget));
            for (QString& wording : figures) wording += QStringLiteral(" · ") + total;
            figures += leadingParts(total);
        }
        title_->setText(QString::fromStdString(recommended.title));
        figures_->setWordings(figures);
        const QString kernels =
            QString::fromStdString(memoryCaveats(planned.request, planned.list.plans[plan_]));
        const auto withKernels = [&kernels](const QString& text) { return (text + ' ' + kernels).trimmed(); };
        sentences_->setWordings({withKernels(method + '\n' + reason), withKernels(method + ' ' + reason),
                                 withKernels(method), withKernels(brief + '.'), brief});
        setAccessibleName(title_->text());
        setAccessibleDescription(withKernels(method + ' ' + reason) + ' ' + figures.front());
        setToolTip(sentences_->fullText());
    }
    std::size_t plan() const { return plan_; }

  private:
    void themeChanged() override {
        const int vertical = theme().sparse ? 2 : theme().space(2);
        layout()->setContentsMargins(theme().space(3), vertical, theme().space(3), vertical);
        setMaximumHeight(theme().space(34));
    }
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setBrush(isChecked() ? theme().accentSoft : theme().raised);
        painter.setPen(QPen(isChecked() || hasFocus() ? theme().accent : theme().raised, hasFocus() ? 2 : 1));
        painter.drawRoundedRect(QRectF(rect()).adjusted(1, 1, -1, -1), kControlRadius, kControlRadius);
    }

    QLabel* title_ = styledLabel({}, TextStyle::Title, this);
    FittingLabel *figures_ = new FittingLabel(this), *sentences_ = new FittingLabel(this);
    std::size_t plan_ = 0;
};

RecommendedPlans::RecommendedPlans() {
    auto* column = new QVBoxLayout(this);
    for (Row*& row : rows_) {
        row = new Row;
        column->addWidget(row, 1);
        connect(row, &QAbstractButton::clicked, this, [this, row] {
            clicked_ = row;
            select(row->plan());
            Q_EMIT chosen(row->plan());
        });
    }
    column->addStretch();
}

void RecommendedPlans::themeChanged() {
    layout()->setContentsMargins(0, 0, 0, theme().space(1));
    layout()->setSpacing(theme().space(1));
}

void RecommendedPlans::present(const PlannedRequest& planned) {
    clicked_ = nullptr;
    for (std::size_t i = 0; Row * row : rows_) {
        row->setVisible(i < planned.recommended.size());
        if (i < planned.recommended.size()) row->present(planned, planned.recommended[i]);
        ++i;
    }
}

bool RecommendedPlans::select(std::size_t plan) {
    const Row* marked = clicked_ && clicked_->plan() == plan ? clicked_ : nullptr;
    for (Row* row : rows_) {
        if (!marked && !row->isHidden() && row->plan() == plan) marked = row;
        row->setChecked(row == marked);
    }
    return marked != nullptr;
}

}  // namespace rondo::ui
