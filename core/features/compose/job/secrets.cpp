// SPDX-License-Identifier: MPL-2.0
// A service's `secrets` and `configs`. Both are attachments.

#include <format>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/compose/job/draft.h"

namespace core::compose::drafting {
namespace {

// Returns the attachment's name.
std::string attach_definition(Draft& draft, const std::string& kind, const Node& defined) {
  draft.take(defined["name"]);
  draft.warn(defined["labels"], "has no effect");
  for (const auto* key : {"external", "driver", "driver_opts", "template_driver"})
    draft.refuse(
        defined[key],
        "needs the store of Docker Swarm; use `file` or `environment`, whose content is stored encrypted");
  const auto& file = draft.take(defined["file"]);
  const auto& variable = draft.take(defined["environment"]);
  const auto& content = draft.take(defined["content"]);
  if (is_given(file)) return draft.attach_path(file.text, file);
  auto name = kind + "." + defined.key;
  if (is_given(variable) && content.is_null())
    draft.refuse(variable, "the variable " + variable.text + " is not set; set it in the shell or in .env");
  draft.attach_value(name, content, variable.text);
  return name;
}

void draft_use(Draft& draft, Service& service, const std::string& kind, const Node& use) {
  const auto& source = draft.take(use["source"]).text;
  const auto& defined = draft.project.root[kind][source];
  auto& attach = service.add("attach", attach_definition(draft, kind, defined));
  draft.refuse_rest(defined);
  auto target = is_given(draft.take(use["target"])) ? use["target"].text : source;
  if (!target.starts_with('/')) target.insert(0, kind == "secrets" ? "/run/secrets/" : "/");
  attach.text("destination", target);

  const auto& mode = draft.take(use["mode"]);
  if (is_given(mode)) {
    attach.text("perms", mode.is_string() ? mode.text : std::format("{:04o}", mode.integer()));
  } else {
    // The file's owner is not uploaded, so the service's user could not read a private one.
    const auto file = draft.facts.paths.find(defined["file"].text);
    const bool readable = file != draft.facts.paths.end() && file->second.ok() && !file->second->empty() &&
                          ((file->second->front().mode & 04U) != 0 || file->second->front().folder);
    if (!readable) attach.text("perms", "0444");
  }
  if (is_given(mode)) give_to_user(service, attach);
  for (const auto* key : {"uid", "gid"}) {
    const auto id = parse_integer<std::uint32_t>(draft.take(use[key]).text);
    if (id)
      attach.number(key, *id);
    else
      draft.refuse(use[key], "must be a number");
  }
}

}  // namespace

void give_to_user(const Service& service, Block& attach) {
  const auto ids = ascii::split(service["user"].text, ':');
  for (std::size_t i = 0; i < ids.size() && i < 2; ++i)
    if (const auto id = parse_integer<std::uint32_t>(ids[i])) attach.number(i == 0 ? "uid" : "gid", *id);
}

void draft_secrets(Draft& draft, Service& service) {
  for (const std::string kind : {"secrets", "configs"})
    for (const auto& use : service[kind].children) draft_use(draft, service, kind, use);
}

}  // namespace core::compose::drafting
