#include "ui/views/topology/federated_diagram.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/robustness/attacks.h"
#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/sites.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/run/settings/site_words.h"
#include "ui/run/store/data_names.h"
#include "ui/run/store/fault_times.h"
#include "ui/tr.h"
#include "ui/views/topology/federated_devices.h"
#include "ui/views/topology/federated_roster.h"
#include "ui/views/topology/held_messages.h"

namespace rondo::ui {

namespace {

constexpr double kTrunkLength = 21;  // pixels: room for an arrowhead

/// The way that a message has come along a wire that leads to the server.
QPolygonF trailOn(const QPainterPath& wire, double progress, bool isUpload) {
    QPolygonF way = wire.toSubpathPolygons().value(0);
    if (way.isEmpty()) way << wire.currentPosition();
    if (!isUpload) std::ranges::reverse(way);
    return startOf(way, progress);
}

class FederatedDiagram final : public Diagram {
  public:
    explicit FederatedDiagram(const DiagramScene& scene)
        : Diagram(scene),
          settings_(*clientsOf(scene.spec())),
          clients_(static_cast<int>(settings_.clients)),
          offline_(scene.run().spec()),
          sites_(aggregatingSites(scene.spec())),
          servers_(sites_.empty() ? std::vector<Rank>() : serversOfClients(scene.spec())) {}

    bool follow(const RunStore::Changes& changes) override {
        return changes.state || changes.has<ClientsDescribed, LiarsDescribed, FaultHappened>();
    }
    bool isOutdated() const override {
        return (grid_.shown < clients_ || offline_.possible()) && arrangedFor_ != keyOf(round());
    }

    void paintStatic(QPainter& painter, LabelPlacer& labels) const override {
        for (const int client : shown_) {
            if (scene_.onStage && samplesOf(client).empty())
                paintPrivateDevice(painter, scene_, boxOf(client), client);
            else
                paintDevice(painter, scene_.theme, boxOf(client),
                            {.samples = samplesOf(client),
                             .dimmed = true,
                             .offline = offlineShown_.contains(client),
                             .seat = history().seat(client)});
        }
        labels.reserve(grid_.bounds());
        if (showsNames()) paintNames(painter);
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        const FederatedRound round = this->round();
        paintBottleneck(painter);
        paintWires(painter, round);
        paintAggregators(painter, labels);
        paintClients(painter, round);
        paintFaultsOfClients(painter);
        paintServer(painter, server_, scene_.theme, scene_.bottleneck.kind == BottleneckKind::Server);
        paintServerLabels(painter, labels, round);
        paintNotes(painter, labels);
        paintClientKey(painter, labels, round);
        if (scene_.showsMoment()) paintTransfers(painter, labels, round);
    }

    QStringList title() const override {
        const QString method = federatedMethodName(scene_.spec());
        const bool local = traitsOf(scene_.spec()).trainsLocally();
        return {(local ? tr("Federated learning (%1)") : tr("Large-batch training (%1)")).arg(method),
                method};
    }

    QStringList status() const override {
        const FederatedRound round = this->round();
        const QString all = countText(clients_);
        if (history().hasSeats() && round.number != kNone) {
            const QString title = tr("Round %1").arg(countText(stepNumber(round.number)));
            {
                const QString seats = QString::fromStdString(history().seats().text());
                return {tr("%1 · %2").arg(title, seats), seats, title};
            }
        }
        if (round.number == kNone)
            return {tr("%1 of %2 clients per round").arg(countText(chosenPerRound(settings_)), all)};
        const QString number = countText(stepNumber(round.number)),
                      selected = countText(std::ssize(round.results));
        // The results of old rounds may have been forgotten, so an empty round says nothing about selection.
        if (round.results.empty()) return {tr("Round %1").arg(number)};
        return {tr("Round %1 · %2 of %3 clients selected").arg(number, selected, all),
                tr("Round %1 · %2 of %3").arg(number, selected, all), tr("Round %1").arg(number)};
    }

    bool hidesAllLabels() const { return std::isnan(history().divergence()); }

