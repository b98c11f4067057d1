// SPDX-License-Identifier: MPL-2.0
// `volume import` and `volume export`.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <format>
#include <sstream>

#include "agent/features/volumes/volume_transfer.h"
#include "cli/features/images/builder.h"
#include "cli/features/volumes/copies.h"
#include "cli/features/volumes/docker.h"
#include "cli/features/volumes/trash.h"
#include "cli/volume/host_volume.h"
#include "core/base/text/join.h"

namespace cli {
namespace {

constexpr std::string_view kOfDocker = "docker:";

core::Error file_failure(const std::string& path) {
  return {core::Errc::io, path + ": " + std::strerror(errno)};
}

// Empty if the word is a path.
core::Result<std::string> docker_volume_in(const std::string& word) {
  if (!word.starts_with(kOfDocker)) return std::string();
  auto name = word.substr(kOfDocker.size());
  if (name.empty() || name.starts_with('-') || name.find_first_of(":/") != std::string::npos)
    return core::invalid(core::quoted(name) + " is no name of a volume of Docker");
  return name;
}

core::Result<bool> docker_has(const std::string& volume) {
  TRY(const auto all, docker::ask({"volume", "ls", "--quiet"}));
  return std::ranges::count(all, volume) > 0;
}

// ---- the volume in the cluster

struct NodeForVolume {
  struct Driver {
    bool healthy = false;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Healthy", &Driver::healthy);
    }
  };
  std::string id, status, eligibility;
  std::map<std::string, Driver> drivers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &NodeForVolume::id);
    visit("Status", &NodeForVolume::status);
    visit("SchedulingEligibility", &NodeForVolume::eligibility);
    visit("Drivers", &NodeForVolume::drivers);
  }
  bool runs_containers() const {
    return std::ranges::any_of(drivers, [](const auto& one) {
      return one.second.healthy && (one.first == "docker" || one.first == "podman" || one.first == "oci");
    });
  }
};

// Compose puts the project's name and an underscore before the names of volumes.
std::string project_in(const std::string& volume) {
  return volume.find('_') == std::string::npos ? "" : volume.substr(0, volume.find('_'));
}

// Chooses the node for a new volume deterministically, so that an interrupted import can be continued, and
// all volumes of a project are on one node.
core::Result<std::string> node_for_new_volume(const Call& call) {
  if (const auto project = project_in(call.word(0)); !project.empty()) {
    TRY(const auto others, host_volumes(call, project + "_"));
    for (const auto& other : others)
      if (other.state == "ready") return other.node_id;
  }
  TRY(auto nodes, call.read<std::vector<NodeForVolume>>("Error querying nodes", "/v1/nodes"));
  std::erase_if(nodes,
                [](const auto& one) { return one.status != "ready" || one.eligibility != "eligible"; });
  if (nodes.empty()) return core::Error{core::Errc::unavailable, "no node is ready and eligible"};
  return std::ranges::min(nodes, {},
                          [](const auto& one) { return std::pair(!one.runs_containers(), one.id); })
      .id;
}

// The node of the volume that the command names; empty if there is no such volume. `wanted` may be empty.
core::Result<std::string> node_of_volume(const Call& call, const std::string& wanted) {
  TRY(auto volumes, host_volumes(call, call.word(0)));
  std::erase_if(volumes, [&](const HostVolumeStub& one) { return one.name != call.word(0); });
  if (volumes.empty()) return std::string();
  if (wanted.empty() && volumes.size() > 1)
    return core::invalid("several nodes have a volume of that name; add -node");
  const auto found =
      wanted.empty() ? volumes.begin() : std::ranges::find(volumes, wanted, &HostVolumeStub::node_id);
  if (found == volumes.end())
    return core::Error{core::Errc::conflict,
                       "the volume is on another node, " + call.id(volumes.front().node_id)};
  if (found->state != "ready" || !found->move.empty())
    return core::Error{core::Errc::conflict,
                       "the volume is " + (found->move.empty() ? found->state : "being moved")};
  return found->node_id;
}

