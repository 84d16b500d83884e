#include <algorithm>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <cstdio>
#include <utility>

#include "app/command_line/program.h"
#include "app/command_line/study_request.h"
#include "app/trainer/commands.h"
#include "app/trainer/csv_file.h"
#include "app/trainer/fair_sweep.h"
#include "app/trainer/terminal_runs.h"
#include "engine/studies/run_again.h"
#include "engine/studies/study_file.h"

namespace rondo::cli {

namespace {

/// Makes the runs that a study lacks, and keeps its report up to date.
class StudyMaker {
  public:
    explicit StudyMaker(const RunOptions& options);
    /// Returns the exit code.
    int run();

  private:
    using Clock = std::chrono::steady_clock;

    void takeOverFile();
    void reuse(const Study& study);
    RunOrder orderFor(RunOrder order) const;
    std::vector<StudyRow*> advance();
    bool make(const std::vector<StudyRow*>& wanted);
    bool take(StudyRow& row, const OrderResult& result);
    void writeCsvRows(bool skipsMissing);
    std::string reportText();
    bool savesEachRun() const { return file_ && file_->canBeReplaced(); }
    void save();
    void saveIfCheap();
    int finish();

    const OutputOptions& output_;
    const StudyRequest request_;
    const PlannedRuns planned_;
    std::optional<FairSweep> fair_;
    const SweepTable emptyTable_;
    WatchedInputs inputs_;
    Study head_;  ///< all but the runs
    std::optional<StudyFile> file_;
    std::optional<CsvFile> csv_;
    StudyRuns runs_, repeated_;
    KnownRuns raced_;
    std::size_t racedRuns_ = 0, laterRuns_ = 0, csvRows_ = 0, savedRuns_ = 0;
    std::vector<StudyRow> rows_, tuning_;
    Clock::time_point nextSave_;
    Problems saveProblems_, refusal_;
    bool staysOnGpu_ = false;
    TerminalRuns terminal_;
};

StudyMaker::StudyMaker(const RunOptions& options)
    : output_(options.output),
      request_(StudyRequest::of(options)),
      planned_(request_.plan.runs()),
      fair_(request_.plan.isFair ? std::optional(FairSweep(planned_, request_.plan.seeds)) : std::nullopt),
      emptyTable_(fair_ ? fair_->keys() : planned_.keys, planned_.specs),
      inputs_(planned_.specs),
      head_{.plan = request_.plan, .inputs = inputs_.prints()},
      terminal_(options.output.quiet) {
    if (request_.stored) requireStoredInputs(*request_.stored, head_.inputs, options.settings);
    terminal_.warnOfUnusedSettings(planned_.specs, planned_.keys);
    if (!request_.file.empty()) file_.emplace(request_.file);
    csv_.emplace(options.csv, emptyTable_.csvHeader());
    if (request_.use == StudyRequest::Use::Continues) reuse(*request_.stored);
    if (request_.use == StudyRequest::Use::Repeats) repeated_.addFrom(*request_.stored);
    if (file_) takeOverFile();
    for (std::size_t run = 0; run < planned_.specs.size() && !fair_; ++run)
        if (head_.plan.shard.has(run)) rows_.push_back({planned_.values[run], {planned_.specs[run]}});
}

/// A study in the file is continued if all its runs belong to this one, and is otherwise kept beside it.
void StudyMaker::takeOverFile() {
    const std::optional<Study> present = file_->presentStudy();
    if (!present) return;
    const bool isUnfinishedTwin = present->missing > 0 && isSameStudy(*present, head_);
    const bool isSource =
        request_.use == StudyRequest::Use::Continues && isSameStudy(*present, *request_.stored) &&
        present->plan.keys() == head_.plan.keys() && present->plan.shard == head_.plan.shard;
    if (isUnfinishedTwin || isSource) {
        if (present->runs.size() + present->otherRuns.size() > 0) reuse(*present);
        head_.replaces = present->replaces;
        return;
    }
    head_.replaces = file_->setAside();
    std::fprintf(stderr, "note: the study that was in %s is kept as %s%s\n", request_.file.c_str(),
                 head_.replaces.c_str(), isSameStudy(*present, head_) ? " until this one is complete" : "");
}

void StudyMaker::reuse(const Study& study) {
    runs_.addFrom(study);
    keepRecordedDevices();
    const auto usedGpu = [](const StudyRuns::Entry& entry) {
        return entry.report.device == ComputeDevice::Cuda;
    };
    staysOnGpu_ = !runs_.all().empty() && std::ranges::all_of(runs_.all(), usedGpu);
}

/// A run keeps the device and the data of the stored one that it repeats.
RunOrder StudyMaker::orderFor(RunOrder order) const {
    const StudyRuns::Entry* const earlier = repeated_.find(order);
    const bool needsGpu = earlier ? earlier->report.device == ComputeDevice::Cuda : staysOnGpu_;
    if (needsGpu && order.spec.device == ComputeDevice::Auto) order.spec.device = ComputeDevice::Cuda;
    if (earlier && order.purpose == RunPurpose::Result && repeatsData(earlier->report, order.spec))
        order.storedData = std::make_shared<const DataSchema>(earlier->report.data);
    return order;
}

/// Returns the runs to make next.
std::vector<StudyRow*> StudyMaker::advance() {
    if (fair_) {
        for (; racedRuns_ < runs_.all().size(); ++racedRuns_)
            if (const StudyRuns::Entry& entry = runs_.all()[racedRuns_];
                entry.report.status != RunState::Stopped)
                raced_.add(entry.purpose, RunOutcome::of(entry.report));
        FairSweep::Stage stage = fair_->advance(raced_);
        rows_ = std::move(stage.rows);
        tuning_ = std::move(stage.tuning);
        laterRuns_ = stage.laterRuns;
        head_.answer = std::move(stage.answer);
    }
    std::vector<StudyRow*> wanted;
    for (std::vector<StudyRow>* rows : {&tuning_, &rows_})
        for (StudyRow& row : *rows) {
            if (!row.entry) row.entry = runs_.find(row.order);
            if (!row.entry) wanted.push_back(&row);
        }
    return wanted;
}

/// False if the result cannot be trusted to come from the study's inputs.
bool StudyMaker::take(StudyRow& row, const OrderResult& result) {
    if (inputs_.wereTouched()) return false;
    if (result.isRefused && repeated_.find(row.order) && orderFor(row.order).storedData) {
        refusal_ = {{"", result.report.error}};
        return false;
    }
    const boost::json::value json = toJson(result.report);
    Report report = result.report;
    if (fair_) {
        // A race then decides alike whether it was interrupted or not.
        report = readReport(boost::json::serialize(json)).value_or(report);
        report.spec = result.report.spec;
    }
    row.entry = &runs_.add(row.order.purpose, std::move(report), json);
    return true;
}

/// False if no further run may follow.
bool StudyMaker::make(const std::vector<StudyRow*>& wanted) {
    std::vector<RunOrder> orders;
    orders.reserve(wanted.size());
    for (const StudyRow* row : wanted) orders.push_back(orderFor(row->order));
    const std::size_t runsAtEnd = runs_.all().size() + wanted.size();
    std::vector<std::size_t> runsWith(wanted.size());  // how many the study had once each had arrived
    const auto onEnd = [&](std::size_t run, const OrderResult& result) {
        if (!take(*wanted[run], result)) return false;
        runsWith[run] = runs_.all().size();
        if (runsWith[run] == runsAtEnd) nextSave_ = {};
        saveIfCheap();
        if (!fair_) writeCsvRows(false);
        return true;
    };
    const auto isSaved = [&](std::size_t run) { return !savesEachRun() || runsWith[run] <= savedRuns_; };
    const bool goesOn = terminal_.make(
        orders, [&](std::size_t run) { return nameOfSweptRun(emptyTable_.keys(), wanted[run]->values); },
        [](std::size_t /*run*/, const OrderResult& /*result*/) {},
        {onEnd, [this] { saveIfCheap(); }, isSaved});
    if (!inputs_.wereTouched()) return goesOn && refusal_.empty();
    inputs_.readAgain();
    if (const InputPrint* changed = changedInput(head_.inputs, inputs_.prints()))
        refusal_ = {{changed->path,
                     "its contents have changed during the study, so the later runs were not made. Restore "
                     "them to continue the study"}};
    return goesOn && refusal_.empty();
}

void StudyMaker::writeCsvRows(bool skipsMissing) {
    for (; csvRows_ < rows_.size() && (skipsMissing || rows_[csvRows_].entry); ++csvRows_)
        if (const StudyRow& row = rows_[csvRows_]; row.entry) csv_->add(emptyTable_.csvLine(sweepRowOf(row)));
}

std::string StudyMaker::reportText() {
    head_.missing = laterRuns_;
    for (const std::vector<StudyRow>* rows : {&tuning_, &rows_})
        for (const StudyRow& row : *rows) head_.missing += row.entry && isSettled(row.entry->report) ? 0 : 1;
    return studyReportText(head_, filledTable(emptyTable_, rows_), rows_, runs_);
}

void StudyMaker::save() {
    constexpr int kWorkPerWrite = 20;
    const Clock::time_point begin = Clock::now();
    const Problems earlier = std::exchange(saveProblems_, file_->write(reportText()));
    if (!saveProblems_.empty() && earlier.empty())
        std::fprintf(stderr, "rondo-cli: %s\n", textOf(saveProblems_).c_str());
    savedRuns_ = runs_.all().size();
    nextSave_ = Clock::now() + kWorkPerWrite * (Clock::now() - begin);
}

/// A short report is written after every run. A long one waits until its writing is a small part of the time.
void StudyMaker::saveIfCheap() {
    constexpr std::size_t kShortReport = 32;
    const std::size_t runs = runs_.all().size();
    if (savesEachRun() && runs > savedRuns_ && (runs <= kShortReport || Clock::now() >= nextSave_)) save();
}

int StudyMaker::run() {
    std::vector<StudyRow*> wanted = advance();
    const auto reused =
        std::ranges::count_if(rows_, [](const StudyRow& row) { return row.entry != nullptr; });
    if (reused > 0 && !output_.quiet)
        std::fprintf(stderr, "Reusing %s.\n", counted(reused, "stored run").c_str());
    if (savesEachRun() && !wanted.empty()) save();
    for (bool goesOn = true; goesOn && !wanted.empty(); wanted = advance()) goesOn = make(wanted);
    return finish();
}

int StudyMaker::finish() {
    writeCsvRows(true);
    const bool hasCsv = csv_->finish();
    if (file_) save();
    if (!refusal_.empty()) throw BadInput(refusal_);
    const SweepTable table = filledTable(emptyTable_, rows_);
    const auto runsThatAre = [&](RunState state) {
        return static_cast<std::size_t>(std::ranges::count(table.rows(), state, &SweepRow::status));
    };
    const bool isSaved = savesEachRun() && saveProblems_.empty();
    if (isSaved && head_.missing == 0) file_->dropReplaced(head_, runsThatAre(RunState::Finished));
    print(output_.json ? reportText() : table.text());
    if (!output_.json && !head_.answer.empty()) print('\n' + head_.answer + '\n');
    if (isSaved && head_.missing > 0)
        std::fprintf(stderr, "note: the study lacks %s%s; rondo-cli run %s continues it\n",
                     fair_ ? "about " : "", counted(head_.missing, "run").c_str(), request_.file.c_str());
    return runsThatAre(RunState::Failed) > 0 || !hasCsv || !saveProblems_.empty() ? kRunFailed : kDone;
}

}  // namespace

int sweepCommand(const RunOptions& options) {
    return StudyMaker(options).run();
}

}  // namespace rondo::cli
