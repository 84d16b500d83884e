#include "engine/outside/script/launch.h"

#include <algorithm>
#include <set>

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/outside/script/mistakes.h"
#include "engine/outside/script/python_choice.h"
#include "engine/outside/script/script_file.h"
#include "engine/outside/script/script_world.h"
#include "engine/settings/outside_settings.h"

namespace rondo {

namespace {

/// The Python process of a script. Each run has a world for the script, or one for each of its spawns.
class ScriptSession {
  public:
    explicit ScriptSession(const ScriptLaunch& launch)
        : launch_(launch),
          mainFile_(normalPath(launch.shownSource.empty() ? launch.script : launch.shownSource)),
          main_(valueOrThrow(readScript(mainFile_))) {}

    /// May be called again after a run that has finished.
    ScriptOutcome run(const RunSpec& spec) {
        spec_ = spec;
        world_ = std::make_unique<ScriptWorld>(spec, launch_.records);
        launcherTime_ = {};
        spawns_ = 0;
        try {
            python_ ? endEarlierRun() : start();
            runWorlds();
        } catch (const MistakeFound& found) {
            return finish(RunState::Failed, found.what(), found.mistake);
        } catch (const ScriptInterrupted&) {
            return interrupted();
        } catch (const BadInput&) {
            throw;
        } catch (const std::runtime_error& error) {
            return finish(RunState::Failed, std::string("The run failed: ") + error.what() + '.');
        }
        return finish(RunState::Finished, {});
    }

  private:
    using Action = RankRequest::Action;

    void start() {
        std::vector<std::string> arguments{std::to_string(launch_.maxBytes), normalPath(launch_.script)};
        arguments.insert(arguments.end(), launch_.arguments.begin(), launch_.arguments.end());
        const auto onOutput = [this](const std::string& line, bool isError) {
            world_->print(line);
            if (launch_.onOutput) launch_.onOutput(line, isError);
        };
        python_ = startPython(launch_, arguments, {onOutput, [this] { return shouldStop(); }},
                              PythonProcess::Gpus::Hidden);
    }

    void endEarlierRun() {
        imported_ = steadyNow();
        python_->exchange({});
    }

    bool shouldStop() {
        const Nanoseconds now = steadyNow();
        if (launch_.onProgress && now - lastProgress_ > std::chrono::milliseconds(200)) {
            lastProgress_ = now;
            const std::string steps = world_->steps() > 0 ? counted(world_->steps(), "step") + ", " : "";
            launch_.onProgress(imported_ ? steps + quantityText(secondsOf(world_->now()), Quantity::Time) +
                                               " simulated"
                                         : "Importing PyTorch");
        }
        return launch_.stop.stop_requested() || (launch_.maxSeconds && wallSeconds() > *launch_.maxSeconds);
    }

    double wallSeconds() const { return imported_ ? secondsOf(steadyNow() - *imported_) : 0; }

    void runWorlds() {
        imported_ = steadyNow();
        boost::json::object notebooks;
        if (main_.isNotebook) notebooks[mainFile_] = main_.code;
        std::vector<RankRequest> requests =
            runAlone({{"rank", 0}, {"world_size", spec_.workers}, {"notebooks", notebooks}});
        if (requests.back().action != Action::Spawn) return world_->run(*python_, std::move(requests));
        while (requests.back().action == Action::Spawn || requests.back().action == Action::Clock) {
            const bool spawns = requests.back().action == Action::Spawn;
            if (spawns) spawn(requests.back());
            requests = runAlone(spawns ? boost::json::object() : launcherAnswer());
        }
        if (requests.back().action == Action::Fail)
            throw MistakeFound(reportedMistake(Rank{0}, requests.back()));
    }

    boost::json::object launcherAnswer() const {
        return {{"rank", 0}, {"now_ns", nanosecondsOf(launcherTime_).count()}};
    }
    void advanceLauncher(Picoseconds time) { launcherTime_ = std::min(launcherTime_ + time, kLongestRun); }

    /// Runs the script's first process until it is clear whether it is a rank or spawns the ranks.
    std::vector<RankRequest> runAlone(boost::json::object answer) {
        constexpr std::size_t kMaxRequests = 100'000;
        std::vector<RankRequest> requests;
        do {
            for (RankRequest& request : python_->exchange(answer)) {
                advanceLauncher(requestedTime(request, spec_.cluster, Rank{0}));
                requests.push_back(std::move(request));
            }
            answer = launcherAnswer();
        } while (requests.back().action == Action::Clock && requests.size() < kMaxRequests);
        return requests;
    }

