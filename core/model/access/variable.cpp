// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/variable.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include "core/base/limits.h"

namespace core::model {
namespace {

bool is_path_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
         c == '~' || c == '/';
}

// Paths below "nomad/" have a meaning for the cluster, so only some of them may be used.
bool is_reserved(std::string_view path) {
  if (path != "nomad" && !path.starts_with("nomad/")) return false;
  constexpr std::string_view kTemplates = "nomad/job-templates/";
  if (path.starts_with(kTemplates))
    return path.size() == kTemplates.size() || path.find('/', kTemplates.size()) != path.npos;
  // csi_secrets_path(), secret_path()
  for (const std::string_view secrets : {"nomad/volumes/", "nomad/auth-methods/", "nomad/registries/"})
    if (path.starts_with(secrets))
      return path.size() == secrets.size() || path.find('/', secrets.size()) != path.npos;
  return path != "nomad/jobs" && !path.starts_with("nomad/jobs/");
}

}  // namespace

VariableMeta meta_of(const Variable& variable) {
  VariableMeta out{.ns = variable.key.ns,
                   .path = variable.key.path,
                   .create_index = variable.create_index,
                   .modify_index = variable.modify_index,
                   .create_time = variable.create_time,
                   .modify_time = variable.modify_time};
  if (const auto& lock = variable.lock; lock && !lock->lapsed)
    out.lock = {.id = lock->id, .ttl = format_duration(lock->ttl), .delay = format_duration(lock->delay)};
  return out;
}

Status check_lock(const VariableLock& lock) {
  if (lock.id.empty()) return invalid("missing lock ID");
  if (lock.id.size() > limits::kLockIdBytesMax) return invalid("the lock ID is longer than 128 bytes");
  if (lock.ttl < limits::kLockTtlMin || lock.ttl > limits::kLockTimeMax)
    return invalid("TTL must be between 10 seconds and 24 hours");
  if (lock.delay < Duration::zero() || lock.delay > limits::kLockTimeMax)
    return invalid("LockDelay must be between 0 and 24 hours");
  return ok_status();
}

Status check_variable_path(const std::string& path) {
  if (path.empty()) return invalid("missing path");
  if (path.size() > limits::kVariablePathBytesMax || !std::all_of(path.begin(), path.end(), is_path_letter))
    return invalid("invalid path " + quoted(path));
  if (is_reserved(path))
    return invalid(
        "only paths at \"nomad/jobs\" or below, \"nomad/job-templates/NAME\", \"nomad/volumes/NAME\" and "
        "\"nomad/auth-methods/NAME\" are valid paths under the top-level \"nomad\" directory");
  return ok_status();
}

Status check_variable_items(const Items& items) {
  if (items.empty()) return invalid("empty variables are invalid: a variable needs at least one item");
  std::size_t bytes = 0;
  for (const auto& [name, value] : items) {
    if (name.empty()) return invalid("an item of a variable must have a name");
    bytes += name.size() + value.size();
  }
  if (bytes > limits::kVariableBytesMax) return invalid("variables are limited to 64KiB in total size");
  return ok_status();
}

RootKeyPtr active_key(const std::vector<RootKeyPtr>& keys, WallTime now) {
  const auto rank = [](const RootKeyPtr& key) {
    return std::tie(key->publish_time, key->create_index, key->id);
  };
  RootKeyPtr best;
  for (const auto& key : keys)
    if (key->publish_time <= now && (!best || rank(best) < rank(key))) best = key;
  // If no key is published yet, use the earliest: the clock of the server that made it may be ahead of this
  // one's.
  if (!best && !keys.empty())
    best = *std::min_element(keys.begin(), keys.end(),
                             [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  return best;
}

}  // namespace core::model