    QStringList seatsLegend() const {
        QStringList parts;
        if (!isFromFiles(scene_.spec().data)) parts << tr("Tested on generated digits");
        if (history().seatsOf(ClientHistory::Seat::Simulated) > 0) parts << tr("pale: simulated");
        if (scene_.theme.sparse && attackers() > 0) parts << tr("diamond: Byzantine");
        if (parts.isEmpty()) return {tr("Each phone keeps its drawings to itself")};
        parts.first()[0] = parts.first()[0].toUpper();
        return {parts.join(QStringLiteral(" · ")), parts.first()};
    }

    QStringList legend() const override {
        if (history().count() == 0)
            return {tr("Each client keeps its own data; its labels appear when the run starts"),
                    tr("Each client keeps its own data")};
        if (history().hasSeats()) return seatsLegend();
        if (hidesAllLabels())
            return {tr("Each client keeps its data and its labels to itself"),
                    tr("Each client keeps its own data")};
        if (scene_.theme.sparse) {
            QStringList parts{tr("Colours: labels"), tr("bold: aggregated")};
            if (attackers() > 0) parts << tr("diamond: Byzantine");
            if (rejectsUpdates(scene_.spec().defence)) parts << tr("cross: rejected");
            return {parts.join(QStringLiteral(" · ")), parts.first()};
        }
        return {tr("Each device shows the label distribution of its data"),
                tr("Each device shows its label distribution")};
    }

    QString tipAt(QPointF point) const override {
        if (!grid_.group.contains(point)) return {};
        return tr("The clients that don't fit. Selected and Byzantine clients are shown first.");
    }

    std::optional<std::vector<TravellingMessage>> messages() const override {
        return std::vector<TravellingMessage>{};  // paintTransfers draws them along its own paths
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        const double unit = scene_.unit();
        QRectF area = whole.adjusted(0.2 * unit, 0.25 * unit, -0.35 * unit, 0);
        keyRow_ = scene_.hasRun() && !scene_.theme.sparse ? takeKeyRow(area, scene_) : QRectF();
        const double serverHeight = 2.5 * unit;
        const double wires =
            std::clamp(0.21 * area.height(), 1.9 * unit, 6 * unit) + (sites_.empty() ? 0 : 2.2 * unit);
        grid_ = DeviceGrid::within(area.adjusted(0, serverHeight + wires, 0, 0), clients_,
                                   scene_.theme.sparse ? 0.85 * unit : unit);
        if (showsNames()) {  // one row, spread out for the names below it
            const double height =
                std::clamp(area.height() - serverHeight - wires - 1.2 * unit, unit, 7.5 * unit);
            const double width = std::min(area.width() / clients_, 8 * unit),
                         device = std::min(height, 1.4 * width);
            grid_ = {clients_,
                     clients_,
                     {area.center().x() - clients_ * width / 2,
                      area.center().y() + (serverHeight + wires - 1.2 * unit - height) / 2},
                     {width, height},
                     {0.52 * device, 0.82 * device},
                     {}};
        }
        const double top = std::max(area.top(), grid_.origin.y() - 1.6 * wires - serverHeight);
        server_ = QRectF(area.center().x() - 0.625 * serverHeight, top, 1.25 * serverHeight, serverHeight);
        chooseShownClients();
        DiagramLayout layout;
        layout.nodes.push_back({clients_, server_, 1, false});
        for (const int client : shown_) layout.nodes.push_back({client, boxOf(client), 1, false});
        // The group comes last, so it only answers for the clients in its range that have no node of their
        // own.
        int first = 0;
        while (slotOf(first) < grid_.shown) ++first;
        if (first < clients_) layout.nodes.push_back({first, grid_.group, clients_ - first, false});
        return layout;
    }

  private:
    using RoundKey = std::pair<int, std::size_t>;
    static RoundKey keyOf(const FederatedRound& round) { return {round.number, round.results.size()}; }

