#pragma once

#include "ui/pages/shared_cluster/cluster_document.h"
#include "ui/run/form/setting_rows.h"

namespace rondo::ui {

/// Rows that edit the document.
SettingRows* makeClusterRows(ClusterDocument& document, QWidget* parent);

}  // namespace rondo::ui
