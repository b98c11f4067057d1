// SPDX-License-Identifier: MPL-2.0
// Renders all templates of a task once and writes the files. Blocking; call on a worker.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/client/driver.h"
#include "core/client/hooks/io.h"
#include "core/template/template.h"

namespace agent::client {

struct TemplateJob {
  std::vector<core::model::Template> templates;  // with paths on the node
  TaskDirs dirs;
  core::tmpl::Outside outside;  // for everything except reading files, which uses `dirs`
  std::set<std::string, std::less<>> denied;
  std::vector<bool> done;  // templates with `once` that were rendered already; empty: none
  // Start of a task that an earlier agent started. Files that are newer may still have to restart it.
  std::optional<core::WallTime> running_since = {};
  std::function<bool()> abandoned = {};  // polled on the worker: nobody waits for the result any more
  bool writes = true;                    // false: only the variables are wanted
  // For a proxy, whose `secrets` are lost in a reboot: keeps a copy of each file on disk, or an empty one if
  // it has a private key. `uses_copies` puts them in the place of files that are gone and cannot be rendered.
  bool keeps_copies = false, uses_copies = false;
};

using core::client::hooks::RenderedFiles;
// The error says which template failed, and why.
core::Result<RenderedFiles> render_files(const TemplateJob& job, const core::tmpl::Known& known);

}  // namespace agent::client