    bool showsNames() const {
        constexpr int kMaxNamed = 10;
        return clients_ <= kMaxNamed && !clientName(scene_.run(), clients_ - 1).isEmpty();
    }
    void paintNames(QPainter& painter) const {
        painter.setFont(captionFont(scene_.theme));
        painter.setPen(scene_.theme.text);
        const QFontMetricsF metrics(painter.font());
        for (const int client : shown_) {
            const QRectF box = boxOf(client);
            painter.drawText(boxAround({box.center().x(), box.bottom() + 0.7 * metrics.height()},
                                       grid_.cell.width(), metrics.height()),
                             Qt::AlignCenter,
                             metrics.elidedText(clientTitle(scene_.run(), client), Qt::ElideMiddle,
                                                grid_.cell.width() - 4));
        }
    }
    /// A few classes with names get an entry each.
    std::vector<KeyEntry> labelKeys() const {
        constexpr int kMaxNamed = 5, kMaxLength = 14;
        std::vector<KeyEntry> entries;
        for (int label = 0; label < history().labels(); ++label) {
            const QString name = labelName(scene_.run(), label);
            if (name.isEmpty() || label == kMaxNamed) return {labelKey(scene_, history().labels())};
            entries.push_back({name.size() > kMaxLength ? name.left(kMaxLength - 1) + u'…' : name,
                               [label](QPainter& painter, const QRectF& box) {
                                   paintRoundedBox(painter, box, 2, classColour(label));
                               }});
        }
        return entries;
    }

    void chooseShownClients() {
        const FederatedRound round = this->round();
        arrangedFor_ = keyOf(round);
        shown_ = clientsToShow(scene_, round, grid_.shown);
        std::ranges::stable_sort(shown_, {}, [this](int client) { return siteOf(client); });
        slots_.clear();
        for (const int client : shown_) slots_.emplace(client, static_cast<int>(slots_.size()));
        offlineShown_.clear();
        for (const int client : shown_)
            if (offline_.wasOffline(scene_.run(), round, client)) offlineShown_.insert(client);
        for (const ClientReturned& result : round.results) offlineShown_.erase(result.client);
    }
    /// `grid_.shown` for a client in the group.
    int slotOf(int client) const {
        const auto found = slots_.find(client);
        return found == slots_.end() ? grid_.shown : found->second;
    }
    /// That of its aggregator; kNone if the server averages it.
    int siteOf(int client) const {
        return servers_.empty() ? kNone : servers_[static_cast<std::size_t>(client)].value - clients_ - 1;
    }
    QRectF aggregatorBox(int site) const {
        const double pitch = grid_.bounds().width() / static_cast<double>(sites_.size());
        const double height = std::min(1.4 * scene_.unit(), 0.6 * pitch);
        const auto position = static_cast<double>(std::ranges::find(sites_, site) - sites_.begin());
        return boxAround({grid_.bounds().left() + (position + 0.5) * pitch,
                          std::lerp(junction().y(), grid_.boxOf(0).top(), 0.45)},
                         1.25 * height, height);
    }
    /// From a slot of the grid to the server or aggregator that it sends to.
    QPainterPath wireOf(int slot) const {
        const int site = slot < std::ssize(shown_) ? siteOf(shown_[static_cast<std::size_t>(slot)]) : kNone;
        if (site == kNone) return grid_.wire(slot, junction());
        return grid_.wire(slot, {aggregatorBox(site).center().x(), aggregatorBox(site).bottom()});
    }
    QPainterPath uplinkOf(int site) const {
        QPainterPath path({aggregatorBox(site).center().x(), aggregatorBox(site).top()});
        const double middle = (path.currentPosition().y() + junction().y()) / 2;
        path.cubicTo({path.currentPosition().x(), middle}, {junction().x(), middle}, junction());
        return path;
    }
    QRectF boxOf(int client) const { return grid_.boxOf(slotOf(client)); }

    const ClientHistory& history() const { return scene_.run().clients(); }
    FederatedRound round() const { return FederatedRound::at(scene_.run(), scene_.focus.instant()); }
    std::span<const std::int32_t> samplesOf(int client) const {
        return client < history().count() ? history().samplesOf(client) : std::span<const std::int32_t>();
    }
    int attackers() const { return scene_.focus.liarsHidden() ? 0 : scene_.run().trust().tally().liars(); }
    std::optional<int> slowestClient() const {
        const std::optional<int> rank = scene_.bottleneck.rank;
        return scene_.names().clients && rank && *rank >= 0 && *rank < clients_ ? rank : std::nullopt;
    }
    /// Where the wires merge, just below the server.
    QPointF junction() const { return {server_.center().x(), server_.bottom() + kTrunkLength}; }

