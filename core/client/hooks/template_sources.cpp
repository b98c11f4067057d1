// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/template_sources.h"

#include "core/client/hooks/reachable_routes.h"
#include "core/client/hooks/vault_secrets.h"
#include "core/model/access/workload.h"
#include "core/template/answers.h"

namespace core::client::hooks {
namespace {

using Source = tmpl::Need::Source;

// Poll intervals: for sources without an index, and while the node has no room for another blocking query.
constexpr Duration kPollWithoutIndex = 1min, kPollWhileBusy = 15s;
// An item that changes all the time, or a source that does not block, is asked at most this often.
constexpr Duration kQueryInterval = 100ms;

bool is_variable(const tmpl::Need& need) {
  return need.source == Source::variable || need.source == Source::variables;
}

bool is_in_consul(const tmpl::Need& need) {
  return !is_variable(need) && need.source != Source::nomad_service &&
         need.source != Source::nomad_services && need.source != Source::ingress;
}

}  // namespace

// Services and variables are read from the job's namespace, unless the template names another. The servers
// decide by the task which variables it may read, and Consul by its token. Empty while that is not known.
std::optional<tmpl::Need> TemplateSources::resolve(const TaskId& task, const model::Allocation& alloc,
                                                   tmpl::Need need) {
  if (!has_consul_ && (need.source == Source::service || need.source == Source::services))
    need = {.source = need.source == Source::service ? Source::nomad_service : Source::nomad_services,
            .path = need.path,
            .has_secret = need.has_secret};
  if (is_in_consul(need)) {
    const auto own_token = logins_.has_token(task);
    if (!own_token) return std::nullopt;
    need.reader = {};
    if (*own_token) need.reader = {task.alloc.text, "", "", task.task};
    return need;
  }
  if (need.space.empty()) need.space = alloc.ns;
  if (const auto reader = model::workload_of(alloc, task.task);
      is_variable(need) || need.source == Source::ingress)
    need.reader = {reader.ns, reader.job, reader.group, reader.task};
  return need;
}

void TemplateSources::follow(const TaskId& task, const model::AllocPtr& alloc, std::set<tmpl::Need> needs) {
  std::erase_if(needs, is_secret);
  Follower next{alloc, needs, {}};
  std::set<tmpl::Need> kept;
  const auto& before = followers_[task].watched;
  for (const auto& need : needs) {
    const auto resolved = resolve(task, *alloc, need);
    if (!resolved) continue;
    const auto& item = next.watched[need] = *resolved;
    kept.insert(item);
    const auto [watch, added] = watches_.try_emplace(item);
    if (added) query(item, 0);
    watch->second.followers.insert(task);
    // An item that was watched already counts as changed for a template that begins to need it.
    const auto earlier_item = before.find(need);
    const bool is_new = earlier_item == before.end() || earlier_item->second != item;
    if (is_new && (watch->second.value || watch->second.denied)) context_.touch(task, RenderCause::data);
  }
  for (const auto& [need, item] : before) {
    const auto watch = watches_.find(item);
    if (kept.contains(item) || watch == watches_.end()) continue;
    watch->second.followers.erase(task);
    if (!watch->second.followers.empty()) continue;
    waits_.clear(item);
    watches_.erase(watch);
  }
  if (needs.empty())
    followers_.erase(task);
  else
    followers_[task] = std::move(next);
}

void TemplateSources::set_consul(bool present) {
  if (std::exchange(has_consul_, present) == present) return;
  for (const auto& [task, follower] : std::map(followers_)) follow(task, follower.alloc, follower.needs);
}

void TemplateSources::set_silent(const std::vector<model::Ipv4Range>& subnets) {
  if (std::exchange(silent_, subnets) == subnets) return;
  for (const auto& [need, watch] : watches_)
    if (need.source == Source::ingress && watch.value) announce(watch);
}

void TemplateSources::on_login(const TaskId& task) {
  const auto found = followers_.find(task);
  if (found == followers_.end() || found->second.watched.size() == found->second.needs.size()) return;
  follow(task, model::AllocPtr(found->second.alloc), found->second.needs);
}

void TemplateSources::query(const tmpl::Need& item, std::uint64_t index) {
  QuerySource request{item, index};
  if (is_in_consul(item) && !item.reader.front().empty())
    request.login = TaskId{AllocId{item.reader.front()}, item.reader.back()};
  waits_.call(item, std::move(request));
}

void TemplateSources::add_known(const TaskId& task, tmpl::Known& known) const {
  if (const auto follower = followers_.find(task); follower != followers_.end())
    for (const auto& [need, item] : follower->second.watched)
      if (const auto& value = watches_.at(item).value) {
        const auto* routes = need.source == Source::ingress && !silent_.empty() ? value->text() : nullptr;
        known.emplace(need, routes != nullptr ? tmpl::Value(reachable_routes(*routes, silent_)) : *value);
      }
}

bool TemplateSources::denied(const TaskId& task, const tmpl::Need& need) const {
  const auto follower = followers_.find(task);
  if (follower == followers_.end()) return false;
  const auto item = follower->second.watched.find(need);
  return item != follower->second.watched.end() && watches_.at(item->second).denied;
}

std::optional<FailedQuery> TemplateSources::failure(const TaskId& task) const {
  if (const auto follower = followers_.find(task); follower != followers_.end())
    for (const auto& [need, item] : follower->second.watched)
      if (const auto& error = watches_.at(item).failure) return FailedQuery{need, *error};
  return std::nullopt;
}

void TemplateSources::set_failure(Watch& watch, std::optional<Error> failure) {
  if (watch.failure || failure)
    for (const auto& task : watch.followers) context_.touch(task);
  watch.failure = std::move(failure);
}

void TemplateSources::wake() {
  for (const auto& need : waits_.take_due(context_.now.at)) query(need, watches_.at(need).index);
}

void TemplateSources::on_reply(const Replied& reply) {
  const auto need = waits_.take_caller(reply.call);
  if (!need) return;
  auto& watch = watches_.at(*need);
  ASSERT(!watch.followers.empty());
  auto data = reply.as<SourceData>();
  if (!data.ok()) return on_failure(*need, watch, data.error());
  if (watch.retry.failures() > 0)
    LOG(context_.log, info, "a template's query succeeds again", {"wants", to_text(*need)});
  watch.retry.reset();
  set_failure(watch, std::nullopt);
  watch.denied = false;
  // If the index decreases, the source has lost its state, so the watch starts again from 0.
  watch.index = data->index < watch.index ? 0 : data->index;
  if (data->index == 0)
    waits_.until(*need, context_.now.at + kPollWithoutIndex);
  else if (std::exchange(watch.next_query, context_.now.at + kQueryInterval) > context_.now.at)
    waits_.until(*need, watch.next_query);
  else
    query(*need, watch.index);
  // An index also grows with changes of other items.
  if (watch.value && tmpl::same_answer(*watch.value, data->value)) return;
  if (watch.value)
    for (const auto& task : watch.followers) followers_.at(task).changed.insert(*need);
  watch.value = std::move(data->value);
  announce(watch);
}

// After a failure the source may have been restored to the same index with other data, so the next query
// does not block.
void TemplateSources::on_failure(const tmpl::Need& need, Watch& watch, const Error& error) {
  const bool blocked = std::exchange(watch.index, 0) > 0;
  if (error.code == Errc::busy && blocked) return waits_.until(need, context_.now.at + kPollWhileBusy);
  waits_.until(need, context_.retry_at(watch.retry));
  if (watch.retry.failures() == 1) log_failed_query(context_.log, need, error);
  if (is_in_consul(need)) set_failure(watch, error);
  const bool denied = (is_variable(need) || need.source == Source::ingress) && error.code == Errc::denied;
  if (!std::exchange(watch.denied, denied) && denied) announce(watch);
}

std::set<tmpl::Need> TemplateSources::take_changed(const TaskId& task) {
  const auto found = followers_.find(task);
  return found == followers_.end() ? std::set<tmpl::Need>() : std::exchange(found->second.changed, {});
}

void TemplateSources::announce(const Watch& watch) {
  for (const auto& task : watch.followers) context_.touch(task, RenderCause::data);
}

}  // namespace core::client::hooks
