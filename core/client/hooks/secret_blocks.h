// SPDX-License-Identifier: MPL-2.0
// A task's `secret` blocks are read like templates that have no file, so they wait, retry and report as those
// do.
#pragma once

#include "core/client/hooks/io.h"

namespace core::client::hooks {

// A copy of the allocation in which the task has one template for each of its secrets, and no others. Such a
// template has no destination, and renders {"NAME": {"KEY": value, ...}}.
model::AllocPtr with_secrets_as_templates(const model::Allocation& alloc, const std::string& task);
// Turns the text of such a template into entries for TaskEnv::set().
Result<Env> secret_values(std::string_view rendered);

}  // namespace core::client::hooks
