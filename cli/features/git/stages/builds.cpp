// SPDX-License-Identifier: MPL-2.0
#include "cli/features/git/stages/builds.h"

#include <sys/resource.h>
#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>
#include <format>

#include "cli/common/job_file.h"
#include "cli/contexts.h"
#include "cli/features/compose/project/project.h"
#include "cli/features/git/stages/checkout.h"
#include "cli/features/git/stages/remote.h"
#include "cli/features/git/stages/stages.h"
#include "cli/features/images/build.h"
#include "cli/features/images/push.h"
#include "core/base/limits/git.h"

namespace cli::git {
namespace {

using core::git::Outcome;

std::string plan_file() { return std::string(core::git::kPlanPath) + "/builds.json"; }
std::string archive_of(std::size_t build) {
  return core::git::kImagesPath + ("/" + std::to_string(build) + ".tar");
}
std::string in_storage(const char* name) { return std::string(core::git::kStoragePath) + "/" + name; }

core::Result<std::vector<image::Build>> planned_builds() {
  TRY(const auto text, read_file(plan_file()));
  return core::from_json<std::vector<image::Build>>(text, {.bytes = text.size()});
}

// The file `driver` is there unless a build was killed, which may have damaged the storage. A new cache also
// gets the newest base images.
bool can_keep_storage(core::WallTime now) {
  struct stat made {};
  return ::stat(in_storage("driver").c_str(), &made) == 0 &&

         now - (core::WallTime{} + std::chrono::seconds(made.st_mtime)) < core::limits::kBuildCacheKept;
}

// buildah takes itself for rootless, as after `buildah unshare`, and isolates RUN only by chroot. The sandbox
// is the boundary. To change the root with pivot_root, version 1.39 would mount it again without nosuid and
// nodev, which the sandbox has locked.
core::Status set_up_buildah() {
  ::setenv("TMPDIR", in_storage("tmp").c_str(), 1);  // it has the cache mounts of RUN
  for (const auto& [name, value] : {std::pair{"NOMAD_BUILDER", "buildah"},
                                    {"BUILDAH_ISOLATION", "chroot"},
                                    {"BUILDAH_NOPIVOT", "1"},
                                    {"_CONTAINERS_USERNS_CONFIGURED", "done"},
                                    {"_CONTAINERS_ROOTLESS_UID", "1"},
                                    {"_CONTAINERS_ROOTLESS_GID", "1"},
                                    {"XDG_RUNTIME_DIR", "/run"},
                                    {"CONTAINERS_CONF", "/tmp/containers.conf"},
                                    {"CONTAINERS_STORAGE_CONF", "/tmp/storage.conf"}})
    ::setenv(name, value, 1);
  // Before version 1.35, RUN would get only 1,024 open files.
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  return write_whole("/tmp/containers.conf",
                     std::format("[containers]\ndefault_ulimits = [\"nofile={0}:{0}\"]\n", files.rlim_max),
                     0644);
}

core::Status use_storage_driver(const std::string& driver) {
  std::error_code ignored;
  std::filesystem::create_directory(in_storage("tmp"), ignored);
  const auto graph = core::quoted(in_storage("graph"));
  return write_whole("/tmp/storage.conf",
                     "[storage]\ndriver = " + core::quoted(driver) +
                         "\nrunroot = \"/run/containers\"\ngraphroot = " + graph +
                         "\nrootless_storage_path = " + graph + "\n",
                     0644);
}

// overlayfs needs Linux 5.11, and a file system that it can use. vfs copies each layer.
core::Status open_storage(const Call& call) {
  if (!can_keep_storage(call.context.now())) {
    TRY(empty_folder(core::git::kStoragePath));
    TRY(use_storage_driver("overlay"));
    const bool has_overlay =
        image::run_builder(call.context,
                           {"sh", "-ec", "c=$(buildah from scratch); buildah mount $c; buildah rm $c"}, true)
            .ok();
    if (!has_overlay) TRY(empty_folder(core::git::kStoragePath));
    TRY(write_whole(in_storage("driver"), has_overlay ? "overlay" : "vfs", 0644));
  }
  TRY(const auto driver, read_file(in_storage("driver")));
  return use_storage_driver(driver);
}

void move_in_storage(const char* from, const char* to) {
  std::error_code ignored;
  std::filesystem::rename(in_storage(from), in_storage(to), ignored);
}

core::Status build_archives(Call& call, const std::vector<image::Build>& builds) {
  for (std::size_t i = 0; i < builds.size(); ++i) {
    for (const auto& fault : image::check_build(call, builds[i]))
      if (!fault.refuses) call.err("Warning: " + fault.text);
    TRY(image::build_archive(call, builds[i], archive_of(i)));
  }
  return core::ok_status();
}

}  // namespace

StageResult plan_stage(Call& call, const core::git::Order& order) {
  TRY(const auto options, checkout_options(call, order));
  const auto project = read_within_checkout(options);
  if (!project.ok()) {
    call.err(
        std::format("{}\nIf a value or an env_file is missing: a checkout has only .env, with the values of "
                    "`nomad compose env -namespace {} -p {} set{}`.",
                    project.error().detail, order.preview ? order.preview->production_ns : order.ns,
                    order.source, order.preview ? " -previews" : ""));
    return Outcome::refused;
  }
  TRY(const auto builds, project::builds_of(call, *project));
  TRY(write_whole(plan_file(), builds.empty() ? "[]" : core::to_json(builds), 0600));
  return Outcome::deployed;
}

StageResult build_stage(Call& call, const core::git::Order& order) {
  TRY(const auto builds, planned_builds());
  if (builds.empty()) return Outcome::deployed;
  TRY(set_up_buildah());
  TRY(open_storage(call));
  move_in_storage("driver", "in-use");
  const auto built = build_archives(call, builds);
  move_in_storage("in-use", "driver");
  if (built.ok()) return Outcome::deployed;
  if (built.error().code != core::Errc::io) return call.err(built.error().detail), Outcome::build_failed;
  call.err(
      std::format("{}\nA step that was killed may need more than the {} MB of -build-memory. For syntax that "
                  "only Docker takes, see docs/reference/git.md#builds.",
                  built.error().detail, order.memory_mb));
  return Outcome::build_failed;
}

// The names are those of the plan, whatever the build has written into its archive.
core::Status push_built_images(const Call& call) {
  TRY(const auto builds, planned_builds());
  for (std::size_t i = 0; i < builds.size(); ++i) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(archive_of(i), ignored)))
      return core::invalid("The build of " + builds[i].name + " has left no archive.");
    TRY(const auto archive, image::open_archive(call, archive_of(i)));
    TRY(image::push_build(call, builds[i], archive));
  }
  return core::ok_status();
}

}  // namespace cli::git
