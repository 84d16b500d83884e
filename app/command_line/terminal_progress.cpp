#include "app/command_line/terminal_progress.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/terminal.h"
#include "engine/base/text.h"
#include "engine/comm/control/progress_rule.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/layer_outline.h"
#include "engine/results/metrics.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

using Clock = std::chrono::steady_clock;

int terminalWidth() {
    winsize size{};
    return ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

std::string duration(double seconds) {
    const auto whole = static_cast<long>(seconds + 0.5);
    return whole < 3600 ? formatText("{}:{:02}", whole / 60, whole % 60)
                        : formatText("{}:{:02}:{:02}", whole / 3600, whole / 60 % 60, whole % 60);
}

/// Outside a simulation, a few workers take turns to train the clients of a federated run.
std::string participantsOf(const RunSpec& spec, std::int64_t ranks) {
    if (!traitsOf(spec).hasClients()) return counted(ranks, "worker");
    const std::string clients = counted(clientsOf(spec)->clients, "client");
    return spec.runOn == RunOn::Virtual ? clients : clients + " on " + counted(ranks, "worker");
}

}  // namespace

TerminalProgress::TerminalProgress() : terminal_(isatty(STDERR_FILENO) != 0), thread_([this] { serve(); }) {}

TerminalProgress::~TerminalProgress() {
    queue_.close();
    thread_.join();
    if (barShown_) showStatusLine("");
}

void TerminalProgress::serve() {
    std::vector<Event> batch;
    while (queue_.wait(std::chrono::milliseconds(100))) {
        // Without this pause the thread would wake for every step of every worker.
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
        queue_.drain(batch);
        for (const Event& event : batch) take(event);
        showRelayed();
        if (terminal_ && running_ && Clock::now() - drawn_ >= std::chrono::milliseconds(100)) redraw();
    }
}

void TerminalProgress::line(const std::string& text) {
    if (barShown_) showStatusLine("");
    std::fprintf(stderr, "%s\n", withoutCommands(text).c_str());
    barShown_ = false;
}

/// The first words are a line; how far the work is then replaces itself, and is shown on a terminal only.
void TerminalProgress::prepare(const std::string& what) {
    if (what.empty()) return;
    if (!preparing_) return line(what + " …");
    if (!terminal_) return;
    showStatusLine(withoutCommands(what));
    barShown_ = true;
}

void TerminalProgress::take(const Event& event) {
    std::visit(
        Overloaded{
            [&](const RunStarted& e) {
                planned_ = e.plannedSteps;
                const auto spec = parseRecordedSpec(e.spec);
                if (spec && serves(*spec)) planned_ = spec->requests.count;
                name_ = spec ? spec->name : "Run";
                modelled_ = spec && (spec->weights.modelled || isOutside(*spec));
                if (spec && isOutside(*spec)) return line(name_ + ": " + counted(e.workers, "rank"));
                line(name_ + ": " + (spec ? participantsOf(*spec, e.workers) : counted(e.workers, "worker")) +
                     ", " + counted(e.parameters, "parameter") + (e.virtualTime ? ", simulated time" : ""));
                if (const auto* model = spec ? std::get_if<LayersModel>(&spec->model) : nullptr)
                    for (const OutlinedLayer& layer : outlineOf(*model, inspectData(spec->data).shape).layers)
                        if (!layer.hint.empty()) line("note: model.layers: " + layer.hint);
            },
            [&](const RunStateChanged& e) {
                if (e.state == RunState::Preparing) prepare(e.detail);
                if (e.state == RunState::Paused && running_) line("paused");
                preparing_ = e.state == RunState::Preparing;
                if (e.state == RunState::Running && !running_) began_ = Clock::now();
                running_ = e.state == RunState::Running;
            },
            [&](const RunEnded&) { running_ = false; },
            [&](const Notice& e) {
                std::string text = e.text;
                if (const std::size_t at = text.find(shownReason_); at != std::string::npos)
                    text.erase(at, shownReason_.size());
                line((e.kind == Notice::Kind::Information ? "note: " : "warning: ") + text);
            },
            [&](const Evaluated& e) {
                shownReason_.clear();
                if (modelled_) return;  // such weights learn nothing
                score_ = "  " + scoreNoun(mainScoreOf(e)) + ' ' +
                         preciseText(e.score(), infoOf(mainScoreOf(e)).unit);
                std::string scores;
                for (const auto& [metric, value] : scoresIn(e))
                    scores += formatText("   {} {:>7}", infoOf(metric).lowerLabel(),
                                         preciseText(value, infoOf(metric).unit));
                // A secure private run withholds its training loss; a diverged run has no test loss either.
                const bool withheld = std::isnan(e.trainLoss) && !std::isnan(e.testLoss);
                line(formatText("step {:6}   train loss {:>8}   test loss {:8.4f}{}", e.step,
                                withheld ? "-" : formatText("{:.4f}", e.trainLoss).c_str(), e.testLoss,
                                scores));
            },
            [&](const StepCompleted& e) {
                step_ = std::int64_t{e.step} + 1;
                loss_ = e.loss;
            },
            [&](const ServingMeasured& e) {
                step_ = e.answered;
                serving_ = formatText("  {} queued", e.waiting);
                if (std::isfinite(e.p95)) serving_ += formatText("  p95 latency {:.3g} ms", e.p95);
            },
            [&](const Throughput& e) { rate_ = e.samplesPerSecond; },
            [&](const MemberChanged& e) { showMember(e); },
            [&](const WorldChanged& e) {
                shownReason_ = " (" + e.why + ")";
                if (e.generation > 0)
                    line("continuing from step " + std::to_string(e.firstStep + 1) + " with " +
                         counted(e.workers, "worker") + ": " + e.why);
                else if (!e.why.empty())
                    line("starting with " + counted(e.workers, "worker") + ": " + e.why);
            },
            [&](const RouteChosen& e) {
                if (e.relayed) relayed_.emplace_back(e.stamp.rank.value, e.peer.value);
            },
            [](const auto&) {},  // shown by the window and in recordings only
        },
        event);
}

