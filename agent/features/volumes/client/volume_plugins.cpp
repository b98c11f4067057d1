// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/volume_plugins.h"

#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdlib>
#include <optional>

#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/links.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::model::DynamicHostVolume;

constexpr const char* kMkdir = core::model::kMkdirPlugin;
constexpr const char* kMkdirVersion = "0.0.1";  // as in Nomad
constexpr core::Duration kVersionTimeout = std::chrono::seconds(5);
constexpr unsigned kPassableFolder = 0711;

struct PluginAnswer {
  std::string version, path, error;
  std::int64_t bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("version", &PluginAnswer::version);
    visit("path", &PluginAnswer::path);
    visit("error", &PluginAnswer::error);
    visit("bytes", &PluginAnswer::bytes);
  }
};

std::string path_variable() {
  const char* path = ::getenv("PATH");
  return std::string("PATH=") + (path == nullptr ? "/usr/sbin:/usr/bin:/sbin:/bin" : path);
}

std::string last_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  const auto line = text.rfind('\n');
  return text.substr(line == text.npos ? 0 : line + 1).substr(0, core::limits::kVolumePluginErrorBytesMax);
}

Result<PluginAnswer> ask_program(const std::string& directory, const std::string& name,
                                 const std::string& operation, std::vector<std::string> environment,
                                 const ProgramRules& rules) {
  environment.push_back(path_variable());
  environment.push_back("DHV_OPERATION=" + operation);
  environment.push_back("DHV_PLUGIN_DIR=" + directory);
  const auto who = "host volume plugin " + core::quoted(name);
  auto end = run_program({directory + "/" + name, operation}, environment, "", rules);
  if (!end.ok()) return core::within(who, std::move(end).error());
  auto answer =
      end->out.empty() ? Result<PluginAnswer>(PluginAnswer{}) : core::from_json<PluginAnswer>(end->out);
  if (answer.ok() && !answer->error.empty())
    return Error{Errc::rejected,
                 who + ": " + answer->error.substr(0, core::limits::kVolumePluginErrorBytesMax)};
  if (end->code != 0)
    return Error{Errc::rejected, who + " ended with code " + std::to_string(end->code) +
                                     (end->err.empty() ? "" : ": " + last_line(end->err))};
  if (!answer.ok()) return Error{Errc::rejected, who + " returned invalid JSON: " + answer.error().detail};
  return answer;
}

// Without symbolic links, and ending with '/'.
Result<std::string> real_folder(const std::string& path) {
  char real[PATH_MAX] = "";
  if (::realpath(path.c_str(), real) == nullptr) return posix::failure(path);
  return std::string(real) == "/" ? "/" : std::string(real) + "/";
}

// ---- mkdir -------------------------------------------------------------------------------------------

struct FolderRules {
  std::optional<unsigned> mode, uid, gid;
};

// Parses the parameters of "mkdir". For a volume that is being changed, only the changed parameters are
// returned.
Result<FolderRules> folder_rules(const DynamicHostVolume& volume) {
  FolderRules out;
  auto before =
      volume.before.given() ? core::from_json<DynamicHostVolume>(volume.before.text) : DynamicHostVolume{};
  for (const auto& [name, text] : volume.parameters) {
    if (before.ok() && before->parameters.contains(name) && before->parameters.at(name) == text) continue;
    const auto wrong = core::invalid("parameter " + name + " of plugin mkdir: " + core::quoted(text));
    if (name == "mode") {
      char* end = nullptr;
      const auto mode = std::strtoul(text.c_str(), &end, 8);
      if (text.empty() || text[0] < '0' || text[0] > '7' || *end != '\0' || mode > 07777)
        return core::invalid(wrong.detail + " is not an octal mode like \"0700\"");
      out.mode = static_cast<unsigned>(mode);
    } else if (name == "uid" || name == "gid") {
      const auto id = core::parse_integer<unsigned>(text);
      if (!id) return core::invalid(wrong.detail + " is not a number");
      (name == "uid" ? out.uid : out.gid) = *id;
    } else {
      return core::invalid("plugin mkdir has no parameter " + core::quoted(name) +
                           "; its parameters are mode, uid and gid");
    }
  }
  return out;
}

Status follow_rules(const std::string& path, const FolderRules& rules) {
  constexpr auto kSame = static_cast<unsigned>(-1);
  if ((rules.uid || rules.gid) &&
      ::chown(path.c_str(), rules.uid.value_or(kSame), rules.gid.value_or(kSame)) != 0)
    return posix::failure("chown " + path);
  if (rules.mode && ::chmod(path.c_str(), *rules.mode) != 0) return posix::failure("chmod " + path);
  return core::ok_status();
}

// A directory that exists is left as its tasks have it, unless its parameters are being changed.
Result<VolumePlugins::Made> make_folder(const std::string& root, const DynamicHostVolume& volume) {
  TRY(const auto rules, folder_rules(volume));
  TRY(posix::make_directories(root, kPassableFolder));
  TRY(const auto folder, real_folder(root));
  const auto path = folder + volume.id;
  if (!volume.host_path.empty() && !posix::exists(path))  // tasks would begin again in an empty one
    return Error{Errc::not_found, "the directory " + path + " is gone; its disk may not be mounted"};
  const bool fresh = ::mkdir(path.c_str(), 0700) == 0;
  if (!fresh && errno != EEXIST) return posix::failure("mkdir " + path);
  if (fresh || volume.before.given()) {
    auto followed = follow_rules(path, rules);
    if (!followed.ok() && fresh) ::rmdir(path.c_str());  // else it would pass for a finished one
    TRY(std::move(followed));
  }
  return VolumePlugins::Made{path, 0};
}

