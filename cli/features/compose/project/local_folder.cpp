// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/local_folder.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <format>

#include "cli/features/compose/project/uploads.h"
#include "core/base/digests/digest.h"
#include "core/model/volume/seed_databases.h"
#include "net/uv/pipe.h"

namespace cli::project {
namespace {

using core::model::ListedFile;
using core::model::SeedTrait;

// The time of birth tells a new clone from an earlier one at the same path, as on a machine of CI.
std::string checkout_of(const std::string& directory) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  struct statx info {};
  if (::statx(AT_FDCWD, directory.c_str(), 0, STATX_INO | STATX_BTIME, &info) != 0) info = {};
  const auto born = (info.stx_mask & STATX_BTIME) != 0 ? info.stx_btime : statx_timestamp{};
  const auto text = std::format("{} {} {}.{}", host.data(), info.stx_ino, born.tv_sec, born.tv_nsec);
  return core::to_hex(core::digest({text})).substr(0, core::model::kSeedCheckoutBytes);
}

std::uint32_t traits_by_content(const std::string& path) {
  using namespace std::string_view_literals;
  std::array<char, 18> bytes{};
  const net::uv::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  const auto got = std::max<ssize_t>(::read(file.number(), bytes.data(), bytes.size()), 0);
  const std::string_view head(bytes.data(), static_cast<std::size_t>(got));
  if (head.starts_with("SQLite format 3\0"sv)) return SeedTrait::kDatabase;
  const bool is_archive = head.starts_with("PK") && (path.ends_with(".jar") || path.ends_with(".war"));
  return is_archive || head.starts_with("\177ELF") || head.starts_with("\0asm"sv) ? SeedTrait::kProgram : 0;
}

std::string folder_of_entry(const std::string& path) {
  const auto slash = path.rfind('/');
  return slash == std::string::npos ? "" : path.substr(0, slash);
}

// A name that only a rule for all files of the folder ignores.
std::string any_name_in(const std::string& folder) {
  return folder + (folder.empty() ? "" : "/") + "any-name.any";
}

}  // namespace

core::Result<LocalFolder> LocalFolder::read(const core::compose::ProjectFolder& folder,
                                            const std::string& directory,
                                            const core::model::Attachment& content,
                                            const core::model::VolumeMount& mount) {
  LocalFolder out;
  out.volume_ = mount.volume;
  out.subpath_ = mount.subpath;
  std::error_code problem;
  out.tree_.root = std::filesystem::canonical(folder.path, problem).string();
  if (problem) return core::Error{core::Errc::not_found, folder.path + ": " + problem.message()};
  TRY(out.tree_.files, files_of(content));
  std::erase_if(out.tree_.files,
                [](const auto& file) { return file.path.starts_with(core::model::kSeedRecordFile); });
  if (!core::model::is_large(content))
    for (const auto& file : content)
      if (!file.folder) out.tree_.in_memory[file.path] = file.data;
  out.manifest_.checkout = checkout_of(directory);
  TRY(out.describe_files());
  out.ask_git();
  out.mark_data(folder);
  out.restore_links();
  return out;
}

std::string LocalFolder::local_path(const std::string& path) const {
  return path.empty() ? tree_.root : tree_.root + "/" + path;
}

core::Status LocalFolder::describe_files() {
  for (const auto& file : tree_.files) {
    const auto local = local_path(file.path);
    struct stat info {};
    const bool is_link = file.kind == ListedFile::Kind::link;
    if (::lstat(local.c_str(), &info) == 0 && S_ISLNK(info.st_mode) && !is_link) followed_.insert(file.path);
    if (::fstatat(AT_FDCWD, local.c_str(), &info, is_link ? AT_SYMLINK_NOFOLLOW : 0) != 0)
      return core::Error{core::Errc::conflict, local + ": " + std::strerror(errno) + "; try again"};
    manifest_.files.push_back({.path = file.path,
                               .is_folder = file.kind == ListedFile::Kind::folder,
                               .traits = file.kind == ListedFile::Kind::file ? traits_by_content(local) : 0,
                               .mode = info.st_mode & 07777U,
                               .uid = info.st_uid,
                               .gid = info.st_gid,
                               .seconds = info.st_mtim.tv_sec,
                               .nanoseconds = static_cast<std::uint32_t>(info.st_mtim.tv_nsec)});
  }
  return core::ok_status();
}

// Git does not look through links.
std::string LocalFolder::name_for_git(const core::model::ManifestFile& file) const {
  std::string link;
  for (auto above = file.path; !above.empty(); above = folder_of_entry(above))
    if (followed_.contains(above)) link = above;
  return !link.empty() ? link : file.is_folder ? any_name_in(file.path) : file.path;
}

