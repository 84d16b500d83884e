#include "engine/lessons/answers/students.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "engine/base/plain_words.h"
#include "engine/data/cells/categories.h"
#include "engine/lessons/answers/lesson_grade.h"

namespace rondo {

namespace {

std::string typedNameIn(const HandedIn& file) {
    return writtenWords(file.answers->student, kMaxStudentCharacters);
}

std::string folderOfFile(const HandedIn& file) {
    const std::size_t slash = file.file.rfind('/');
    return slash == std::string::npos ? "" : file.file.substr(0, slash);
}

/// Prefers the student's own spelling, if it is the name that the platform has.
void nameAfterPlatform(StudentFiles& student, const Submitter& submitter) {
    student.name =
        writtenWords(submitter.isAnonymous() ? submitter.label() : submitter.name, kMaxStudentCharacters);
    for (const LessonFile& one : student.files) {
        const std::string typed = typedNameIn(*one.file);
        if (submitter.isCalled(typed))
            student.name = typed;
        else if (!typed.empty())
            student.notes.push_back(shownPath(*one.file) + " has the name \"" + typed + "\" in it.");
    }
}

std::vector<StudentFiles> bySubmitter(const std::vector<LessonFile>& files) {
    std::map<std::string, std::set<std::string>> namesInFolder;
    for (const LessonFile& one : files)
        namesInFolder[folderOfFile(*one.file)].insert(foldedSpelling(typedNameIn(*one.file)));
    std::map<std::tuple<std::optional<Submitter>, std::string, std::string>, StudentFiles> groups;
    for (const LessonFile& one : files) {
        const std::string name = foldedSpelling(typedNameIn(*one.file)), folder = folderOfFile(*one.file);
        const std::string own = name.empty()                        ? one.file->file
                                : namesInFolder[folder].size() == 1 ? folder
                                                                    : "";
        const auto& submitter = one.file->submitter;
        groups[{submitter, submitter ? "" : own, submitter ? "" : name}].files.push_back(one);
    }
    std::vector<StudentFiles> students;
    for (auto& [key, student] : groups) {
        const auto& [submitter, own, name] = key;
        if (submitter)
            nameAfterPlatform(student, *submitter);
        else
            student.name = typedNameIn(*student.files.front().file);
        if (student.name.empty()) student.notes.emplace_back("The file has no name in it.");
        if (submitter || !own.empty())
            student.submitters = {plainWords(submitter ? submitter->label() : own, 1000)};
        students.push_back(std::move(student));
    }
    return students;
}

/// One student hands in each lesson once, and has one number in each download.
bool mayBeNamesakes(const std::vector<StudentFiles>& students) {
    std::map<std::size_t, const StudentFiles*> byLesson;
    std::map<std::string, const StudentFiles*> byDownload;
    for (const StudentFiles& student : students)
        for (const auto& [file, lesson] : student.files)
            if (byLesson.emplace(lesson, &student).first->second != &student ||
                (file->submitter &&
                 byDownload.emplace(file->submitter->download, &student).first->second != &student))
                return true;
    return false;
}

void noteIdenticalFiles(std::vector<StudentFiles>& students) {
    std::map<std::size_t, std::vector<std::pair<StudentFiles*, const HandedIn*>>> byHash;
    for (StudentFiles& student : students)
        for (const LessonFile& one : student.files) {
            auto& copies = byHash[std::hash<std::string>()(answersText(*one.file->answers))];
            if (copies.empty() || copies.back().first != &student) copies.emplace_back(&student, one.file);
        }
    for (const auto& [hash, copies] : byHash)
        for (std::size_t i = 0; i < copies.size() && copies.size() > 1; ++i)
            copies[i].first->notes.push_back(shownPath(*copies[i].second) + " is identical to " +
                                             shownPath(*copies[i == 0 ? 1 : 0].second) + '.');
}

}  // namespace

std::string shownPath(const HandedIn& file) {
    return plainWords(file.file, file.file.size());
}

std::vector<StudentFiles> studentsOf(const std::vector<LessonFile>& files) {
    std::map<std::string, std::vector<StudentFiles>> byName;
    for (StudentFiles& student : bySubmitter(files))
        byName[foldedSpelling(student.name)].push_back(std::move(student));
    const auto append = [](auto& to, const auto& more) { to.insert(to.end(), more.begin(), more.end()); };
    std::vector<StudentFiles> students;
    for (auto& [name, group] : byName) {
        if (name.empty() || mayBeNamesakes(group)) {
            for (StudentFiles& one : group)
                if (!name.empty())
                    one.notes.emplace_back(
                        "Another row has the same name; the submitter column tells them apart.");
            append(students, group);
            continue;
        }
        StudentFiles& joined = students.emplace_back(StudentFiles{.name = group.front().name});
        for (const StudentFiles& one : group) {
            append(joined.submitters, one.submitters);
            append(joined.files, one.files);
            append(joined.notes, one.notes);
        }
    }
    noteIdenticalFiles(students);
    return students;
}

}  // namespace rondo
