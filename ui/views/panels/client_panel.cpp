#include "ui/views/panels/client_panel.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QLabel>
#include <QMetaMethod>
#include <QScrollBar>
#include <QTableView>
#include <cmath>

#include "engine/results/client_scores.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/data_names.h"
#include "ui/views/charts/client_bars.h"
#include "ui/views/charts/client_map.h"
#include "ui/views/charts/trust_marks.h"

namespace rondo::ui {

namespace {
QString figure(double value, double step) {
    if (!std::isfinite(value)) return QStringLiteral("–");
    return numberText(std::abs(value) < step / 2 ? 0 : value, step);  // no "-0.00"
}

QVariant alignmentOfColumn(int column) {
    const bool text = column == ClientModel::Device || column == ClientModel::Latest;
    return QVariant((text ? Qt::AlignLeft : Qt::AlignRight) | Qt::AlignVCenter);
}
}  // namespace

ClientModel::ClientModel(const RunStore& store, const Focus& focus, QObject* parent)
    : Themed(parent), store_(store), focus_(focus) {}

void ClientModel::themeChanged() {
    refresh();
}

void ClientModel::refresh() {
    if (const int rows = store_.clients().count(); rows != rows_) {
        beginResetModel();
        rows_ = rows;
        endResetModel();
    } else if (rows_ > 0) {
        Q_EMIT dataChanged(index(0, 0), index(rows_ - 1, kColumns - 1));
    }
}

QString ClientModel::textOf(int number, int column) const {
    const ClientHistory& clients = store_.clients();
    const ClientHistory::Client& client = clients.client(number);
    switch (column) {
        case Number:
            return clientName(store_, number).isEmpty() ? QString::number(number)
                                                        : clientName(store_, number);
        case Device:
            return deviceName(clients.device(number));
        case Samples:
            return countText(clients.samples(number));
        case Rounds:
            return countText(client.rounds);
        case Latest:
            return outcomeWords(client);
        case Update:
            return figure(client.latest ? client.latest->updateNorm : NAN, 0.001);
        case Cosine:
            return figure(client.latest ? client.latest->cosine : NAN, 0.01);
        case Sent:
            return bytesText(static_cast<double>(client.bytesUp));
        case Energy:
            return client.joules > 0 ? numberText(client.joules, 0.1) + QStringLiteral(" J")
                                     : QStringLiteral("–");
        default:
            return {};
    }
}

QVariant ClientModel::markOf(int client) const {
    const TrustMark mark = trustMarkOf(store_.trust(), client, focus_.liarsHidden());
    if (mark == TrustMark::Honest) return {};
    constexpr int kSharp = 2;  // pixels for each, so that it is sharp on dense screens, too
    const int side = theme().fontPixels;
    QPixmap picture(side * kSharp, side * kSharp);
    picture.setDevicePixelRatio(kSharp);
    picture.fill(Qt::transparent);
    QPainter painter(&picture);
    paintTrustMark(painter, QPointF(side, side) / 2, side * 0.7, mark, theme());
    return picture;
}

QVariant ClientModel::data(const QModelIndex& index, int role) const {
    // The store may have been cleared already, and refresh() not yet been called.
    if (!index.isValid() || index.row() >= store_.clients().count()) return {};
    const ClientHistory::Client& client = store_.clients().client(index.row());
    switch (role) {
        case Qt::DisplayRole:
            return textOf(index.row(), index.column());
        case Qt::ToolTipRole:
            return plainTip(clientTip(store_, index.row(), focus_.liarsHidden()));
        case Qt::DecorationRole:
            return index.column() == Number ? markOf(index.row()) : QVariant();
        case Qt::TextAlignmentRole:
            return alignmentOfColumn(index.column());
        case Qt::ForegroundRole:
            if (index.column() == Latest && client.latest &&
                client.latest->outcome != ClientReturned::Outcome::Counted)
                return theme().faultText;
            return client.latest ? QVariant() : QVariant(theme().mutedText);
        default:
            return {};
    }
}

QVariant ClientModel::headerData(int section, Qt::Orientation orientation, int role) const {
    if (orientation != Qt::Horizontal || section >= kColumns) return {};
    const struct {
        QString name, meaning;
    } columns[kColumns]{
        {tr("Client"), tr("The client's name or number")},
        {tr("Device type"), tr("The kind of device that it trains on")},
        {tr("Samples"), tr("The size of its local data set")},
        {tr("Rounds"), tr("The number of rounds that selected it")},
        {tr("Last update"), tr("What became of its latest update")},
        {tr("Norm"), tr("The L2 norm of its latest update")},
        {tr("Cosine"), tr("The cosine similarity between its latest update and the aggregate of that round")},
        {tr("Uploaded"), tr("The total that it has sent to the server")},
        {tr("Energy"), tr("The total energy for computing and communicating")}};
    if (role == Qt::DisplayRole) return columns[section].name;
    if (role == Qt::ToolTipRole) return columns[section].meaning;
    if (role == Qt::TextAlignmentRole) return alignmentOfColumn(section);
    return {};
}

namespace {

/// Shows the columns that fit.
class ClientTable final : public Themed<QTableView> {
  protected:
    void themeChanged() override { fitColumns(); }
    void resizeEvent(QResizeEvent* event) override {
        QTableView::resizeEvent(event);
        fitColumns();
    }

