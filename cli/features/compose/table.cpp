// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to cli.
#include "cli/feature.h"
#include "cli/features/compose/arguments.h"
#include "cli/features/compose/env_attachments.h"
#include "cli/features/compose/project/project.h"
#include "cli/features/compose/project/uploads.h"

namespace cli {

Commands compose_commands();
Commands port_forward_commands();

namespace {

constexpr CommandList kComposeCommands[] = {compose_commands, port_forward_commands};
constexpr HelpGroup kComposeGroups[] = {{"compose", "Runs Compose files", HelpSection::start},
                                        {"port-forward", "", HelpSection::jobs}};

core::Result<std::shared_ptr<void>> upload_large_attachments(const Call& call, const ReadJob& file) {
  const auto uploads = std::make_shared<project::Uploads>(call);
  TRY(uploads->send(file.attached));
  return std::shared_ptr<void>(uploads);
}

}  // namespace

extern const Feature kComposeFeature{
    .name = "compose",
    .commands = kComposeCommands,
    .help_groups = kComposeGroups,
    .rewrite_arguments = compose::usual_arguments,
    .read_job_argument = project::read_job_or_project,
    .expand_attachment = compose::expand_attachment,
    .before_register = upload_large_attachments,
};

}  // namespace cli