    void paintBottleneck(QPainter& painter) const {
        const std::optional<int> client = slowestClient();
        if (!client) return;
        const double margin = 0.2 * scene_.unit();
        const QRectF halo = boxOf(*client).adjusted(-margin, -margin, margin, margin);
        paintRoundedBox(painter, halo, 2 * margin, {}, faded(scene_.theme.fault, 150), 1.2 * margin);
    }

    void paintWires(QPainter& painter, const FederatedRound& round) const {
        const Theme& theme = scene_.theme;
        // Slots. The wires of later kinds are drawn on top.
        std::set<int> idle, rejected, honest, byzantine;
        const int connected = scene_.onStage ? grid_.shown : grid_.columns;
        for (int slot = 0; round.results.empty() && slot < connected; ++slot) idle.insert(slot);
        for (const ClientReturned& result : round.results) {
            const UpdateFate fate = fateOf(result);
            const int slot = slotOf(result.client);
            if (fate == UpdateFate::Rejected && slot < grid_.shown) rejected.insert(slot);
            if (fate == UpdateFate::Aggregated)
                (scene_.isByzantine(result.client) ? byzantine : honest).insert(slot);
        }
        const double width = honest.size() > 30 ? 1 : theme.lineWidth;
        const auto stroke = [&](const std::set<int>& wires, const QPen& pen) {
            for (const int slot : wires) painter.strokePath(wireOf(slot), pen);
        };
        stroke(idle, QPen(theme.line, scene_.onStage && idle.size() <= 30 ? width : 1));
        stroke(rejected, QPen(theme.line, 1, Qt::DashLine));
        stroke(honest, QPen(theme.communication, width));
        stroke(byzantine, QPen(theme.fault, width + 0.5));
        const QColor trunk = idle.empty() ? theme.communication : theme.line;
        for (const int site : sites_) painter.strokePath(uplinkOf(site), QPen(trunk, 2.5));
        // While the model is on its way to the clients, nothing travels towards the server.
        const auto isDownloading = [this](const ClientReturned& result) {
            return scene_.showsMoment() && scene_.moment() < secondsOf(result.received);
        };
        const bool sendsDown = !round.results.empty() && std::ranges::all_of(round.results, isDownloading);
        paintArrow(painter, {{}, junction(), {junction().x(), server_.bottom() + 2}},
                   {.colour = trunk, .width = 2.5, .head = !sendsDown});
    }

    void paintAggregators(QPainter& painter, LabelPlacer& labels) const {
        for (const int site : sites_) {
            paintServer(painter, aggregatorBox(site), scene_.theme);
            labels.reserve(aggregatorBox(site));
        }
        for (const int site : sites_) {
            const QString name =
                QString::fromStdString(scene_.spec().cluster.sites[static_cast<std::size_t>(site)].name);
            labels.paint(painter, scene_.theme,
                         {{tr("Aggregator of %1").arg(name), name},
                          aggregatorBox(site),
                          {LabelSide::Right},
                          LabelTone::Plain});
        }
    }

    /// The models on their way to the clients, and the updates on their way back.
    void paintTransfers(QPainter& painter, LabelPlacer& labels, const FederatedRound& round) const {
        std::vector<HeldMessage> moving, arrived;
        for (const bool isUpload : {false, true}) {
            std::vector<HeldMessage> complete;
            const std::size_t before = moving.size();
            for (const ClientReturned& result : round.results) {
                const UpdateFate fate = fateOf(result);
                if (slotOf(result.client) == grid_.shown ||
                    (fate != UpdateFate::Aggregated && fate != UpdateFate::Rejected))
                    continue;
                const double begin = secondsOf(isUpload ? result.trained : result.begin),
                             end = secondsOf(isUpload ? result.stamp.at : result.received);
                if (end <= begin || scene_.moment() <= begin) continue;
                const double progress = std::min(1.0, (scene_.moment() - begin) / (end - begin));
                const auto bytes = static_cast<double>(isUpload ? result.bytesUp : result.bytesDown);
                const bool hasTurned = !isUpload && scene_.moment() > secondsOf(result.trained);
                if (hasTurned) continue;
                (progress < 0.999 ? moving : complete)
                    .push_back({trailOn(wireOf(slotOf(result.client)), progress, isUpload), bytes,
                                progress < 0.999 ? progress : 1});
            }
            if (moving.size() > before) std::ranges::move(complete, std::back_inserter(arrived));
        }
        for (const auto& [message, progress, colour] : sites_.empty()
                                                           ? std::vector<TravellingMessage>()
                                                           : messagesInFlight(scene_.run(), scene_.moment()))
            if (const auto [low, high] = std::minmax(message.from.value, message.to.value);
                low == clients_ && high > low)
                moving.push_back({trailOn(uplinkOf(high - low - 1), progress, message.to.value == low),
                                  static_cast<double>(message.payloadBytes), progress});
        if (scene_.focus.cursor() && moving.size() <= kMaxHeldMessages) {
            std::ranges::move(arrived, std::back_inserter(moving));
            return paintHeldMessages(painter, labels, scene_.theme, moving);
        }
        for (const HeldMessage& message : moving)
            paintMessageDot(painter, message.trail.back(), scene_.theme.communication, scene_.theme);
        if (scene_.focus.cursor())
            paintHeldMessages(painter, labels, scene_.theme, std::span(moving).first(1));
    }

