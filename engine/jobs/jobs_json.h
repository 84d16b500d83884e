#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "engine/core/result.h"
#include "engine/jobs/jobs_spec.h"

namespace rondo {

/// True if the JSON describes a shared cluster rather than a single run.
bool isJobsDocument(const boost::json::value& json);

/// Reads settings as people type them, and checks the limits of each one. planJobs() checks the rest.
Result<JobsSpec> jobsSpecFrom(const boost::json::value& json);
/// A file's JSON, with the paths in it resolved from the file's folder. Problems name the file.
Result<boost::json::value> loadJobsJson(const std::string& file);

/// Every setting of the cluster, and those of each job that differ from the default.
boost::json::value toJson(const JobsSpec& spec);

}  // namespace rondo
