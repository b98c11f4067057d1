// SPDX-License-Identifier: MPL-2.0
// Reads a Compose project as Docker Compose does. It does no I/O of its own.
#pragma once

#include <functional>

#include "core/features/compose/read/project.h"

namespace core::compose {

// The files of the user. Paths are absolute, but for "-", which is standard input.
class Files {
 public:
  enum class Entry : std::uint8_t { absent, file, directory };
  virtual ~Files() = default;
  virtual Entry entry(const std::string& path) const = 0;
  // The error says why, and does not name the file.
  virtual Result<std::string> read(const std::string& path) const = 0;
};

struct ReadOptions {
  std::string working_directory;  // absolute; other paths may be relative to it
  std::map<std::string, std::string> environment = {};

  // Docker Compose's flags. If one is empty, its COMPOSE_* variable applies, and then the default.
  std::vector<std::string> files = {}, env_files = {}, profiles = {};
  std::string name = {}, project_directory = {};

  // The services that a command names. Their profiles become active.
  std::vector<std::string> services = {};
  enum class Keep : std::uint8_t { all, named_and_needed, named } keep = Keep::all;

  // Service definitions in the form of a Compose file, which are merged over those of the files. They are not
  // interpolated.
  Node overrides = {};

  // Steps that `compose config` can skip. A project that was read without one of them is only good for
  // printing.
  bool interpolate = true, normalize = true, resolve_paths = true, resolve_env_files = true, check = true;
  bool all_resources = false;  // keep the networks, volumes, secrets and configs that no service uses

  // The values that the cluster stores for the project (stored_env.h). They act like lines of its `.env`, but
  // are literal. They never choose the files, the project's name or another COMPOSE_* setting.
  std::map<std::string, std::string> stored = {};
  bool stored_first = false;  // they win over `.env`, which may then be missing; the shell wins over both

  std::function<void(Project&)> adapt = {};  // changes the project when all of it has been read
};

// Errc::not_found if no Compose file is named and none is found. Other errors begin with file, line and key.
Result<Project> read_project(const ReadOptions& options, const Files& files);

// Such a variable chooses the files, the name or the profiles of a project. It cannot be stored.
inline bool is_compose_setting(std::string_view name) { return name.starts_with("COMPOSE_"); }

// What stored values could do for a project.
struct StoredDemand {
  std::string project, directory = {};
  bool has_variables = false;  // some service, active or not, may take a stored value
  bool lacks_values = false;   // and neither the shell nor `.env` is sure to have its own
};
// Fails only if the project's name cannot be found, so not for a required variable that has no value.
Result<StoredDemand> stored_demand(ReadOptions options, const Files& files);

// Whether the text is YAML with `services` or `include` at its top, and so no job file.
bool looks_like_compose(std::string_view text);

Status check_project_name(const std::string& name);

// The name of a project in this directory, if neither the command nor the files give it one.
std::string name_after_folder(std::string_view directory);

}  // namespace core::compose
