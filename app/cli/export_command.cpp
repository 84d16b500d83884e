#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <memory>
#include <optional>
#include <stdexcept>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "engine/base/atomic_file.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/base/typed_input.h"
#include "engine/events/limited_messages.h"
#include "engine/events/recording.h"
#include "engine/events/recording_ends.h"
#include "engine/exports/jobs_export.h"
#include "engine/exports/run_export.h"
#include "engine/exports/study_export.h"
#include "engine/results/numbered_events.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/stored/runs/stored_epsilon.h"
#include "engine/stored/runs/stored_events.h"

namespace rondo::cli {

namespace {

namespace fs = std::filesystem;

template <Named Choice>
Choice choiceOf(const std::string& option, const std::string& typed, const char* others = "") {
    std::string allowed;
    for (std::size_t i = 0; i < namesOf(Choice{}).size(); ++i) {
        const std::string_view name = namesOf(Choice{})[i];
        if (sameName(typed, name)) return static_cast<Choice>(i);
        allowed += (i == 0 ? "" : i + 1 == namesOf(Choice{}).size() ? " or " : ", ") + std::string(name);
    }
    throw BadInput(Problem{option, typed + ", expected " + allowed + others});
}

enum class ExportFormat { Perfetto, Tensorboard, Csv, Svg, Latex, Markdown };
constexpr auto namesOf(ExportFormat) {
    return nameList("perfetto", "tensorboard", "csv", "svg", "latex", "markdown");
}
constexpr auto kEndings = nameList(".pftrace", "", ".csv", ".svg", ".tex", ".md");
constexpr auto kOpenedBy =
    nameList("open it at https://ui.perfetto.dev", "open it with tensorboard --logdir",
             "open it in a spreadsheet", "open it in a browser",
             "include it with \\input, after \\usepackage{booktabs}", "paste it into a Markdown document");

/// "3" or "3..5".
std::optional<StepRange> stepsOf(const std::string& typed) {
    if (typed.empty()) return {};
    const std::size_t dots = typed.find("..");
    const auto step = [&](const std::string& text) {
        std::int32_t value = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
        if (error != std::errc() || end != text.data() + text.size() || value < 1)
            throw BadInput(
                Problem{"--steps", typed + ", expected a step such as 3, or a range such as 3..5"});
        return value;
    };
    const StepRange steps{step(typed.substr(0, dots)),
                          step(dots == std::string::npos ? typed : typed.substr(dots + 2))};
    if (steps.last < steps.first)
        throw BadInput(Problem{"--steps", "the range " + typed + " ends before it begins"});
    return steps;
}

ExportFormat formatOfRecording(const std::string& typed) {
    for (const ExportFormat format :
         {ExportFormat::Perfetto, ExportFormat::Tensorboard, ExportFormat::Csv, ExportFormat::Svg})
        if (sameName(typed, nameOf(format))) return format;
    throw BadInput(Problem{"--to", typed + ", expected perfetto, tensorboard, csv or svg for a recording; "
                                           "onnx, torch, c or safetensors for a model"});
}

/// Makes the export anew for each run of a recording.
class ExportMaker {
  public:
    explicit ExportMaker(const ExportOptions& options)
        : format(formatOfRecording(options.to)),
          table(options.table.empty() ? CsvTable::Curve : choiceOf<CsvTable>("--table", options.table)),
          steps_(stepsOf(options.steps)) {}
    std::unique_ptr<RunExport> make() const {
        switch (format) {
            case ExportFormat::Perfetto:
                return perfettoExport();
            case ExportFormat::Tensorboard:
                return tensorboardExport();
            case ExportFormat::Csv:
                return csvExport(table);
            case ExportFormat::Svg:
            case ExportFormat::Latex:
            case ExportFormat::Markdown:
                break;
        }
        return svgExport(steps_);
    }
    const ExportFormat format;
    const CsvTable table;

  private:
    const std::optional<StepRange> steps_;
};

/// A file that is there once it is complete, or standard output ("-").
class ExportFile {
  public:
    /// `isFolder`: the file is in this folder, which is made if need be, and named after the recording.
    ExportFile(std::string out, const std::string& recording, bool isFolder) : file_(std::move(out)) {
        if (file_ == "-") return;
        if (isFolder) folder_ = file_, file_ = (folder_ / ("events.out.tfevents." + recording)).string();
    }
    /// Forgets what has been written.
    void restart() {
        forStandardOutput_.clear();
        atomic_.reset();
        bytes_ = 0;
    }
    void write(const std::string& bytes) {
        bytes_ += bytes.size();
        if (file_ == "-") {
            forStandardOutput_ += bytes;
            return;
        }
        if (!atomic_) open();
        atomic_->write(std::as_bytes(std::span(bytes)));
    }
    /// Throws std::runtime_error if it can't be written.
    void finish() {
        if (file_ == "-") return printData(forStandardOutput_);
        const Problems problems = atomic_->finish();
        if (problems.empty()) return;
        std::error_code kept;  // with other files in it the folder stays
        if (madeFolder_) fs::remove(folder_, kept);
        throw std::runtime_error(textOf(problems));
    }
    const std::string& name() const { return file_; }
    std::uint64_t bytes() const { return bytes_; }

