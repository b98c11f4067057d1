// SPDX-License-Identifier: MPL-2.0
// The entry points of the agent: run it until a signal or a failure, and work on its directory while it does
// not run.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/file.h"
#include "agent/driver_faults.h"
#include "core/base/ordinal.h"
#include "core/model/view.h"
#include "core/server/cluster/diagnosis.h"

namespace agent {

struct Console {
  std::function<void(std::string_view)> out;  // one line to stdout
  std::function<void(std::string_view)> err;  // one line to stderr
};

// Set to the process id of a command that waits for this agent. The value of kTrialSignal tells it for how
// many seconds the agent is on trial, and 0 that it no longer is. It kills an agent whose trial lasts longer,
// and starts the installed program if one ends on trial.
inline constexpr const char* kLauncherVariable = "NOMAD_LAUNCHER";
inline constexpr int kTrialSignal = 12;  // SIGUSR2

// Called first in the process of an agent; see agent/process/origin.h.
void prepare_process(int argc, char** argv);

// Loads the configuration, starts the agent and runs it. Returns the exit code: 0 after a graceful leave,
// after SIGTERM, and when the service manager that started the agent stops it; else 1.
int run(const config::Flags& flags, const Console& console);

// Reads files and directories as an agent would, but starts nothing. Returns notes on settings
// without effect.
core::Result<std::vector<std::string>> check_configuration(const std::vector<std::string>& paths);

// The supervisor beside a task (`nomad executor`). Must be called before anything else is set up.
int run_executor(int argc, char** argv);
// The process that fetches a task's artifacts (`nomad artifacts`). Must be called first, too.
int run_artifacts();
// The process that fetches a container's image (`nomad images`). The same.
int run_images();
// The process that copies a job's image archive for an engine (`nomad repack`). The same.
int run_repack(const char* image);
// The process that parses a job file or runs an SQL statement for an agent (`nomad compute`). The same.
int run_compute();

struct Salvaged {
  std::vector<std::string> damage;  // what was wrong, each with file and offset; empty: nothing was changed
  core::Index last_entry;           // the last one left in the log
  std::string copies;               // directory with the log's files as they were before
};
// For an operator whose only server refuses to start with a damaged log: removes the log from the first
// damage on, and keeps a copy of everything. Acknowledged writes after the damage are lost; see
// store/log/repair.h. Errors: not_found (no server's log in `data_dir`), in_use (an agent uses it), corrupt,
// permission, no_space, io.
core::Result<Salvaged> salvage(const std::string& data_dir);

// A snapshot that an operator saved, or one that a server made for itself.
struct SnapshotFile {
  std::string id;  // "<index>-<term>" of its last entry
  std::uint64_t bytes = 0;
  core::Index index;  // of the state, as X-Nomad-Index
  core::Term term;
  std::uint32_t version = 0;  // of the format
};
// Reads and checks the whole file. Errc::corrupt: damaged, or not a snapshot; not_found, permission, io.
core::Result<SnapshotFile> inspect_snapshot(const std::string& path);
// Writes the state in the snapshot as one JSON object, piece by piece. Errors as above.
core::Status print_state(const std::string& path, std::string_view filter,
                         const std::function<void(std::string_view)>& out);

struct SnapshotState {
  std::shared_ptr<const core::model::StateView> view;
  std::string region;
};
// The state in the snapshot, in memory. Errors as above.
core::Result<SnapshotState> load_snapshot(const std::string& path);
// The number of its variables that these keys of a secrets.keyring do not decrypt.
std::uint64_t unreadable_variables(const core::model::StateView& view, const std::vector<std::string>& keys);
// The files in a place of backups: at least those that begin with `prefix`. A directory must be absolute.
core::Result<std::vector<std::string>> list_backup_files(const core::server::BackupPlan& place,
                                                         const std::string& prefix);
core::Status read_backup_file(const core::server::BackupPlan& place, const std::string& name,
                              const std::function<core::Status(core::ByteView)>& sink);
// Runs an SQL statement as /v1/operator/sql does, and returns the same JSON. `path` is a snapshot, a state
// database, or the data directory of a server, which may be running.
core::Result<std::string> query_state(const std::string& path, std::string_view sql, core::Duration allowed);

// ---- the directory of a stopped agent. Errc::in_use: one is running there.

struct LogSummary {
  std::string path;
  std::uint64_t segments = 0, entries = 0;
  core::Index first, last;
  core::Term last_term;
};
core::Result<LogSummary> summarize_log(const std::string& data_dir);
// Writes each entry of a server's log as a line of JSON, without secrets.
core::Status print_log(const std::string& data_dir, const std::function<void(std::string_view)>& out);
// Writes the state in a server's database as one JSON object. The log may have newer entries.
core::Status print_server_state(const std::string& data_dir,
                                const std::function<void(std::string_view)>& out);
// Writes what a client has stored: its node, its allocations and the state of their tasks.
core::Status print_client_state(const std::string& data_dir,
                                const std::function<void(std::string_view)>& out);

// What the configuration in a directory says about its machine.
struct MachineSetup {
  std::string configuration;       // the directory
  std::string name, http_address;  // as advertised
  bool server = false;
  std::string data_dir, state_dir, alloc_dir, host_volumes_dir;
  std::vector<std::string> host_volumes;  // the paths of those that are configured
};
core::Result<MachineSetup> read_setup(const std::string& configuration);
// Kills the tasks that the agent has left, and deletes the state of its server and its client. Host volumes,
// the directories of allocations and a copy of secrets.keyring stay. Errc::in_use: an agent runs.
core::Status reset_machine(const MachineSetup& setup, const Console& console);
// Errc::invalid if reset_machine() would delete a volume.
core::Status check_reset(const MachineSetup& setup);

// What `nomad doctor` can find out about this machine without an agent.
core::server::AgentFacts machine_facts();
// The text of nomad.service, with @BIN@, @SYSCONF@ and @DOC@ to fill in, and of the package's nomad.hcl.
std::string_view packaged_unit();
std::string_view packaged_configuration();
// The texts of nomad-tasks.service and nomad-handover.service.
std::string_view packaged_tasks_unit();
std::string_view packaged_handover_unit();

// Renders an address template with the addresses of this host.
core::Result<std::string> render_addresses(const std::string& text);

// The reference pages of the routes and of the keys of the configuration, in Markdown.
std::string routes_page();
std::string settings_page();

}  // namespace agent
