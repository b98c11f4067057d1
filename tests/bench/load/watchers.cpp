// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/watchers.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <string_view>
#include <utility>

namespace bench {
namespace {

constexpr std::size_t kFromOneAddress = 100;  // limits.http_max_conns_per_client
constexpr int kWakeMs = 100;                  // how often the thread looks whether it is to end

sockaddr_in loopback(std::uint32_t host, int port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_addr.s_addr = htonl(INADDR_LOOPBACK + host);
  out.sin_port = htons(static_cast<std::uint16_t>(port));
  return out;
}

int connected(std::size_t number, int port) {
  const int file = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const auto from = loopback(1 + static_cast<std::uint32_t>(number / kFromOneAddress), 0);
  const auto to = loopback(0, port);
  if (file >= 0 && ::bind(file, reinterpret_cast<const sockaddr*>(&from), sizeof from) == 0 &&
      ::connect(file, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0)
    return file;
  if (file >= 0) ::close(file);
  return -1;
}

// The number behind a header's name; 0 if it is missing.
std::uint64_t number_in(std::string_view head, std::string_view header) {
  const auto at = head.find(header);
  std::uint64_t out = 0;
  if (at != head.npos) std::from_chars(head.data() + at + header.size(), head.data() + head.size(), out);
  return out;
}

std::string list_after(std::uint64_t index) {
  return "GET /v1/jobs?wait=10m&index=" + std::to_string(index) + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
}
void send_to(int file, std::string_view bytes) { ::send(file, bytes.data(), bytes.size(), MSG_NOSIGNAL); }

}  // namespace

// The first answer comes at once, with the current index.
Watchers::Watchers(int port, std::size_t idle, std::size_t watching)
    : asks_again_(true), connections_(idle + watching) {
  open(port, [idle](std::size_t number) { return number < idle ? "" : list_after(1); });
}

Watchers::Watchers(int port, std::size_t count, const std::function<std::string(std::size_t)>& request,
                   std::chrono::milliseconds drip)
    : drip_(drip), connections_(count) {
  open(port, request);
}

void Watchers::open(int port, const std::function<std::string(std::size_t)>& request) {
  epoll_ = ::epoll_create1(EPOLL_CLOEXEC);
  for (std::size_t i = 0; i < connections_.size(); ++i) {
    auto& connection = connections_[i];
    connection.file = connected(i, port);
    if (connection.file < 0) continue;
    ++open_;
    epoll_event readable{.events = EPOLLIN, .data = {.ptr = &connection}};
    ::epoll_ctl(epoll_, EPOLL_CTL_ADD, connection.file, &readable);
    send_to(connection.file, request(i));
  }
  thread_ = std::thread([this] { run(); });
}

Watchers::~Watchers() {
  over_ = true;
  thread_.join();
  for (const auto& connection : connections_)
    if (connection.file >= 0) ::close(connection.file);
  ::close(epoll_);
}

void Watchers::run() {
  std::array<epoll_event, 256> ready{};
  const bool drips = drip_.count() > 0;
  const auto begun = Clock::now();
  std::size_t dripped = 0;
  while (!over_) {
    for (; drips && static_cast<double>(dripped) <
                        Seconds(Clock::now() - begun) / drip_ * static_cast<double>(connections_.size());
         ++dripped)
      send_to(connections_[dripped % connections_.size()].file, "x");
    const int count = ::epoll_wait(epoll_, ready.data(), static_cast<int>(ready.size()), drips ? 1 : kWakeMs);
    for (int i = 0; i < count; ++i)
      read(*static_cast<Connection*>(ready[static_cast<std::size_t>(i)].data.ptr));
  }
}

void Watchers::read(Connection& connection) {
  std::array<char, 16 * 1024> buffer{};
  const auto got = ::recv(connection.file, buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (got <= 0) {
    ::close(std::exchange(connection.file, -1));
    --open_;
    return;
  }
  if (!asks_again_) {
    last_seen_ = Clock::now();
    ++seen_;
    return;
  }
  auto& text = connection.received;
  text.append(buffer.data(), static_cast<std::size_t>(got));
  const auto head = text.find("\r\n\r\n");
  if (head == text.npos || text.size() < head + 4 + number_in(text, "Content-Length: ")) return;
  const bool changed = text.starts_with("HTTP/1.1 200");
  ++(changed ? seen_ : refused_);
  send_to(connection.file, list_after(number_in(text, "X-Nomad-Index: ")));
  text.clear();
}

}  // namespace bench