bool is_program(const std::string& path) {
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode) && ::access(path.c_str(), X_OK) == 0;
}

}  // namespace

VolumePlugins::VolumePlugins(VolumePlaces places, core::Duration timeout)
    : places_(std::move(places)),
      timeout_(timeout),
      leaving_(std::make_shared<net::uv::Descriptor>(::eventfd(0, EFD_CLOEXEC))) {}

void VolumePlugins::leave() const { ::eventfd_write(leaving_->number(), 1); }

std::map<std::string, std::string> VolumePlugins::versions(core::Logger& log) const {
  if (places_.volumes.empty()) return {};
  std::map<std::string, std::string> out{{kMkdir, kMkdirVersion}};
  for (const auto& name : posix::list(places_.plugins)) {
    if (!core::model::is_volume_plugin(name) || name == kMkdir || !is_program(places_.plugins + "/" + name))
      continue;
    const auto answer = ask_program(places_.plugins, name, "fingerprint", {},
                                    {.patience = kVersionTimeout, .errors_apart = true});
    if (answer.ok() && !answer->version.empty())
      out[name] = answer->version;
    else
      LOG(log, warn, "a host volume plugin is not used", {"plugin", name},
          {"error", answer.ok() ? "the plugin's fingerprint has no version" : answer.error().detail});
  }
  return out;
}

// The program is one in the plugins' directory: its name was checked by the servers, and is checked here
// again, because it becomes part of a path.
core::Result<VolumePlugins::Made> VolumePlugins::ask(const DynamicHostVolume& volume,
                                                     const std::string& operation) const {
  if (!core::model::is_volume_plugin(volume.plugin_id) ||
      !is_program(places_.plugins + "/" + volume.plugin_id))
    return Error{Errc::not_found, "this node has no host volume plugin " + core::quoted(volume.plugin_id)};
  TRY(posix::make_directories(places_.volumes, kPassableFolder));
  TRY(auto folder, real_folder(places_.volumes));
  folder.pop_back();
  std::vector<std::string> environment{
      "DHV_VOLUMES_DIR=" + folder,
      "DHV_NAMESPACE=" + volume.ns,
      "DHV_VOLUME_NAME=" + volume.name,
      "DHV_VOLUME_ID=" + volume.id,
      "DHV_NODE_ID=" + volume.node.text,
      "DHV_NODE_POOL=" + volume.node_pool,
      "DHV_CAPACITY_MIN_BYTES=" + std::to_string(volume.capacity_min),
      "DHV_CAPACITY_MAX_BYTES=" + std::to_string(volume.capacity_max),
      "DHV_PARAMETERS=" + (volume.parameters.empty() ? "{}" : core::to_json(volume.parameters))};
  if (operation == "delete") environment.push_back("DHV_CREATED_PATH=" + volume.host_path);
  TRY(const auto answer,
      ask_program(places_.plugins, volume.plugin_id, operation, std::move(environment),
                  {.patience = timeout_, .errors_apart = true, .leaving = leaving_->number()}));
  return Made{answer.path, answer.bytes};
}

core::Status VolumePlugins::check_directory(const std::string& path) const {
  struct stat info {};
  if (!path.starts_with('/')) return core::invalid(core::quoted(path) + " is not an absolute path");
  TRY(const auto folder, real_folder(path));
  if (::stat(path.c_str(), &info) != 0) return posix::failure(path);
  if (!S_ISDIR(info.st_mode)) return core::invalid(path + " is not a directory");
  const auto wrong = core::invalid(path + " cannot be a volume: the agent has its own files there");
  if (const auto volumes = real_folder(places_.volumes); volumes.ok()) {
    if (volumes->starts_with(folder)) return wrong;  // it would show all other volumes
    for (const char* own : {kHiddenVolumeFolder, pool::kPoolFolder})
      if (folder.starts_with(*volumes + own + "/")) return wrong;
    if (folder.starts_with(*volumes)) return core::ok_status();
  }
  for (const auto& reserved : places_.reserved) {
    const auto own = real_folder(reserved);
    if (own.ok() && (folder.starts_with(*own) || own->starts_with(folder))) return wrong;
  }
  return core::ok_status();
}

core::Result<VolumePlugins::Made> VolumePlugins::make(const DynamicHostVolume& volume) const {
  if (!core::is_uuid(volume.id)) return core::invalid("the volume's id is not a UUID");
  if (volume.plugin_id == kMkdir) return make_folder(places_.volumes, volume);
  if (volume.plugin_id.empty()) {
    TRY(check_directory(volume.host_path));
    return Made{volume.host_path, volume.capacity};
  }
  TRY(auto made, ask(volume, "create"));
  const auto who = "host volume plugin " + core::quoted(volume.plugin_id);
  if (made.path.empty()) return Error{Errc::rejected, who + " returned no path for the volume"};
  if (auto usable = check_directory(made.path); !usable.ok())
    return core::within(who, std::move(usable).error());
  if (made.capacity > 0 && made.capacity < volume.capacity_min)
    return Error{Errc::rejected, who + " created a volume of " + std::to_string(made.capacity) +
                                     " bytes, less than capacity_min"};
  return made;
}

core::Status VolumePlugins::ask_to_delete(const DynamicHostVolume& volume) const {
  if (!core::is_uuid(volume.id)) return core::invalid("the volume's id is not a UUID");
  if (volume.plugin_id.empty()) return core::ok_status();
  TRY(ask(volume, "delete"));
  return core::ok_status();
}

}  // namespace agent::client
