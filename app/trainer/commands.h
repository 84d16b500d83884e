#pragma once

#include "app/command_line/options.h"

namespace rondo::cli {

// The commands that train. Each returns an exit code.
int runCommand(const RunOptions& options);
int sweepCommand(const RunOptions& options);       ///< run with --sweep, or with a sweep's report
int questionCommand(const RunOptions& options);    ///< run with --answer
int trainJobsCommand(const JobsOptions& options);  ///< jobs, if some of them train
int branchCommand(const BranchOptions& options);
int hostCommand(const HostOptions& options);
int startWorkersCommand(const StartWorkersOptions& options);
int workerCommand(const WorkerOptions& options);
int profileCommand(const ProfileOptions& options);
int exportModelCommand(const ExportModelOptions& options);
int inferCommand(const InferOptions& options);
int reconstructCommand(const ReconstructOptions& options);
int engineCommand();
int runnerCommand();

}  // namespace rondo::cli