    void spawn(RankRequest request) {
        const double ranks = request.amount.value_or(0);
        if (ranks < 1 || ranks > kMaxScriptRanks) {
            request.text = "spawns " + plainNumber(ranks) + " processes, but a script can have 1 to " +
                           std::to_string(kMaxScriptRanks) + " ranks";
            throw MistakeFound(reportedMistake(Rank{0}, request));
        }
        RunSpec spec = spec_;
        spec.workers = static_cast<std::int64_t>(ranks);
        std::erase_if(spec.cluster.overrides,
                      [&](const WorkerOverride& own) { return own.worker >= spec.workers; });
        world_ = std::make_unique<ScriptWorld>(spec, launch_.records);
        if (++spawns_ > 1)
            world_->record().warn("The script spawned its ranks " + std::to_string(spawns_) +
                                  " times. The report covers the last spawn.");
        if (spec.workers != spec_.workers)
            world_->record().warn("The script spawned " + counted(spec.workers, "rank") +
                                  " itself, so the setting of " + counted(spec_.workers, "worker") +
                                  " did not apply.");
        world_->run(*python_, {});
        advanceLauncher(world_->now());
    }

    ScriptOutcome interrupted() {
        const auto position = imported_ ? python_->position() : std::nullopt;
        const std::string where =
            position && !position->file.empty()
                ? " while rank " + std::to_string(world_->runningRank().value) + " was" + atPlaceOf(*position)
                : "";
        if (!launch_.stop.stop_requested())
            return finish(RunState::Failed, "The script exceeded its time limit of " +
                                                plainNumber(launch_.maxSeconds.value_or(0)) + " s" + where +
                                                '.');
        world_->record().warn("The script was stopped" + where + '.');
        return finish(RunState::Stopped, {});
    }

    void attachSources(const std::optional<ScriptMistake>& mistake) {
        constexpr std::size_t kMaxFiles = 50;
        std::set<std::string> files;
        if (mistake)
            for (const RankAtFault& rank : mistake->ranks) files.insert(rank.file);
        for (const LabelDefined& label : world_->record().labels())
            if (files.size() < kMaxFiles) files.insert(label.file);
        files.erase(mainFile_);
        world_->record().attach(SourceAttached{{}, mainFile_, main_.code});
        for (const std::string& file : files)
            if (const auto text = readScript(file))
                world_->record().attach(SourceAttached{{}, file, text->code});
    }

    ScriptOutcome finish(RunState status, const std::string& error,
                         const std::optional<ScriptMistake>& mistake = {}) {
        if (python_) python_->flushOutput();
        if (status != RunState::Finished) python_.reset();
        attachSources(mistake);
        if (main_.skippedCommands > 0)
            world_->record().warn("Rondo skipped " + counted(main_.skippedCommands, "IPython command") +
                                  " in the notebook, such as lines with %, ! or ?.");
        Report report = world_->finish(mistake);
        report.status = status;
        report.error = error;
        report.wallSeconds = wallSeconds();
        if (status == RunState::Failed) report.bottleneck = {.cause = error};
        if (status == RunState::Finished && report.traffic.messages == 0)
            report.notices.emplace_back(
                "The ranks sent nothing to each other. Check that there are several workers, and that the "
                "script takes its distributed path. In PyTorch, that begins with init_process_group().");
        return {std::move(world_->record()),
                std::move(report),
                world_->targets(),
                world_->exits(),
                world_->flops(),
                world_->cases()};
    }

    const ScriptLaunch& launch_;
    const std::string mainFile_;
    const ScriptText main_;
    RunSpec spec_;
    std::unique_ptr<ScriptWorld> world_;
    std::unique_ptr<PythonProcess> python_;
    std::optional<Nanoseconds> imported_;
    Nanoseconds lastProgress_{0};
    Picoseconds launcherTime_{0};
    int spawns_ = 0;
};

}  // namespace

ScriptOutcome launchScript(const ScriptLaunch& launch) {
    return ScriptSession(launch).run(launch.spec);
}

void launchScript(const ScriptLaunch& launch, std::span<const RunSpec> specs,
                  const std::function<bool(ScriptOutcome)>& onOutcome) {
    ScriptSession session(launch);
    for (const RunSpec& spec : specs) {
        ScriptOutcome outcome = session.run(spec);
        const bool finished = outcome.report.status == RunState::Finished;
        if (!onOutcome(std::move(outcome)) || !finished) return;
    }
}

}  // namespace rondo
