#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <thread>

#include "app/command_line/interrupt.h"
#include "app/command_line/joining.h"
#include "app/command_line/program.h"
#include "app/room/room.h"
#include "app/trainer/commands.h"
#include "app/trainer/device_choice.h"
#include "app/trainer/kept_room.h"
#include "app/trainer/listed_workers.h"
#include "app/trainer/run_files.h"
#include "app/trainer/scheduled_pause.h"
#include "engine/algorithms/federated/phone_run.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/simulated_class.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/stored/released_names.h"
#include "net/browser/phone_class.h"
#include "net/websocket/url.h"

namespace rondo::cli {

namespace {

/// On standard error; with --json as a line of JSON, like the status lines of workers and viewers.
void reportReady(int ready, std::int64_t workers, const char* noun, const OutputOptions& output) {
    const auto missing = static_cast<long long>(std::max<std::int64_t>(workers - ready, 0));
    const std::string more = missing > 0 ? ", waiting for " + std::to_string(missing) + " more" : "";
    if (output.json)
        std::fprintf(stderr, "{\"news\":\"awaits\",\"ready\":%d,\"workers\":%lld,\"missing\":%lld}\n", ready,
                     static_cast<long long>(workers), missing);
    else if (!output.quiet)
        std::fprintf(stderr, "%d of %s ready%s\n", ready, counted(workers, noun).c_str(), more.c_str());
}

/// The code given with --code; else that of a host which ended here before its class was over, since its
/// machines still dial with it; else a new one. A code that is used again has the same certificate.
KeptRoom::Kept codeOf(const HostOptions& options, const KeptRoom& interrupted) {
    if (options.code.empty()) return interrupted.readOrMake();
    const auto typed = net::readJoinCode(codeGiven(options.code));
    if (!typed) throw BadInput(Problem{"--code", typed.error()});
    KeptRoom::Kept own{{typed->secret, {}}, interrupted.identityFor(*typed)};
    if (!own.identity) {
        const KeptRoom lasting(KeptRoom::Purpose::GivenCodes);
        const KeptRoom::Kept certificate = lasting.readOrMake();
        if (!options.plain && !lasting.identityFor(certificate.code)) lasting.keep(certificate);
        own.identity = certificate.identity;
    }
    if (!options.plain && !net::ExpectedCertificate{{}, typed->fingerprint}.fits(own.identity->fingerprint()))
        std::fputs(
            "note: the certificate of that code is not on this computer, so the code's last ten characters "
            "have changed\n",
            stderr);
    return own;
}

/// Throws BadInput. Returns where to listen.
net::Url checked(const HostOptions& options, const RunSpec& spec) {
    const auto listen = net::readListenAddress(options.listen);
    if (!listen) throw BadInput(Problem{"--listen", listen.error()});
    if (!options.simulation.empty() && serves(spec))
        throw BadInput(
            Problem{"--save-simulation", "only a training run measures the class; omit this option"});
    requireWeights(spec, options.output);
    return *listen;
}

/// To standard output, whose last word is the code; with --json to standard error, since the report goes
/// there.
void printJoinLine(const std::string& line, bool json) {
    std::fprintf(json ? stderr : stdout, "%s\n", line.c_str());
    std::fflush(stdout);
}

void printOtherAddresses(const net::HostPlace& place) {
    std::string others;
    for (const std::string& url : place.others) others += (others.empty() ? "" : ", ") + url;
    if (!others.empty()) std::fprintf(stderr, "This computer's other addresses: %s\n", others.c_str());
}

/// Throws BadInput.
RunSpec specForPhones(const RunSpec& spec, int phones) {
    const ResolvedRun run = resolveRun(valueOrThrow(withPhones(spec, phones)));
    Problems problems = validate(run);
    if (problems.empty()) problems = phoneModelProblems(run.model());
    if (!problems.empty()) throw BadInput(std::move(problems));
    return run.spec();
}

/// Invites the phones, and waits until enough of them are ready. False if a stop was requested first.
bool waitForPhones(net::PhoneClass& phones, const HostOptions& options, const std::stop_token& stop) {
    PhoneSettings settings{.invited = true, .simulated = options.fill};
    settings.roundSeconds = options.roundSeconds.value_or(settings.roundSeconds);
    settings.deadlineSeconds = options.deadlineSeconds.value_or(settings.deadlineSeconds);
    phones.invite(settings);
    const std::int64_t wanted = options.minPhones.value_or(options.fill ? 0 : 1);
    for (int reported = -1; !stop.stop_requested();
         std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
        const int ready = phones.ready();
        if (std::exchange(reported, ready) != ready && wanted > 0)
            reportReady(ready, wanted, "phone", options.output);
        if (ready >= wanted) return true;
    }
    return false;
}

/// Whether the user's settings name the number of clients, and their fraction.
std::pair<bool, bool> givenClients(const SettingsOptions& settings) {
    boost::json::value given = loadUnchecked(settings);
    return {findSetting(given, "algorithm.clients") != nullptr,
            findSetting(given, "algorithm.fraction") != nullptr};
}

/// A run in which each machine became one client resumes with those clients.
SettingsOptions withSavedClients(const HostOptions& options) {
    SettingsOptions settings = options.settings;
    if (options.checkpoints.resume.empty()) return settings;
    const auto saved = readCheckpointHeader(options.checkpoints.resume);
    const ClientsSpec* clients = saved ? clientsOf(saved->spec) : nullptr;
    if (!clients || clients->clients == ClientsSpec().clients) return settings;
    const auto [hasCount, hasFraction] = givenClients(settings);
    if (hasCount) return settings;
    settings.assignments.push_back("algorithm.clients=" + std::to_string(clients->clients));
    if (!hasFraction) settings.assignments.push_back("algorithm.fraction=" + plainNumber(clients->fraction));
    return settings;
}

/// Throws BadInput.
RunSpec specForMachines(const HostOptions& options, const RunSpec& spec, Room& room) {
    if (!options.checkpoints.resume.empty() || withMachinesAsClients(spec) == spec) return spec;
    const auto [hasCount, hasFraction] = givenClients(options.settings);
    RunSpec changed = hasCount ? spec : room.withDefaultClients(spec);
    if (changed == spec) return spec;
    if (hasFraction) clientsOf(changed)->fraction = clientsOf(spec)->fraction;
    if (Problems problems = validate(changed); !problems.empty()) throw BadInput(std::move(problems));
    if (!options.output.quiet)
        std::fputs(
            "note: each machine is one client, because machines bring their own data and algorithm.clients "
            "is not set\n",
            stderr);
    return changed;
}

bool tellsOfDeparture(const std::string& logLine) {
    using State = net::MemberState;
    return std::ranges::any_of(std::array{State::Lost, State::Left, State::Removed}, [&](State state) {
        return logLine.find(": " + std::string(nameOf(state)) + ", ") != std::string::npos;
    });
}

/// False if the file was not written.
bool saveSimulation(const std::string& file, const Report& report) {
    const auto refuse = [&](const std::string& why) {
        std::fprintf(stderr, "rondo-cli: %s: not written, because %s\n", file.c_str(), why.c_str());
        return false;
    };
    if (!report.measuredClass.hasLinks()) return refuse("the links were not measured");
    const RunSpec spec = simulationOf(report, report.spec.name);
    if (const Problems problems = validate(spec); !problems.empty())
        return refuse("the settings do not fit the remaining machines: " + textOf(problems));
    if (const std::string assumed = assumptionsOfSimulation(report.spec, report.measuredClass);
        !assumed.empty())
        std::fprintf(stderr, "note: %s: %s\n", file.c_str(), assumed.c_str());
    if (const std::string error = errorOfSimulation(report); !error.empty())
        std::fprintf(stderr, "warning: %s: the simulated step is %s, compared with the measured one\n",
                     file.c_str(), error.c_str());
    const std::string folder = std::filesystem::absolute(file).parent_path();
    return writeFile(file, prettyPrint(withPathsFor(toStandardJson(spec), folder)) + "\n");
}

}  // namespace

int hostCommand(const HostOptions& options) {
    if (runsToRepeat(options.settings)) keepRecordedDevices();
    const auto [loaded, resumeNote] = loadToTrain(withSavedClients(options), options.checkpoints);
    const OnMachines hosted = options.phones ? OnMachines{specForPhones(loaded, 0), {}} : onMachines(loaded);
    const RunSpec& spec = hosted.spec;
    const net::Url listen = checked(options, spec);
    TrainingOptions training = trainingOptions(spec, options.checkpoints);
    training.resumeNote = resumeNote;
    training.startWithoutAfter = options.startWithoutAfter;
    const KeptRoom kept(KeptRoom::Purpose::RestartOfHost, listen.host, listen.port);
    const KeptRoom::Kept own = codeOf(options, kept);
    for (const std::string& setting : hosted.leftOut)
        if (!options.output.quiet)
            std::fprintf(stderr,
                         "note: %s is ignored, because it describes simulated hardware and this run uses "
                         "real machines\n",
                         setting.c_str());
    if (options.phones && !options.output.quiet)
        for (const std::string& sentence : settingsIgnoredByPhones(loaded))
            std::fprintf(stderr, "note: %s\n", sentence.c_str());

    ListedWorkers listed(options, static_cast<int>(spec.workers));  // its tunnels must outlive the room
    RunControl control(static_cast<int>(spec.workers), false);
    schedulePauseFromEnvironment(control);
    const Interrupt interrupt([&] {
        std::fputs("\nStopping at the next step (press Ctrl-C again to abort) …\n", stderr);
        control.stop();
    });
    RunOutputs outputs(options.output);
    TrainingResult result;
    {
        Room::Options opening;
        opening.host.address = listen.host;
        opening.host.port = listen.port;
        opening.host.calledOff = control.stopToken();
        opening.host.secure = !options.plain;
        opening.host.securePage = options.secure;
        opening.host.browsers = !options.noBrowsers;
        opening.host.code = own.code;
        opening.host.identity = own.identity;
        opening.viewers = true;
        constexpr std::chrono::minutes kTimeToReboot{10};
        if (options.waitSeconds) opening.returnWithin = std::chrono::seconds(*options.waitSeconds);
        opening.replaceWithin = options.waitSeconds ? opening.returnWithin : kTimeToReboot;
        // Unless they are turned off, the progress lines announce a departure and what follows from it.
        opening.log = [quiet = options.output.quiet](const std::string& line) {
            if (quiet || !tellsOfDeparture(line)) std::fprintf(stderr, "%s\n", line.c_str());
        };
        opening.placeChanged = [&](const net::HostPlace& changed) {
            listed.follow(changed);
            const std::string moved =
                "This computer's addresses have changed. Workers join with: " + changed.joinLine;
            std::fprintf(stderr, "%s\n", (changed.problem.empty() ? moved : changed.problem).c_str());
        };
        Room room(std::move(opening), outputs.events());
        room.orderWorkers(listed.workerNames());
        const net::HostPlace& place = room.open();
        kept.keep(own);
        if (!options.fingerprint.empty() &&
            !writeFile(options.fingerprint, net::hexOf(*place.fingerprint) + "\n"))
            return kRunFailed;
        printJoinLine(place.joinLine, options.output.json);
        // Nothing else tells the code of an encrypted class's page.
        if (!options.noBrowsers && (!options.plain || !(options.output.json || options.output.quiet)))
            std::fprintf(stderr, "%s in a browser: %s\n", options.phones ? "Draw and train" : "Watch",
                         net::pageLinkOf(place).c_str());
        if (!options.output.json && !options.output.quiet) printOtherAddresses(place);
        if (options.phones) {
            net::PhoneClass& phones = room.host().phones();
            if (!waitForPhones(phones, options, control.stopToken())) return kRunFailed;
            result = room.trainWithPhones(specForPhones(loaded, phones.ready()), control,
                                          outputs.watching(training));
        } else {
            const auto onChange = [&](int ready) {
                reportReady(ready, spec.workers, "worker", options.output);
            };
            listed.start(place);
            if (!room.waitFor([&] { return listed.expected(); }, control.stopToken(), onChange))
                return kRunFailed;
            listed.awaitSpares(control.stopToken());
            const DeviceChoice choice =
                chooseDeviceOfClass(specForMachines(options, spec, room), room.gpus(), training.resume.get());
            training.deviceNote = choice.note;
            result = room.train(choice.spec, control, outputs.watching(training));
        }
        room.dismiss();
        kept.forget();
    }
    const bool saved = options.simulation.empty() || saveSimulation(options.simulation, result.report);
    const int code = outputs.finish(result);
    return saved ? code : kRunFailed;
}

}  // namespace rondo::cli
