// SPDX-License-Identifier: MPL-2.0
// Calls the system's resolver on detached threads. If a name server does not answer, a lookup blocks for half
// a minute and cannot be interrupted. The process must be able to exit meanwhile, so these threads are never
// joined. libuv's own lookups run in its thread pool, which is joined at exit.
//
// Private to net/uv: each loop has one of these; resolver.h is the public interface.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "net/uv/address.h"
#include "net/uv/handle.h"
#include "net/uv/loop.h"

namespace net::uv {

// All addresses of a host, with port 0, in the system's order of preference. Blocks.
core::Result<std::vector<Address>> look_up(const std::string& host);

class Lookups {
 public:
  using Found = core::Result<std::vector<Address>>;
  using Tell = std::function<void(const Found&)>;
  using Ticket = std::uint64_t;

  explicit Lookups(Loop::State& loop);
  ~Lookups();

  // `tell` is called once, on a later turn, unless the lookup is dropped before. Requests for a host that is
  // already being looked up share the result, so a silent name server blocks one thread per name, however
  // often that name is requested.
  Ticket ask(const std::string& host, Tell tell);
  void drop(Ticket ticket);

 private:
  struct Desk;  // shared with the threads, which may outlive the loop
  struct Bell;
  void start(const std::string& host);
  void deliver();
  void heed(bool somebody_waits);

  Loop::State& loop_;
  std::shared_ptr<Desk> desk_;
  Owned<Bell> bell_;
  Ticket last_ticket_ = 0;
  std::map<Ticket, std::string> asked_;                  // the host of each lookup that is still wanted
  std::map<std::string, std::map<Ticket, Tell>> hosts_;  // running or queued, even if no lookup waits now
  std::deque<std::string> queued_;
  std::size_t running_ = 0;
};

}  // namespace net::uv
