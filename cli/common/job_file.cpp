// SPDX-License-Identifier: MPL-2.0
#include "cli/common/job_file.h"

#include <fcntl.h>
#include <unistd.h>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/common/job_folder.h"
#include "cli/feature.h"
#include "core/base/limits.h"
#include "core/hcl/parser.h"
#include "core/jobspec/decode.h"
#include "core/model/validation/warnings.h"
#include "core/template/template.h"
#include "net/secure/keys.h"

extern char** environ;

namespace cli {
namespace {

using core::Errc;
using core::Error;
using core::hcl::NamedValue;

core::Result<NamedValue> named(const std::string& text) {
  const auto equals = text.find('=');
  if (equals == std::string::npos || equals == 0)
    return Error{Errc::invalid, "-var expects 'name=value', found '" + text + "'"};
  return NamedValue{text.substr(0, equals), text.substr(equals + 1)};
}

// Variables set in the environment as NOMAD_VAR_<name>.
std::vector<NamedValue> from_environment() {
  constexpr std::string_view kPrefix = "NOMAD_VAR_";
  std::vector<NamedValue> values;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    const auto equals = text.find('=');
    if (!text.starts_with(kPrefix) || equals == std::string_view::npos) continue;
    values.push_back({std::string(text.substr(kPrefix.size(), equals - kPrefix.size())),
                      std::string(text.substr(equals + 1))});
  }
  return values;
}

core::Result<core::jobspec::Options> options_of(const JobFileOptions& given) {
  core::jobspec::Options options;
  options.hcl1 = given.hcl1;
  options.inputs.strict = given.strict;
  options.inputs.environment = from_environment();
  for (const auto& path : given.variable_files) {
    TRY(auto text, read_file(path));
    options.inputs.files.push_back({path, std::move(text)});
  }
  for (const auto& text : given.variables) {
    TRY(auto value, named(text));
    options.inputs.flags.push_back(std::move(value));
  }
  return options;
}

core::model::JobSubmission as_written(const std::string& text, const core::jobspec::Options& options) {
  core::model::JobSubmission out{.source = text,
                                 .format = options.hcl1                       ? "hcl1"
                                           : core::hcl::looks_like_json(text) ? "json"
                                                                              : "hcl2",
                                 .variable_flags = {},
                                 .variables = {}};
  for (const auto& value : options.inputs.flags) out.variable_flags.insert_or_assign(value.name, value.value);
  for (const auto& file : options.inputs.files) out.variables += file.text + "\n";
  return out;
}

}  // namespace

std::vector<Flag> with_file_flags(std::vector<Flag> others) {
  others.insert(others.end(),
                {option("var", "name=value", "A value for a variable of the file; may be repeated."),
                 option("var-file", "path", "A file with values for variables; may be repeated."),
                 flag("hcl2-strict",
                      "Reject values for variables that the job file does not declare (the default); "
                      "-hcl2-strict=false ignores them."),
                 flag("hcl1", "Read the file as HCL 1: no variables or functions."),
                 flag("json", "The file is JSON; that is also detected without this flag.")});
  return others;
}

JobFileOptions file_options(const Call& call) {
  return {.hcl1 = call.has("hcl1"),
          .variables = call.all("var"),
          .variable_files = call.all("var-file"),
          .strict = !call.given("hcl2-strict") || call.has("hcl2-strict"),
          .columns = call.context.columns};
}

core::Result<std::string> read_file(const std::string& path) {
  const int file = path == "-" ? STDIN_FILENO : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) {
    const std::string why = std::strerror(errno);
    const bool address = path.find("://") != path.npos;
    return Error{
        Errc::not_found,
        path + ": " + (address ? "job files cannot be read from a URL: download the file first" : why)};
  }
  std::string text;
  char buffer[64 * 1024];
  ssize_t got = 0;
  while ((got = ::read(file, buffer, sizeof buffer)) > 0 && text.size() <= core::limits::kHttpBodyBytesMax)
    text.append(buffer, static_cast<std::size_t>(got));
  const int problem = got < 0 ? errno : 0;
  if (file != STDIN_FILENO) ::close(file);
  if (problem != 0) return Error{Errc::io, path + ": " + std::strerror(problem)};
  if (text.size() > core::limits::kHttpBodyBytesMax)
    return Error{Errc::too_large,
                 path + ": over the limit of " + std::to_string(core::limits::kHttpBodyBytesMax) + " bytes"};
  return text;
}

