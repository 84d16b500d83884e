#pragma once

#include "engine/lessons/lecture/demo_pages.h"

namespace rondo::ui {

class CurvePlot;
class Focus;
class KeptRuns;
class LabModes;
class LabPage;
class PanelTabs;
class QuestionPage;
struct Preset;
class RunController;
class SettingsDocument;

struct LabSubjectParts {
    LabModes& modes;
    LabPage& page;
    PanelTabs& panels;
    const QuestionPage& question;
    const SettingsDocument& document;
    RunController& controller;
    Focus& focus;
    const KeptRuns& kept;
};

/// What the Lab shows, for a page of a lecture. That is the two runs side by side; the alternatives in a
/// demo's answer; the ticked runs; or else the one run. The Lab ticks the previous run by itself, so that
/// counts only in the large chart, and in the large curves of a new page. Thread: GUI only.
Result<PageSubject> subjectInLab(const LabSubjectParts& lab, bool updatesPage);

/// The open demo with the question that the form has now.
Preset exampleInLab(const LabSubjectParts& lab);
/// The same with the results that its alternatives have had. The problem says why it is not complete.
Result<DemoSubject> demoInLab(const LabSubjectParts& lab);

/// Gives the Lab's curves the quantity, the axis and the scale of a page's.
void showCurvesOf(const LessonView& view, CurvePlot& curves);

}  // namespace rondo::ui
