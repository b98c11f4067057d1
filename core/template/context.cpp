// SPDX-License-Identifier: MPL-2.0
// What a rendering has asked for, the secrets among it, and the work that it has done.
#include <algorithm>

#include "core/base/limits.h"
#include "core/template/function.h"

namespace core::tmpl {
namespace {

// Shorter texts are part of many names by chance.
constexpr std::size_t kSecretPartMin = 4;

// Whether `name` is, or contains, one of the texts in `secret`.
bool reveals(const std::string& name, const Value& secret) {
  if (const auto* text = plain_text(secret))
    return !text->empty() && (text->size() < kSecretPartMin ? name == *text : name.find(*text) != name.npos);
  if (const auto* list = secret.list())
    return std::any_of(list->begin(), list->end(), [&](const Value& item) { return reveals(name, item); });
  if (const auto* map = secret.map())
    return std::any_of(map->begin(), map->end(),
                       [&](const auto& item) { return reveals(name, item.second); });
  const auto* data = secret.record() == nullptr ? nullptr : secret.record()->find("Data");
  return data != nullptr && reveals(name, *data);
}

}  // namespace

const Value* Context::ask(const Need& need, bool exists) {
  const auto found = known.find(need);
  if (!needs.contains(need)) {
    auto asked = need;
    asked.has_secret = contains_secret(need);
    needs.insert(std::move(asked));
    const bool secret = need.source == Need::Source::secret || need.source == Need::Source::variable;
    if (secret && found != known.end() && found->second.valid()) note_secret(found->second);
  }
  if (found != known.end() && (!exists || found->second.valid())) return &found->second;
  await(need);
  return nullptr;
}

void Context::note_secret(const Value& value) {
  if (!outside.shows_secrets) secrets_.push_back(value);
}

bool Context::contains_secret(const Need& need) {
  return std::any_of(secrets_.begin(), secrets_.end(), [&](const Value& secret) {
    const auto in = [&](const std::string& name) { return reveals(name, secret); };
    return !charge(secret.weight()).ok() || in(need.path) || in(need.datacenter) || in(need.space) ||
           std::any_of(need.data.begin(), need.data.end(), in);
  });
}

Status Context::charge(std::size_t work) {
  if (work > limits::kTemplateWorkMax - work_) return Error{Errc::too_large, "the template does too much"};
  work_ += work;
  return ok_status();
}

}  // namespace core::tmpl
