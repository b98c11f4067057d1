// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/lookups.h"

#include <pthread.h>

#include <algorithm>
#include <mutex>
#include <tuple>
#include <utility>

#include "net/uv/error.h"
#include "net/uv/native.h"

namespace net::uv {
namespace {

// Names looked up at the same time; more have to wait.
constexpr std::size_t kThreadsMax = 16;

std::vector<Address> to_addresses(const addrinfo* list) {
  std::vector<Address> out;
  for (; list != nullptr; list = list->ai_next) {
    if (list->ai_family != AF_INET && list->ai_family != AF_INET6) continue;
    auto address = from_sockaddr(list->ai_addr);
    if (std::find(out.begin(), out.end(), address) == out.end()) out.push_back(std::move(address));
  }
  return out;
}

}  // namespace

// Without a callback, uv_getaddrinfo is synchronous; the temporary loop is used only by this thread.
core::Result<std::vector<Address>> look_up(const std::string& host) {
  const auto what = "lookup " + host;
  uv_loop_t loop{};
  if (const int status = uv_loop_init(&loop); status < 0) return error_from(status, what);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  uv_getaddrinfo_t request{};
  const int status = uv_getaddrinfo(&loop, &request, nullptr, host.c_str(), nullptr, &hints);
  auto found = status < 0 ? std::vector<Address>() : to_addresses(request.addrinfo);
  uv_freeaddrinfo(request.addrinfo);
  uv_loop_close(&loop);
  if (status < 0) return error_from(status, what);
  if (found.empty()) return core::Error{core::Errc::not_found, what + ": the name resolves to no address"};
  return found;
}

struct Lookups::Bell {
  uv_async_t handle{};
  bool detached = false;
  Lookups* owner = nullptr;
};

struct Lookups::Desk {
  std::mutex mutex;
  Bell* bell = nullptr;                              // guarded by mutex; null once the loop is gone
  std::vector<std::pair<std::string, Found>> found;  // guarded by mutex

  void put(const std::string& host, Found answer);
};

Lookups::Lookups(Loop::State& loop) : loop_(loop), desk_(std::make_shared<Desk>()), bell_(new Bell) {
  ASSERT(uv_async_init(&loop_.loop, &bell_->handle, [](uv_async_t* h) {
           auto& bell = *static_cast<Bell*>(h->data);
           if (!bell.detached) bell.owner->deliver();
         }) == 0);
  bell_->handle.data = bell_.get();
  bell_->owner = this;
  desk_->bell = bell_.get();
  heed(false);
}

Lookups::~Lookups() {
  const std::lock_guard lock(desk_->mutex);
  desk_->bell = nullptr;
}

// The loop keeps running while a lookup is awaited.
void Lookups::heed(bool somebody_waits) {
  auto* handle = reinterpret_cast<uv_handle_t*>(&bell_->handle);
  if (somebody_waits)
    uv_ref(handle);
  else
    uv_unref(handle);
}

Lookups::Ticket Lookups::ask(const std::string& host, Tell tell) {
  const auto ticket = ++last_ticket_;
  asked_.emplace(ticket, host);
  heed(true);
  const auto [at, fresh] = hosts_.try_emplace(host);
  at->second.emplace(ticket, std::move(tell));
  if (fresh && running_ < kThreadsMax)
    start(host);
  else if (fresh)
    queued_.push_back(host);
  return ticket;
}

void Lookups::drop(Ticket ticket) {
  const auto asked = asked_.extract(ticket);
  if (!asked) return;
  heed(!asked_.empty());
  const auto host = hosts_.find(asked.mapped());
  if (host == hosts_.end()) return;  // its callbacks are running now
  host->second.erase(ticket);
  const auto queued = std::find(queued_.begin(), queued_.end(), host->first);
  if (!host->second.empty() || queued == queued_.end()) return;
  queued_.erase(queued);
  hosts_.erase(host);
}

void Lookups::Desk::put(const std::string& host, Found answer) {
  const std::lock_guard lock(mutex);
  if (bell == nullptr) return;
  found.emplace_back(host, std::move(answer));
  uv_async_send(&bell->handle);
}

void Lookups::start(const std::string& host) {
  struct Question {
    std::shared_ptr<Desk> desk;
    std::string host;
  };
  ++running_;
  auto question = std::make_unique<Question>(Question{desk_, host});
  pthread_t thread{};
  const int status = pthread_create(
      &thread, nullptr,
      [](void* asked) -> void* {
        const std::unique_ptr<Question> own(static_cast<Question*>(asked));
        own->desk->put(own->host, look_up(own->host));
        return nullptr;
      },
      question.get());
  if (status != 0) return desk_->put(host, error_from(-status, "lookup " + host));
  std::ignore = question.release();  // the thread deletes it
  pthread_detach(thread);
}

void Lookups::deliver() {
  std::vector<std::pair<std::string, Found>> found;
  {
    const std::lock_guard lock(desk_->mutex);
    found.swap(desk_->found);
  }
  running_ -= found.size();
  std::vector<std::pair<Ticket, std::pair<Tell, const Found*>>> waiting;
  for (const auto& [host, answer] : found) {
    auto askers = hosts_.extract(host);
    for (auto& [ticket, tell] : askers.mapped())
      waiting.emplace_back(ticket, std::pair(std::move(tell), &answer));
  }
  for (; running_ < kThreadsMax && !queued_.empty(); queued_.pop_front()) start(queued_.front());
  // A callback may drop other lookups or start new ones, so check for each whether it is still wanted.
  for (const auto& [ticket, told] : waiting)
    if (asked_.erase(ticket) > 0) told.first(*told.second);
  heed(!asked_.empty());
}

}  // namespace net::uv