core::Result<ReadJob> read_job(const std::string& path, const JobFileOptions& given, Style style) {
  const auto before = style == Style::v0_1_2
                          ? "Error parsing job file " + path + ": "
                          : "Error getting job struct: Error parsing job file from " + path + ":\n";
  const auto failed = [&](const Error& error) { return Error{error.code, before + error.detail}; };
  auto options = options_of(given);
  if (!options.ok()) return failed(options.error());
  const auto text = given.text ? core::Result<std::string>(*given.text) : read_file(path);
  if (!text.ok()) return failed(text.error());
  core::Rng rng(net::secure::random_seed());
  options->outside = lend(path, rng);
  auto file = core::jobspec::parse_job_file(*text, path == "-" ? "stdin" : path, *options);
  if (!file.ok()) return failed(file.error());
  return ReadJob{std::move(*file), as_written(*text, *options), given.columns};
}

namespace {

// Checks the syntax of templates. Nodes parse them only when the task starts, which would be late to report a
// missing {{end}}.
void check_templates(const core::model::Job& job, std::vector<std::string>& out) {
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& wanted : task.templates) {
        const auto parsed = core::tmpl::Template::parse(
            wanted.data, {.delimiters = {wanted.left_delimiter, wanted.right_delimiter}});
        if (!parsed.ok())
          out.push_back("Task group " + group.name + ": Task " + task.name + ": template " +
                        wanted.destination + " will fail: " + parsed.error().detail);
      }
}

}  // namespace

core::Result<ReadJob> read_job_argument(Call& call, JobFilePurpose purpose, Style style) {
  const auto readers = feature_hooks(&Feature::read_job_argument);
  return readers.empty() ? read_job(call.word(0), file_options(call), style)
                         : readers.front()(call, purpose, style);
}

std::string warning_text(const ReadJob& file) {
  auto all = file.warnings;
  for (auto& warning : agent::job_warnings(file.job)) all.push_back(std::move(warning));
  check_templates(file.job, all);
  return fitted(core::model::warning_text(all), file.columns);
}

std::string warning_text(const ReadJob& file, core::json::Value answer) {
  const auto found = answer.find("Warnings");
  if (!file.warnings.empty() || !found.present || found.value.kind() != core::json::Kind::string)
    return warning_text(file);
  return fitted(found.value.string(), file.columns);
}

core::Status create_file(const std::string& path, std::string_view text, const std::string& what,
                         mode_t mode) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (file < 0 && errno == EEXIST) return Error{Errc::in_use, what + " already exists"};
  const bool written =
      file >= 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  const std::string why = written ? "" : std::strerror(errno);
  if (file >= 0) ::close(file);
  if (!written) return Error{Errc::io, "Failed to write '" + path + "': " + why};
  return core::ok_status();
}

core::Status replace_file(const std::string& path, const std::string& text) {
  const auto fresh = path + ".nomad-new";
  std::error_code problem;
  std::filesystem::copy_file(path, fresh, std::filesystem::copy_options::overwrite_existing,
                             problem);  // copies the mode as well
  std::ofstream file(fresh, std::ios::trunc);
  file << text;
  file.close();
  if (!problem && file) std::filesystem::rename(fresh, std::filesystem::canonical(path, problem), problem);
  if (problem || !file)
    return core::Error{core::Errc::io, "cannot write " + path + (problem ? ": " + problem.message() : "")};
  return core::ok_status();
}

}  // namespace cli