// Asks the node, and shows the progress.
class VolumeTransfer {
 public:
  explicit VolumeTransfer(const Call& call) : call_(call), shown_(call.context.now()) {}

  core::Status connect(bool imports) {
    if (call_.has("node")) {
      TRY(node, call_.resolve("Error querying node", kNodes, call_.text("node")));
    }
    TRY(const auto has_it, node_of_volume(call_, node));
    if (has_it.empty() && !imports) return core::Error{core::Errc::not_found, "there is no such host volume"};
    if (!has_it.empty()) node = has_it;
    if (node.empty()) {
      TRY(node, node_for_new_volume(call_));
    }
    parameters_ = {{"node_id", node}, {"name", call_.word(0)}};
    for (const auto* flag : imports ? std::vector{"replace", "setuid"} : std::vector{"live"})
      parameters_.emplace_back(flag, call_.has(flag) ? "true" : "false");
    if (imports)
      parameters_.emplace_back("job", call_.has("job") ? call_.text("job") : project_in(call_.word(0)));
    ends.live = call_.has("live");
    ask_at(imports ? "/v1/client/volume/import" : "/v1/client/volume/export");
    return core::ok_status();
  }

  void connect(const HostVolumeStub& volume, const StagedCopy& staged) {
    node = staged.node;
    parameters_ = {{"node_id", node}, {"name", volume.name}, {"entry", staged.entry}};
    ask_at("/v1/client/volume/export-entry");
  }

  core::Error failure(std::string_view what, core::Error error) {
    end_line();
    if (progress.done > 0 && error.code != core::Errc::no_space)
      error.detail += "\nThe same command continues with what has arrived.";
    return core::within(what, std::move(error));
  }

  std::string summary(bool disarmed) {
    end_line();
    if (disarmed && progress.privileged > 0)
      call_.err(
          std::format("Warning: {} files have lost their set-user-id or set-group-id bit, or their "
                      "capabilities; -setuid keeps those",
                      progress.privileged));
    if (progress.lost_acls > 0)
      call_.err(
          std::format("Warning: {} files have lost their ACLs; make the archive with tar --xattrs "
                      "--xattrs-include='*'",
                      progress.lost_acls));
    if (ends.live) call_.err("Warning: with -live, files that were written meanwhile may not fit together");
    return std::format("{} files and folders with {}, of which {} were sent", progress.entries,
                       size_text(progress.done), size_text(progress.sent));
  }

  std::string node;
  agent::Transfer ends;
  agent::TransferProgress progress;

 private:
  void ask_at(const char* route) {
    ends.show = [this](const agent::TransferProgress& now) { show(now); };
    ends.ask = [this, route](core::Bytes body) {
      const auto size = body.size();
      std::istringstream stream(std::move(body));
      return call_.api.upload(route, size, stream, parameters_);
    };
  }

