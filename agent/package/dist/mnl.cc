// SPDX-License-Identifier: MPL-2.0
// Debian has no static archive of libmnl, and the distributed program must start on any host. So these
// functions load the host's library when they are first called. `nft` needs it too, so every node that can
// have a bridge has it. Elsewhere opening a socket fails, which precedes every other call.
#include <dlfcn.h>
#include <libmnl/libmnl.h>

#include <cerrno>

namespace {

void* mnl_library() {
  static void* const library = ::dlopen("libmnl.so.0", RTLD_NOW | RTLD_LOCAL);
  return library;
}

}  // namespace

#define OF_HOST(name) \
  static const auto real = reinterpret_cast<decltype(&name)>(::dlsym(mnl_library(), #name))
#define FORWARD(result, name, parameters, arguments) \
  result name parameters {                           \
    OF_HOST(name);                                   \
    return real arguments;                           \
  }

mnl_socket* mnl_socket_open2(int bus, int flags) {
  if (mnl_library() == nullptr) {
    errno = ELIBACC;
    return nullptr;
  }
  OF_HOST(mnl_socket_open2);
  return real(bus, flags);
}

// clang-format off
FORWARD(int, mnl_socket_close, (mnl_socket* s), (s))
FORWARD(int, mnl_socket_bind, (mnl_socket* s, unsigned groups, pid_t pid), (s, groups, pid))
FORWARD(unsigned, mnl_socket_get_portid, (const mnl_socket* s), (s))
FORWARD(ssize_t, mnl_socket_sendto, (const mnl_socket* s, const void* data, size_t n), (s, data, n))
FORWARD(ssize_t, mnl_socket_recvfrom, (const mnl_socket* s, void* data, size_t n), (s, data, n))
FORWARD(int, mnl_cb_run, (const void* data, size_t n, unsigned sequence, unsigned port, mnl_cb_t call, void* own),
        (data, n, sequence, port, call, own))
FORWARD(nlmsghdr*, mnl_nlmsg_put_header, (void* buffer), (buffer))
FORWARD(void*, mnl_nlmsg_put_extra_header, (nlmsghdr* m, size_t n), (m, n))
FORWARD(void*, mnl_nlmsg_get_payload, (const nlmsghdr* m), (m))
FORWARD(size_t, mnl_nlmsg_get_payload_len, (const nlmsghdr* m), (m))
FORWARD(bool, mnl_attr_ok, (const nlattr* a, int n), (a, n))
FORWARD(uint16_t, mnl_attr_get_type, (const nlattr* a), (a))
FORWARD(uint16_t, mnl_attr_get_len, (const nlattr* a), (a))
FORWARD(uint16_t, mnl_attr_get_payload_len, (const nlattr* a), (a))
FORWARD(void*, mnl_attr_get_payload, (const nlattr* a), (a))
FORWARD(bool, mnl_attr_put_check, (nlmsghdr* m, size_t room, uint16_t type, size_t n, const void* data),
        (m, room, type, n, data))
FORWARD(nlattr*, mnl_attr_nest_start, (nlmsghdr* m, uint16_t type), (m, type))
FORWARD(void, mnl_attr_nest_end, (nlmsghdr* m, nlattr* start), (m, start))
// clang-format on
