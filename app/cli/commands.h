#pragma once

#include "app/command_line/options.h"

namespace rondo::cli {

// The commands of rondo-cli itself, which need no LibTorch. Each returns an exit code.
int answerCommand(const AnswerOptions& options);
int compareCommand(const CompareOptions& options);
int exerciseCommand(const ExerciseOptions& options);
int launchCommand(const LaunchOptions& options);
int lessonCommand(const LessonOptions& options);
int lessonGradeCommand(const LessonGradeOptions& options);
int planCommand(const PlanOptions& options);
int predictCommand(const PredictOptions& options);
int replayCommand(const ReplayOptions& options);
int exportCommand(const ExportOptions& options);
int exportCCommand(const ExportModelOptions& options);        ///< export --to c
int exportWeightsCommand(const ExportModelOptions& options);  ///< export --to safetensors
int quantizeCommand(const QuantizeOptions& options);
int scheduleCommand(const ScheduleOptions& options);
int followCommand(const FollowOptions& options);
int traceCommand(const ProfilerTraceOptions& options);
int watchCommand(const WatchOptions& options);

}  // namespace rondo::cli
