// SPDX-License-Identifier: MPL-2.0
#include "cli/common/job_folder.h"

#include <cstdlib>
#include <filesystem>

#include "cli/common/job_file.h"
#include "core/base/limits.h"
#include "net/tls/rsa_decrypt.h"

namespace cli {
namespace {

namespace files = std::filesystem;
using core::Errc;
using core::Error;

std::string home() {
  const char* const value = std::getenv("HOME");
  return value == nullptr ? "" : value;
}

files::path found(const files::path& folder, const std::string& path) {
  if (path.starts_with("~/")) return files::path(home()) / path.substr(2);
  std::error_code ignored;
  const auto beside = folder / path;
  return files::exists(beside, ignored) ? beside : files::path(path);
}

core::Result<std::string> read(const files::path& folder, const std::string& path) {
  std::error_code ignored;
  const auto file = found(folder, path);
  if (!files::exists(file, ignored)) return Error{Errc::not_found, "no file exists at " + path};
  if (!files::is_regular_file(file, ignored)) return Error{Errc::invalid, path + " is not a regular file"};
  return read_file(file.string());
}

core::Result<std::vector<std::string>> list(const files::path& folder, const std::string& path) {
  const auto root = found(folder, path);
  std::error_code problem;
  std::vector<std::string> out;
  for (files::recursive_directory_iterator entry(root, problem), end; !problem && entry != end;
       entry.increment(problem)) {
    std::error_code ignored;
    if (entry->is_regular_file(ignored)) out.push_back(entry->path().lexically_relative(root).string());
    if (out.size() > core::limits::kJobFolderFilesMax)
      return Error{Errc::too_large,
                   path + " holds over " + std::to_string(core::limits::kJobFolderFilesMax) + " files"};
  }
  if (problem) return Error{Errc::io, path + ": " + problem.message()};
  return out;
}

}  // namespace

core::hcl::Outside lend(const std::string& job_file, core::Rng& rng) {
  std::error_code ignored;
  const auto folder =
      job_file == "-" ? files::current_path(ignored) : files::absolute(job_file, ignored).parent_path();
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  core::hcl::Outside out;
  out.read_file = [folder](const std::string& path) { return read(folder, path); };
  out.list_files = [folder](const std::string& path) { return list(folder, path); };
  out.folder = folder.string();
  out.home = home();
  out.now = core::WallTime{std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()};
  out.rng = &rng;
  out.rsa_decrypt = net::tls::rsa_decrypt;
  return out;
}

}  // namespace cli