  private:
    void fitColumns() {
        // The most important columns come first, with their widths in multiples of the font size.
        constexpr std::pair<int, double> kWidths[]{
            {ClientModel::Number, 5.2}, {ClientModel::Latest, 7.6}, {ClientModel::Samples, 5.8},
            {ClientModel::Rounds, 5.4}, {ClientModel::Update, 5.6}, {ClientModel::Cosine, 5},
            {ClientModel::Device, 7.6}, {ClientModel::Sent, 6.4},   {ClientModel::Energy, 6.4}};
        int left = width() - verticalScrollBar()->sizeHint().width();
        for (const auto& [column, ems] : kWidths) {
            const int wide = static_cast<int>(ems * theme().fontPixels);
            left -= wide;
            setColumnHidden(column, left < 0);
            setColumnWidth(column, wide);
        }
    }
};

/// "9 of 10 updates aggregated, 1 dropped out".
QString roundWords(const ClientHistory::Round& round) {
    QString words = ClientPanel::tr("Round %1: %2 of %3 updates aggregated")
                        .arg(countText(round.number + 1))
                        .arg(round.counted)
                        .arg(round.all());
    if (round.late > 0) words += ClientPanel::tr(", %1 late").arg(round.late);
    if (round.dropped > 0) words += ClientPanel::tr(", %1 dropped out").arg(round.dropped);
    if (round.refused > 0) words += ClientPanel::tr(", %1 invalid").arg(round.refused);
    if (round.leftOut > 0) words += ClientPanel::tr(", %1 rejected").arg(round.leftOut);
    if (round.masked > 0) words += ClientPanel::tr(", %1 still masked").arg(round.masked);
    return words;
}

}  // namespace

ClientPanel::ClientPanel(const RunStore& store, Focus& focus, QWidget* parent)
    : RunPanel(store, tr("Clients"), {.words = 17, .whole = 36, .stacks = true, .maxWordsPercent = 50},
               parent),
      focus_(focus),
      map_(new ClientMap(store, focus)),
      bars_(new ClientBars),
      model_(new ClientModel(store, focus, this)),
      table_(new ClientTable),
      round_(addLine("title")),
      trust_(addLine()),
      labels_(addLine("muted")),
      traffic_(addLine("muted")),
      baselines_(styledButton(tr("Add baselines"), ButtonStyle::Secondary)) {
    baselines_->setToolTip(
        tr("Runs again, and then trains each client alone, a personalised model for each, and one model on "
           "all data pooled"));
    connect(baselines_, &QPushButton::clicked, this, &ClientPanel::baselinesWanted);
    addToColumn(baselines_);
    baselines_->hide();
    setPicture(makePicture());
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) table_->setCurrentIndex({});  // the selected client belonged to the run before
    });
    connect(&focus_, &Focus::liarsHiddenChanged, this, &ClientPanel::refreshInSight);
    connect(map_, &ClientMap::clicked, this, [this](int client) {
        table_->selectRow(client);
        table_->scrollTo(model_->index(client, 0));
    });
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            [this](const QModelIndex& current) { map_->select(current.isValid() ? current.row() : -1); });
    applyTheme(*this);
}

QWidget* ClientPanel::makePicture() {
    makePlain(*table_);
    table_->setEditTriggers(QAbstractItemView::NoEditTriggers);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->setAccessibleName(tr("Clients"));
    table_->setModel(model_);
    table_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    table_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    auto* picture = new QWidget(this);
    parts_ = new QHBoxLayout(picture);
    parts_->setContentsMargins(0, 0, 0, 0);
    parts_->addWidget(bars_, 1);
    parts_->addWidget(map_, 1);
    parts_->addWidget(table_, 1);
    return picture;
}

void ClientPanel::resizeEvent(QResizeEvent* event) {
    RunPanel::resizeEvent(event);
    arrangeParts();
    if (!baselines_->isHidden()) refreshInSight();
}

void ClientPanel::arrangeParts() {
    const int em = theme().fontPixels;
    const bool stacked = height() >= 24 * em, beside = !stacked && width() >= 64 * em && !theme().sparse;
    parts_->setDirection(stacked ? QBoxLayout::TopToBottom : QBoxLayout::LeftToRight);
    // Measured accuracies are the result, whereas estimates only take room that is left.
    const bool isResult = !bars_->isEmpty() && (!bars_->showsEstimates() || bars_->showsBaselines());
    bars_->setVisible(isResult || (!bars_->isEmpty() && (stacked || beside)));
    map_->setVisible(!isResult || stacked || beside);
    table_->setVisible(stacked ? !bars_->showsBaselines() : beside && !isResult);
    parts_->setContentsMargins(stacked ? QMargins(12, 6, 12, 4) : QMargins());
    layout()->activate();
    parts_->activate();
}

