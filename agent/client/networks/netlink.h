// SPDX-License-Identifier: MPL-2.0
// Requests to the kernel over netlink, with libmnl. Blocking.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

struct mnl_socket;
struct nlattr;
struct nlmsghdr;

namespace agent::client::netlink {

template <class T>
std::string_view bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}
// In network order: 4 or 16 bytes, or none if `ip` is no address.
std::string address_bytes(const std::string& ip);

// A run of attributes in a reply. An attribute that is missing reads as empty, or as 0.
class Attributes {
 public:
  explicit Attributes(std::string_view bytes) : bytes_(bytes) {}
  void each(const std::function<void(std::uint16_t type, std::string_view payload)>& visit) const;
  std::string_view bytes(std::uint16_t type) const;
  Attributes nested(std::uint16_t type) const { return Attributes(bytes(type)); }
  std::string text(std::uint16_t type) const;
  std::uint64_t big_endian(std::uint16_t type) const;  // of any width, as netfilter writes numbers

 private:
  std::string_view bytes_;
};

class Request {
 public:
  // `header`: the fixed part of the family, such as an ifinfomsg.
  Request(int type, int flags, std::string_view header);
  Request& put(int type, std::string_view payload);
  Request& put_text(int type, const std::string& text) { return put(type, {text.c_str(), text.size() + 1}); }
  Request& put_u32(int type, std::uint32_t value) { return put(type, bytes_of(value)); }
  // The attributes up to close() are nested in this one, after `header`.
  Request& open(int type, std::string_view header = {});
  Request& close();

 private:
  friend class Socket;
  std::vector<char> buffer_;
  nlmsghdr* message_;
  std::size_t header_size_;
  std::vector<nlattr*> open_;
};

class Socket {
 public:
  // `bus`: NETLINK_ROUTE or NETLINK_NETFILTER. `name_space`: the file of a network namespace; empty: ours.
  static core::Result<Socket> open(int bus, const std::string& name_space = "");

  // Replies have a header of the same size as the request's.
  using Reader = std::function<void(std::string_view header, const Attributes&)>;
  // Returns 0, or the kernel's errno.
  int call(Request& request, const Reader& read = {});
  // Likewise, with an error that begins with `what`. The errno `tolerated` is none.
  core::Status ask(Request& request, std::string_view what, int tolerated = 0, const Reader& read = {});

 private:
  explicit Socket(std::shared_ptr<mnl_socket> socket) : socket_(std::move(socket)) {}
  std::shared_ptr<mnl_socket> socket_;
  std::uint32_t sequence_ = 0;
};

}  // namespace agent::client::netlink
