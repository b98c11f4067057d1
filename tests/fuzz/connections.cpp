// SPDX-License-Identifier: MPL-2.0
// What arrives over HTTP, WebSockets and gRPC. However the bytes are cut into pieces, the result is the same.
#include <algorithm>

#include "agent/client/csi/messages.h"
#include "core/base/assert.h"
#include "net/grpc/exchange.h"
#include "net/grpc/protobuf.h"
#include "net/http/client/parser_response.h"
#include "net/http/server/parser.h"
#include "net/http/websocket/websocket_frames.h"
#include "tests/fuzz/target.h"

namespace fuzz {
namespace {

using core::Bytes;
using core::ByteView;

// Calls feed(piece) -> bool for pieces of this size, until it returns false.
template <class Feed>
void in_pieces(ByteView bytes, std::size_t size, Feed&& feed) {
  for (; !bytes.empty(); bytes.remove_prefix(std::min(size, bytes.size())))
    if (!feed(bytes.substr(0, size))) return;
}

// One text for each request, and the refusal, if there was one.
std::vector<std::string> requests_in(ByteView bytes, std::size_t size) {
  const net::http::RequestParser::Limits limits;
  net::http::RequestParser parser(limits);
  std::vector<std::string> out;
  in_pieces(bytes, size, [&](ByteView piece) {
    while (!piece.empty()) {
      const auto used = parser.feed(piece);
      if (!used.ok()) out.push_back(std::to_string(parser.refusal_status()));
      if (!used.ok()) return false;
      piece.remove_prefix(*used);
      if (!parser.complete()) continue;
      const auto request = parser.take();
      auto& text =
          out.emplace_back(std::string(to_string(request.method)) + " " + request.path + "\n" + request.body);
      request.headers.for_each([&](auto name, auto value) { text.append("\n").append(name).append(value); });
    }
    return true;
  });
  return out;
}
void http_request(ByteView in) { ASSERT(requests_in(in, in.size()) == requests_in(in, 1)); }

std::string response_in(ByteView bytes, std::size_t size) {
  std::string out;
  net::http::ResponseParser parser({}, [&](ByteView body) { out += body; });
  bool good = true;
  in_pieces(bytes, size,
            [&](ByteView piece) { return good = parser.feed(piece).ok() && !parser.complete(); });
  if (good) good = parser.finish().ok();
  return parser.head_complete() ? std::to_string(parser.take_head().status) + out : out;
}
void http_response(ByteView in) { ASSERT(response_in(in, in.size()) == response_in(in, 1)); }

// Without the end: wslay may see that a reason is no text before all of it is there, or not
// (State::on_close).
std::vector<Bytes> web_socket_messages(ByteView bytes, std::size_t size,
                                       net::http::WebSocketFrames::Side side) {
  net::http::WebSocketFrames frames(side);
  std::vector<Bytes> out;
  in_pieces(bytes, size, [&](ByteView piece) {
    frames.feed(piece, [&](ByteView message) { out.emplace_back(message); });
    return !frames.ended();
  });
  return out;
}
void web_socket(ByteView in) {
  using Side = net::http::WebSocketFrames::Side;
  for (const auto side : {Side::server, Side::client})
    ASSERT(web_socket_messages(in, in.size(), side) == web_socket_messages(in, 1, side));
}
std::vector<Bytes> web_socket_streams() {
  using Side = net::http::WebSocketFrames::Side;
  std::vector<Bytes> out;
  for (const auto side : {Side::server, Side::client}) {
    net::http::WebSocketFrames frames(side);
    frames.send("{\"stdin\":{}}");
    frames.send(Bytes(200, 'x'));
    out.push_back(frames.take_output());
    frames.close({1000, "done"});
    out.push_back(out.back() + frames.take_output());
  }
  return out;
}

void grpc(ByteView in) {
  const auto answer = [&](std::size_t size) {
    net::grpc::Exchange exchange({"/a.B/C", "question", std::chrono::seconds(1)});
    exchange.take_output();
    in_pieces(in, size, [&](ByteView piece) {
      exchange.feed(piece);
      exchange.take_output();
      return !exchange.over();
    });
    if (!exchange.over()) exchange.feed_end();
    ASSERT(exchange.over());
    return exchange.take_outcome();
  };
  const auto whole = answer(in.size()), pieces = answer(1);
  ASSERT(whole.ok() == pieces.ok() && (!whole.ok() || *whole == *pieces));
}
// An HTTP/2 frame of stream 1, or of the connection.
Bytes frame(char type, char flags, char stream, const Bytes& payload) {
  return Bytes{0, 0, static_cast<char>(payload.size()), type, flags, 0, 0, 0, stream} + payload;
}
std::vector<Bytes> grpc_answers() {
  const auto settings = frame(4, 0, 0, {});
  const auto head = frame(1, 4, 1, "\x88");  // ":status: 200"
  const auto message = frame(0, 0, 1, Bytes{0, 0, 0, 0, 5} + "hello");
  const auto end = frame(1, 5, 1, Bytes{0, 11} + "grpc-status" + Bytes{1} + "0");
  return {settings + head + message + end, settings + frame(7, 0, 0, Bytes(8, 0)),
          settings + frame(3, 0, 1, Bytes(4, 1))};
}

using Volumes = agent::client::csi::ListVolumes::Response;
void protobuf(ByteView in) {
  const auto message = net::grpc::from_protobuf<Volumes>(in);
  if (!message.ok()) return;
  const auto bytes = net::grpc::to_protobuf(*message);
  const auto again = net::grpc::from_protobuf<Volumes>(bytes);
  ASSERT(again.ok());
  ASSERT(net::grpc::to_protobuf(*again) == bytes);
}
std::vector<Bytes> protobufs() {
  Volumes volumes;
  auto& entry = volumes.entries.emplace_back();
  entry.volume.volume_id = "vol-1";
  entry.volume.context = {{"type", "ssd"}};
  entry.status.emplace().published_nodes = {"a", "b"};
  entry.status->condition = {true, "broken"};
  volumes.next_token = "next";
  return {net::grpc::to_protobuf(volumes)};
}

}  // namespace

std::vector<Target> connection_targets() {
  return {{"http-request", http_request, [] { return literals_of("net/http"); }},
          {"http-response", http_response, [] { return literals_of("net/http"); }},
          {"websocket", web_socket, web_socket_streams},
          {"grpc", grpc, grpc_answers},
          {"protobuf", protobuf, protobufs}};
}

}  // namespace fuzz