  void show(const agent::TransferProgress& now) {
    progress = now;
    const bool terminal = call_.context.columns > 0;
    if (call_.context.now() - shown_ < std::chrono::milliseconds(terminal ? 200 : 10'000)) return;
    shown_ = call_.context.now();
    const auto line =
        "Copied " + size_text(now.done) + (now.total > now.done ? " of " + size_text(now.total) : "");
    in_line_ = terminal;
    call_.context.ui.raw_err(terminal ? "\r" + line + "\x1b[K" : line + "\n");
  }
  void end_line() {
    if (std::exchange(in_line_, false)) call_.context.ui.raw_err("\r\x1b[K");
  }

  const Call& call_;
  Api::Parameters parameters_;
  core::WallTime shown_;
  bool in_line_ = false;
};

constexpr const char* kPartialExportEnding = ".nomad-partial";

// ---- import

// The containers that can write to the source, each with the time of its last start. Errc::in_use if one
// runs.
core::Result<std::set<std::string>> source_writers(const Call& call, const std::string& volume,
                                                   const std::string& folder) {
  std::set<std::string> out;
  if (call.has("live") || (volume.empty() && !docker::may_be_there(call.context))) return out;
  const auto all = docker::containers(volume.empty() ? "status=running" : "volume=" + volume);
  if (!all.ok()) return volume.empty() ? core::Result<std::set<std::string>>(out) : all.error();
  const auto writes = [&](const docker::Container::Mount& mount) {
    return volume.empty() ? docker::can_write_to(mount, folder) : mount.writable && mount.volume == volume;
  };
  docker::Words running;
  for (const auto& one : *all) {
    if (std::ranges::none_of(one.mounts, writes) || one.name.starts_with(docker::Holder::kPrefix)) continue;
    out.insert(one.name + " " + one.started);
    if (one.running) running.push_back(one.name);
  }
  if (running.empty()) return out;
  return core::Error{core::Errc::in_use,
                     std::format("a running container can write to it; add -live, or run: docker stop {}",
                                 core::join(running, " "))};
}

core::Result<agent::Imported> import_from_docker(const Call& call, const std::string& volume,
                                                 agent::Transfer ends) {
  TRY(const bool exists, docker_has(volume));
  if (!exists) return core::Error{core::Errc::not_found, "Docker has no such volume"};
  TRY(const auto before, source_writers(call, volume, ""));
  call.err(
      "Warning: Docker gives no ACLs, and no extended attributes but capabilities; to keep those, import "
      "the volume's Mountpoint as root");
  docker::Holder holder(volume);
  TRY(holder.make(false));
  docker::Run copying;
  TRY(copying.start({"cp", holder.name() + ":" + docker::Holder::kMountPoint + "/.", "-"}));
  ends.confirm = [&, also = ends.confirm]() -> core::Status {
    TRY(copying.finish());
    TRY(const auto after, source_writers(call, volume, ""));
    if (after != before) return core::Error{core::Errc::conflict, "a container has used it meanwhile"};
    return also();
  };
  auto imported = agent::import_archive(copying.output(), ends);
  if (!imported.ok() && imported.error().code == core::Errc::corrupt && !copying.complaint().empty())
    return core::Error{core::Errc::io, "docker: " + copying.complaint()};
  return imported;
}

core::Result<agent::Imported> import_source(const Call& call, const agent::Transfer& ends) {
  TRY(const auto volume, docker_volume_in(call.word(1)));
  if (!volume.empty()) return import_from_docker(call, volume, ends);
  std::error_code problem;
  const auto path = std::filesystem::canonical(call.word(1), problem);
  if (problem) return core::Error{core::Errc::not_found, problem.message()};
  if (std::ranges::any_of(path, [](const auto& part) { return part.extension() == kPartialExportEnding; }))
    return core::invalid("it is of an export that has not finished; repeat that export");
  if (std::filesystem::is_directory(path, problem)) {
    TRY(source_writers(call, "", path.string()));
    return agent::import_folder(path.string(), ends);
  }
  if (!std::filesystem::is_regular_file(path, problem))
    return core::invalid("it is neither a folder nor a file");
  const net::uv::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return file_failure(path.string());
  return agent::import_archive(file.number(), ends);
}

core::Result<int> import_volume(Call& call) {
  const auto failing = "Error importing " + call.word(1);
  VolumeTransfer transfer(call);
  if (const auto ns = call.api.name_space(); ns != "default")
    TRY(call.get("Error querying namespace", "/v1/namespace/" + path_id(ns)));
  if (auto connected = transfer.connect(true); !connected.ok())
    return transfer.failure(failing, connected.error());
  bool existed = false;
  // A job may have created the volume on another node meanwhile.
  transfer.ends.confirm = [&]() -> core::Status {
    TRY(const auto there, node_of_volume(call, transfer.node));
    existed = !there.empty();
    return core::ok_status();
  };
  const auto imported = import_source(call, transfer.ends);
  if (!imported.ok()) return transfer.failure(failing, imported.error());
  const auto summary = transfer.summary(!call.has("setuid"));
  const std::string inside = call.api.names_namespace() ? " -namespace " + call.api.name_space() : "";
  if (auto taken = undelete_new_entries(call, {imported->entry}, imported->replaces); !taken.ok())
    return core::Error{
        taken.error().code,
        std::format("{}\nAll data has arrived. To make it the volume: nomad volume undelete{} {}{}",
                    taken.error().detail, inside, imported->replaces ? "-replace " : "", imported->entry)};
  call.say(std::format("Imported volume {} on node {}: {}", core::quoted(call.word(0)),
                       call.id(transfer.node), summary));
  if (existed && call.has("replace"))
    call.say("What it had before is in the trash: nomad volume trash" + inside);
  return 0;
}

// ---- export

// The directory in which an export is collected, as "data". It stays only if that has something.
class PartialExport {
 public:
  explicit PartialExport(const std::string& beside) : path_(beside + kPartialExportEnding) {}
  PartialExport(const PartialExport&) = delete;
  PartialExport& operator=(const PartialExport&) = delete;
  ~PartialExport() {
    if (number() < 0) return;
    if (std::error_code ignored; std::filesystem::is_empty(data(), ignored))
      std::filesystem::remove(data(), ignored);
    ::rmdir(path_.c_str());
  }

  // Creates and locks the directory. Fails if it belongs to another user, who could have put files there, or
  // if another export has locked it.
  core::Status claim() {
    if (::mkdir(path_.c_str(), 0700) != 0 && errno != EEXIST) return file_failure(path_);
    net::uv::Descriptor folder(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    struct stat info {};
    if (folder.number() < 0 || ::fstat(folder.number(), &info) != 0) return file_failure(path_);
    if (info.st_uid != ::geteuid() || ::flock(folder.number(), LOCK_EX | LOCK_NB) != 0)
      return core::Error{core::Errc::in_use, path_ + " belongs to another user, or to another export"};
    folder_ = std::move(folder);
    return core::ok_status();
  }
  int number() const { return folder_.number(); }
  std::string data() const { return path_ + "/data"; }

 private:
  std::string path_;
  net::uv::Descriptor folder_{-1};
};

core::Result<net::uv::Descriptor> fetch_archive(int partial, const std::string& top,
                                                const agent::Transfer& ends) {
  net::uv::Descriptor file(::openat(partial, "data", O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (file.number() < 0) return file_failure("the archive");
  TRY(agent::export_archive(file.number(), top, ends));
  return file;
}

core::Status fill_docker_volume(const std::string& volume, int archive) {
  docker::Holder holder(volume);
  TRY(holder.make(true));
  docker::Run copying;
  TRY(copying.start({"cp", "-", holder.name() + ":/"}, archive));
  TRY(copying.finish());
  return core::ok_status();
}

core::Status export_to_docker(const Call& call, const std::string& volume, agent::Transfer ends) {
  ends.confirm = [&]() -> core::Status {
    TRY(const bool exists, docker_has(volume));
    if (!exists) return core::ok_status();
    return core::Error{core::Errc::conflict,
                       "Docker has that volume already; remove it, or choose another name"};
  };
  TRY(ends.confirm());
  PartialExport partial(std::format("{}/{}.{}", image::scratch_root(call.context), volume, ::geteuid()));
  TRY(partial.claim());
  TRY(const auto archive, fetch_archive(partial.number(), docker::Holder::kMountPoint + 1, ends));
  if (auto filled = fill_docker_volume(volume, archive.number()); !filled.ok()) {
    (void)docker::ask({"volume", "rm", volume});
    return filled;
  }
  ::unlinkat(partial.number(), "data", 0);
  return core::ok_status();
}

// `only`: the one file or folder of the source, which becomes the target; empty: the source itself does.
core::Status export_to_path(const Call& call, bool as_archive, const std::string& only,
                            const agent::Transfer& ends) {
  std::error_code problem;
  auto target = std::filesystem::weakly_canonical(std::filesystem::absolute(call.word(1), problem), problem);
  if (problem) return core::Error{core::Errc::io, problem.message()};
  if (!target.has_filename()) target = target.parent_path();
  if (std::filesystem::exists(target, problem) &&
      (as_archive || !only.empty() || !std::filesystem::is_directory(target, problem) ||
       !std::filesystem::is_empty(target, problem)))
    return core::Error{core::Errc::conflict, "it exists already, and is not overwritten"};
  PartialExport partial(target.string());
  TRY(partial.claim());
  const auto data = partial.data();
  if (as_archive) {
    TRY(fetch_archive(partial.number(), ".", ends));
  } else {
    if (::mkdir(data.c_str(), 0700) != 0 && errno != EEXIST) return file_failure(data);
    TRY(agent::export_folder(data, call.has("setuid"), ends));
  }
  // A folder replaces only an empty one.
  if ((as_archive || !only.empty()) && std::filesystem::exists(target, problem))
    return core::Error{core::Errc::conflict, "it was created meanwhile"};
  if (::rename((only.empty() ? data : data + "/" + only).c_str(), target.c_str()) != 0 ||
      ::syncfs(partial.number()) != 0)
    return file_failure("move " + data);
  return core::ok_status();
}

core::Result<int> export_volume(Call& call) {
  const auto target = call.word(1), failing = "Error exporting to " + target, path = typed_path(call);
  TRY(const auto volume, docker_volume_in(target));
  if (target == "-") return call.misused("it cannot write to standard output; name a folder or a .tar file");
  for (const auto* ending : {".gz", ".tgz", ".bz2", ".xz", ".zst", ".zip"})
    if (volume.empty() && target.ends_with(ending) && !path.ends_with(ending))
      return call.misused("an archive ends with .tar; compress it afterwards");
  const bool as_archive = target.ends_with(".tar") && !path.ends_with(".tar");
  const auto only = as_archive ? "" : path.substr(path.rfind('/') + 1);
  VolumeTransfer transfer(call);
  std::optional<StagedCopy> staged;
  if (call.given("at") || call.given("copy") || call.given("path")) {
    if (call.has("node"))
      return call.misused("-at, -copy and -path take no -node; name one of several volumes by its ID");
    TRY(const auto source, existing_volume(call, call.word(0)));
    TRY(const auto chosen, choose_copy(call, source));
    TRY(staged, stage_copy(call, source, chosen, {.path = path}));
    transfer.connect(source, *staged);
  }
  auto done = staged ? core::ok_status() : transfer.connect(false);
  if (done.ok())
    done = volume.empty() ? export_to_path(call, as_archive, only, transfer.ends)
                          : export_to_docker(call, volume, transfer.ends);
  if (staged) discard_staged(call, *staged);
  if (!done.ok()) return transfer.failure(failing, done.error());
  const auto summary = transfer.summary(volume.empty() && !as_archive && !call.has("setuid"));
  return call.say("Exported " + (path.empty() ? "" : path + " of ") + "volume " + core::quoted(call.word(0)) +
                  (staged ? " from " + staged->from : "") + " to " + target + ": " + summary),
         0;
}

}  // namespace

Commands volume_transfer_commands() {
  Commands all{
      {{"volume import",
        "Copies a folder, an archive or a volume of Docker into a host volume",
        {"volume", "source"},
        {flag("replace", "Also if the volume has data, which then goes to the trash."),
         option("node", "node", "Where a new volume is created; or which of several volumes is meant."),
         option("job", "job",
                "The job or project that owns a new volume. By default the volume's name up to the first "
                "underscore."),
         flag("live", "Also if the source may be written to meanwhile."),
         flag("setuid", "Keep the set-user-id and set-group-id bits and the capabilities of files.")},
        "The source is a folder, a tar archive, or docker:NAME for a volume of this machine's Docker. The "
        "volume is "
        "created if it does not exist, and changes only when all data has arrived. After an interruption, "
        "the "
        "same command continues."},
       import_volume},
      {{"volume export",
        "Copies a host volume into a folder, an archive or a volume of Docker",
        {"volume", "target"},
        {kAtOption, kCopyOption, kPathOption, option("node", "node", "Which of several volumes is meant."),
         flag("live", "Also while tasks use the volume."),
         flag("setuid",
              "Keep the set-user-id and set-group-id bits and the capabilities of files in a folder, too.")},
        "The target is a new folder, FILE.tar, or docker:NAME for a new volume of this machine's Docker. "
        "After an "
        "interruption, the same command continues."},
       export_volume}};
  all.back().spec.flags_may_follow = true;
  return all;
}

}  // namespace cli
