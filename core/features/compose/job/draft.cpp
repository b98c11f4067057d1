// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/draft.h"

#include <algorithm>
#include <format>
#include <utility>

#include "core/base/digests/digest.h"
#include "core/base/limits/attachments.h"
#include "core/hcl/diagnostics.h"
#include "core/model/job/large_attachment.h"

namespace core::compose::drafting {
namespace {

constexpr std::string_view kLettersAndDigits =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

// The non-empty variables that the node's text referred to before interpolation, longest value first.
std::vector<std::pair<std::string, std::string>> variables_in(const Node& node, const Variables& all) {
  std::vector<std::pair<std::string, std::string>> out;
  const std::string_view text = node.place.written ? std::string_view(*node.place.written) : "";
  for (auto at = text.find('$'); at != text.npos; at = text.find('$', at + 1)) {
    const auto name = text.substr(at + (text.substr(at).starts_with("${") ? 2 : 1));
    const auto found = all.find(name.substr(0, name.find_first_not_of(std::string(kLettersAndDigits) + "_")));
    if (found != all.end() && !found->second.value.empty())
      out.emplace_back(found->first, found->second.value);
  }
  std::ranges::stable_sort(out,
                           [](const auto& a, const auto& b) { return a.second.size() > b.second.size(); });
  return out;
}

// True if `text` occurs in the node's text before interpolation. Ignores quotes and backslashes, which
// splitting a command removes, and dollar signs.
bool is_written(std::string text, const Node& node) {
  auto written = node.place.written ? *node.place.written : node.text;
  for (auto* one : {&text, &written})
    std::erase_if(*one, [](char c) { return std::string_view("\"'\\$").find(c) != std::string_view::npos; });
  return written.find(text) != std::string::npos;
}

// The extension of ours that `key` is probably a misspelling of, or empty. Unknown `x-` keys are ignored, so
// a typing error would silently disable the extension.
std::string_view misspelled_extension(std::string_view key) {
  return key.starts_with("x-") ? hcl::closest(key, {"x-ingress", "x-backup", "x-standby", "x-snapshots",
                                                    "x-image-volumes", "x-schedule"})
                               : "";
}

}  // namespace

bool is_given(const Node& node) {
  if (node.is_list() || node.is_map()) return !node.children.empty();
  return node.kind == Node::Kind::boolean ? node.is_true() : !node.is_null() && !node.text.empty();
}

std::string short_digest(std::string_view text) { return std::format("{:06x}", checksum(text) & 0xffffffU); }

std::string plain_name(std::string_view text, std::string_view others, std::size_t most) {
  std::string out(text);
  for (auto& c : out)
    if (kLettersAndDigits.find(c) == text.npos && others.find(c) == text.npos) c = '-';
  return out.size() <= most ? out : out.substr(0, most - 7) + "-" + short_digest(text);
}

Draft::Draft(const Project& of, const Facts& known) : project(of), facts(known) { note_paths(of.root, ""); }

void Draft::note_paths(const Node& node, const std::string& path) {
  paths_.emplace(&node, path);
  for (const auto& child : node.children)
    note_paths(child, node.is_list() ? path : path.empty() ? child.key : path + "." + child.key);
}

const Node& Draft::take(const Node& node) {
  taken_.insert(&node);
  return node;
}

void Draft::say(const Node& node, std::string_view what, std::vector<std::string>& lines) {
  const auto path = paths_.find(&take(node));
  const bool asks_when_empty = node.key == "x-standby" && node.kind != Node::Kind::boolean;
  if (!is_given(node) && !asks_when_empty) return;
  auto line = fault_at(node.place, path == paths_.end() ? "" : path->second, what).detail;
  if (std::ranges::count(lines, line) == 0) lines.push_back(std::move(line));
}

void Draft::warn(const Node& node, std::string_view what) {
  if (!is_given(take(node))) return;
  const auto topic = node.key + ": " + std::string(what);
  auto known = std::ranges::find_if(warnings_, [&](const auto& one) { return one.first == topic; });
  if (known == warnings_.end()) known = warnings_.insert(known, {topic, {}});
  say(node, what, known->second);
}

std::vector<std::string> Draft::warnings() const {
  std::vector<std::string> out;
  for (const auto& [topic, lines] : warnings_)
    out.push_back(lines.size() == 1
                      ? lines.front()
                      : std::format("{} (and {} more like it)", lines.front(), lines.size() - 1));
  return out;
}

const ServiceImage* Draft::image_of(const std::string& service) const {
  const auto found = facts.images.known.find(service);
  return found == facts.images.known.end() ? nullptr : &found->second;
}

void Draft::refuse(const Node& node, std::string_view what) { say(node, what, refusals); }

void Draft::refuse_rest(const Node& node) {
  for (const auto& child : node.children) {
    if (taken_.contains(&child)) continue;
    if (child.key == "x-ingress" || child.key == "x-image-volumes" || child.key == "x-schedule")
      refuse(child, "belongs directly in a service");
    else if (child.key == "x-backup" || child.key == "x-standby" || child.key == "x-snapshots")
      refuse(child, "belongs in a volume that the project creates, or in the mount of a project folder");
    else if (const auto meant = misspelled_extension(child.key); !meant.empty())
      refuse(child, "is not known; did you mean " + std::string(meant) + "?");
    else if (child.key.starts_with("x-"))
      continue;
    else if (child.is_list() || child.is_map())
      refuse_rest(child);
    else
      refuse(child, "is not supported here; remove it");
  }
}

Texts Draft::texts(const Node& node) {
  Texts out;
  if (take(node).is_string()) out.push_back(literal(node.text));
  for (const auto& child : node.children) out.push_back(literal(child.text));
  return out;
}

TextMap Draft::text_map(const Node& node) {
  TextMap out;
  for (const auto& child : take(node).children) out[child.key] = literal(child.text);
  return out;
}

Texts Draft::command_words(const Node& node, const std::string& name, Block& task) {
  auto out = texts(node);
  for (std::size_t i = 0; node.is_list() && i < out.size(); ++i) {
    const auto& word = node.children[i];
    const bool holds_value =
        !word.text.empty() &&
        std::ranges::any_of(variables_in(word, project.variables), [&](const auto& variable) {
          return !is_written(word.text, word) || word.text.find(variable.second) != std::string::npos ||
                 variable.second.find(word.text) != std::string::npos;
        });
    if (!holds_value) continue;
    const auto attached = std::format("{}-{}", name, i);
    attach_value(attached, word);
    task.add("attach", attached);
    out[i] = "${secret." + attached + ".value}";
  }
  return out;
}

Duration Draft::time(const Node& node, Duration usual) {
  if (!is_given(take(node))) return usual;
  const auto nanoseconds = parse_nanoseconds(node.text);
  if (nanoseconds && *nanoseconds >= 0 && Duration(*nanoseconds) <= 24h * 365) return Duration(*nanoseconds);
  refuse(node, "must be a duration of at most a year, such as 30s");
  return usual;
}

// The node's text in Compose syntax, with each variable's value replaced by ${NAME}. The source text cannot
// be used, because it may cover more than this node, such as a whole command. If the node contains only part
// of a variable's value, the result refers to a new, required variable.
std::string Draft::with_variables(const Node& node) const {
  const auto variables = variables_in(node, project.variables);
  std::string out, plain;
  bool hidden = true;
  for (std::string_view rest = node.text; !rest.empty();) {
    const auto found = std::ranges::find_if(
        variables, [&](const auto& variable) { return rest.starts_with(variable.second); });
    if (found != variables.end()) {
      hidden = is_written(std::exchange(plain, {}), node) && hidden;
      out += "${" + found->first + "}";
      rest.remove_prefix(found->second.size());
    } else {
      plain += rest[0];
      out += rest[0] == '$' ? "$$" : std::string(1, rest[0]);
      rest.remove_prefix(1);
    }
  }
  if (variables.empty() || (hidden && is_written(plain, node))) return out;
  const auto& name = variables.front().first;
  return std::format("${{{}_PART_{}:?set it to the word of the command that comes from {}}}", name,
                     sources.size(), name);
}

void Draft::attach_value(const std::string& name, const Node& node, const std::string& variable) {
  Block source("attachment", name);
  Texts files;
  for (const auto& used : variables_in(node, project.variables))
    if (const auto& file = project.variables.at(used.first).file;
        !file.empty() && std::ranges::count(files, file) == 0)
      files.push_back(file);
  if (node.source == Source::env_file && node.place.written)
    source.text("from_env", variable).list("env_files", {*node.place.written});
  else if (node.source == Source::file || node.text.empty())
    source.expression("value", "\"\"").text("value", node.text);
  // The source text of a list entry begins with "NAME=", which is removed here.
  else if (!node.key.empty() && node.place.written)
    source
        .text("expand", node.place.written->substr(
                            node.place.written->starts_with(variable + "=") ? variable.size() + 1 : 0))
        .list("env_files", files);
  else
    source.text("expand", with_variables(node)).list("env_files", files);
  sources.emplace(name, std::move(source));
  store(name, model::attached_value(node.text), node);
}

std::string Draft::attach_path(const std::string& path, const Node& at) {
  const auto found = facts.paths.find(path);
  if (found == facts.paths.end() || (!found->second.ok() && found->second.error().code == Errc::not_found)) {
    refuse(at, short_path(path) + " does not exist; create it, or correct the path");
    return "";
  }
  if (!found->second.ok()) {
    refuse(at, short_path(path) + " cannot be uploaded: " + found->second.error().detail +
                   "; put the files into the image, or use a named volume or an absolute path of the node");
    return "";
  }
  const auto name = "./" + plain_name(short_path(path), "/._", limits::kAttachmentNameBytesMax - 9);
  auto unique = name.substr(2) == short_path(path) ? name : name + "-" + short_digest(short_path(path));
  sources.emplace(unique, Block("attachment", unique).text("path", path));
  attached_paths.emplace(unique, path);
  // The CLI uploads attachments that do not fit into the Raft log. Only the first entry of such a large
  // attachment is kept, since the others have names but no data.
  const auto& content = *found->second;
  attachments.try_emplace(unique, content.begin(),
                          model::is_large(content) ? content.begin() + 1 : content.end());
  return unique;
}

void Draft::store(const std::string& name, model::Attachment content, const Node& at) {
  if (attachments.contains(name)) return;
  const auto before = attached_bytes_;
  attached_bytes_ += content.front().data.size();
  if (before <= limits::kAttachedBytesMax && attached_bytes_ > limits::kAttachedBytesMax)
    refuse(at, std::format("with this, the project's values exceed {} MiB; mount them as files",
                           limits::kAttachedBytesMax >> 20U));
  attachments.emplace(name, std::move(content));
}

std::string Draft::short_path(const std::string& path) const {
  auto base = project.directory;
  std::string up;
  while (!(path + "/").starts_with(base + "/") && base.find('/') != std::string::npos) {
    base.erase(base.rfind('/'));
    up += "../";
  }
  if (path.size() <= base.size()) return up + ".";
  return up + path.substr(base.size() + 1);
}

void Group::need_engine(const Node& at) {
  needs.push_back({"attr.driver.DRIVER.engine", "!=", "builtin", &at,
                   "needs Docker or Podman, and no node uses one; install one on a node, or remove this"});
}

void Group::need_volumes(const Node& at, const std::string& what) {
  needs.push_back({"attr.driver.DRIVER.volumes.enabled", "=", "true", &at,
                   what + ", which no node allows; use a named volume, or add plugin \"DRIVER\" { config { "
                          "volumes { enabled = true } } } to a node's configuration",
                   true, "volumes"});
}

void Group::need_permission(const Node& at, const std::string& words, const std::string& setting) {
  needs.push_back(
      {"attr.driver.DRIVER.allows", "set_contains_any", words, &at,
       "no node allows this; remove it, or " + setting + " in plugin \"DRIVER\" of a node's configuration",
       true, words.substr(0, words.find(','))});
}

}  // namespace core::compose::drafting
