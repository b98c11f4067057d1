// SPDX-License-Identifier: MPL-2.0
#include "cli/alloc/forwarder.h"

#include <list>
#include <utility>

#include "cli/alloc/remote_command.h"
#include "core/client/exec_frames.h"
#include "net/http/websocket/websocket.h"
#include "net/uv/tcp.h"

namespace cli {
namespace {

using core::forward::Instance;

constexpr std::size_t kForwardBufferBytes = 256 * core::limits::kKiB;
constexpr core::Duration kForwardKeepalive = std::chrono::seconds(30);
constexpr core::Duration kInstanceLookupTimeout = std::chrono::seconds(10);

RemoteCommand forwarding_request(const Instance& to, std::uint16_t port) {
  return {.path = "/v1/client/allocation/" + path_id(to.alloc.text) + "/port-forward",
          .parameters = {{"task", to.task}, {"port", std::to_string(port)}},
          .input = false};
}

// One local connection. It is not read until the WebSocket is open.
class ForwardedConnection {
 public:
  // `over` is called once, with the reason if the node or the way to it has failed.
  ForwardedConnection(net::uv::Loop& loop, net::uv::Stream local, std::function<void(std::string)> over)
      : loop_(loop), over_(std::move(over)), local_(std::move(local)) {}

  void open(const net::uv::HostPort& agent, const net::http::Outgoing& request) {
    switching_.emplace(loop_, agent, request, net::http::Switching::Options{},
                       [this, request](core::Result<net::http::Switched> switched) {
                         const auto sound = switched.ok()
                                                ? net::http::check_websocket(request, switched->head)
                                                : core::Status(switched.error());
                         sound.ok() ? begin(std::move(*switched)) : end(sound.error().detail);
                       });
  }
  void end(std::string why) {
    if (const auto tell = std::exchange(over_, nullptr)) tell(std::move(why));
  }

 private:
  void begin(net::http::Switched switched) {
    switched.stream.keepalive(kForwardKeepalive);
    socket_.emplace(loop_, std::move(switched.stream), std::move(switched.leftover),
                    net::http::WebSocket::Side::client,
                    net::http::WebSocket::Callbacks{
                        .on_message = [this](core::ByteView frame) { on_frame(frame); },
                        .on_end = [this](const net::http::WebSocketEnd& how) { on_closed(how); },
                        .on_drained = [this] { local_.resume(); }});
    local_.on_drained([this] {
      if (!closed_) socket_->resume();
    });
    local_.read([this](core::ByteView bytes) { send({.data = core::Bytes(bytes)}); },
                [this](const core::Status& how) { how.ok() ? send({.end = true}) : end(""); });
  }

  void send(const core::client::ExecInput& input) {
    if (!socket_->send(core::client::to_frame(input))) local_.pause();
  }

  void on_frame(core::ByteView frame) {
    auto output = core::client::parse_exec_output(frame);
    if (!output.ok()) return end(output.error().detail);
    if (!output->data.empty())
      local_.write(std::move(output->data), [this](const core::Status& written) {
        if (!written.ok()) end("");
      });
    if (local_.queued_bytes() >= kForwardBufferBytes) socket_->pause();
    if (output->end) shut_down();
  }

  void on_closed(const net::http::WebSocketEnd& how) {
    closed_ = how.reason;
    flushed_ ? end(*closed_) : shut_down();
  }

  // What has arrived is delivered before the connection goes.
  void shut_down() {
    if (std::exchange(shutting_down_, true)) return;
    local_.shutdown([this](const core::Status& how) {
      flushed_ = true;
      if (closed_ || !how.ok()) end(closed_.value_or(""));
    });
  }

  net::uv::Loop& loop_;
  std::function<void(std::string)> over_;
  std::optional<std::string> closed_;  // the WebSocket, with this reason
  bool shutting_down_ = false, flushed_ = false;
  net::uv::Stream local_;
  std::optional<net::http::Switching> switching_;
  std::optional<net::http::WebSocket> socket_;
};

class PortForwarder {
 public:
  PortForwarder(const Call& call, const Forwarding& asked, net::http::Url agent)
      : call_(call),
        asked_(asked),
        agent_(std::move(agent)),
        allocations_("/v1/job/" + path_id(asked.job) + "/allocations") {}

