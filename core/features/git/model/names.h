// SPDX-License-Identifier: MPL-2.0
// The names of all that belongs to a repository, and the checks of what its owner and its authors name.
#pragma once

#include "core/features/git/model/order.h"
#include "core/model/access/variable.h"

namespace core::git {

enum class Transport : std::uint8_t { ssh, https, http, git };
// Refuses local paths, git's remote helpers, and a password in the URL.
Result<Transport> transport_of(std::string_view url);
// All before the path: "https://example.com", or "git@example.com".
std::string_view host_of(std::string_view url);
// "shop" for git@example.com:ann/Shop.git
std::string name_after_url(std::string_view url);

Status check_name(std::string_view name);
Status check_settings(const Settings& settings);
bool is_branch_name(std::string_view name);
bool is_commit_id(std::string_view id);
// The arguments of git that make a repository for this kind of commit.
std::vector<std::string> init_words(const Commit& commit);
// `*` stands for any characters. Commas separate several patterns.
bool matches_patterns(std::string_view patterns, std::string_view name);
bool may_get_preview(const Settings& settings, std::string_view branch);
// Cuts the text, and replaces control characters by spaces.
std::string one_line(std::string_view text, std::size_t bytes_max);

// Letters, digits and single hyphens. `distinct` adds a digest, for a branch whose plain label is taken.
std::string label_of(std::string_view branch, bool distinct);
// Both the namespace and the project. No repository's name has two hyphens in a row.
std::string preview_name(std::string_view source, std::string_view label);
// The first is LABEL.DOMAIN, and the others are LABEL--2.DOMAIN and so on.
std::string preview_host(const PreviewRules& rules, std::size_t index);
// The name that a volume of production has in a preview.
std::string preview_volume(const std::string& volume, const std::string& source, const std::string& project);

std::string poll_job_id(std::string_view source);
std::string run_job_id(std::string_view source, const Target& target);
std::string poll_policy_name(std::string_view source);
// `project`: production's, or a preview's.
std::string run_policy_name(std::string_view project);

// These have the items `key`; `username` and `token`.
model::VariableKey key_variable(std::string_view source);
model::VariableKey token_variable(std::string_view source);

}  // namespace core::git
