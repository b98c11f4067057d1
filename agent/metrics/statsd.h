// SPDX-License-Identifier: MPL-2.0
// Sends lines to statsd in UDP datagrams, as many lines in each as fit. Nothing is sent twice. The name is
// looked up at the start, and again some time after a lookup or a datagram failed; until then lines are
// dropped. If the name has several addresses, the first that does not refuse datagrams is used.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "net/uv/address.h"
#include "net/uv/addresses/resolver.h"
#include "net/uv/timer.h"
#include "net/uv/udp.h"

namespace agent::metrics {

class Statsd {
 public:
  // What fits into one Ethernet frame without the headers of IP and UDP, with room for those of a tunnel.
  static constexpr std::size_t kDatagramBytesMax = 1432;

  Statsd(net::uv::Loop& loop, net::uv::HostPort where, core::Logger logger);

  // Each line ends with a newline.
  void send(const std::vector<std::string>& lines);

 private:
  void look_up();
  void found(core::Result<std::vector<net::uv::Address>> addresses);
  void aim();
  void refused();
  void failed(const core::Error& error);

  net::uv::Loop& loop_;
  net::uv::HostPort where_;
  core::Logger log_;
  bool told_ = false;  // it was logged that statsd cannot be reached
  std::vector<net::uv::Address> addresses_;
  std::size_t at_ = 0;  // index of the address in use
  std::optional<net::uv::UdpSocket> socket_;
  std::optional<net::uv::Resolve> lookup_;
  net::uv::Timer again_;
};

// Joins lines into pieces of at most `bytes_max`. No line is cut; a longer one is left out.
std::vector<std::string> datagrams(const std::vector<std::string>& lines, std::size_t bytes_max);

}  // namespace agent::metrics
