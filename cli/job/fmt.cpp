// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <filesystem>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "core/hcl/layout.h"

namespace cli {
namespace {

namespace files = std::filesystem;

bool is_hcl_file(const files::path& path) {
  return path.extension() == ".nomad" || path.extension() == ".hcl";
}

core::Error unreadable(const std::string& path, const std::error_code& why) {
  return {core::Errc::io, "Error reading " + path + ": " + why.message()};
}

// Adds the files of a directory in order of name; with `recursive` also those below it.
core::Status add_files(const std::string& path, bool recursive, std::vector<std::string>& out) {
  std::error_code error;
  if (!files::is_directory(path, error)) {
    if (!files::exists(path, error))
      return core::Error{core::Errc::not_found, "No file or directory at " + path};
    if (!is_hcl_file(path))
      return core::Error{core::Errc::invalid, "Only .nomad and .hcl files can be formatted: " + path};
    out.push_back(path);
    return core::Unit{};
  }
  std::vector<files::path> found;
  for (files::directory_iterator entry(path, error), end; !error && entry != end; entry.increment(error))
    found.push_back(entry->path());
  if (error) return unreadable(path, error);
  std::sort(found.begin(), found.end());
  for (const auto& each : found) {
    if (files::is_symlink(each, error)) continue;
    if (files::is_directory(each, error) ? recursive : is_hcl_file(each))
      TRY(add_files(each.string(), recursive, out));
  }
  return core::Unit{};
}

core::Result<int> format_input(Call& call) {
  TRY(const auto text, read_file("-"));
  TRY(const auto neat, core::hcl::laid_out({.name = "stdin", .text = text}));
  if (call.has("check")) return text == neat ? 0 : 1;
  call.context.ui.raw(neat);
  return 0;
}

// Goes on after an error in one file, so that all files are checked.
core::Result<int> format_files(Call& call) {
  if (call.words == std::vector<std::string>{"-"}) return format_input(call);
  std::vector<std::string> files;
  for (const auto& path : call.words.empty() ? std::vector<std::string>{"."} : call.words)
    TRY(add_files(path, call.has("recursive"), files));
  const bool check = call.has("check"), list = !call.given("list") || call.has("list"),
             write = !check && (!call.given("write") || call.has("write"));
  int code = 0;
  for (const auto& path : files) {
    TRY(const auto text, read_file(path));
    const auto neat = core::hcl::laid_out({.name = path, .text = text});
    if (!neat.ok()) {
      call.err(neat.error().detail);
      code = 1;
      continue;
    }
    if (*neat == text) continue;
    if (list) call.out(path);
    if (check) code = 1;
    if (write) TRY(replace_file(path, *neat));
  }
  return code;
}

}  // namespace

Commands fmt_commands() {
  return {{{"fmt",
            "Formats job files and other HCL",
            {"[path...]"},
            {flag("check", "Write no files; the exit code is 1 if a file is not formatted."),
             flag("list", "List the files whose formatting changes; -list=false turns the list off."),
             flag("recursive", "Include subdirectories."),
             flag("write", "Overwrite the files; -write=false only lists them.")},
            "Formats the given .nomad and .hcl files, or those in the given directories. The default is the "
            "current directory. '-' formats standard input and prints the result.",
            {},
            {},
            Asks::no_agent},
           format_files}};
}

}  // namespace cli
