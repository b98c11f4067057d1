// SPDX-License-Identifier: MPL-2.0
// The data that templates of this node need. Each item is watched once with blocking queries, however many
// templates need it, and dropped when no template needs it. If a source does not answer, the old data is
// kept, and the query is repeated after a delay that grows up to a minute.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "agent/client/templates/consul_answers.h"
#include "core/base/log.h"
#include "core/client/records.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client {

inline bool is_secret(const core::tmpl::Need& need) {
  return need.source == core::tmpl::Need::Source::secret || need.source == core::tmpl::Need::Source::secrets;
}

inline bool is_variable(const core::tmpl::Need& need) {
  return need.source == core::tmpl::Need::Source::variable ||
         need.source == core::tmpl::Need::Source::variables;
}

class TemplateSources {
 public:
  using Need = core::tmpl::Need;
  // Starts a query that is answered when the data is newer than `index`, or after some minutes. Returns a
  // function that cancels it. For a secret, the need's namespace contains the task: "<allocation>/<task>".
  using Ask = std::function<std::function<void()>(const Need& need, std::uint64_t index,
                                                  net::uv::Done<SourceAnswer> done)>;
  // Converts a need of a task's template to the need to query, for example by adding the namespace. Empty:
  // the task is gone. If no function is set, needs are used unchanged.
  using Meant = std::function<std::optional<Need>(const core::client::TaskId& task, const Need& need)>;
  TemplateSources(net::uv::Loop& loop, Ask ask, core::Logger logger, Meant meant = {});
  ~TemplateSources();

  // Sets everything that this task needs. `on_news` is called when one of the items changes, but never before
  // this call has returned.
  void follow(const core::client::TaskId& task, std::set<Need> needs, std::function<void()> on_news);
  void forget(const core::client::TaskId& task);
  // Converts the needs of all tasks again. Call when Meant gives other results than before.
  void reconsider();

  // All known items that this task needs.
  core::tmpl::Known known_to(const core::client::TaskId& task) const;
  // Whether the task needs the item, and the servers have refused it.
  bool denies(const core::client::TaskId& task, const Need& need) const;

 private:
  struct Watch;
  void ask(Watch& watch);
  void heard(Watch& watch, core::Result<SourceAnswer> answer);
  void tell_followers(const Need& need);
  void drop_unneeded();

  net::uv::Loop& loop_;
  Ask ask_;
  Meant meant_;
  core::Logger log_;
  struct Follower {
    std::set<Need> asked;          // as in the templates
    std::set<Need> needs;          // after the conversion by Meant
    std::map<Need, Need> by_name;  // need in the template -> converted need
    std::function<void()> on_news;
  };
  std::map<core::client::TaskId, Follower> followers_;
  core::tmpl::Known known_;
  std::map<Need, std::unique_ptr<Watch>> watches_;
};

}  // namespace agent::client
