// SPDX-License-Identifier: MPL-2.0
// The data that a rendering has requested, the secrets among it, and the work that it has done.
#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/text_search.h"
#include "core/template/functions/function.h"

namespace core::tmpl {
namespace {

// Shorter texts are part of many names by chance.
constexpr std::size_t kSecretPartMin = 4;

// Adds the texts in `secret` to `out`.
void collect_texts(const Value& secret, std::set<std::string>& out) {
  if (const auto* text = plain_text(secret)) {
    if (!text->empty()) out.insert(*text);
  } else if (const auto* list = secret.list()) {
    for (const auto& item : *list) collect_texts(item, out);
  } else if (const auto* map = secret.map()) {
    for (const auto& item : *map) collect_texts(item.second, out);
  } else if (const auto* record = secret.record()) {
    for (const auto* name : {"Data", "Auth", "ClientToken", "WrapInfo", "Token", "PrivateKeyPEM"})
      if (const auto* part = record->find(name)) collect_texts(*part, out);
  }
}

bool reveals(const std::string& name, const std::string& secret) {
  return secret.size() < kSecretPartMin ? name == secret : find_text(name, secret) != name.npos;
}

}  // namespace

const Value* Context::ask(const Need& need, bool exists) {
  const auto found = known.find(need);
  if (!needs.contains(need)) {
    auto asked = need;
    asked.has_secret = contains_secret(need);
    needs.insert(std::move(asked));
    const bool secret = need.source == Need::Source::secret || need.source == Need::Source::variable ||
                        need.source == Need::Source::ca_leaf;
    if (secret && found != known.end() && found->second.valid()) note_secret(found->second);
  }
  if (found != known.end() && (!exists || found->second.valid())) return &found->second;
  await(need);
  return nullptr;
}

void Context::note_secret(const Value& value) {
  if (outside.shows_secrets) return;
  has_secrets_ = true;
  collect_texts(value, secrets_);
}

bool Context::contains_secret(const Need& need) {
  return std::any_of(secrets_.begin(), secrets_.end(), [&](const std::string& secret) {
    const auto in = [&](const std::string& name) { return reveals(name, secret); };
    return !charge(need.path.size()).ok() || in(need.path) || in(need.datacenter) || in(need.space) ||
           std::any_of(need.data.begin(), need.data.end(), in);
  });
}

Status Context::charge(std::size_t work) {
  if (work > limits::kTemplateWorkMax - work_)
    return Error{Errc::too_large, "the template exceeds its work limit"};
  work_ += work;
  return ok_status();
}

}  // namespace core::tmpl
