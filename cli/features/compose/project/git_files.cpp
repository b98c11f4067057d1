// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/git_files.h"

#include <sys/mman.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/text/ascii.h"
#include "net/uv/processes/child.h"

namespace cli::project {
namespace {

// Empty if git is not installed. Its exit code is ignored: `check-ignore` fails if it finds nothing.
std::string git_output(const std::string& folder, std::vector<std::string> words,
                       std::string_view input = {}) {
  using net::uv::Child;
  const net::uv::Descriptor given(::memfd_create("paths", MFD_CLOEXEC));
  if (::pwrite(given.number(), input.data(), input.size(), 0) != std::ssize(input)) return "";
  words.insert(words.begin(), {"git", "-C", folder});
  auto git = Child::start({std::move(words), {}, {given.number(), Child::kOutput, Child::kNull}});
  if (!git.ok()) return "";
  auto output = git->read_all();
  return output.ok() ? std::move(*output) : "";
}

GitFiles::Paths listed_by_git(const std::string& output) {
  GitFiles::Paths out;
  for (const auto path : core::ascii::split(output, '\0'))
    if (!path.empty()) out.emplace(path.substr(path.starts_with("./") ? 2 : 0));
  return out;
}

}  // namespace

std::string git_line(const std::string& folder, std::vector<std::string> words) {
  using net::uv::Child;
  words.insert(words.begin(), {"git", "-C", folder});
  auto git = Child::start({std::move(words), {}, {Child::kNull, Child::kOutput, Child::kNull}});
  if (!git.ok()) return "";
  const auto output = git->read_all();
  if (!output.ok() || !git->wait().ok()) return "";
  const auto lines = core::ascii::fields(*output, "\n");
  return lines.empty() ? "" : std::string(lines.back());
}

core::Result<std::optional<GitFiles>> GitFiles::open(const std::string& folder) {
  const auto answer = git_output(folder, {"rev-parse", "--is-inside-work-tree", "--is-shallow-repository"});
  if (answer.starts_with("true\n")) return std::optional(GitFiles(folder, answer.ends_with("\ntrue\n")));
  std::error_code ignored;
  for (std::filesystem::path above = folder; answer.empty() && above.has_relative_path();
       above = above.parent_path())
    if (std::filesystem::exists(above / ".git", ignored))
      return core::Error{core::Errc::unavailable,
                         "git is not installed, or 'git status' fails in " + above.string()};
  return std::optional<GitFiles>();
}

GitFiles::Paths GitFiles::tracked() const {
  return listed_by_git(git_output(folder_, {"ls-files", "-z", "--recurse-submodules"}));
}

// With the index, git would compare each path with all tracked ones. "./" keeps a name from being a pathspec.
GitFiles::Paths GitFiles::ignored(const std::vector<std::string>& paths) const {
  std::string input;
  for (const auto& path : paths) input += "./" + path + '\0';
  return listed_by_git(git_output(folder_, {"check-ignore", "--no-index", "-z", "--stdin"}, input));
}

GitFiles::Paths GitFiles::deleted() const {
  Paths out;
  for (std::vector<std::string> words :
       {std::vector<std::string>{"log", "--format=", "--no-show-signature"}, {"diff"}}) {
    words.insert(words.end(),
                 {"--diff-filter=D", "--no-renames", "--name-only", "--relative", "-z", "HEAD", "--", "."});
    out.merge(listed_by_git(git_output(folder_, std::move(words))));
  }
  return out;
}

}  // namespace cli::project
