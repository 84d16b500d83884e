#include "ui/run/store/data_names.h"

#include "engine/spec/sites.h"
#include "ui/run/store/run_store.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString nameAmong(const std::vector<std::string>& names, int index) {
    if (index < 0 || index >= std::ssize(names)) return {};
    const QString name = QString::fromStdString(names[static_cast<std::size_t>(index)]).simplified();
    return name == QString::number(index) ? QString() : name;
}

}  // namespace

QString clientName(const RunStore& store, int client) {
    if (!std::holds_alternative<ColumnSplit>(store.spec().split))
        return clientsOf(store.spec()) ? nameAmong(machineNamesOf(store.spec()), client) : QString();
    return nameAmong(store.result() ? store.result()->data.clients() : store.resolved().data().clientNames,
                     client);
}

QString labelName(const RunStore& store, int label) {
    if (mainScoreOf(store) == Metric::TestR2)
        return store.result() ? QString::fromStdString(store.result()->data.className(label))
                              : tr("decile %1").arg(label + 1);
    return nameAmong(store.result() ? store.result()->data.classes : store.resolved().data().classNames,
                     label);
}

QString clientTitle(const RunStore& store, int client) {
    const QString name = clientName(store, client);
    return name.isEmpty() ? tr("Client %1").arg(client) : name;
}

Metric mainScoreOf(const RunStore& store) {
    if (!store.evaluations().empty()) return mainScoreOf(store.evaluations().back());
    if (store.result() && store.result()->data.train > 0) return mainScoreOf(*store.result());
    return mainScoreFor(store.resolved().data().shape.isRegression());
}

}  // namespace rondo::ui