  private:
    void open() {
        std::error_code error;
        if (!folder_.empty()) madeFolder_ |= fs::create_directories(folder_, error);
        if (error == std::errc::no_space_on_device) throw std::system_error(error, folder_.string());
        if (error) throw BadInput(Problem{folder_.string(), "cannot create this folder: " + error.message()});
        atomic_ = std::make_unique<AtomicFile>(file_);
    }

    std::string file_;
    fs::path folder_;
    bool madeFolder_ = false;
    std::unique_ptr<AtomicFile> atomic_;
    std::string forStandardOutput_;
    std::uint64_t bytes_ = 0;
};

/// The file of --out, or a new one in the current folder. `table` is empty for the default table.
ExportFile exportFileFor(const ExportOptions& options, ExportFormat format, std::string_view table) {
    const std::string recording = fs::path(options.file).stem().string();
    // TensorBoard compares the folders that lie in one.
    if (format == ExportFormat::Tensorboard)
        return {options.out.empty() ? "tensorboard/" + recording : options.out, recording, true};
    const std::string begin = table.empty() ? recording : recording + "-" + std::string(table);
    const std::string ending(kEndings[static_cast<std::size_t>(format)]);
    return {options.out.empty() ? newFileName(begin, ending) : options.out, recording, false};
}

int printExported(const ExportOptions& options, ExportFormat format, const ExportFile& file,
                  std::uint64_t events, const std::optional<Problem>& cut,
                  const std::string& noun = "event") {
    if (options.json) {
        const boost::json::object outcome{
            {"to", std::string(nameOf(format))},
            {"file", file.name()},
            {"bytes", file.bytes()},
            {noun + 's', events},
            {"cut", cut ? boost::json::value(cut->text()) : boost::json::value()}};
        print(prettyPrint(outcome) + "\n");
        return kDone;
    }
    if (options.out == "-") return kDone;
    std::string hint(kOpenedBy[static_cast<std::size_t>(format)]);
    if (format == ExportFormat::Tensorboard)
        hint += " " + (options.out.empty() ? "tensorboard" : options.out);
    print(file.name() + ": " + counted(events, noun) + "; " + hint + "\n");
    return kDone;
}

enum class JobsTable { Jobs, Spans };
constexpr auto namesOf(JobsTable) {
    return nameList("jobs", "spans");
}

int exportJobs(const ExportOptions& options) {
    if (!sameName(options.to, "perfetto") && !sameName(options.to, "csv") && !sameName(options.to, "svg"))
        throw BadInput(Problem{"--to", options.to + ", expected perfetto, csv or svg for a shared cluster"});
    if (!options.steps.empty())
        throw BadInput(Problem{"--steps", "this option needs the recording of a single run"});
    const auto format = choiceOf<ExportFormat>("--to", options.to);
    const bool spans =
        !options.table.empty() &&
        choiceOf<JobsTable>("--table", options.table, " for a shared cluster") == JobsTable::Spans;
    const auto jobs = readJobsRecording(options.file);
    if (!jobs) throw BadInput(jobs.problems());
    const auto write = format == ExportFormat::Perfetto ? jobsPerfetto
                       : format == ExportFormat::Svg    ? jobsSvg
                       : spans                          ? jobSpansCsv
                                                        : jobsCsv;
    ExportFile file = exportFileFor(options, format, spans ? "spans" : "");
    file.write(write(*jobs));
    file.finish();

    const JobsHistory& history = jobs->outcome.history;
    std::optional<Nanoseconds> end = write == jobsCsv ? std::nullopt : history.segmentsEnd;
    if (write == jobsPerfetto && history.stepDetailsEnd)
        end = std::min(end.value_or(Nanoseconds::max()), *history.stepDetailsEnd);
    std::optional<Problem> cut;
    if (end)
        cut = Problem{options.file, "the recording reached its size limit, and is complete only up to " +
                                        roundedNumber(secondsOf(*end)) + " s"};
    if (cut) std::fprintf(stderr, "note: %s\n", cut->text().c_str());
    return printExported(options, format, file, history.segments.size() + history.activities.size(), cut);
}

StudyGrid gridToExport(const Study& study, const std::string& score) {
    StudyGrid grid(study);
    if (grid.metrics.empty())
        throw BadInput(Problem{"--to", "no run has finished, so there is no table yet"});
    if (score.empty()) return grid;
    std::string known;
    for (const Metric metric : grid.metrics) {
        if (sameName(score, infoOf(metric).column)) return StudyGrid(study, metric);
        known.append(known.empty() ? "" : ", ").append(infoOf(metric).column);
    }
    throw BadInput(Problem{"--score", score + ", expected one of " + known});
}

std::string studyExport(const Study& study, ExportFormat format, StudyTable table, const std::string& score) {
    if (format == ExportFormat::Csv) return studyCsv(study, table);
    if (format == ExportFormat::Svg) return studySvg(study);
    const StudyGrid grid = gridToExport(study, score);
    return format == ExportFormat::Latex ? studyLatex(grid) : studyMarkdown(grid);
}

int exportStudy(const Study& study, const ExportOptions& options) {
    const bool isTable = sameName(options.to, "latex") || sameName(options.to, "markdown");
    if (!isTable && !sameName(options.to, "csv") && !sameName(options.to, "svg"))
        throw BadInput(Problem{"--to", options.to + ", expected csv, svg, latex or markdown for a report"});
    if (!options.steps.empty())
        throw BadInput(Problem{"--steps", "this option needs the recording of a single run"});
    const auto format = choiceOf<ExportFormat>("--to", options.to);
    const auto table = options.table.empty()
                           ? StudyTable::Curve
                           : choiceOf<StudyTable>("--table", options.table, " for a report");
    if (format == ExportFormat::Svg && table == StudyTable::Summary)
        throw BadInput(Problem{"--table", "the summary is a table, so it needs --to csv"});
    ExportFile file = exportFileFor(options, format, table == StudyTable::Curve ? "" : nameOf(table));
    file.write(studyExport(study, format, table, options.score));
    file.finish();
    if (study.missing > 0)
        std::fprintf(stderr, "note: the study lacks %s\n", counted(study.missing, "run").c_str());
    const auto hasCurve = [](const Study::Run& run) { return run.report.history.size() > 1; };
    if (!isTable && table != StudyTable::Summary && !study.runs.empty() &&
        std::ranges::none_of(study.runs, hasCurve))
        std::fputs("note: the runs were evaluated only at their end; set evaluate_every for curves\n",
                   stderr);
    return printExported(options, format, file, study.runs.size(), std::nullopt, "run");
}

}  // namespace

int exportCommand(const ExportOptions& options) {
    if (!options.parts.empty()) {
        std::vector<std::string> files{options.file};
        files.append_range(options.parts);
        return exportStudy(joinedParts(files), options);
    }
    if (isJobsRecording(options.file)) return exportJobs(options);
    if (const auto study = readStudy(options.file)) return exportStudy(*study, options);
    const ExportMaker maker(options);
    if (fs::path(options.file).extension() == ".safetensors")
        throw BadInput(Problem{options.file, "this file contains weights, but --to " +
                                                 std::string(nameOf(maker.format)) +
                                                 " needs a .rondo recording from run --record; export a "
                                                 "model to onnx, torch, c or safetensors"});
    ExportFile file =
        exportFileFor(options, maker.format, maker.table == CsvTable::Curve ? "" : nameOf(maker.table));

    std::unique_ptr<RunExport> run = maker.make();
    std::uint64_t events = 0, runs = 0;
    int ranksWithMessages = 0;  // set if the export rests on messages that only these ranks have
    StoredEpsilonCheck epsilon;
    const auto ends = readEnds(options.file);
    EventNumbering numbering(ends ? ends->ended : std::nullopt);
    const auto end = readStoredEvents(options.file, [&](std::vector<Event>& some) {
        for (Event& event : some) {
            // A class may have had several runs: the last one counts, as where a recording is replayed.
            if (std::holds_alternative<RunStarted>(event) && runs++ > 0) {
                run = maker.make();
                file.restart();
                events = 0;
                ranksWithMessages = 0;
            }
            if (const auto* limit = std::get_if<MessagesLimited>(&event)) ranksWithMessages = limit->ranks;
            if (std::holds_alternative<RunEnded>(event) && maker.format != ExportFormat::Perfetto)
                ranksWithMessages = 0;
            if (numbering.translate(event)) run->take(event);
            ++events;
        }
        epsilon.annotate(some);
        if (const std::string bytes = run->takeBytes(); !bytes.empty()) file.write(bytes);
        return true;
    });
    if (!end) throw BadInput(end.problems());
    if (events == 0) throw BadInput(*end->cut);
    run->finish();
    file.write(run->takeBytes());
    file.finish();

    if (end->cut)
        std::fprintf(stderr, "note: %s; the events up to there were exported\n", end->cut->text().c_str());
    if (!epsilon.warning().empty()) std::fprintf(stderr, "warning: %s\n", epsilon.warning().c_str());
    if (ranksWithMessages > 0 && (maker.format == ExportFormat::Perfetto || maker.table == CsvTable::Links))
        std::fprintf(stderr, "note: %s\n", limitedMessagesText(ranksWithMessages).c_str());
    if (runs > 1)
        std::fprintf(stderr, "note: only the last of %s was exported\n", counted(runs, "run").c_str());
    return printExported(options, maker.format, file, events, end->cut);
}

}  // namespace rondo::cli
