// SPDX-License-Identifier: MPL-2.0
// Requests that two readers could take for different ones. A proxy in front sees one request; what it hid
// must not become a second one here.
#include "net/http/server/framing.h"

#include <catch2/catch.hpp>

#include "core/base/rng.h"
#include "net/http/server/parser.h"

using core::Bytes;
using core::ByteView;
using net::http::RequestParser;

namespace {

// The status of the refusal, or 0 and the bodies of the requests there were.
struct Outcome {
  int refusal = 0;
  std::vector<Bytes> bodies;
  friend bool operator==(const Outcome&, const Outcome&) = default;
};

Outcome read(const std::vector<ByteView>& pieces) {
  const RequestParser::Limits limits;
  RequestParser parser(limits);
  Outcome out;
  for (auto piece : pieces)
    while (!piece.empty()) {
      const auto used = parser.feed(piece);
      if (!used.ok()) return out.refusal = parser.refusal_status(), out;
      piece.remove_prefix(*used);
      if (parser.complete()) out.bodies.push_back(parser.take().body);
    }
  return out;
}

// The same for every cut into two, and for random cuts into many.
void check(const Bytes& input, const Outcome& expected) {
  CAPTURE(input);
  for (std::size_t cut = 0; cut <= input.size(); ++cut)
    CHECK(read({ByteView(input).substr(0, cut), ByteView(input).substr(cut)}) == expected);
  core::Rng rng(7);
  for (int round = 0; round < 20; ++round) {
    std::vector<ByteView> pieces;
    for (ByteView rest = input; !rest.empty();) {
      const auto size = std::min<std::size_t>(rest.size(), 1 + rng.below(9));
      pieces.push_back(rest.substr(0, size));
      rest.remove_prefix(size);
    }
    CHECK(read(pieces) == expected);
  }
}

Bytes put(const std::string& fields, const std::string& body = "") {
  return "PUT /v1/jobs HTTP/1.1\r\nHost: a\r\n" + fields + "\r\n" + body;
}
Bytes chunked(const std::string& body) { return put("Transfer-Encoding: chunked\r\n", body); }

}  // namespace

TEST_CASE("a line that ends in anything but CR LF ends the request", "[http][framing]") {
  check(put("Dummy: \rXContent-Length: 36\r\n"), {400, {}});
  check(put("Dummy: x\rContent-Length: 3\r\n", "abc"), {400, {}});
  check(put("Dummy: x\nContent-Length: 3\r\n", "abc"), {400, {}});
  check("PUT /v1/jobs HTTP/1.1\nHost: a\n\n", {400, {}});
  check("PUT /v1/jobs HTTP/1.1\r\nHost: a\r\n\r", {0, {}});
  check("PUT /v1/jobs HTTP/1.1\r\nHost: a\r\n\rx", {400, {}});
}

TEST_CASE("a line that goes on with the one before is refused", "[http][framing]") {
  check(put("Dummy: x\r\n Content-Length: 3\r\n", "abc"), {400, {}});
  check(put("Transfer-Encoding:\r\n\tchunked\r\n", "0\r\n\r\n"), {400, {}});
}

TEST_CASE("a body has one length, said in one way", "[http][framing]") {
  check(put("Content-Length: 3\r\n", "abc"), {0, {"abc"}});
  for (const auto* fields :
       {"Content-Length: 3\r\nContent-Length: 3\r\n", "Content-Length: 3, 3\r\n", "Content-Length: 0x3\r\n",
        "Content-Length: 3 3\r\n", "Content-Length: \r\n",
        "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n",
        "Transfer-Encoding: chunked\r\nContent-Length: 3\r\n", "Content-Length: 99999999999999999999999\r\n",
        "Transfer-Encoding: gzip\r\n", "Transfer-Encoding: gzip, chunked\r\n",
        "Transfer-Encoding: chunked, chunked\r\n", "Transfer-Encoding: xchunked\r\n",
        "Transfer-Encoding: chunked\r\nTransfer-Encoding: identity\r\n", "Transfer-Encoding: identity\r\n",
        "Transfer-Encoding: \r\n", "Transfer-Encoding : chunked\r\n"})
    check(put(fields, "3\r\nabc\r\n0\r\n\r\n"), {400, {}});
  check("PUT /v1/jobs HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", {400, {}});
}

TEST_CASE("chunks begin with their size and end in CR LF", "[http][framing]") {
  check(chunked("3\r\nabc\r\nA\r\n0123456789\r\n0\r\n\r\n"), {0, {"abc0123456789"}});
  check(chunked("3;name=\"value\"\r\nabc\r\n000\r\nTrailer: t\r\n\r\n"), {0, {"abc"}});
  for (const auto* body :
       {"3\r\nabcX\r\n0\r\n\r\n", "3\r\nabc\rX0\r\n\r\n", "3\r\nabc\n0\r\n\r\n", "3\nabc\r\n0\r\n\r\n",
        "3\rXabc\r\n0\r\n\r\n", "\r\n", "3 \r\nabc\r\n0\r\n\r\n", "0x3\r\nabc\r\n", "-3\r\nabc\r\n",
        "3;a\nb\r\nabc\r\n", "ffffffffffffffff3\r\nabc\r\n", "0\r\nTrailer: t\rX\r\n\r\n",
        "0\r\n Trailer: t\r\n\r\n"})
    check(chunked(body), {400, {}});
}

TEST_CASE("there is one Host, and it can be one", "[http][framing]") {
  const auto get = [](const std::string& fields) { return "GET / HTTP/1.1\r\n" + fields + "\r\n"; };
  check(get("Host: [::1]:4646\r\n"), {0, {""}});
  for (const auto* fields : {"Host: a\r\nHost: a\r\n", "Host: a\r\nhost: b\r\n", "Host: a b\r\n",
                             "Host: a/b\r\n", "Host: a,b\r\n", "Host: a@b\r\n", ""})
    check(get(fields), {400, {}});
  check("GET / HTTP/1.0\r\nHost: a\r\nHost: b\r\n\r\n", {400, {}});
}

TEST_CASE("extensions and trailers without end are refused", "[http][framing]") {
  CHECK(read({chunked("1;" + std::string(20'000, 'x'))}).refusal == 431);
  CHECK(read({chunked("0\r\nA: " + std::string(20'000, 'x'))}).refusal == 431);
}
