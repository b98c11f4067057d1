// SPDX-License-Identifier: MPL-2.0
// What the author of a branch decides: its name, and its Compose file.
#include "core/base/assert.h"
#include "core/features/compose/job/translate.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/check.h"
#include "core/features/git/previews/project.h"
#include "core/model/job/ingress.h"
#include "tests/fuzz/target.h"
#include "tests/unit/core/features/compose/read/memory_files.h"

namespace fuzz {
namespace {

namespace git = core::git;

// Every branch gets a valid host, which is none of the further hosts of another preview.
void git_names(core::ByteView in) {
  for (const bool distinct : {false, true}) {
    const git::PreviewRules rules{.label = git::label_of(in, distinct), .domain = "p.example.com"};
    ASSERT(!rules.label.empty() && rules.label.find("--") == std::string::npos);
    ASSERT(core::model::is_ingress_host(git::preview_host(rules, 99)));
  }
  if (git::transport_of(in).ok()) ASSERT(!in.starts_with('-') && !git::host_of(in).empty());
  const auto name = git::name_after_url(in);
  ASSERT(name.empty() || git::check_name(name).ok());
  const auto line = git::one_line(in, 50);
  ASSERT(line.size() <= 50 && line.find_first_of("\n\r\x1b") == std::string::npos);
  (void)git::matches_patterns(in.substr(0, in.size() / 2), in.substr(in.size() / 2));
  (void)git::decode_order(in);
}

// A preview that the servers accept has no port of a machine, and no volume of production.
void preview(core::ByteView in) {
  const git::PreviewRules rules{.label = "fix", .domain = "p.example.com", .memory_mb = 512};
  core::compose::ReadOptions options{.working_directory = "/src", .name = "shop--fix"};
  options.adapt = [&](core::compose::Project& project) { git::make_preview(project, "shop", rules); };
  const auto project =
      core::compose::read_project(options, test::MemoryFiles{{"/src/compose.yaml", std::string(in)}});
  if (!project.ok()) return;
  auto translation = core::compose::translate(*project, {});
  if (!translation.ok()) return;
  auto& job = translation->job;
  git::make_preview(job);
  core::model::canonicalize(job, "global");
  if (!git::check_preview_job(job, "shop--fix", rules).ok()) return;
  for (const auto& group : job.groups) {
    for (const auto& network : group.networks) ASSERT(network.reserved_ports.empty());
    for (const auto& [name, volume] : group.volumes) ASSERT(!volume.source.starts_with("shop_"));
  }
}

}  // namespace

std::vector<Target> branch_targets() {
  return {{"git-names", git_names, [] { return literals_of("core/features/git"); }},
          {"preview", preview, [] { return literals_of("core/features/compose"); }}};
}

}  // namespace fuzz
