// SPDX-License-Identifier: MPL-2.0
#include "agent/server/storage/state_host.h"

#include <utility>

#include "store/state/commit.h"
#include "store/state/results.h"

namespace agent::server {

using core::server::Applied;
using store::state::Commit;

StateHost::StateHost(net::uv::Loop& loop, store::state::StateMachine machine, Callbacks callbacks)
    : loop_(loop),
      callbacks_(std::move(callbacks)),
      machine_(std::make_shared<store::state::StateMachine>(std::move(machine))),
      cluster_id_(machine_->cluster_id()),
      storing_(machine_->view()->index(), !machine_->loaded()),
      timer_(loop,
             [this] {
               armed_.reset();
               next();
             }),
      worker_(std::in_place, loop, net::uv::Worker::Options{.name = "state"}),
      store_worker_(std::in_place, loop, net::uv::Worker::Options{.name = "store"}) {
  next();
}

// The workers finish their jobs first, but a load is given up. Entries that cannot be stored now are applied
// again from the log at the next start.
StateHost::~StateHost() {
  stopping_.raise();
  worker_.reset();
  store_worker_.reset();
  static_cast<void>(machine_->commit());
}

void StateHost::apply(std::vector<core::raft::Entry> entries) {
  storing_.add(std::move(entries));
  next();
}

void StateHost::install(std::string image) {
  image_ = std::move(image);
  storing_.install();
  next();
}

void StateHost::when_stored(core::Index index, net::uv::Done<core::Unit> done) {
  if (auto has = storing_.has(index)) return done(std::move(*has));
  readers_.emplace(index, std::move(done));
  next();
}

void StateHost::next(bool behind) {
  std::visit([this](auto&& step) { start(std::forward<decltype(step)>(step)); },
             storing_.next(loop_.now(), behind));
  arm();
}

void StateHost::arm() {
  const auto at = storing_.next_wake();
  if (!at || at == armed_) return;  // waking up for nothing does no harm
  armed_ = at;
  timer_.arm(*at);
}

void StateHost::start(Storing::Load) {
  const auto submitted = worker_->submit(
      [machine = machine_, &stop = stopping_] { return store::state::load(*machine, stop); },
      lifetime_.guard([this](core::Result<Applied> loaded) { tell_installed(std::move(loaded), true); }));
  ASSERT(submitted.ok());  // one job at a time
}

void StateHost::start(Storing::Apply apply) {
  if (apply.small) return tell(store::state::advance(*machine_, apply.entries));
  const auto submitted = worker_->submit(
      [machine = machine_, entries = std::move(apply.entries)] {
        return store::state::advance(*machine, entries);
      },
      lifetime_.guard([this](core::Result<Applied> applied) { tell(std::move(applied)); }));
  ASSERT(submitted.ok());  // one job at a time
}

// Starts the thread on the next entries before the loop handles the result of the last ones.
void StateHost::tell(core::Result<Applied> applied) {
  if (!applied.ok()) return callbacks_.on_failed(applied.error());
  storing_.applied(applied->view->index(), loop_.now());
  if (cluster_id_ != machine_->cluster_id()) cluster_id_ = machine_->cluster_id();
  next(true);
  callbacks_.on_applied(std::move(*applied));
  next();
}

void StateHost::start(Storing::Install) {
  callbacks_.on_write();
  const auto submitted =
      worker_->submit([machine = machine_, image = image_] { return store::state::install(*machine, image); },
                      lifetime_.guard([this](core::Result<Applied> installed) {
                        tell_installed(std::move(installed), false);
                      }));
  ASSERT(submitted.ok());  // one job at a time
}

void StateHost::tell_installed(core::Result<Applied> installed, bool loaded) {
  callbacks_.on_write();
  if (!installed.ok()) {
    if (!storing_.failed(installed.error(), loop_.now())) return callbacks_.on_failed(installed.error());
    look_at_database();
    return next();
  }
  loaded ? storing_.loaded() : storing_.installed(installed->view->index());
  tell(std::move(installed));
  look_at_database();
}

void StateHost::start(Storing::Gather) {
  const auto submitted = worker_->submit([machine = machine_] { return machine->begin_commit(); },
                                         lifetime_.guard([this](core::Result<std::shared_ptr<Commit>> begun) {
                                           if (!begun.ok()) return callbacks_.on_failed(begun.error());
                                           ASSERT(*begun != nullptr);
                                           write(std::move(*begun));
                                           next();
                                         }));
  ASSERT(submitted.ok());  // one job at a time
}

void StateHost::write(std::shared_ptr<Commit> commit) {
  callbacks_.on_write();
  storing_.gathered(commit->index());
  const auto submitted = store_worker_->submit(
      [machine = machine_, commit = std::move(commit)]() -> core::Result<std::uint64_t> {
        commit->write();
        return commit->log_bytes();
      },
      lifetime_.guard([this](const core::Result<std::uint64_t>& log_bytes) {
        log_bytes_ = *log_bytes;
        storing_.written(log_bytes_ >= Commit::kLargeLogBytes, loop_.now());
        next();
      }));
  ASSERT(submitted.ok());  // one job at a time
}

void StateHost::start(Storing::Finish) {
  const auto committed = machine_->end_commit();
  callbacks_.on_write();
  if (committed.ok())
    storing_.finished(loop_.now());
  else if (!storing_.failed(committed.error(), loop_.now()))
    return callbacks_.on_failed(committed.error());
  next();
  look_at_database();
}

// Answers the readers who waited for what it holds now, and reports its troubles.
void StateHost::look_at_database() {
  while (!readers_.empty() && (storing_.refusal() || readers_.begin()->first <= storing_.stored())) {
    const auto reader = readers_.extract(readers_.begin());
    reader.mapped()(storing_.refusal() ? core::Status(*storing_.refusal()) : core::ok_status());
  }
  using What = Storing::Notice::What;
  for (const auto& notice : storing_.take_notices()) {
    if (notice.what == What::full) callbacks_.on_full(notice.why);
    if (notice.what == What::has_space) callbacks_.on_full(std::nullopt);
    if (notice.what == What::locked) callbacks_.on_locked(notice.why);
    if (notice.what == What::free) callbacks_.on_locked(std::nullopt);
    if (notice.what == What::large_log) callbacks_.on_large_log(log_bytes_);
  }
}

}  // namespace agent::server