    void paintClients(QPainter& painter, const FederatedRound& round) const {
        std::vector<std::optional<UpdateFate>> fates(static_cast<std::size_t>(grid_.shown));
        int selectedInGroup = 0, attackersInGroup = attackers();
        for (const ClientReturned& result : round.results) {
            if (const int slot = slotOf(result.client); slot < grid_.shown)
                fates[static_cast<std::size_t>(slot)] = fateOf(result);
            else
                ++selectedInGroup;
        }
        for (const int client : shown_) {
            const std::optional<UpdateFate> fate = fates[static_cast<std::size_t>(slotOf(client))];
            const bool attacker = scene_.isByzantine(client);
            attackersInGroup -= attacker ? 1 : 0;
            if (fate || attacker)
                paintDevice(painter, scene_.theme, boxOf(client),
                            {samplesOf(client), fate, attacker, fate != UpdateFate::Aggregated,
                             offlineShown_.contains(client), history().seat(client)});
        }
        if (grid_.group.isEmpty()) return;
        QStringList wordings{countedText(clients_ - grid_.shown, tr("1 more client"), tr("%1 more clients"))};
        if (selectedInGroup > 0)
            wordings.prepend(tr("%1 · %2 selected").arg(wordings.first(), countText(selectedInGroup)));
        if (attackersInGroup > 0)
            wordings.prepend(tr("%1 · %2 Byzantine").arg(wordings.first(), countText(attackersInGroup)));
        paintNodeCard(painter, scene_, grid_.group, true);
        paintNodeText(painter, scene_, grid_.group, wordings, TextStyle::Caption, scene_.theme.text);
    }

    /// A cross over a killed client, and the mark of a fault on any other whose device or link has one now.
    void paintFaultsOfClients(QPainter& painter) const {
        const double moment = scene_.moment();
        for (const FaultHappened& fault : scene_.run().faults()) {
            const int slot = slotOf(fault.stamp.rank.value);
            if (slot == grid_.shown || !activeAt(fault, moment)) continue;
            const QRectF box = grid_.boxOf(slot);
            if (fault.kind == FaultKind::Kill) {
                paintNodeMarks(painter, scene_, {fault.stamp.rank.value, box, 1, false});
                continue;
            }
            const double side = std::clamp(0.65 * box.width(), 9.0, 1.6 * scene_.unit());
            paintRoundedBox(painter, box, 0.2 * box.width(), {}, scene_.theme.fault, 2);
            paintFaultMark(painter, boxAround(box.topLeft() + QPointF(2, 2), side, side), scene_.theme);
        }
    }

    /// One of the two lines of text beside the server.
    QRectF serverLine(int line) const {
        const double height = server_.height() / 2, margin = 0.3 * scene_.unit();
        return {server_.left() - margin, server_.top() + line * height, server_.width() + 2 * margin, height};
    }

