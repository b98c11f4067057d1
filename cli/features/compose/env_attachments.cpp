// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/env_attachments.h"

#include <unistd.h>

#include <filesystem>
#include <format>

#include "cli/common/job_file.h"
#include "core/base/text/join.h"
#include "core/features/compose/read/env_file.h"

namespace cli::compose {
namespace {

core::compose::Variables shell_variables() {
  core::compose::Variables out;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    if (const auto equals = text.find('='); equals != text.npos)
      out.emplace(text.substr(0, equals), core::compose::Variable{std::string(text.substr(equals + 1))});
  }
  return out;
}

}  // namespace

core::Result<std::string> expand_attachment(const core::jobspec::AttachmentSource& source,
                                            const std::string& folder) {
  const auto shell = shell_variables();
  core::compose::Reading reading;
  core::compose::Variables found;
  for (const auto& name : source.env_files) {
    TRY(const auto text, read_file((std::filesystem::path(folder) / name).string()));
    TRY(core::compose::parse_env_file({text, name}, core::compose::lookup_in(shell), found, reading));
  }
  if (source.kind == core::jobspec::AttachmentSource::Kind::from_env) {
    const auto& all = source.env_files.empty() ? shell : found;
    if (const auto variable = all.find(source.text); variable != all.end()) return variable->second.value;
    return core::Error{
        core::Errc::not_found,
        std::format("the variable {} is not set in {}", source.text,
                    source.env_files.empty() ? "the environment" : core::join(source.env_files, ", "))};
  }
  for (const auto& [name, variable] : shell) found[name] = variable;
  core::compose::Reading expanding;
  TRY(auto expanded,
      core::compose::interpolate_text(source.text, core::compose::lookup_in(found), {}, "expand", expanding));
  if (!expanding.warnings.empty())
    return core::invalid("it names a variable that is not set; write ${NAME:-} if that may be: " +
                         expanding.warnings.front());
  return std::move(expanded.value);
}

}  // namespace cli::compose
