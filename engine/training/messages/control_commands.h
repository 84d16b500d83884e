#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/result.h"
#include "engine/lessons/poll.h"
#include "engine/spec/run_spec.h"
#include "engine/training/messages/phone_settings.h"

namespace rondo {

// Commands of a window to the process that trains for it, one JSON object a line on that process's standard
// input. Its standard output is a stream of events (events/RECORDING.md). With two processes a crash in
// training never takes the window down. `rondo-cli engine` is the second one; it serves one run after the
// other until Quit or end of file.
//
//     {"do":"start","spec":"<settings, JSON as text>","record":"<file>","resume":"<file>",
//      "weights":"<file>","checkpoint":"<file>","every":100,"branch_from":"<recording>",
//      "branch_at":120,"kill":[2],"phones":true,"pause_after":8}            all but spec may be left out
//     {"do":"pause"}  {"do":"resume"}  {"do":"step"}  {"do":"stop"}  {"do":"quit"}
//     {"do":"resume","pause_after":20}                                      counted from the run's start
//     {"do":"speed","factor":0.1}
//     {"do":"fault","fault":{"kind":"slow","worker":2,"factor":4}}          as in the settings, but
//                                                                           without at_…: it begins now
//     {"do":"start_worker","worker":1}                                      without worker: a new one
//     {"do":"skip_downloads"}
//     {"do":"checkpoint","file":"<file>"}
//     {"do":"model","file":"<file>","error_file":"<file>"}                  error_file may be left out
//     {"do":"ask","question":7,"sample":[0,0.5,…],"text":"…"}               one of the last two
//     {"do":"examine"}
//     {"do":"reconstruct","question":8,"client":3,"spec":"<settings>"}      spec may be left out
//     {"do":"open_room","listen":":7077","secure":true,"code":"K7M-Q2X",
//      "browsers":false}                                                    each may be left out
//     {"do":"browsers","allowed":false}
//     {"do":"phones","invited":true,"round_seconds":1,"deadline_seconds":3,
//      "simulated":false,"attackers":0}                                     all but invited may be left out
//     {"do":"close_room"}  {"do":"rename","member":3,"name":"desk 7"}
//     {"do":"remove","member":3,"why":"…"}
//     {"do":"poll","poll":{"id":7,…}}                                       as in net/PROTOCOL.md

inline constexpr std::size_t kMostControlBytes = 4u << 20;  ///< of one line; longer ones are refused

struct StartRun {
    static constexpr std::string_view kind = "start";
    std::string spec = {};        ///< settings as JSON text; problems come back as a RunEnded of state Failed
    std::string recordFile = {};  ///< empty: not recorded
    std::string resumeFile = {};  ///< a checkpoint to continue from; empty: from the beginning
    std::string checkpointFile = {};   ///< replaced by each new checkpoint; empty: only on request
    std::int64_t checkpointEvery = 0;  ///< steps between two checkpoints; 0: only one, at the end
    /// The recording of a run to branch from; `spec` and the next two are then a BranchChoice.
    std::string branchFrom = {};
    std::int64_t branchAt = 0;
    std::vector<std::int64_t> killed = {};
    bool phones = false;  ///< the invited phones of the class are the clients
    /// Gets the last weights before RunEnded is sent, if the run has any and they are finite.
    std::string weightsFile = {};
    std::int32_t pauseAfter = 0;  ///< if positive, the run pauses when it has completed this many steps
    static void fields(auto& io, auto& c) {
        io("spec", c.spec);
        io.optional("record", c.recordFile);
        io.optional("resume", c.resumeFile);
        io.optional("checkpoint", c.checkpointFile);
        io.optional("every", c.checkpointEvery, 0);
        io.optional("branch_from", c.branchFrom);
        io.optional("branch_at", c.branchAt, 0);
        io.optional("kill", c.killed);
        io.optional("phones", c.phones);
        io.optional("weights", c.weightsFile);
        io.optional("pause_after", c.pauseAfter, 0);
    }
    bool operator==(const StartRun&) const = default;
};
/// At the next step border all ranks share.
struct PauseRun {
    static constexpr std::string_view kind = "pause";
    bool operator==(const PauseRun&) const = default;
};
struct ResumeRun {
    static constexpr std::string_view kind = "resume";
    std::int32_t pauseAfter = 0;  ///< as in StartRun
    static void fields(auto& io, auto& c) { io.optional("pause_after", c.pauseAfter, 0); }
    bool operator==(const ResumeRun&) const = default;
};
/// One step more, then pause.
struct StepRun {
    static constexpr std::string_view kind = "step";
    bool operator==(const StepRun&) const = default;
};
/// Ends cleanly, with a report.
struct StopRun {
    static constexpr std::string_view kind = "stop";
    bool operator==(const StopRun&) const = default;
};
struct SetSpeed {
    static constexpr std::string_view kind = "speed";
    /// Virtual seconds per wall second at most; 0 = no limit. Ignored outside `virtual`.
    double factor = 0;
    static void fields(auto& io, auto& c) { io("factor", c.factor, 0); }
    bool operator==(const SetSpeed&) const = default;
};
/// Ignored when no run is under way. It names workers and servers by their places (results/rank_places.h).
struct InjectFault {
    static constexpr std::string_view kind = "fault";
    FaultSpec fault;
    static void fields(auto& io, auto& c) { io("fault", c.fault); }
    bool operator==(const InjectFault&) const = default;
};
/// Starts a lost worker of a run on processes or in a class again, or adds one. A Notice says why if it
/// cannot.
struct StartWorker {
    static constexpr std::string_view kind = "start_worker";
    std::int64_t worker = -1;  ///< its place; −1 for a new one
    static void fields(auto& io, auto& c) { io.defaulted("worker", c.worker); }
    bool operator==(const StartWorker&) const = default;
};
/// See RunControl::skipDownloads.
struct SkipDownloads {
    static constexpr std::string_view kind = "skip_downloads";
    bool operator==(const SkipDownloads&) const = default;
};
/// Written at the next step border that all ranks share. A Notice names the file, or says why there is none.
struct WriteCheckpoint {
    static constexpr std::string_view kind = "checkpoint";
    std::string file;
    static void fields(auto& io, auto& c) { io("file", c.file, 1); }
    bool operator==(const WriteCheckpoint&) const = default;
};

/// The model that the latest run has ended with; .onnx, .pt, .c or else .safetensors, as the file's name
/// says. A Notice names the file, or says why there is none.
struct WriteModel {
    static constexpr std::string_view kind = "model";
    std::string file;
    /// If set, no Notice is sent, and the reason for a failure is written to this file instead.
    std::string errorFile = {};
    static void fields(auto& io, auto& c) {
        io("file", c.file, 1);
        io.optional("error_file", c.errorFile);
    }
    bool operator==(const WriteModel&) const = default;
};

/// What the model says to this sample, as it is now: during a run, after it, or the one that its settings
/// begin with. Answered by ModelAnswered events. Of several questions that wait only the last is answered.
struct AskModel {
    static constexpr std::string_view kind = "ask";
    std::int64_t question = 0;   ///< any number, for the answer
    std::vector<double> sample;  ///< its values as the data has them: pixels from 0 to 1, row by row
    std::string text;            ///< for a model of texts
    static void fields(auto& io, auto& c) {
        io("question", c.question);
        io.optional("sample", c.sample);
        io.optional("text", c.text);
    }
    bool operator==(const AskModel&) const = default;
};
/// Answered by a ModelExamined event.
struct ExamineModel {
    static constexpr std::string_view kind = "examine";
    bool operator==(const ExamineModel&) const = default;
};

/// What a curious server learns from the update that this client would send now. Answered by PictureGuessed
/// events. A later one ends the earlier.
struct ReconstructPicture {
    static constexpr std::string_view kind = "reconstruct";
    std::int64_t question = 0;  ///< any number, for the answer
    std::int32_t client = 0;    ///< or worker, where there are no clients; −1: none, only ends the earlier
    /// JSON as text: the client of a run with these settings, before its first step. Empty: the latest run,
    /// as it stands.
    std::string spec = {};
    static void fields(auto& io, auto& c) {
        io("question", c.question);
        io("client", c.client, -1);
        io.optional("spec", c.spec);
    }
    bool operator==(const ReconstructPicture&) const = default;
};

// The room: machines that join this one. It stays open from run to run; RoomChanged and MemberChanged events
// describe it. A run with `run_on: lab` takes the members that are ready.

/// A room that is already open is closed first.
struct OpenRoom {
    static constexpr std::string_view kind = "open_room";
    std::string listen = ":7077";  ///< address:port, or :port on all addresses
    bool secure = false;           ///< the page for browsers uses HTTPS
    std::string code = {};         ///< empty: a new one. A restarted host passes its old code
    bool browsers = true;          ///< serve the voting page
    bool keepsCode = false;  ///< use the code and certificate of the last class here, if that kept them too
    bool plain = false;      ///< no encryption, and one code for all
    static void fields(auto& io, auto& c) {
        io.defaulted("listen", c.listen);
        io.optional("secure", c.secure);
        io.optional("plain", c.plain);
        io.optional("code", c.code);
        io.defaulted("browsers", c.browsers);
        io.optional("keep_code", c.keepsCode);
    }
    bool operator==(const OpenRoom&) const = default;
};
/// Turns the open room's voting page on or off. Turning it off disconnects all browsers.
struct AllowBrowsers {
    static constexpr std::string_view kind = "browsers";
    bool allowed = true;
    static void fields(auto& io, auto& c) { io("allowed", c.allowed); }
    bool operator==(const AllowBrowsers&) const = default;
};
/// Invites the open room's browsers to train, or changes how they do. Withdrawing it stops their run.
struct InvitePhones {
    static constexpr std::string_view kind = "phones";
    PhoneSettings settings;
    static void fields(auto& io, auto& c) { PhoneSettings::fields(io, c.settings); }
    bool operator==(const InvitePhones&) const = default;
};
/// A run over the members ends first, with a report.
struct CloseRoom {
    static constexpr std::string_view kind = "close_room";
    bool operator==(const CloseRoom&) const = default;
};
struct RenameMember {
    static constexpr std::string_view kind = "rename";
    std::uint32_t member = 0;
    std::string name;
    static void fields(auto& io, auto& c) {
        io("member", c.member, 1);
        io.defaulted("name", c.name);
    }
    bool operator==(const RenameMember&) const = default;
};
struct RemoveMember {
    static constexpr std::string_view kind = "remove";
    std::uint32_t member = 0;
    std::string why;
    static void fields(auto& io, auto& c) {
        io("member", c.member, 1);
        io.defaulted("why", c.why);
    }
    bool operator==(const RemoveMember&) const = default;
};
/// Members with these names get the first ranks of later runs, in this order.
struct OrderWorkers {
    static constexpr std::string_view kind = "order_workers";
    std::vector<std::string> names;
    static void fields(auto& io, auto& c) { io("names", c.names); }
    bool operator==(const OrderWorkers&) const = default;
};
/// Replaces what the machines of the room are asked. Their answers come as VoteCast events.
struct ShowPoll {
    static constexpr std::string_view kind = "poll";
    Poll poll;
    static void fields(auto& io, auto& c) { io("poll", c.poll); }
    bool operator==(const ShowPoll&) const = default;
};
struct Quit {
    static constexpr std::string_view kind = "quit";
    bool operator==(const Quit&) const = default;
};

using ControlCommand = std::variant<StartRun, PauseRun, ResumeRun, StepRun, StopRun, SetSpeed, InjectFault,
                                    WriteCheckpoint, WriteModel, AskModel, ExamineModel, ReconstructPicture,
                                    OpenRoom, CloseRoom, RenameMember, RemoveMember, ShowPoll, AllowBrowsers,
                                    InvitePhones, OrderWorkers, StartWorker, SkipDownloads, Quit>;

/// Without the line end; no line end is inside.
std::string toLine(const ControlCommand& command);
/// Problems name what is wrong: not JSON, an unknown command or key, a missing or impossible value.
Result<ControlCommand> parseCommand(std::string_view line);

}  // namespace rondo