    void paintServerLabels(QPainter& painter, LabelPlacer& labels, const FederatedRound& round) const {
        const QString rule = aggregationName(scene_.spec());
        QStringList names{tr("Server · %1").arg(rule), rule};
        const MeasuredMachine* host = scene_.machineOf(scene_.workers());
        if (host ? host->mbitPerS().has_value() : hasModelledLinks(scene_.spec())) {
            const QString link = host ? QString::fromStdString(host->bandwidthText())
                                      : bandwidthText(scene_.links().nic(scene_.workers()).bytesPerSecond);
            names = QStringList{tr("%1 · %2").arg(names.first(), link), tr("Server · %1").arg(link)} + names;
        }
        labels.paint(painter, scene_.theme, {names, serverLine(0), {LabelSide::Right}, LabelTone::Strong});
        if (round.results.empty()) return;
        const QString used = countText(round.count(UpdateFate::Aggregated)),
                      all = countText(std::ssize(round.results));
        QStringList wordings{tr("%1 of %2 updates aggregated").arg(used, all),
                             tr("%1 of %2 aggregated").arg(used, all)};
        // A playhead that the user holds within the round is before the aggregation.
        const auto received = std::ranges::count_if(round.results, [this](const ClientReturned& result) {
            return fateOf(result) <= UpdateFate::Rejected &&
                   secondsOf(result.stamp.at) <= scene_.moment() + 2e-9;
        });
        if (scene_.focus.playhead() == Playhead{scene_.moment(), Playhead::Mode::Held} &&
            received < round.count(UpdateFate::Aggregated) + round.count(UpdateFate::Rejected))
            wordings = QStringList{tr("%1 of %2 updates received").arg(countText(received), all)};
        labels.paint(painter, scene_.theme, {wordings, serverLine(1), {LabelSide::Right}});
    }

    /// The two most important facts about attackers, privacy and the links, left of the server.
    void paintNotes(QPainter& painter, LabelPlacer& labels) const {
        std::vector<std::pair<QStringList, LabelTone>> notes;
        const QString attack = attackName(scene_.spec());
        if (const int count = attackers(); count > 0) {
            const QString who = countedText(count, tr("1 Byzantine client"), tr("%1 Byzantine clients"));
            notes.push_back(
                {{attack.isEmpty() ? who : tr("%1 · %2").arg(attack, who), who}, LabelTone::Alert});
        } else if (!scene_.hasRun() && !attack.isEmpty() && !scene_.focus.liarsHidden()) {
            notes.push_back({{tr("Attack: %1").arg(attack)}, LabelTone::Alert});
        }
        if (std::holds_alternative<DifferentialPrivacySpec>(scene_.spec().privacy))
            notes.emplace_back(privacyWordings(), LabelTone::Pill);
        if (const std::optional<int> client = slowestClient())
            notes.push_back({{clientName(scene_.run(), *client).isEmpty()
                                  ? tr("Slowest: client %1").arg(*client)
                                  : tr("Slowest: %1").arg(clientName(scene_.run(), *client))},
                             LabelTone::Alert});
        if (const auto rank = scene_.bottleneck.rank;
            rank && *rank < scene_.workers() && scene_.machineOf(*rank))
            notes.push_back({{tr("Slowest: %1").arg(scene_.nameOf(*rank))}, LabelTone::Alert});
        if (sitesHaveEffect(scene_.spec()))
            notes.emplace_back(siteWordings(scene_.spec().cluster.sites), LabelTone::Pill);
        if (scene_.cluster().clientsOnWorkers)
            notes.emplace_back(machineLinkWordings(), LabelTone::Pill);
        else if (hasModelledLinks(scene_.spec()))
            notes.emplace_back(clientLinkWordings(), LabelTone::Pill);
        for (int line = 0; line < std::min<int>(2, std::ssize(notes)); ++line) {
            const auto& [wordings, tone] = notes[static_cast<std::size_t>(line)];
            // Plates are higher than a line, so the second one moves down a little.
            const QRectF anchor = serverLine(line).translated(0, (0.1 + 0.25 * line) * scene_.unit());
            labels.paint(painter, scene_.theme, {wordings, anchor, {LabelSide::Left}, tone});
        }
    }

    QStringList machineLinkWordings() const {
        const ClusterLinks links(scene_.cluster());
        std::set<double> rates;
        for (int rank = 0; rank < scene_.spec().workers; ++rank)
            rates.insert(links.between(rank, rank).bytesPerSecond);
        const QString lowest = bandwidthText(*rates.begin());
        const QString range = !scene_.knowsBandwidth() ? tr("at least %1").arg(lowest)
                              : rates.size() == 1
                                  ? lowest
                                  : tr("%1 to %2").arg(lowest, bandwidthText(*rates.rbegin()));
        if (const auto medium = scene_.cluster().mediumGbitPerS)
            return {tr("Shared medium: %1").arg(gigabitsText(*medium))};
        return {
            tr("%1: %2").arg(countedText(scene_.spec().workers, tr("1 machine"), tr("%1 machines")), range),
            range};
    }

