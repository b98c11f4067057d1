// SPDX-License-Identifier: MPL-2.0
// A gRPC server on a unix socket or on given connections, with the server side of libnghttp2. Tests choose
// its responses, invalid ones included.
#pragma once

#include <nghttp2/nghttp2.h>
#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "net/uv/loop.h"
#include "net/uv/unix_socket.h"

namespace support {

struct GrpcReply {
  core::Bytes message = {};
  std::string status = "0", text = {};  // empty status: the response ends without one
  std::string http_status = "200";
  std::optional<core::Bytes> body = {};  // replaces message and prefix
  bool silent = false;
};

class GrpcServer {
 public:
  using Handler = std::function<GrpcReply(const std::string& method, const core::Bytes& message)>;

  GrpcServer(net::uv::Loop& loop, const std::string& path, Handler handler) : handler_(std::move(handler)) {
    auto listener = net::uv::UnixListener::listen(
        loop, path, [this](net::uv::Stream stream) { connections_.emplace_back(*this, std::move(stream)); });
    REQUIRE(listener.ok());
    listener_.emplace(std::move(*listener));
  }

  explicit GrpcServer(Handler handler) : handler_(std::move(handler)) {}
  void serve(net::uv::Stream stream) { connections_.emplace_back(*this, std::move(stream)); }

  static core::Bytes framed(const core::Bytes& message) {
    core::Bytes out(1, '\0');
    for (const int shift : {24, 16, 8, 0}) out.push_back(static_cast<char>(message.size() >> shift));
    return out + message;
  }
  // Headers of the last request, each as "name: value".
  std::vector<std::string> headers;

 private:
  struct Connection {
    GrpcServer& server;
    net::uv::Stream stream;
    nghttp2_session* session = nullptr;
    std::string method;
    core::Bytes body;
    GrpcReply reply;
    core::Bytes out;
    std::size_t sent = 0;

    Connection(GrpcServer& owner, net::uv::Stream from) : server(owner), stream(std::move(from)) {
      nghttp2_session_callbacks* callbacks = nullptr;
      nghttp2_session_callbacks_new(&callbacks);
      nghttp2_session_callbacks_set_on_header_callback(
          callbacks,
          [](nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
             const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* self) {
            static_cast<Connection*>(self)->on_header({reinterpret_cast<const char*>(name), name_size},
                                                      {reinterpret_cast<const char*>(value), value_size});
            return 0;
          });
      nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
          callbacks, [](nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* data,
                        std::size_t size, void* self) {
            static_cast<Connection*>(self)->body.append(reinterpret_cast<const char*>(data), size);
            return 0;
          });
      nghttp2_session_callbacks_set_on_frame_recv_callback(
          callbacks, [](nghttp2_session*, const nghttp2_frame* frame, void* self) {
            if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0 && frame->hd.stream_id != 0)
              static_cast<Connection*>(self)->answer(frame->hd.stream_id);
            return 0;
          });
      nghttp2_session_server_new(&session, callbacks, this);
      nghttp2_session_callbacks_del(callbacks);
      nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, nullptr, 0);
      stream.read(
          [this](core::ByteView bytes) {
            nghttp2_session_mem_recv(session, reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                     bytes.size());
            flush();
          },
          [](const core::Status&) {});
    }
    Connection(const Connection&) = delete;
    ~Connection() { nghttp2_session_del(session); }

    void on_header(std::string name, std::string value) {
      if (name == ":method") server.headers.clear();
      if (name == ":path") method = value;
      server.headers.push_back(std::move(name) + ": " + std::move(value));
    }
    static nghttp2_nv header(const char* name, const std::string& value) {
      const auto bytes = [](const char* text) {
        return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text));
      };
      return {bytes(name), bytes(value.c_str()), std::strlen(name), value.size(), NGHTTP2_NV_FLAG_NONE};
    }
    void answer(std::int32_t id) {
      reply = server.handler_(method, body.size() < 5 ? body : body.substr(5));
      if (reply.silent) return;
      out = reply.body ? *reply.body : framed(reply.message);
      nghttp2_data_provider provider{};
      provider.source.fd = id;
      provider.read_callback = [](nghttp2_session* on, std::int32_t, std::uint8_t* to, std::size_t most,
                                  std::uint32_t* flags, nghttp2_data_source* source, void* user) -> ssize_t {
        auto& self = *static_cast<Connection*>(user);
        const auto part = std::min(most, self.out.size() - self.sent);
        std::memcpy(to, self.out.data() + self.sent, part);
        self.sent += part;
        if (self.sent < self.out.size()) return static_cast<ssize_t>(part);
        *flags |= NGHTTP2_DATA_FLAG_EOF;
        if (self.reply.status.empty()) return static_cast<ssize_t>(part);
        *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
        const nghttp2_nv trailers[] = {header("grpc-status", self.reply.status),
                                       header("grpc-message", self.reply.text)};
        nghttp2_submit_trailer(on, source->fd, trailers, 2);
        return static_cast<ssize_t>(part);
      };
      const std::string type = "application/grpc";
      const nghttp2_nv first[] = {header(":status", reply.http_status), header("content-type", type)};
      nghttp2_submit_response(session, id, first, 2, &provider);
    }
    void flush() {
      const std::uint8_t* bytes = nullptr;
      for (;;) {
        const auto size = nghttp2_session_mem_send(session, &bytes);
        if (size <= 0) return;
        stream.write(core::Bytes(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size)));
      }
    }
  };

  Handler handler_;
  std::list<Connection> connections_;
  std::optional<net::uv::UnixListener> listener_;
};

}  // namespace support
