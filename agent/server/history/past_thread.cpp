// SPDX-License-Identifier: MPL-2.0
#include "agent/server/history/past_thread.h"

#include <sys/resource.h>
#include <unistd.h>

#include <chrono>
#include <utility>

#include "core/base/limits.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kSliceTime = 200ms;
// Changes keep old objects alive until they are noted.
constexpr core::Duration kGatherTime = 200ms;
constexpr std::size_t kGatheredMax = 1024, kHandedMax = 128 * 1024;
constexpr core::Duration kTidyEvery = 10s;
constexpr core::Duration kStatesKept = 2min;
// The present comes first when processors are short.
constexpr int kNiceness = 10;

}  // namespace

struct PastThread::ThreadState {
  store::Env& env;
  store::history::Past::Options options;
  std::unique_ptr<store::history::Past> past;

  core::Result<store::history::Past*> opened() {
    if (!past) {
      ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), kNiceness);  // on Linux: of this thread only
      TRY(past, store::history::Past::open(env, options));
    }
    return past.get();
  }
  core::Result<store::history::Past*> looking_at(core::Index last) {
    TRY(opened());
    TRY(past->look(last));
    return past.get();
  }
};

// The history of an earlier run is pruned even if none is to be kept now.
PastThread::PastThread(net::uv::Loop& loop, store::Env& env, store::history::Past::Options options,
                       std::shared_ptr<const core::model::StateView> view, core::Logger logger)
    : loop_(loop),
      log_(std::move(logger)),
      retention_(options.retention.time),
      state_(std::make_shared<ThreadState>(ThreadState{env, std::move(options), nullptr})),
      last_(state_->options.last),
      before_(follows() ? std::move(view) : nullptr),
      hand_over_(loop, [this] { hand_over(); }),
      tidy_(loop, [this] { tidy(); }) {
  const auto left = env.exists(store::history::history_directory(state_->options.directory));
  if (follows() || (left.ok() && *left)) tidy();
}

PastThread::~PastThread() {
  hand_over();
  if (worker_) run([](ThreadState& state) { return state.past.reset(), core::ok_status(); }, {});
}

void PastThread::run(std::function<core::Status(ThreadState&)> work, net::uv::Done<core::Unit> done) {
  if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "history"});
  if (!done) done = [](const core::Status&) {};
  done = lifetime_.guard(std::move(done));

  worker_->submit_or_defer([state = state_, work = std::move(work)] { return work(*state); },
                           std::move(done));
}

void PastThread::complain(const core::Status& status) {
  if (status.ok() || std::exchange(complaint_, status.error().detail) == status.error().detail) return;
  LOG(log_, warn, "cannot maintain the history files", {"error", status.error()});
}

// A batch that replaced the state does not say what changed: it is left to a replay.
void PastThread::applied(const core::server::Applied& batch) {
  last_ = batch.applied;
  if (!follows()) return;
  if (batch.replaced) {
    hand_over();
    before_ = batch.view;
    return;
  }
  if (gathered_.entries.empty()) hand_over_.arm(loop_.now() + kGatherTime);
  gathered_.entries.insert(gathered_.entries.end(), batch.entries.begin(), batch.entries.end());
  gathered_.changes.insert(gathered_.changes.end(), batch.changes.begin(), batch.changes.end());
  gathered_.view = batch.view;
  if (gathered_.entries.size() + gathered_.changes.size() >= kGatheredMax) hand_over();
}

void PastThread::hand_over() {
  if (gathered_.entries.empty()) return;
  auto batch = std::exchange(gathered_, {});
  auto before = std::exchange(before_, std::move(batch.view));
  const auto size = batch.entries.size() + batch.changes.size();
  if (handed_ > kHandedMax) return;
  handed_ += size;
  run(
      [before = std::move(before), batch = std::move(batch)](ThreadState& state) -> core::Status {
        TRY(auto* const past, state.opened());
        return past->note(*before, batch);
      },
      [this, size](const core::Status& noted) {
        handed_ -= size;
        complain(noted);
      });
}

void PastThread::ask(Question question, net::uv::Done<core::Unit> done) {
  if (asked_.size() >= core::limits::kPastQueriesWaitingMax)
    return done(core::Error{core::Errc::busy, "too many history queries are waiting; try again later"});
  asked_.push_back({std::make_shared<Question>(std::move(question)), std::move(done),
                    loop_.now() + core::limits::kPastQueryTimeMax});
  if (asked_.size() == 1) run_slice();
}

void PastThread::run_slice() {
  hand_over();
  run(
      [question = asked_.front().question, last = last_](ThreadState& state) -> core::Status {
        const auto end = std::chrono::steady_clock::now() + kSliceTime;
        TRY(auto* const past, state.looking_at(last));
        auto status = (*question)(*past, [end] { return std::chrono::steady_clock::now() > end; });
        if (status.ok() || status.error().code != core::Errc::timeout) *question = nullptr;
        return status;
      },
      [this](core::Status status) { end_slice(std::move(status)); });
}

void PastThread::end_slice(core::Status status) {
  rest_at_ = loop_.now() + kStatesKept;
  if (!tidy_.armed()) tidy_.arm(loop_.now() + kTidyEvery);
  if (!status.ok() && status.error().code == core::Errc::timeout) {
    if (loop_.now() < asked_.front().give_up) return run_slice();
    status = core::Error{core::Errc::unavailable,
                         status.error().detail + ": repeat the request to continue from there"};
  }
  auto done = std::move(asked_.front().done);
  asked_.pop_front();
  if (!asked_.empty()) run_slice();
  done(std::move(status));
}

void PastThread::tidy() {
  const bool rest = rest_at_ && loop_.now() >= *rest_at_;
  if (rest) rest_at_.reset();
  run(
      [rest, last = last_, now = loop_.wall()](ThreadState& state) -> core::Status {
        if (rest && state.past) state.past->rest();
        TRY(auto* const past, state.looking_at(last));
        return past->prune(now);
      },
      [this](const core::Status& pruned) {
        complain(pruned);
        if (follows() || rest_at_) tidy_.arm(loop_.now() + kTidyEvery);
      });
}

}  // namespace agent::server
