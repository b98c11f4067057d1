// SPDX-License-Identifier: MPL-2.0
#include "cli/features/git/stages/checkout.h"

#include <cstdlib>
#include <filesystem>

#include "cli/features/compose/project/project.h"
#include "cli/features/compose/project/stored_env.h"
#include "cli/node/local_agent.h"
#include "core/features/compose/stored_env.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/project.h"

namespace cli::git {
namespace {

namespace fs = std::filesystem;

bool is_in_checkout(const fs::path& path) {
  std::error_code failed;
  const auto real = fs::weakly_canonical(path, failed).string() + "/";
  return !failed && real.starts_with(std::string(core::git::kCheckoutPath) + "/");
}

core::Status check_in_checkout(const fs::path& path) {
  if (is_in_checkout(path)) return core::ok_status();
  return core::invalid("The project names " + path.lexically_relative(core::git::kCheckoutPath).string() +
                       ", which is outside the repository or leads there.");
}

// An upload has the files that the links in a folder lead to.
core::Status check_upload(const fs::path& path) {
  TRY(check_in_checkout(path));
  std::error_code ignored;
  for (fs::recursive_directory_iterator at(path, ignored), end; at != end; at.increment(ignored))
    if (at->is_symlink(ignored)) TRY(check_in_checkout(at->path()));
  return core::ok_status();
}

core::Status check_build_paths(const core::compose::Node& build) {
  const auto& context = build["context"].text;
  if (context.starts_with('/')) TRY(check_in_checkout(context));
  if (context.starts_with('/')) TRY(check_in_checkout(fs::path(context) / build["dockerfile"].text));
  for (const auto& further : build["additional_contexts"].children)
    if (further.text.starts_with('/')) TRY(check_in_checkout(further.text));
  return core::ok_status();
}

bool has_files(const fs::path& path) {
  std::error_code ignored;
  if (!fs::is_directory(path, ignored)) return fs::exists(path, ignored);
  return std::ranges::any_of(entries_of_folder(path), [](const fs::path& one) {
    return one.filename() != ".gitkeep" && one.filename() != ".keep" && one.filename() != ".gitignore";
  });
}

// What git ignores is missing in the checkout, and the service would get an empty folder in place of its keys
// or settings. A path that another mount writes to is a volume.
core::Status check_read_only_mounts(const core::compose::Project& project) {
  std::vector<const core::compose::Node*> read;
  std::vector<std::string> written;
  for (const auto& service : project.root["services"].children)
    for (const auto& mount : service["volumes"].children)
      if (mount["type"].text == "bind" && mount["source"].relative)
        mount["read_only"].is_true() ? read.push_back(&mount) : written.push_back(mount["source"].text + "/");
  for (const auto* mount : read) {
    const auto& path = (*mount)["source"].text;
    const auto overlaps = [&](const std::string& other) {
      return other.starts_with(path + "/") || (path + "/").starts_with(other);
    };
    if (!has_files(path) && std::ranges::none_of(written, overlaps))
      return core::compose::fault_at(
          mount->place, "",
          "the repository has no files at " +
              fs::path(path).lexically_relative(core::git::kCheckoutPath).string() +
              "; commit them, or store them as values and mount a secret with `environment`");
  }
  return core::ok_status();
}

class CheckoutFiles final : public core::compose::Files {
 public:
  Entry entry(const std::string& path) const override { return files_.entry(path); }
  core::Result<std::string> read(const std::string& path) const override {
    return is_in_checkout(path) ? files_.read(path) : core::invalid("it is outside the repository");
  }

 private:
  project::LocalFiles files_;
};

}  // namespace

core::Result<core::compose::ReadOptions> checkout_options(Call& call, const core::git::Order& order) {
  core::compose::ReadOptions out{
      .working_directory = core::git::kCheckoutPath,
      .environment = {{"GIT_COMMIT", order.commit.id}, {"GIT_BRANCH", order.branch}},
      .files = order.files,
      .name = order.project,
      .stored_first = true};
  // `compose up` runs git in mounted folders. One that looks like a repository could name a command in its
  // settings.
  ::setenv("GIT_DIR", (out.working_directory + "/.git").c_str(), 1);
  ::setenv("GIT_WORK_TREE", core::git::kCheckoutPath, 1);
  const auto& preview = order.preview;
  call.api.use_namespace(preview ? preview->production_ns : order.ns);
  TRY(auto values, project::exact_variable(call, preview ? core::compose::preview_env_variable(order.source)
                                                         : core::compose::env_variable(order.source)));
  call.api.use_namespace(order.ns);
  out.stored = std::move(values.items);
  if (!preview) return out;
  out.environment["PREVIEW_HOST"] = core::git::preview_host(*preview, 0);
  out.adapt = [&order](core::compose::Project& project) {
    core::git::make_preview(project, order.source, *order.preview);
  };
  return out;
}

core::Result<core::compose::Project> read_within_checkout(const core::compose::ReadOptions& options) {
  TRY(auto project, core::compose::read_project(options, CheckoutFiles()));
  for (const auto& path : core::compose::local_paths(project)) TRY(check_upload(path));
  for (const auto& secret : project.root["secrets"].children)
    if (!secret["file"].is_null()) TRY(check_in_checkout(secret["file"].text));
  for (const auto& service : project.root["services"].children) TRY(check_build_paths(service["build"]));
  TRY(check_read_only_mounts(project));
  return project;
}

}  // namespace cli::git
