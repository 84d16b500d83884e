#pragma once

#include <QPlainTextEdit>

#include "engine/spec/origin_traits.h"
#include "ui/kit/themed.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// What the ranks of a script printed.
class OutputView final : public Themed<QPlainTextEdit> {
    Q_OBJECT
  public:
    explicit OutputView(const RunStore& store);
    static bool concerns(const RunSpec& spec) { return hasSource(spec.origin); }

  protected:
    void themeChanged() override;

  private:
    void refresh();

    const RunStore& store_;
};

}  // namespace rondo::ui