    QStringList clientLinkWordings() const {
        const ClusterSpec& cluster = scene_.spec().cluster;
        std::set<double> uploads;
        for (const DeviceSpec& device : cluster.devices) uploads.insert(profileOf(device).upPerSecond);
        if (uploads.empty() && !cluster.overrides.empty())
            for (const DeviceProfile& client : profilesOfClients(scene_.spec()))
                uploads.insert(client.upPerSecond);
        if (uploads.size() > 1)
            return {tr("Upload: %1 to %2")
                        .arg(bandwidthText(*uploads.begin()), bandwidthText(*uploads.rbegin()))};
        if (uploads.size() == 1) return {tr("%1 upload per client").arg(bandwidthText(*uploads.begin()))};
        const DeviceProfile usual = profileOf(cluster);
        if (scene_.bottleneck.kind == BottleneckKind::Latency)
            return {tr("%1 latency").arg(latencyText(usual.latency))};
        return {tr("%1 per client").arg(bandwidthText(usual.upPerSecond))};
    }

    QStringList privacyWordings() const {
        const auto& measured = scene_.run().all<TrustMeasured>();
        // The picture shows a whole round, so ε includes that round.
        const auto& rounds = scene_.run().steps();
        const auto round =
            scene_.focus.instant() ? stepIndexAt(rounds, *scene_.focus.instant()) : std::nullopt;
        const auto after = std::partition_point(measured.begin(), measured.end(), [&](const auto& one) {
            return !round || secondsOf(one.stamp.at) <= rounds[*round].seconds;
        });
        if (after == measured.begin() || !std::isfinite(std::prev(after)->epsilon))
            return {tr("Differential privacy")};
        const QString epsilon = significantText(std::prev(after)->epsilon);
        return {tr("Differential privacy · ε = %1").arg(epsilon), tr("DP · ε = %1").arg(epsilon)};
    }

    void paintClientKey(QPainter& painter, LabelPlacer& labels, const FederatedRound& round) const {
        std::vector<KeyEntry> entries;
        for (const auto seat : {ClientHistory::Seat::Phone, ClientHistory::Seat::Simulated})
            if (history().seatsOf(seat) > 0) entries.push_back(seatKey(scene_.theme, seat));
        if (history().count() > 0 && !hidesAllLabels())
            std::ranges::move(labelKeys(), std::back_inserter(entries));
        if (!offlineShown_.empty()) fatesSeen_.insert(UpdateFate::DroppedOut);
        if (attackers() > 0) entries.push_back(byzantineKey(scene_.theme));
        for (const UpdateFate fate :
             {UpdateFate::Rejected, UpdateFate::DroppedOut, UpdateFate::Late, UpdateFate::Aggregated}) {
            if (round.count(fate) > 0) fatesSeen_.insert(fate);
            if (fate == UpdateFate::Aggregated && history().hasSeats()) continue;
            if (fatesSeen_.contains(fate)) entries.push_back(fateKey(scene_.theme, fate));
        }
        paintKey(painter, labels, scene_, keyRow_, entries);
    }

    const ClientsSpec settings_;
    const int clients_;
    const OfflineClients offline_;
    const std::vector<int> sites_;     ///< that have an aggregator
    const std::vector<Rank> servers_;  ///< by client; empty without aggregators
    DeviceGrid grid_;
    RoundKey arrangedFor_;
    std::vector<int> shown_;    ///< the client in each slot of the grid, site by site
    std::map<int, int> slots_;  ///< by client
    std::set<int> offlineShown_;
    QRectF server_, keyRow_;
    mutable std::set<UpdateFate> fatesSeen_;  ///< they stay in the key, so that it does not flicker
};

}  // namespace

std::unique_ptr<Diagram> makeFederatedDiagram(const DiagramScene& scene) {
    return std::make_unique<FederatedDiagram>(scene);
}

}  // namespace rondo::ui
