#include "engine/outside/exercise/submissions.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <tuple>

#include "engine/base/scratch_folder.h"
#include "engine/base/typed_input.h"
#include "engine/data/folders/class_download.h"
#include "engine/outside/exercise/exercise_check.h"
#include "engine/outside/script/script_file.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

/// The code without comment lines, blank lines and trailing blanks.
std::string significantLines(const std::string& code) {
    std::string kept;
    std::istringstream lines(code);
    for (std::string line; std::getline(lines, line);)
        if (const std::size_t first = line.find_first_not_of(" \t");
            first != std::string::npos && line[first] != '#')
            kept += line.substr(0, line.find_last_not_of(" \t") + 1) + '\n';
    return kept;
}

/// A script or notebook that may be a student's solution.
struct Candidate {
    std::string path, entry, script, problem;
    std::string folder = {};  ///< see Submission
    std::size_t codeHash = 0;
    bool isUnrelated = false;  ///< it has neither the starter's name nor its function
    bool isStarter = false;
    std::size_t archives = 0;  ///< that enclose it
    enum class Naming : std::uint8_t { NamedScript, NamedOther, Script, Other } naming = Naming::Other;
    bool lacksFunction = false;

    auto preference() const { return std::tuple(isUnrelated, isStarter, archives, naming, lacksFunction); }
};

struct StudentWork {
    fs::path folder;  ///< for its unpacked scripts
    std::string firstEntry, problem;
    bool isSingleFile = false;
    std::size_t unpackedBytes = 0;
    std::vector<Candidate> candidates;
    std::string id = {};
};

/// "A, B, C and 4 more"
std::string firstFewOf(const std::vector<std::string>& names, std::size_t count) {
    std::string text;
    const std::size_t shown = std::min<std::size_t>(names.size(), 3);
    for (std::size_t i = 0; i < shown; ++i) text += (i == 0 ? "" : ", ") + names[i];
    return count > shown ? text + " and " + std::to_string(count - shown) + " more" : text;
}

class SubmissionCollector {
  public:
    SubmissionCollector(const Exercise& exercise, fs::path download, fs::path scratch)
        : exercise_(exercise), download_(std::move(download)), scratch_(std::move(scratch)) {
        const auto starter = starterCodeOf(exercise);
        starter_ = significantLines(starter ? *starter : "");
        // The starter's last function is the one to write. Those before it may be helpers.
        if (const std::size_t def = ('\n' + starter_).rfind("\ndef "); def != std::string::npos)
            function_ = starter_.substr(def, starter_.find('(', def) + 1 - def);
    }

    void add(const SubmittedFile& file) {
        const bool isScript = !scriptStem(file.name).empty(), isEntry = file.path == file.entry;
        if (isEntry && (file.name == "__init__.py" || (file.name.starts_with('.') && !isScript))) return;
        StudentWork& work =
            students_[file.submitter ? file.submitter->download + '/' + file.submitter->label() : file.entry];
        const auto readable = file.read(0);
        if (work.firstEntry.empty())
            work = {scratch_ / std::to_string(students_.size()), file.entry, {}, isEntry && readable};
        if (file.submitter) work.id = file.submitter->number;
        anyIsCheckable_ = anyIsCheckable_ || isScript || !isEntry || !readable;
        if (!readable && !fs::is_directory(file.onDisk))
            work.problem = file.path + ": " + readable.problems().front().what;
        if (!readable || !isScript) return;
        Candidate candidate{file.path, file.entry, file.onDisk};
        try {
            if (fs::path(file.onDisk).filename() != file.name) {
                candidate.script = unpacked(file, work);
                candidate.folder = work.folder;
            } else if (!isEntry) {
                candidate.folder =
                    file.onDisk.substr(0, file.onDisk.size() - (file.path.size() - file.entry.size()));
            }
            describe(candidate, valueOrThrow(readScript(candidate.script)).code);
        } catch (const BadInput& bad) {
            candidate.problem = file.path + ": " + bad.problems().front().what;
        }
        classifyName(candidate, file.name);
        if (isEntry || !(file.name.starts_with('.') || file.name.starts_with("__")))
            work.candidates.push_back(std::move(candidate));
    }

