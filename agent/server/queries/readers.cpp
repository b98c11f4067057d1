// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/readers.h"

#include <algorithm>
#include <utility>

#include "store/state/read/reader.h"

namespace agent::server {
namespace {

// If no read could begin for this time, another thread is started.
constexpr core::Duration kReaderStall = std::chrono::milliseconds(25);

}  // namespace

struct Readers::Thread {
  Thread(net::uv::Loop& loop, store::Connection connection)
      : db(std::move(connection)), worker(loop, {.name = "reader"}) {}
  store::Connection db;  // used only by the worker, whose destructor waits for its job
  bool busy = false;
  net::uv::Worker worker;
};

Readers::Readers(net::uv::Loop& loop, std::string path)
    : loop_(loop), path_(std::move(path)), grow_(loop, [this] { grow(); }) {}
Readers::~Readers() = default;

core::Result<std::unique_ptr<Readers>> Readers::open(net::uv::Loop& loop, std::string path) {
  std::unique_ptr<Readers> readers(new Readers(loop, std::move(path)));
  TRY(readers->add_thread());
  return readers;
}

core::Status Readers::add_thread() {
  TRY(auto connection, store::state::open_reader(path_));
  threads_.push_back(std::make_unique<Thread>(loop_, std::move(connection)));
  return core::ok_status();
}

void Readers::submit(Lane lane, Read read) {
  waiting_[lane].push_back(std::move(read));
  dispatch();
}

// The lanes alternate.
std::optional<Readers::Lane> Readers::next_lane() const {
  const bool costly_may = !waiting_[costly].empty() && running_[costly] < kCostlyThreadsMax;
  if (waiting_[plain].empty()) return costly_may ? std::optional(costly) : std::nullopt;
  return costly_may && last_lane_ == plain ? costly : plain;
}

void Readers::dispatch() {
  for (const auto& thread : threads_)
    if (const auto lane = next_lane(); lane && !thread->busy) start(*thread, *lane);
  if (next_lane() && threads_.size() < kThreadsMax && !grow_.armed()) grow_.arm(last_start_ + kReaderStall);
}

void Readers::start(Thread& thread, Lane lane) {
  auto read = std::move(waiting_[lane].front());
  waiting_[lane].pop_front();
  thread.busy = true;
  ++running_[lane];
  last_lane_ = lane;
  last_start_ = loop_.now();
  const auto submitted = thread.worker.submit(
      [&db = thread.db, work = read.begin()] {
        work(db);
        return core::ok_status();
      },
      [this, &thread, lane, done = std::move(read.done)](const core::Status&) mutable {
        thread.busy = false;
        --running_[lane];
        dispatch();
        done();
      });
  ASSERT(submitted.ok());
}

// If no connection can be opened, for lack of descriptors perhaps, the reads wait for the existing threads.
void Readers::grow() {
  const bool stalled = next_lane() && loop_.now() - last_start_ >= kReaderStall;
  if (stalled && !add_thread().ok()) return;
  dispatch();
}

}  // namespace agent::server
