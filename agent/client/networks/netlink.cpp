// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/netlink.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <libmnl/libmnl.h>
#include <sched.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "agent/client/networks/name_space.h"
#include "agent/client/posix.h"
#include "core/base/assert.h"

namespace agent::client::netlink {
namespace {

constexpr std::size_t kRequestBytes = 2048, kReplyBytes = 32768;  // the kernel sends no larger datagram

struct Reading {
  const Socket::Reader& read;
  std::size_t header_size;
};

int read_reply(const nlmsghdr* message, void* data) {
  const auto& reading = *static_cast<const Reading*>(data);
  const std::string_view payload(static_cast<const char*>(mnl_nlmsg_get_payload(message)),
                                 mnl_nlmsg_get_payload_len(message));
  if (reading.read && payload.size() >= reading.header_size)
    reading.read(payload.substr(0, reading.header_size), Attributes(payload.substr(reading.header_size)));
  return MNL_CB_OK;
}

core::Result<std::shared_ptr<mnl_socket>> open_here(int bus) {
  auto* opened = ::mnl_socket_open2(bus, SOCK_CLOEXEC);
  if (opened == nullptr) return posix::failure("open a netlink socket");
  std::shared_ptr<mnl_socket> socket(opened, ::mnl_socket_close);
  if (::mnl_socket_bind(opened, 0, MNL_SOCKET_AUTOPID) != 0) return posix::failure("bind a netlink socket");
  return socket;
}

core::Result<std::shared_ptr<mnl_socket>> open_in(int bus, const std::string& name_space) {
  std::shared_ptr<mnl_socket> socket;
  const auto open = [&]() -> core::Status {
    TRY(socket, open_here(bus));
    return core::ok_status();
  };
  TRY(in_name_space(name_space, open));
  return socket;
}

}  // namespace

std::string address_bytes(const std::string& ip) {
  const bool v6 = ip.find(':') != std::string::npos;
  std::string out(v6 ? 16 : 4, '\0');
  return ::inet_pton(v6 ? AF_INET6 : AF_INET, ip.c_str(), out.data()) == 1 ? out : "";
}

void Attributes::each(const std::function<void(std::uint16_t, std::string_view)>& visit) const {
  for (auto rest = bytes_; !rest.empty();) {
    const auto* one = reinterpret_cast<const nlattr*>(rest.data());
    if (!::mnl_attr_ok(one, static_cast<int>(rest.size()))) return;
    visit(::mnl_attr_get_type(one),
          {static_cast<const char*>(::mnl_attr_get_payload(one)), ::mnl_attr_get_payload_len(one)});
    rest.remove_prefix(std::min<std::size_t>(rest.size(), MNL_ALIGN(::mnl_attr_get_len(one))));
  }
}

std::string_view Attributes::bytes(std::uint16_t type) const {
  std::string_view found;
  each([&](std::uint16_t one, std::string_view payload) {
    if (one == type) found = payload;
  });
  return found;
}

std::string Attributes::text(std::uint16_t type) const {
  const auto all = bytes(type);
  return std::string(all.substr(0, all.find('\0')));
}

std::uint64_t Attributes::big_endian(std::uint16_t type) const {
  std::uint64_t value = 0;
  for (const char byte : bytes(type)) value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

Request::Request(int type, int flags, std::string_view header)
    : buffer_(kRequestBytes), message_(::mnl_nlmsg_put_header(buffer_.data())), header_size_(header.size()) {
  message_->nlmsg_type = static_cast<std::uint16_t>(type);
  // A dump ends with a message of its own.
  message_->nlmsg_flags =
      static_cast<std::uint16_t>(NLM_F_REQUEST | flags | (flags == NLM_F_DUMP ? 0 : NLM_F_ACK));
  std::memcpy(::mnl_nlmsg_put_extra_header(message_, header.size()), header.data(), header.size());
}

Request& Request::put(int type, std::string_view payload) {
  const bool fits = ::mnl_attr_put_check(message_, buffer_.size(), static_cast<std::uint16_t>(type),
                                         payload.size(), payload.empty() ? "" : payload.data());
  ASSERT(fits);
  return *this;
}

Request& Request::open(int type, std::string_view header) {
  open_.push_back(::mnl_attr_nest_start(message_, static_cast<std::uint16_t>(type)));
  if (!header.empty())
    std::memcpy(::mnl_nlmsg_put_extra_header(message_, header.size()), header.data(), header.size());
  return *this;
}

Request& Request::close() {
  ::mnl_attr_nest_end(message_, open_.back());
  open_.pop_back();
  return *this;
}

core::Result<Socket> Socket::open(int bus, const std::string& name_space) {
  TRY(auto socket, name_space.empty() ? open_here(bus) : open_in(bus, name_space));
  return Socket(std::move(socket));
}

int Socket::call(Request& request, const Reader& read) {
  request.message_->nlmsg_seq = ++sequence_;
  if (::mnl_socket_sendto(socket_.get(), request.message_, request.message_->nlmsg_len) < 0) return errno;
  std::vector<char> buffer(kReplyBytes);
  Reading reading{read, request.header_size_};
  for (;;) {
    const auto n = ::mnl_socket_recvfrom(socket_.get(), buffer.data(), buffer.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return errno;
    const int more = ::mnl_cb_run(buffer.data(), static_cast<std::size_t>(n), sequence_,
                                  ::mnl_socket_get_portid(socket_.get()), read_reply, &reading);
    if (more != MNL_CB_OK) return more == MNL_CB_STOP ? 0 : errno;
  }
}

core::Status Socket::ask(Request& request, std::string_view what, int tolerated, const Reader& read) {
  const int code = call(request, read);
  if (code == 0 || code == tolerated) return core::ok_status();
  errno = code;
  return posix::failure(what);
}

}  // namespace agent::client::netlink