    Result<std::vector<Submission>> submissions() {
        if (!anyIsCheckable_)
            return Problem{download_,
                           "no submissions; expected a Python file, notebook, zip archive or subfolder for "
                           "each student"};
        for (auto& student : students_) choose(student.second);
        nameStudents();
        noteIdenticalCode();
        std::ranges::sort(chosen_, {}, [](const Submission& one) { return std::tie(one.student, one.file); });
        return chosen_;
    }

  private:
    /// Writes a script under its original name, so that the student's other scripts can import it.
    static std::string unpacked(const SubmittedFile& file, StudentWork& work) {
        constexpr std::size_t kMaxBytes = 50'000'000;
        const std::string bytes = valueOrThrow(file.read(kMaxBytes + 1 - work.unpackedBytes));
        if (work.unpackedBytes += bytes.size(); work.unpackedBytes > kMaxBytes)
            throw BadInput(Problem{{}, "this student has more than 50 MB of code; keep only the solution"});
        const fs::path folder =
            work.folder / fs::path(file.path.substr(file.entry.size())).relative_path().parent_path();
        std::error_code error;
        fs::create_directories(folder, error);
        // Each of a student's entries may have a file of this name.
        const fs::path target = fs::exists(folder / file.name, error)
                                    ? folder / (std::to_string(work.candidates.size()) + '-' + file.name)
                                    : folder / file.name;
        if (!(std::ofstream(target, std::ios::binary) << bytes << std::flush))
            throw BadInput(Problem{{}, "it could not be unpacked into a temporary folder"});
        return target;
    }

    void describe(Candidate& candidate, const std::string& code) const {
        const std::string lines = significantLines(code);
        candidate.codeHash = std::hash<std::string>()(lines);
        candidate.isStarter = lines == starter_;
        candidate.lacksFunction = lines.find(function_) == std::string::npos;
    }

    void classifyName(Candidate& candidate, const std::string& name) const {
        using enum Candidate::Naming;
        candidate.naming = name == solutionFileOf(exercise_, {})                  ? NamedScript
                           : sameName(scriptStem(name), exercise_.name)           ? NamedOther
                           : sameName(fs::path(name).extension().string(), ".py") ? Script
                                                                                  : Other;
        candidate.isUnrelated = candidate.lacksFunction && candidate.naming >= Script;
        for (const fs::path& part : fs::path(candidate.path))
            candidate.archives += sameName(part.extension().string(), ".zip") ? 1 : 0;
    }

    std::string whyNothingToCheck(const StudentWork& work) const {
        if (!work.problem.empty() && work.candidates.empty()) return work.problem;
        if (work.isSingleFile && work.candidates.empty())
            return fs::path(work.firstEntry).filename().string() +
                   " was not checked, because it is not a Python file, notebook or zip archive.";
        return "The folder or archive needs exactly one Python file or notebook, or one named " +
               solutionFileOf(exercise_, {}) + '.';
    }

    /// Equally likely solutions get a row each if they were uploaded separately.
    void choose(StudentWork& work) {
        std::vector<Candidate>& all = work.candidates;
        std::ranges::stable_sort(all, {}, &Candidate::preference);
        std::map<std::string, const Candidate*> best;  // by entry
        bool isAmbiguous = all.empty();
        std::vector<std::string> others;
        for (const Candidate& one : all) {
            if (&one != all.data() && one.codeHash == all[0].codeHash) continue;
            if (one.preference() == all[0].preference())
                isAmbiguous = !best.emplace(one.entry, &one).second || isAmbiguous;
            else if (!one.isUnrelated && !one.isStarter)
                others.push_back(one.path);
        }
        if (isAmbiguous) {
            chosen_.push_back(
                {.student = work.firstEntry, .problem = whyNothingToCheck(work), .studentId = work.id});
            return;
        }
        for (const auto& [entry, one] : best) {
            std::string notes = one->isStarter ? "This is the unchanged starter file." : "";
            if (!others.empty())
                notes = one->path + " was graded, but not " + firstFewOf(others, others.size()) + '.';
            if (!work.problem.empty()) notes += (notes.empty() ? "" : " ") + work.problem + '.';
            if (one->problem.empty() && !one->isStarter) sameCode_[one->codeHash].push_back(chosen_.size());
            chosen_.push_back({entry, download_ / one->path, one->problem.empty() ? one->script : "",
                               one->problem, notes, work.id, one->folder});
        }
    }