void ClientPanel::themeChanged() {
    RunPanel::themeChanged();
    dress(*table_, theme());
    arrangeParts();
    refreshInSight();
}

void ClientPanel::mirror(const ClientPanel& shown) {
    RunPanel::mirror(shown);
    arrangeParts();
    if (shown.table_->currentIndex().isValid()) table_->selectRow(shown.table_->currentIndex().row());
    table_->scrollTo(model_->index(shown.table_->rowAt(0), 0), QAbstractItemView::PositionAtTop);
}

Sheet ClientPanel::sheet() const {
    Sheet sheet{{QStringLiteral("client"), QStringLiteral("device"), QStringLiteral("samples"),
                 QStringLiteral("rounds"), QStringLiteral("latest"), QStringLiteral("update_norm"),
                 QStringLiteral("cosine"), QStringLiteral("bytes_sent"), QStringLiteral("joules"),
                 QStringLiteral("left_out"), QStringLiteral("lies")},
                {}};
    const ClientHistory& clients = store_.clients();
    for (int number = 0; number < clients.count(); ++number) {
        const ClientHistory::Client& one = clients.client(number);
        sheet.rows.push_back(
            {cellOf(number), deviceName(clients.device(number)), cellOf(clients.samples(number)),
             cellOf(one.rounds), outcomeWords(one), one.latest ? cellOf(one.latest->updateNorm) : QString(),
             one.latest ? cellOf(one.latest->cosine) : QString(), cellOf(one.bytesUp), cellOf(one.joules),
             cellOf(one.leftOut),
             focus_.liarsHidden() ? QString() : cellOf(store_.trust().lies(number) ? 1 : 0)});
    }
    return sheet;
}

void ClientPanel::refresh() {
    model_->refresh();
    map_->update();
    const bool any = store_.clients().count() > 0;
    const bool wasShown = map_->isVisible(), hadBars = !bars_->isEmpty();
    bars_->present(store_.result());
    const auto* federated = std::get_if<FederatedAlgorithm>(&store_.spec().algorithm);
    // A copy of the panel in a lesson or an exported picture cannot start a run.
    baselines_->setVisible(federated && !federated->baselines && !bars_->isEmpty() &&
                           !std::holds_alternative<DifferentialPrivacySpec>(store_.spec().privacy) &&
                           isSignalConnected(QMetaMethod::fromSignal(&ClientPanel::baselinesWanted)));
    showWords(any);
    showPicture(
        any,
        store_.hasRun() && !traitsOf(store_.spec()).hasClients()
            ? tr("This run has no clients. Choose the Federated strategy to train on clients that keep their "
                 "own data.")
            : tr("In a federated run, this view shows each client's samples and the rounds that selected "
                 "it."));
    if (any && (!wasShown || hadBars || !bars_->isEmpty())) arrangeParts();
    if (any) sayAll();
}

void ClientPanel::sayAll() {
    const ClientHistory& clients = store_.clients();
    say(round_, clients.round().number < 0 ? countedText(clients.count(), tr("1 client"), tr("%1 clients"))
                                           : roundWords(clients.round()));
    say(trust_, trustSentence(store_, focus_.liarsHidden()));
    int withOwnData = 0;
    for (int i = 0; i < clients.count(); ++i)
        withOwnData += clients.hasOwnData(i) && clients.seat(i) != ClientHistory::Seat::Empty ? 1 : 0;
    QStringList labels;
    if (withOwnData > 0)
        labels << countedText(withOwnData, tr("1 client keeps its labels private."),
                              tr("%1 clients keep their labels private."));
    if (withOwnData < clients.present()) {
        const bool byWriter = std::holds_alternative<WritersSplit>(store_.spec().split);
        if (!byWriter || !theme().sparse)
            labels << tr("Label skew: %1").arg(numberText(clients.divergence(), 0.01));
        if (byWriter || !theme().sparse)
            labels << (byWriter ? tr("Feature skew: by writer") : tr("(0 = IID, 1 = disjoint)"));
    }
    const QString gains =
        store_.result() ? QString::fromStdString(describeGains(*store_.result())) : QString();
    if (!gains.isEmpty()) say(trust_, (trustSentence(store_, focus_.liarsHidden()) + u' ' + gains).trimmed());
    const bool isCrowded = !gains.isEmpty() || (theme().sparse && !trust_->isHidden());
    say(labels_, isCrowded ? QString() : labels.join(QLatin1Char('\n')));
    const auto& rounds = store_.steps();
    const double traffic =
        rounds.empty() ? 0 : static_cast<double>(rounds.back().payloadBytes) / (rounds.back().step + 1);
    say(traffic_, traffic > 0 && !theme().sparse && gains.isEmpty()
                      ? tr("Traffic per round: %1").arg(bytesText(traffic))
                      : QString());
    // The button takes the place of the least important lines.
    for (QLabel* line : {traffic_, labels_})
        if (!baselines_->isHidden() &&
            line->parentWidget()->heightForWidth(line->parentWidget()->width()) > height())
            line->hide();
    map_->setAccessibleDescription(words());
}

}  // namespace rondo::ui
