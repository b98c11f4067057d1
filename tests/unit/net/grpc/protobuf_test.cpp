// SPDX-License-Identifier: MPL-2.0
#include "net/grpc/protobuf.h"

#include <catch2/catch.hpp>

using net::grpc::from_protobuf;
using net::grpc::to_protobuf;

namespace {

enum class Colour : std::int32_t { none = 0, red = 1 };

struct Point {
  std::int64_t x = 0;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &Point::x);
  }
};

struct Everything {
  std::string name;
  bool on = false;
  std::int64_t size = 0;
  Colour colour = Colour::none;
  std::optional<Point> maybe;
  Point always;
  std::vector<Point> points;
  std::vector<std::string> words;
  std::map<std::string, std::string> labels;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &Everything::name);
    visit(2, &Everything::on);
    visit(3, &Everything::size);
    visit(4, &Everything::colour);
    visit(5, &Everything::maybe);
    visit(6, &Everything::always);
    visit(7, &Everything::points);
    visit(8, &Everything::words);
    visit(200, &Everything::labels);
  }
};

core::Bytes bytes(std::initializer_list<int> values) {
  core::Bytes out;
  for (const int value : values) out.push_back(static_cast<char>(value));
  return out;
}

Everything full() {
  return {.name = "v",
          .on = true,
          .size = 300,
          .colour = Colour::red,
          .maybe = Point{},
          .always = {-1},
          .points = {{1}, {0}},
          .words = {"", "b"},
          .labels = {{"k", "v"}}};
}

}  // namespace

TEST_CASE("Messages are written as Protocol Buffers say") {
  CHECK(to_protobuf(Everything{}) == bytes({0x32, 0}));
  CHECK(to_protobuf(full()) ==
        bytes({0x0A, 1,    'v',  0x10, 1,    0x18, 0xAC, 0x02, 0x20, 1,    0x2A, 0,   0x32, 11, 0x08,
               0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01, 0x3A, 2,   0x08, 1,  0x3A,
               0,    0x42, 0,    0x42, 1,    'b',  0xC2, 0x0C, 6,    0x0A, 1,    'k', 0x12, 1,  'v'}));
}

TEST_CASE("What was written is read again, and what is not known is skipped") {
  const auto read = from_protobuf<Everything>(
      to_protobuf(full()) + bytes({0x78, 5, 0x7A, 1, 'x', 0x7D, 1, 2, 3, 4, 0x79, 1, 2, 3, 4, 5, 6, 7, 8}));
  REQUIRE(read.ok());
  CHECK(read->name == "v");
  CHECK(read->on);
  CHECK(read->size == 300);
  CHECK(read->colour == Colour::red);
  CHECK(read->maybe.has_value());
  CHECK(read->always.x == -1);
  REQUIRE(read->points.size() == 2);
  CHECK(read->points[0].x == 1);
  CHECK(read->words == std::vector<std::string>{"", "b"});
  CHECK(read->labels == std::map<std::string, std::string>{{"k", "v"}});
}

TEST_CASE("A message that is cut anywhere is read as far as whole fields go, or refused") {
  const auto whole = to_protobuf(full());
  std::size_t refused = 0;
  for (std::size_t size = 0; size < whole.size(); ++size)
    if (!from_protobuf<Everything>(whole.substr(0, size)).ok()) ++refused;
  CHECK(refused == whole.size() - 11);  // it has eleven fields, and may end before each of them
}

TEST_CASE("What is no message is refused with one reason") {
  const auto detail = [](const core::Bytes& text) { return from_protobuf<Everything>(text).error().detail; };
  CHECK(detail(bytes({0x0A, 9, 'v'})) == "the protobuf message is truncated within a field");
  CHECK(detail(bytes({0x08, 1})) == "field 1 of the protobuf message has an unexpected wire type");
  CHECK(detail(bytes({0x0B})) == "field 1 of the protobuf message has an unexpected wire type");
  CHECK(detail(bytes({0x12, 1, 1})) == "field 2 of the protobuf message has an unexpected wire type");
  CHECK(detail(bytes({0x00, 1})) == "the protobuf message has a field without a number");
  CHECK(detail(bytes({0x0A, 1, 0xFF})) == "field 1 of the protobuf message is not a string");
  CHECK(detail(core::Bytes(11, '\xFF')) == "a varint in the protobuf message has more than 64 bits");
}