// A small attachment has copies in place of links, but data must arrive as it is. An ignored folder stays a
// copy: it may be source, and a merge never replaces a folder with a link.
void LocalFolder::restore_links() {
  std::set<std::string> folders;
  core::model::FileList files;
  std::vector<core::model::ManifestFile> described;
  for (std::size_t i = 0; i < tree_.files.size(); ++i) {
    auto& file = tree_.files[i];
    auto& facts = manifest_.files[i];
    if (!file.path.empty() && !folders.contains(folder_of_entry(file.path))) continue;
    const auto data =
        SeedTrait::kDeclaredData | SeedTrait::kDatabase | (facts.is_folder ? 0 : SeedTrait::kIgnored);
    if (std::error_code ignored; followed_.contains(file.path) && (facts.traits & data) != 0) {
      file = {file.path, ListedFile::Kind::link, 0777, 0,
              std::filesystem::read_symlink(local_path(file.path), ignored).string()};
      facts.is_folder = false;
      tree_.in_memory.erase(file.path);
    }
    if (facts.is_folder) folders.insert(file.path);
    files.push_back(std::move(file));
    described.push_back(std::move(facts));
  }
  tree_.files = std::move(files);
  manifest_.files = std::move(described);
}

void LocalFolder::ask_git() {
  const std::filesystem::path root(tree_.root);
  auto git = GitFiles::open(is_file() ? root.parent_path().string() : tree_.root);
  if (!git.ok()) git_problem_ = git.error().detail;
  if (!git.ok() || !*git) return;
  git_ = std::move(*git);
  manifest_.is_shallow = git_->is_shallow();
  std::vector<std::string> names;
  for (const auto& file : manifest_.files)
    names.push_back(is_file() ? root.filename().string() : name_for_git(file));
  const auto tracked = git_->tracked(), ignored = git_->ignored(names);
  for (std::size_t i = 0; i < names.size(); ++i)
    manifest_.files[i].traits |= tracked.contains(names[i])   ? SeedTrait::kTracked
                                 : ignored.contains(names[i]) ? SeedTrait::kIgnored
                                                              : 0;
}

// Each file gets the traits of its unit, since a preview may have only a part of the folder.
void LocalFolder::mark_data(const core::compose::ProjectFolder& folder) {
  const auto databases = core::model::database_paths(seed().entries);
  for (auto& file : manifest_.files) {
    const auto path = core::model::seed_path(subpath_, file.path);
    const auto* above = file.path.empty() ? nullptr : manifest_.find(folder_of_entry(file.path));
    const auto inherited = above != nullptr ? above->traits : 0;
    const bool in_engine =
        (inherited & SeedTrait::kDatabase) != 0 && !core::model::is_named_like_settings(path);
    if (databases.contains(path) || in_engine) file.traits |= SeedTrait::kDatabase;
    const auto declared = folder.declared.find(file.path);
    file.traits |= declared == folder.declared.end()
                       ? inherited & (SeedTrait::kDeclaredData | SeedTrait::kDeclaredSource)
                   : declared->second ? SeedTrait::kDeclaredData
                                      : SeedTrait::kDeclaredSource;
  }
}

bool LocalFolder::may_have_data() const {
  return std::ranges::any_of(manifest_.files, [](const auto& file) {
    return !file.is_folder && (file.traits & SeedTrait::kDeclaredSource) == 0 &&
           (file.traits & ~SeedTrait::kProgram) != SeedTrait::kTracked;
  });
}

core::model::Seed LocalFolder::seed() const {
  auto out = core::model::seed_of(volume_, subpath_, tree_.files);
  core::model::apply_manifest(manifest_, out);
  return out;
}

bool LocalFolder::has_followed_link_at(const std::string& path) const {
  return followed_.contains(
      path.substr(std::min(path.size(), core::model::seed_path(subpath_, "").size() + 1)));
}

// A file that was taken out of git and is ignored now has become data.
std::set<std::string> LocalFolder::note_deleted(const std::vector<std::string>& lacking) {
  if (!git_ || lacking.empty() || is_file()) return {};
  const auto deleted = git_->deleted();
  const auto prefix = core::model::seed_path(subpath_, "").size() + 1;
  std::vector<std::string> names;
  for (const auto& path : lacking)
    if (path.size() > prefix && deleted.contains(path.substr(prefix))) names.push_back(path.substr(prefix));
  const auto ignored = git_->ignored(names);
  std::set<std::string> out;
  for (const auto& name : names) {
    if (ignored.contains(name)) continue;
    manifest_.deleted.push_back(name);
    out.insert(core::model::seed_path(subpath_, name));
  }
  return out;
}

LocalTree LocalFolder::upload(const std::vector<std::string>& data) const {
  LocalTree out{.root = tree_.root, .in_memory = tree_.in_memory};
  auto manifest = manifest_;
  for (std::size_t i = 0; i < tree_.files.size(); ++i) {
    const auto& file = tree_.files[i];
    if (file.kind == ListedFile::Kind::folder ||
        !std::ranges::binary_search(data, core::model::seed_path(subpath_, file.path))) {
      out.files.push_back(file);
      continue;
    }
    manifest.files[i].traits |= SeedTrait::kAbsent;
    manifest.files[i].content =
        file.kind == ListedFile::Kind::link ? core::model::link_content(file.content) : file.content;
  }
  const std::string name(core::model::kSeedManifestFile);
  const auto& packed = out.in_memory[name] = core::model::pack_manifest(manifest);
  out.files.push_back({.path = name, .mode = 0600, .size = packed.size()});
  std::ranges::sort(out.files, {}, &ListedFile::path);
  return out;
}

}  // namespace cli::project