    /// Until now, each submission is named by its entry's path.
    void nameStudents() {
        const auto shortName = [](const fs::path& entry) {
            const std::string stem = sameName(entry.extension().string(), ".zip")
                                         ? entry.stem().string()
                                         : scriptStem(entry.filename());
            return stem.empty() ? entry.filename().string() : stem;
        };
        std::map<std::string, int> namesakes;
        for (const Submission& one : chosen_) ++namesakes[shortName(one.student)];
        for (Submission& one : chosen_)
            if (const std::string name = shortName(one.student);
                namesakes[name] == 1 || one.student == name + ".py")
                one.student = name;
    }

    void noteIdenticalCode() {
        for (const auto& [hash, indices] : sameCode_)
            for (const std::size_t own : indices) {
                std::vector<std::string> names;
                for (std::size_t i = 0; i < indices.size() && names.size() < 3; ++i)
                    if (indices[i] != own) names.push_back(chosen_[indices[i]].student);
                std::string& notes = chosen_[own].notes;
                if (!names.empty())
                    notes += (notes.empty() ? "" : " ") +
                             ("Apart from comments, the code is identical to that of " +
                              firstFewOf(names, indices.size() - 1)) +
                             '.';
            }
    }

    const Exercise& exercise_;
    const fs::path download_, scratch_;
    std::string starter_, function_;  ///< its significant lines, and the beginning of its function
    std::map<std::string, StudentWork> students_;
    bool anyIsCheckable_ = false;
    std::vector<Submission> chosen_;
    std::map<std::size_t, std::vector<std::size_t>>
        sameCode_;  ///< indices into `chosen_`, by the code's hash
};

/// Copies the script, and then the student's other files up to a limit, those near the top first. Links are
/// left out, because they may lead to a classmate. Returns the copy of the script.
fs::path copyOwnFiles(const Submission& submission, const fs::path& target) {
    constexpr std::size_t kMaxEntries = 2000;
    std::uintmax_t bytesLeft = 50'000'000;
    const fs::path script = submission.script,
                   root = submission.folder.empty() ? script.parent_path() : fs::path(submission.folder);
    const auto copy = [&](const fs::path& file) {
        fs::path to = target / file.lexically_relative(root);
        fs::create_directories(to.parent_path());
        std::error_code unreadable;
        fs::copy_file(file, to, unreadable);
        return to;
    };
    fs::path copied = copy(script);
    if (submission.folder.empty()) return copied;
    std::vector<fs::path> entries{root};
    std::error_code error;
    for (std::size_t next = 0; next < std::min(entries.size(), kMaxEntries); ++next) {
        const fs::path entry = entries[next];
        const fs::file_status status =
            next == 0 ? fs::status(entry, error) : fs::symlink_status(entry, error);
        if (fs::is_directory(status)) {
            const auto known = std::ssize(entries);
            entries.insert(entries.end(), fs::directory_iterator(entry, error), fs::directory_iterator());
            std::sort(entries.begin() + known, entries.end());
        } else if (const auto size = fs::file_size(entry, error);
                   fs::is_regular_file(status) && size <= bytesLeft) {
            bytesLeft -= size;
            copy(entry);
        }
    }
    return copied;
}

}  // namespace

Result<std::vector<Submission>> submissionsIn(const Exercise& exercise, const std::string& download,
                                              const std::string& scratch, const std::string& ignored) {
    SubmissionCollector collector(exercise, download, scratch);
    const Problems problems = visitDownload(download, ignored, [&](const SubmittedFile& file) {
        collector.add(file);
        return true;
    });
    return problems.empty() ? collector.submissions() : problems;
}

ExerciseCheck gradeSubmission(const Exercise& exercise, const Submission& submission, ScriptLaunch launch,
                              const Sandbox& sandbox) {
    if (submission.script.empty())
        return {.exercise = exercise.name, .feedback = submission.problem, .graded = true};
    const ScratchFolder own("submission"), scratch("grade");
    launch.script = copyOwnFiles(submission, own.path());
    launch.folder = scratch.path();
    launch.onOutput = {};
    launch.onProgress = {};
    return checkSolution(exercise, sandbox.around(std::move(launch), own.path())).check;
}

}  // namespace rondo
