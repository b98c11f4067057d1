// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/sources.h"

#include <algorithm>

#include "core/template/answers.h"
#include "net/uv/lifetime.h"

namespace agent::client {
namespace {

// Secrets depend on the task that reads them, so the task is put into the need's namespace.
TemplateSources::Need owned(const core::client::TaskId& task, TemplateSources::Need need) {
  if (is_secret(need)) need.space = task.alloc.text + "/" + task.task;
  return need;
}

constexpr core::Duration kFirstRetry = std::chrono::milliseconds(250), kLastRetry = std::chrono::minutes(1);
// How often an item is read while the node has no room for another blocking query.
constexpr core::Duration kPollInterval = std::chrono::seconds(15);

}  // namespace

struct TemplateSources::Watch {
  Watch(TemplateSources& all, Need need)
      : need(std::move(need)), again(all.loop_, [this, &all] { all.ask(*this); }) {}
  ~Watch() {
    if (give_up) give_up();
  }
  Need need;
  std::uint64_t index = 0;
  unsigned failures = 0;  // consecutive failures
  bool denied = false;    // by the last answer
  std::function<void()> give_up;
  net::uv::Timer again;
  net::uv::Lifetime lifetime;
};

TemplateSources::TemplateSources(net::uv::Loop& loop, Ask ask, core::Logger logger, Meant meant)
    : loop_(loop), ask_(std::move(ask)), meant_(std::move(meant)), log_(std::move(logger)) {}
TemplateSources::~TemplateSources() = default;

void TemplateSources::follow(const core::client::TaskId& task, std::set<Need> needs,
                             std::function<void()> on_news) {
  std::map<Need, Need> by_name;
  for (const auto& need : needs)
    if (const auto meant = meant_ ? meant_(task, need) : need) by_name.emplace(need, owned(task, *meant));
  auto asked = std::exchange(needs, {});
  for (const auto& [_, need] : by_name) needs.insert(need);
  auto& follower = followers_[task];
  // Items that are known already, because other tasks need them, are news for this task.
  const bool is_news = std::any_of(needs.begin(), needs.end(), [&](const Need& need) {
    return known_.contains(need) && !follower.needs.contains(need);
  });
  if (is_news) loop_.defer(on_news);
  follower = {std::move(asked), std::move(needs), std::move(by_name), std::move(on_news)};
  for (const auto& need : follower.needs) {
    auto& watch = watches_[need];
    if (watch) continue;
    watch = std::make_unique<Watch>(*this, need);
    ask(*watch);
  }
  drop_unneeded();
}

void TemplateSources::forget(const core::client::TaskId& task) {
  if (followers_.erase(task) > 0) drop_unneeded();
}

void TemplateSources::reconsider() {
  for (const auto& [task, follower] : followers_) follow(task, follower.asked, follower.on_news);
}

bool TemplateSources::denies(const core::client::TaskId& task, const Need& need) const {
  const auto follower = followers_.find(task);
  if (follower == followers_.end()) return false;
  const auto meant = follower->second.by_name.find(need);
  return meant != follower->second.by_name.end() && watches_.at(meant->second)->denied;
}

core::tmpl::Known TemplateSources::known_to(const core::client::TaskId& task) const {
  core::tmpl::Known out;
  if (const auto follower = followers_.find(task); follower != followers_.end())
    for (const auto& [name, need] : follower->second.by_name)
      if (const auto fact = known_.find(need); fact != known_.end()) out.emplace(name, fact->second);
  return out;
}

void TemplateSources::drop_unneeded() {
  std::erase_if(watches_, [this](const auto& entry) {
    const bool needed = std::any_of(followers_.begin(), followers_.end(),
                                    [&](const auto& one) { return one.second.needs.contains(entry.first); });
    if (!needed) known_.erase(entry.first);
    return !needed;
  });
}

void TemplateSources::ask(Watch& watch) {
  watch.give_up =
      ask_(watch.need, watch.index, watch.lifetime.guard([this, &watch](core::Result<SourceAnswer> answer) {
        watch.give_up = nullptr;
        heard(watch, std::move(answer));
      }));
}

void TemplateSources::heard(Watch& watch, core::Result<SourceAnswer> answer) {
  if (!answer.ok() && answer.error().code == core::Errc::busy && watch.index > 0) {
    watch.index = 0;
    return watch.again.arm(loop_.now() + kPollInterval);
  }
  const bool denied = is_variable(watch.need) && !answer.ok() && answer.error().code == core::Errc::denied;
  const bool was_denied = std::exchange(watch.denied, denied);
  if (!answer.ok()) {
    if (watch.failures++ == 0)
      LOG(log_, warn, "a template's query failed; keeping the last answer", {"wants", to_text(watch.need)},
          {"error",
           watch.need.has_secret ? "not shown, because it may quote a secret" : answer.error().detail});
    const auto delay =
        std::min(kFirstRetry * (std::int64_t{1} << std::min(watch.failures - 1, 10U)), kLastRetry);
    watch.again.arm(loop_.now() + delay);
    if (denied && !was_denied) tell_followers(Need(watch.need));
    return;
  }
  if (std::exchange(watch.failures, 0) > 0)
    LOG(log_, info, "a template's query succeeds again", {"wants", to_text(watch.need)});
  // An index also grows with changes of other items.
  const auto before = known_.find(watch.need);
  const bool is_new = before == known_.end() || !core::tmpl::same_answer(before->second, answer->value);
  // If the index decreases, the source has lost its state, so start again from 0.
  watch.index = answer->index < watch.index ? 0 : answer->index;
  const auto need = watch.need;
  // Without an index there are no blocking queries, so ask again after a delay.
  if (answer->index == 0)
    watch.again.arm(loop_.now() + (answer->again > core::Duration::zero() ? answer->again : kLastRetry));
  else
    ask(watch);
  if (!is_new) return;
  known_.insert_or_assign(need, std::move(answer->value));
  tell_followers(need);
}

// They may end watches.
void TemplateSources::tell_followers(const Need& need) {
  std::vector<std::function<void()>> told;
  for (const auto& [_, follower] : followers_)
    if (follower.needs.contains(need)) told.push_back(follower.on_news);
  for (const auto& on_news : told) on_news();
}

}  // namespace agent::client
