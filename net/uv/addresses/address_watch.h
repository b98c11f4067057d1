// SPDX-License-Identifier: MPL-2.0
// Tracks which address of this host others should use. It can change: at boot the agent may start before the
// network is up, and networks are reconfigured.
#pragma once

#include <functional>
#include <optional>

#include "net/uv/addresses/interfaces.h"
#include "net/uv/timer.h"

namespace net::uv {

class AddressWatch {
 public:
  using Best = std::function<std::optional<OwnAddress>()>;  // returns the best address now

  // `on_moved` is called when now() changes to another IP address.
  AddressWatch(Loop& loop, Best best, std::function<void()> on_moved);

  // The current choice. It stays while the host still has this address and no other one can be reached by
  // more hosts.
  const OwnAddress& now() const { return now_; }

 private:
  void look();
  void arm();

  Loop& loop_;
  Best best_;
  std::function<void()> on_moved_;
  OwnAddress now_;
  Timer timer_;
};

}  // namespace net::uv
