// SPDX-License-Identifier: MPL-2.0
// Sends lines to statsite over one TCP connection. If that fails or breaks, connects again some time later.
// Lines are dropped while there is no connection, or while too many wait to be written.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "net/uv/address.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/stream.h"
#include "net/uv/timer.h"

namespace agent::metrics {

class Statsite {
 public:
  Statsite(net::uv::Loop& loop, net::uv::HostPort where, core::Logger logger,
           core::Duration try_again = std::chrono::seconds(5));

  // Each line ends with a newline.
  void send(const std::vector<std::string>& lines);

 private:
  void begin();
  void connected(net::uv::Stream stream);
  void failed(const core::Error& error);

  net::uv::Loop& loop_;
  net::uv::HostPort where_;
  core::Logger log_;
  core::Duration try_again_;
  bool told_ = false;  // it was logged that statsite cannot be reached
  std::optional<net::uv::Dial> attempt_;
  std::optional<net::uv::Stream> stream_;
  net::uv::Timer again_;
};

}  // namespace agent::metrics
