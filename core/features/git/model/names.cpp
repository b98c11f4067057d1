// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/model/names.h"

#include <algorithm>
#include <format>

#include "core/base/limits/git.h"
#include "core/base/text/ascii.h"
#include "core/model/job/ingress.h"

namespace core::git {
namespace {

bool is_label_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); }
bool is_control(char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }
bool has_blank(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return c == ' ' || is_control(c); });
}

std::string hyphenated(std::string_view text, std::size_t bytes_max) {
  std::string out;
  for (const char c : ascii::lower(text))
    if (is_label_letter(c))
      out += c;
    else if (!out.empty() && out.back() != '-')
      out += '-';
  return std::string(ascii::trim(std::string_view(out).substr(0, bytes_max), "-"));
}

bool matches_pattern(std::string_view pattern, std::string_view text) {
  const auto parts = ascii::split(pattern, '*');
  if (parts.size() == 1) return pattern == text;
  if (!text.starts_with(parts.front())) return false;
  text.remove_prefix(parts.front().size());
  for (std::size_t i = 1; i + 1 < parts.size(); ++i) {
    const auto at = text.find(parts[i]);
    if (at == std::string_view::npos) return false;
    text.remove_prefix(at + parts[i].size());
  }
  return text.ends_with(parts.back());
}

Status check_file(const std::string& path) {
  const auto parts = ascii::split(path, '/');
  if (path.empty() || path == "-" || path.starts_with('/') || std::ranges::count(parts, "..") > 0)
    return invalid("a Compose file is named by its path in the repository, not as " + quoted(path));
  return ok_status();
}

Status check_volume_pattern(const std::string& pattern) {
  const auto is_plain = [](char c) {
    return is_label_letter(ascii::lower(c)) || std::string_view("_.-*").find(c) != std::string_view::npos;
  };
  if (pattern.empty() || !std::ranges::all_of(pattern, is_plain))
    return invalid(quoted(pattern) + " is neither the name of a volume nor a pattern with *");
  return ok_status();
}

Status check_memory(std::string_view whose, std::uint64_t mb) {
  if (mb >= limits::kGitMemoryMbMin && mb <= limits::kGitMemoryMbMax) return ok_status();
  return invalid(std::format("the memory of {} must be from {} to {} MB", whose, limits::kGitMemoryMbMin,
                             limits::kGitMemoryMbMax));
}

Status check_previews(const PreviewSettings& previews) {
  if (!previews.domain.empty() && !model::is_ingress_host("*." + previews.domain))
    return invalid("the domain of previews must be like *.preview.example.com, not " +
                   quoted("*." + previews.domain));
  if (previews.branches.empty() || has_blank(previews.branches))
    return invalid("the branches of previews must be patterns like feature/*,fix/*");
  if (previews.most == 0 || previews.most > limits::kPreviewsMax)
    return invalid(std::format("the number of previews must be from 1 to {}", limits::kPreviewsMax));
  if (previews.ttl <= Duration::zero() || previews.ttl > 24h * 3650)
    return invalid("the time for which a preview lasts must be above 0, and at most ten years");
  return check_memory("a preview", previews.memory_mb);
}

}  // namespace

Result<Transport> transport_of(std::string_view url) {
  const auto unknown =
      invalid("the repository must be like git@example.com:ann/shop.git, or begin with ssh:// or https://");
  if (url.starts_with('-') || has_blank(url)) return unknown;
  const auto scheme = url.find("://");
  if (scheme == std::string_view::npos) {
    const auto colon = url.find(':');
    const bool is_scp =
        colon != 0 && colon < url.find('/') && colon + 1 < url.size() && url[colon + 1] != ':';
    return is_scp ? Result<Transport>(Transport::ssh) : unknown;
  }
  const auto rest = url.substr(scheme + 3), authority = rest.substr(0, rest.find('/'));
  const auto at = authority.find('@');
  if (authority.empty() || authority.starts_with('-') || authority == rest) return unknown;
  if (url.starts_with("ssh://") && (at == std::string_view::npos || authority.find(':') > at))
    return Transport::ssh;
  if (at != std::string_view::npos)
    return invalid("the URL must not have a login, which everybody could read; give the token by itself");
  if (url.starts_with("https://")) return Transport::https;
  if (url.starts_with("http://")) return Transport::http;
  return url.starts_with("git://") ? Result<Transport>(Transport::git) : unknown;
}

std::string_view host_of(std::string_view url) {
  const auto scheme = url.find("://");
  return url.substr(0, scheme == std::string_view::npos ? url.find(':') : url.find('/', scheme + 3));
}

