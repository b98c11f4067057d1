// SPDX-License-Identifier: MPL-2.0
// What a command that starts or stops services waits for, and whether that can come by itself. wait_report.h
// decides when the command says so.
#pragma once

#include "core/features/compose/job/progress.h"
#include "core/health/verdict.h"

namespace core::compose {

struct Wait {
  enum class Kind : std::uint8_t {
    progressing,  // a container starts, stops or works, and the cluster ends that in time
    following,    // it waits for other services, which have waits of their own
    stalled,      // nothing is known to be under way
    unplaced      // the same, for lack of a node
  };
  Kind kind = Kind::progressing;
  std::string subject;                    // follows "waits for"
  std::string detail = {};                // unlike the subject, it may change often
  Duration patience{};                    // how long a command waits if it is stalled or unplaced
  std::string remedy = {};                // a sentence
  std::vector<std::string> awaited = {};  // the groups that it follows
  std::string service = {};               // empty: the command itself waits
};

// The facts beside the progress. The command reads them only once it has waited for a while.
struct Circumstances {
  WallTime time;
  std::vector<model::Evaluation> evals = {};  // of the job
  std::vector<health::Cause> causes = {};     // of the job's health
  bool scheduler_paused = false;
  std::set<std::string> checking = {};  // the groups whose release check is undecided
};

// One wait for each of the services that is not as far as the command wants, and for each group that holds
// one of them up. Never empty. REQUIRES: judge_services() says `waiting`.
std::vector<Wait> waits_of(const Progress& now, const Circumstances& around,
                           const std::set<std::string>& services, bool until_started);

Wait scheduler_wait(bool paused);
// `error` is that of the last request.
Wait servers_wait(const std::string& error);
// For a container that was told to stop.
Wait stop_wait(const model::Allocation& alloc, const std::string& service);
// For a container that was told to restart, and has not started again. `before` is its state at that time.
Wait restart_wait(const model::Allocation& alloc, const std::string& service, const model::TaskState& before);

}  // namespace core::compose