  core::Status run() {
    TRY(const auto reply, call_.get("Error querying allocations", allocations_));
    TRY(choose(reply.body.root()));
    TRY(check_access());
    for (const auto& ports : asked_.ports) TRY(listen(ports));
    for (std::size_t i = 0; i < listeners_.size(); ++i)
      call_.context.ui.raw("Forwarding " + to_string(listeners_[i].local()) + " to " + asked_.wanted.name +
                           ":" + std::to_string(asked_.ports[i].remote) + "\n");
    loop_.run();
    return core::ok_status();
  }

 private:
  using Connections = std::list<std::optional<ForwardedConnection>>;

  // The port 0 makes the node check all but the connection.
  core::Status check_access() const {
    const auto checked = run_remotely(call_.api, forwarding_request(instance_, 0), call_.context.ui);
    if (checked.ok()) return core::ok_status();
    return core::within("Error forwarding to " + asked_.wanted.name, checked.error());
  }

  core::Status listen(core::forward::Ports ports) {
    auto listener = net::uv::TcpListener::listen(
        loop_, {asked_.ip, ports.local},
        [this, ports](net::uv::Stream local) { accept(std::move(local), ports.remote); });
    if (!listener.ok())
      return core::Error{listener.error().code,
                         "Cannot " + listener.error().detail +
                             ". Choose another local port with LOCAL:" + std::to_string(ports.remote)};
    listeners_.push_back(std::move(*listener));
    return core::ok_status();
  }

  // Connections that arrive during a lookup share its answer.
  void accept(net::uv::Stream local, std::uint16_t port) {
    const auto at = connections_.emplace(connections_.end());
    at->emplace(loop_, std::move(local), [this, at, port](const std::string& why) {
      if (!why.empty())
        call_.err("Connection to " + asked_.wanted.name + ":" + std::to_string(port) + ": " +
                  plain_word(why));
      loop_.defer([this, at] { connections_.erase(at); });
    });
    waiting_.emplace_back(&**at, port);
    if (waiting_.size() > 1) return;
    client_.send(agent_.server,
                 {.target = agent_.base_path + call_.api.target(allocations_, {}),
                  .headers = call_.api.headers(),
                  .tls = call_.api.tls(),
                  .timeout = kInstanceLookupTimeout},
                 [this](const core::Result<net::http::Response>& answer) { on_allocations(answer); });
  }

  // Without an answer, as during an election, the last instance is the best guess.
  void on_allocations(const core::Result<net::http::Response>& answer) {
    const auto body = answer.ok() && answer->status == 200 ? std::string(answer->body.text()) : std::string();
    const auto list = core::json::parse(body, {.bytes = body.size()});
    const auto before = instance_;
    const auto chosen = list.ok() ? choose(list->root()) : core::ok_status();
    if (instance_ != before) call_.err("New connections go to allocation " + call_.id(instance_.alloc.text));
    for (const auto& [connection, port] : std::exchange(waiting_, {}))
      chosen.ok() ? connection->open(agent_.server, request_for(port))
                  : connection->end(chosen.error().detail);
  }

  core::Status choose(core::json::Value list) {
    TRY(const auto allocs,
        call_.shown<std::vector<core::model::Allocation>>("Error querying allocations", list));
    auto found = core::forward::choose_instance(allocs, asked_.wanted, instance_.alloc);
    if (!found)
      return core::Error{core::Errc::not_found, "no such instance of " + core::quoted(asked_.wanted.name) +
                                                    " is running in job " + core::quoted(asked_.job)};
    instance_ = std::move(*found);
    return core::ok_status();
  }

  net::http::Outgoing request_for(std::uint16_t port) const {
    const auto asked = forwarding_request(instance_, port);
    auto out = net::http::websocket_request(agent_.base_path + call_.api.target(asked.path, asked.parameters),
                                            call_.api.headers());
    out.tls = call_.api.tls();
    return out;
  }

  const Call& call_;
  const Forwarding& asked_;
  net::http::Url agent_;
  std::string allocations_;  // the path of the list
  Instance instance_;
  std::vector<std::pair<ForwardedConnection*, std::uint16_t>> waiting_;
  net::uv::Loop loop_;
  net::http::Client client_{loop_};
  Connections connections_;
  std::vector<net::uv::TcpListener> listeners_;
};

}  // namespace

core::Status forward_ports(const Call& call, const Forwarding& asked) {
  TRY(auto agent, call.api.url());
  return PortForwarder(call, asked, std::move(agent)).run();
}

}  // namespace cli