std::string name_after_url(std::string_view url) {
  url = ascii::trim(url, "/");
  if (url.ends_with(".git")) url.remove_suffix(4);
  return hyphenated(url.substr(url.find_last_of("/:") + 1), limits::kGitNameBytesMax);
}

Status check_name(std::string_view name) {
  if (!name.empty() && name == hyphenated(name, limits::kGitNameBytesMax)) return ok_status();
  return invalid(std::format("the name must have 1 to {} small letters, digits and single hyphens, unlike {}",
                             limits::kGitNameBytesMax, quoted(name)));
}

Status check_settings(const Settings& settings) {
  if (to_json(settings).size() > limits::kGitSettingBytesMax) return invalid("the settings are too long");
  TRY(transport_of(settings.url));
  if (!is_branch_name(settings.branch))
    return invalid(quoted(settings.branch) + " is not the name of a branch");
  for (const auto& file : settings.files) TRY(check_file(file));
  for (const auto& pattern : settings.volumes) TRY(check_volume_pattern(pattern));
  if (settings.poll < limits::kGitPollMin || settings.poll > 24h)
    return invalid("the time between polls must be from " + format_duration(limits::kGitPollMin) + " to 24h");
  if (settings.build_time < 1s || settings.build_time > limits::kBuildTimeMax)
    return invalid("the time for a build must be from 1s to " + format_duration(limits::kBuildTimeMax));
  TRY(check_memory("a build", settings.build_memory_mb));
  return check_previews(settings.previews);
}

// The rules of git-check-ref-format(1) that keep a name from meaning something else in a refspec.
bool is_branch_name(std::string_view name) {
  return !name.empty() && name.size() <= limits::kGitBranchBytesMax && !has_blank(name) &&
         name.find_first_of("~^:?*[\\") == std::string_view::npos &&
         name.find("..") == std::string_view::npos;
}

bool is_commit_id(std::string_view id) {
  return (id.size() == 40 || id.size() == 64) &&
         id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::vector<std::string> init_words(const Commit& commit) {
  return {"init", "-q", commit.id.size() == 64 ? "--object-format=sha256" : "--object-format=sha1"};
}

bool matches_patterns(std::string_view patterns, std::string_view name) {
  return std::ranges::any_of(ascii::fields(patterns, ","),
                             [&](std::string_view pattern) { return matches_pattern(pattern, name); });
}

bool may_get_preview(const Settings& settings, std::string_view branch) {
  return !settings.previews.domain.empty() && branch != settings.branch &&
         matches_patterns(settings.previews.branches, branch);
}

std::string one_line(std::string_view text, std::size_t bytes_max) {
  auto size = std::min(text.size(), bytes_max);
  while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80)
    --size;  // within a character of UTF-8
  std::string out(text.substr(0, size));
  std::ranges::replace_if(out, is_control, ' ');
  return std::string(ascii::trim(out));
}

std::string label_of(std::string_view branch, bool distinct) {
  constexpr std::size_t kDigits = 6;
  auto plain = hyphenated(branch, limits::kPreviewLabelBytesMax);
  if (!distinct && !plain.empty()) return plain;
  plain = hyphenated(branch, limits::kPreviewLabelBytesMax - kDigits - 1);
  return (plain.empty() ? "branch" : plain) + "-" + to_hex(digest({branch})).substr(0, kDigits);
}

std::string preview_name(std::string_view source, std::string_view label) {
  return std::format("{}--{}", source, label);
}

std::string preview_host(const PreviewRules& rules, std::size_t index) {
  return rules.label + (index == 0 ? "" : "--" + std::to_string(index + 1)) + "." + rules.domain;
}

std::string preview_volume(const std::string& volume, const std::string& source, const std::string& project) {
  return project + (volume.starts_with(source + "_") ? volume.substr(source.size()) : "_" + volume);
}

std::string poll_job_id(std::string_view source) { return std::format("{}.poll", source); }

std::string run_job_id(std::string_view source, const Target& target) {
  return target.is_preview() ? std::format("{}.preview.{}", source, target.label)
                             : std::format("{}.deploy", source);
}

std::string poll_policy_name(std::string_view source) {
  return std::format("{}-poll-{}", kNamespace, source);
}
std::string run_policy_name(std::string_view project) {
  return std::format("{}-deploy-{}", kNamespace, project);
}

model::VariableKey key_variable(std::string_view source) {
  return {kNamespace, std::format("git/{}/key", source)};
}
model::VariableKey token_variable(std::string_view source) {
  return {kNamespace, std::format("git/{}/token", source)};
}

}  // namespace core::git
