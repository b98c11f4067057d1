// SPDX-License-Identifier: MPL-2.0
// DNS messages with one question (RFC 1035, RFC 6891). Names have dots between their labels, and none at the
// end.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace core::dns {

// Numbers of the protocol. A question may have any other number too.
enum class Type : std::uint16_t { a = 1, ns = 2, cname = 5, soa = 6, aaaa = 28, srv = 33, any = 255 };
enum class Code : std::uint8_t {
  ok = 0,
  malformed = 1,
  server_failure = 2,
  no_such_name = 3,
  not_implemented = 4,
  refused = 5,
  bad_version = 16  // of EDNS; its upper bits are in the OPT record
};

struct Question {
  std::uint16_t id = 0;
  bool recursion_desired = false;
  Code fault = Code::ok;  // what is wrong with the message, if its question cannot be answered
  std::string name;       // as it was written: case does not matter
  Type type = Type::a;
  std::uint16_t space = 1;  // the class: 1 is the internet
  bool extended = false;    // has an OPT record, so the reply must have one too
  std::size_t room = 512;   // bytes that a datagram with the reply may have
};

struct Record {
  std::string name;
  Type type = Type::a;
  std::string value;       // an IP address or, if the type wants one, a name
  std::uint16_t port = 0;  // of an SRV record
};

struct Reply {
  Code code = Code::ok;
  std::vector<Record> answers = {};
  std::vector<Record> authority = {};
  std::vector<Record> additional = {};  // left out if there is no room
};

// Errc::corrupt: no question to which one could reply.
Result<Question> read_question(ByteView message);
// Answers that do not fit into `room` bytes are left out, and the reply says so, so that the asker can repeat
// the question over TCP. Nothing may be cached, because services move.
Bytes write_reply(const Question& question, const Reply& reply, std::size_t room);

}  // namespace core::dns
