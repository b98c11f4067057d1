// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/secret_blocks.h"

#include <format>

#include "core/client/env/env.h"
#include "core/template/quote.h"

namespace core::client::hooks {
namespace {

model::Template template_of(const model::SecretSource& secret) {
  const auto setting = secret.config.empty() ? "" : secret.config.begin()->second;
  const bool vault = secret.provider == "vault";
  const auto path = vault || setting.empty() ? secret.path : secret.path + "@" + setting;
  const auto* items = !vault ? ".Items" : setting == "kv_v2" ? ".Data.data" : ".Data";
  model::Template out;
  out.data =
      std::format(R"({{ "{}": {{{{ with {} {} }}}}{{{{ toJSON {} }}}}{{{{ else }}}}null{{{{ end }}}} }})",
                  secret.name, vault ? "secret" : "nomadVar", tmpl::quoted_as_go(path), items);
  out.change_mode = model::ChangeMode::noop;
  return out;
}

}  // namespace

model::AllocPtr with_secrets_as_templates(const model::Allocation& alloc, const std::string& task) {
  auto job = *alloc.job;
  for (auto& group : job.groups)
    for (auto& one : group.tasks) {
      if (group.name != alloc.task_group || one.name != task) continue;
      one.templates.clear();
      for (const auto& secret : one.secrets) one.templates.push_back(template_of(secret));
    }
  auto copy = alloc;
  copy.job = std::make_shared<const model::Job>(std::move(job));
  return std::make_shared<const model::Allocation>(std::move(copy));
}

Result<Env> secret_values(std::string_view rendered) {
  const auto secrets = from_json<std::map<std::string, std::map<std::string, json::Raw>>>(rendered);
  if (!secrets.ok())
    return invalid("the secret is not a map of keys and values");  // the parser's error would quote it
  Env out;
  for (const auto& [name, items] : *secrets) {
    if (items.empty())
      return invalid("secret " + quoted(name) +
                     " is empty, or config.engine does not match its secrets engine");
    for (const auto& [key, value] : items) {
      const auto text = from_json<std::string>(value.text);
      out[std::format("{}{}.{}", kSecretPrefix, name, key)] = text.ok() ? *text : value.text;
    }
  }
  return out;
}

}  // namespace core::client::hooks
