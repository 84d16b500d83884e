#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/lessons/lesson_view.h"
#include "engine/model/resolved_run.h"

namespace rondo {

struct JobsPlan;

/// An option of a kind of view.
struct ViewKey {
    enum class Type {
        Text,        ///< may quote numbers
        Expression,  ///< figure.h, evaluated with each of the view's runs as the current run
        Quantity,    ///< a name from quantity.h
        Word         ///< one of `words`, or anything if there are none
    };
    std::string_view name;
    Type type = Type::Word;
    bool required = false;
    std::vector<std::string_view> words;
};

/// What a lesson may write in a kind of view. ui/pages/course/views draws them.
struct ViewKind {
    std::string_view name;
    std::size_t minRuns = 1, maxRuns = 2;
    /// It can draw a prediction, so it can follow a control without a run.
    bool previews = false;
    std::vector<ViewKey> keys;
    std::vector<std::string_view> targets;  ///< what its notes can point at
    /// Why the view has nothing to draw for a run with these settings, or an empty string. May be null.
    std::function<std::string(const LessonView&, const ResolvedRun&)> whyEmpty;
    /// Why a note has nothing to point at in a run with these settings, or an empty string. It checks the
    /// note's arguments, and as much as is known without training. It may be null if there are no targets.
    std::function<std::string(const LessonView&, const LessonNote&, const ResolvedRun&)> whyNoTarget;
    std::string_view probe = {};  ///< the probe (probe.h) that each of its runs needs, if any
    enum class Shows { Runs, Clusters, Both } shows = Shows::Runs;
    /// Replaces whyNoTarget in a view that shows only shared clusters. For a cluster, the functions above get
    /// default settings.
    std::function<std::string(const LessonNote&, const JobsPlan&)> whyNoClusterTarget = {};
};

const std::vector<ViewKind>& viewKinds();
/// Null for an unknown kind.
const ViewKind* viewKindNamed(std::string_view name);
/// Word for an unknown option.
ViewKey::Type typeOf(const LessonView& view, const LessonView::Option& option);

/// The seconds in the `at:` line of a topology, map or timeline; empty without a valid one.
std::optional<double> momentOf(const LessonView& view);

// The families of kinds, each in a file of views/.
std::vector<ViewKind> timelineKinds();
std::vector<ViewKind> chartKinds();
std::vector<ViewKind> networkKinds();
std::vector<ViewKind> clientKinds();
std::vector<ViewKind> modelKinds();
std::vector<ViewKind> memoryKinds();
std::vector<ViewKind> clusterKinds();

}  // namespace rondo