/// Measurements of a member change all the time, so there is a line only if its state or detail has changed.
/// The run itself announces the loss of one of its workers, together with what follows from it.
void TerminalProgress::showMember(const MemberChanged& member) {
    using State = MemberChanged::State;
    std::string news =
        member.name + (member.state == State::Left ? " has " : " is ") + std::string(nameOf(member.state));
    if (!member.detail.empty()) news += ": " + member.detail;
    if (member.detail.starts_with(kDownloadDetail)) {
        Clock::time_point& shown = downloadShown_[member.member];
        if (Clock::now() - shown < std::chrono::seconds(5)) return;
        shown = Clock::now();
        news = member.name + " is " + member.detail;
    }
    if (member.detail == kProofDetail || member.detail.starts_with(kHeldBackDetail))
        news = member.name + " is " + member.detail;
    const bool gone =
        member.state == State::Lost || member.state == State::Left || member.state == State::Removed;
    const auto before = std::exchange(members_[member.member], {member.state, news});
    if (before.second != news && !(gone && before.first == State::Training)) line(news);
}

/// One line for all pairs that arrived in one batch: behind a firewall every pair of ranks is relayed.
void TerminalProgress::showRelayed() {
    if (relayed_.empty()) return;
    constexpr std::size_t kNamed = 8;
    std::string pairs;
    for (std::size_t i = 0; i < std::min(relayed_.size(), kNamed); ++i)
        pairs += (i > 0 ? ", " : "") + formatText("{} and {}", relayed_[i].second, relayed_[i].first);
    if (relayed_.size() > kNamed) pairs += formatText(" and {} more pairs", relayed_.size() - kNamed);
    line("traffic is relayed by the host between ranks " + pairs);
    relayed_.clear();
}

void TerminalProgress::redraw() {
    drawn_ = Clock::now();
    std::string text = serving_;
    if (text.empty() && !modelled_) text = formatText("  loss {:.4f}", loss_);
    text += score_;
    if (rate_ > 0) text += formatText("  {:.0f} samples/s", *rate_);
    if (rate_ == 0) {
        text += "  waiting";
    } else if (planned_ > 0 && step_ > 0) {
        const double passed = std::chrono::duration<double>(Clock::now() - began_).count();
        text += "  " + duration(passed / static_cast<double>(step_) * static_cast<double>(planned_ - step_)) +
                " left";
    }
    const std::string count =
        planned_ > 0 ? formatText("{}/{}", step_, planned_) : formatText("step {}", step_);
    const int width = std::clamp(terminalWidth() - static_cast<int>(text.size() + count.size()) - 5, 0, 40);
    std::string bar;
    if (planned_ > 0 && width >= 5) {
        const double share = static_cast<double>(step_) / static_cast<double>(planned_);
        const auto full = static_cast<int>(width * std::clamp(share, 0.0, 1.0));
        bar = '[';
        bar.append(static_cast<std::size_t>(full), '#').append(static_cast<std::size_t>(width - full), '-');
        bar += "] ";
    }
    showStatusLine(bar + count + text);
    barShown_ = true;
}

}  // namespace rondo::cli
