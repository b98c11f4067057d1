// SPDX-License-Identifier: MPL-2.0
// What agents, and agents and executors, send each other. What was decoded is encoded to bytes that decode to
// the same.
#include <variant>

#include "agent/client/executor/wire.h"
#include "core/base/assert.h"
#include "core/base/binary.h"
#include "core/base/calls.h"
#include "core/base/fields.h"
#include "core/server/rpc/command_wire.h"
#include "core/server/rpc/methods.h"
#include "net/frame.h"
#include "net/rpc/envelope.h"
#include "tests/fuzz/target.h"
#include "tests/support/all_kinds.h"
#include "tests/support/wire_examples.h"

namespace fuzz {
namespace {

using core::Bytes;
using core::ByteView;

template <class Decode>
void check_decoded(ByteView in, Decode&& decode) {
  const auto message = decode(in);
  if (!message.ok()) return;
  const auto bytes = encode(*message);
  const auto again = decode(ByteView(bytes));
  ASSERT(again.ok());
  ASSERT(encode(*again) == bytes);
}

core::Status read_envelopes(ByteView frame) {
  core::Reader reader(frame);
  while (reader.remaining() > 0) {
    const auto begin = reader.offset();
    TRY(const auto envelope, net::rpc::take_envelope(reader));
    Bytes again;
    append(again, envelope);
    if (envelope.kind != net::rpc::Kind::error)  // unknown words for errors are read as one that is known
      ASSERT(again == frame.substr(begin, reader.offset() - begin));
    if (envelope.kind == net::rpc::Kind::hello) check_decoded(envelope.body, net::rpc::decode_hello);
  }
  return core::ok_status();
}
void rpc(ByteView in) {
  std::size_t whole = 0, pieces = 0;
  net::FrameReader at_once(net::FrameFlags::plain), slow(net::FrameFlags::plain);
  const auto status = at_once.feed(in, [&](ByteView frame) { return ++whole, read_envelopes(frame); });
  auto same = core::ok_status();
  for (std::size_t at = 0; at < in.size() && same.ok(); ++at)
    same = slow.feed(in.substr(at, 1), [&](ByteView frame) { return ++pieces, read_envelopes(frame); });
  ASSERT(status.ok() == same.ok() && whole == pieces);
}
std::vector<Bytes> rpc_streams() {
  using namespace net::rpc;
  const Bytes hello = encode(Hello{Role::client, "global", "web-1", "1.0"});
  const Envelope all[] = {
      {.kind = Kind::hello, .body = hello},
      {.kind = Kind::request, .id = 7, .method = 3, .timeout_ms = 500, .body = "{}"},
      {.kind = Kind::notice, .method = 9, .body = "news"},
      {.kind = Kind::reply, .id = 7, .body = "[]"},
      {.kind = Kind::item, .id = 8, .body = "piece"},
      {.kind = Kind::credit, .id = 8, .credit = 65536},
      {.kind = Kind::error, .id = 9, .code = core::Errc::not_found, .body = "no such job"},
      {.kind = Kind::end, .id = 8},
      {.kind = Kind::cancel, .id = 9}};
  std::vector<Bytes> out;
  for (const auto& envelope : all) {
    Bytes frame, stream;
    append(frame, envelope);
    net::append_preamble(stream, net::FrameFlags::plain);
    net::append_frame_header(stream, frame.size());
    out.push_back(stream + frame);
  }
  return out;
}

// Two bytes for the method, then its JSON.
void command(ByteView in) {
  core::Reader reader(in);
  const auto method = reader.u16();
  if (!method.ok()) return;
  const auto command = core::server::command_from_wire(*method, in.substr(2));
  if (!command.ok()) return;
  const auto wire = to_wire(*command);
  const auto again = core::server::command_from_wire(wire.method, wire.body);
  ASSERT(again.ok());
  ASSERT(to_wire(*again).body == wire.body);
}
std::vector<Bytes> commands() {
  std::vector<Bytes> all;
  for (const auto& command : test::all_commands()) {
    const auto wire = to_wire(command);
    core::Writer out;
    out.u16(wire.method);
    out.raw(command.visit(core::Overloaded{[&](const core::server::FeatureCommand&) { return wire.body; },
                                           [](const auto& one) -> Bytes { return core::to_json(one); }}));
    all.push_back(out.take());
  }
  return all;
}

void raft(ByteView in) { check_decoded(in, core::raft::decode_message); }
std::vector<Bytes> raft_examples() {
  std::vector<Bytes> out;
  for (const auto& message : test::raft_messages()) out.push_back(encode(message));
  return out;
}

void gossip(ByteView in) {
  check_decoded(in, core::gossip::decode_exchange);
  const auto packet = core::gossip::decode_packet(in);
  if (!packet.ok()) return;
  const auto bytes = test::gossip_packet(*packet);
  const auto again = core::gossip::decode_packet(bytes);
  ASSERT(again.ok());
  ASSERT(test::gossip_packet(*again) == bytes);
}
std::vector<Bytes> gossip_examples() {
  return {test::gossip_packet(test::gossip_messages()), encode(core::gossip::Exchanged(test::gossip_table())),
          encode(core::gossip::Exchanged(core::gossip::SyncRequest{{3}, {}, test::gossip_table().records}))};
}

void executor(ByteView in) {
  namespace client = agent::client;
  check_decoded(in, [](ByteView bytes) {
    Bytes buffer(bytes);
    auto taken = client::take_message(buffer);
    if (taken.ok() && !*taken)
      return core::Result<client::Message>(core::Error{core::Errc::corrupt, "incomplete"});
    return taken.ok() ? core::Result<client::Message>(std::move(**taken)) : taken.error();
  });
  if (const auto begun = client::parse_begun(in, "boot"); begun.ok())
    ASSERT(client::parse_begun(client::begun_text(*begun, "boot"), "boot").ok());
  if (const auto ended = client::parse_ended(in); ended.ok())
    ASSERT(client::parse_ended(client::ended_text(*ended)).ok());
}
std::vector<Bytes> executor_examples() {
  using namespace agent::client;
  Launch launch;
  launch.command = "sh";
  launch.args = {"-c", "true"};
  launch.env = {"A=b=c", "EMPTY="};
  launch.user = Identity{1, 2, {3, 4}};
  launch.isolation = Isolation{"/root", {{"/bin", "/bin", true}}, true, false, 0xff};
  launch.limits = CgroupLimits{500, 1 << 20, 0};
  const Begun begun{3, 77, 1000};
  const Ended ended{3, 1, 9, true, false};
  std::vector<Bytes> out{begun_text(begun, "boot"), ended_text(ended)};
  for (const auto& message : {Message(launch), Message(Stop{15, 5000}), Message(Deliver{1}), Message(begun),
                              Message(Refused{true, "no such user"}), Message(ended)})
    out.push_back(encode(message));
  return out;
}

}  // namespace

std::vector<Target> message_targets() {
  return {{"rpc", rpc, rpc_streams},
          {"command", command, commands},
          {"raft", raft, raft_examples},
          {"gossip", gossip, gossip_examples},
          {"executor", executor, executor_examples}};
}

}  // namespace fuzz
