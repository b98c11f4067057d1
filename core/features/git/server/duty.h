// SPDX-License-Identifier: MPL-2.0
// The leader's duty for followed repositories. It first stores each decision in the repository's record, and
// then makes the jobs and policies agree with that. So a new leader goes on where the last one has stopped.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/features/git/model/source.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class GitDuty {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  std::vector<model::Event> advance(Setting& s, const Logger& log, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<std::string> agenda;  // by the name of the repository

 private:
  void on_job(const std::string& ns, const JobId& id, Instant now);
  std::vector<model::Event> next_events(const git::Source& source, Setting& s, const Logger& log,
                                        Instant now);
  std::vector<model::Event> make_room(const git::Source& source, Setting& s, Instant now);

  std::map<std::string, std::string> namespaces_;   // of production, by the name of the repository
  std::map<std::string, Instant> next_repetition_;  // of deletions that have failed, likewise
  Instant next_yield_;  // the room that a preview has given up takes a moment to be used
};

// Refuses jobs that would get the rights of a repository, and those that a preview may not have.
Status check_git_job(const model::JobRegistered& event, const model::StateView& view);

}  // namespace core::server
