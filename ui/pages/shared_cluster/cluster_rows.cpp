#include "ui/pages/shared_cluster/cluster_rows.h"

#include "ui/tr.h"

namespace rondo::ui {

namespace {

void addClusterItem(ClusterDocument& document, const std::string& list) {
    const JobsSpec& spec = document.common();
    boost::json::object item;
    if (list == "cluster.overrides") {
        std::int64_t machine = 0;
        for (const MachineOverride& other : spec.cluster.overrides)
            machine = std::max(machine, other.machine + other.count);
        item["machine"] = std::min(machine, spec.cluster.machines - 1);
    }
    if (list.ends_with(".speeds")) item["type"] = spec.cluster.type;
    document.addItem(list, item);
}

}  // namespace

SettingRows* makeClusterRows(ClusterDocument& document, QWidget* parent) {
    auto* rows = new SettingRows(parent, tr("Edit the others in the jobs file."));
    QObject::connect(rows, &SettingRows::edited, &document, &ClusterDocument::change);
    QObject::connect(rows, &SettingRows::finishedTyping, &document, &ClusterDocument::endTyping);
    QObject::connect(rows, &SettingRows::itemRemoved, &document, &ClusterDocument::removeItem);
    QObject::connect(rows, &SettingRows::itemAdded, &document,
                     [&document](const std::string& list) { addClusterItem(document, list); });
    return rows;
}

}  // namespace rondo::ui
