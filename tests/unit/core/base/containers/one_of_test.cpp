// SPDX-License-Identifier: MPL-2.0
#include "core/base/containers/one_of.h"
#include "core/base/containers/opaque.h"

#include <array>
#include <catch2/catch.hpp>
#include <memory>
#include <string>

using namespace core;

namespace {

using Counted = std::shared_ptr<int>;
struct Large {
  Counted counted;
  std::array<char, 1000> bytes{};
};
struct SampleKinds : Kinds<int, std::string, Counted, Large> {};
using Sample = OneOf<SampleKinds>;

struct Seldom {
  static constexpr bool kRare = true;
  std::string text;
};
struct SmallKinds : Kinds<int, Seldom> {};

struct Row {
  int number;
  template <class T>
  static constexpr bool kDescribes = requires {
    T::kNumber;
  };
  template <class T>
  static const Row& of() {
    static constexpr Row kRow{T::kNumber};
    return kRow;
  }
};
template <int kGiven>
struct Outside {
  static constexpr int kNumber = kGiven;
  std::string text;
};
struct OpenKinds : Kinds<int> {
  using Other = Opaque<Row>;
};

}  // namespace

TEST_CASE("a value is of the kind that it was made of, by default the first", "[core][base]") {
  CHECK(Sample().as<int>() == 0);
  const Sample text = std::string("text");
  CHECK(text.index() == 1);
  CHECK(text.as<std::string>() == "text");
  CHECK(text.get_if<int>() == nullptr);
  CHECK(text.visit([](const auto& value) { return sizeof value; }) == sizeof(std::string));
}

TEST_CASE("copies, moves and assignments between kinds keep each value exactly once", "[core][base]") {
  const auto counted = std::make_shared<int>();
  {
    Sample first = counted;
    Sample copy = first;
    CHECK(counted.use_count() == 3);
    Sample moved = std::move(copy);
    CHECK(counted.use_count() == 3);
    first = std::string("another kind");
    CHECK(counted.use_count() == 2);
    first = moved;
    first = std::as_const(first);
    CHECK(first.as<Counted>() == counted);
    CHECK(counted.use_count() == 3);
  }
  CHECK(counted.use_count() == 1);
}

TEST_CASE("a large value stays in place when it is moved, and a copy is its own", "[core][base]") {
  STATIC_REQUIRE(sizeof(Sample) < sizeof(Large));
  const auto counted = std::make_shared<int>();
  {
    Sample first = Large{counted};
    const auto* const place = &first.as<Large>();
    const Sample moved = std::move(first);
    CHECK(&moved.as<Large>() == place);
    first = moved;
    first.as<Large>().bytes[0] = 'x';
    CHECK(moved.as<Large>().bytes[0] == 0);
    CHECK(counted.use_count() == 3);
    first = 7;
    CHECK(counted.use_count() == 2);
  }
  CHECK(counted.use_count() == 1);
}

TEST_CASE("a rare kind takes no room in values of other kinds", "[core][base]") {
  using Small = OneOf<SmallKinds>;
  STATIC_REQUIRE(sizeof(Small) < sizeof(Seldom));
  const Small rare = Seldom{"kept"};
  CHECK(Small(rare).as<Seldom>().text == "kept");
}

TEST_CASE("a kind can be chosen by what is known of its type", "[core][base]") {
  const auto found = Sample::first_where([]<class T>(std::type_identity<T>) { return std::is_class_v<T>; });
  REQUIRE(found);
  CHECK(found->is<std::string>());
  CHECK_FALSE(Sample::first_where([](auto) { return false; }));
}

TEST_CASE("an open list holds types that it does not name, and tells them apart", "[core][base]") {
  const OneOf<OpenKinds> value = Outside<7>{"text"};
  auto copy = value;
  copy.get_if<Outside<7>>()->text = "changed";
  CHECK(value.as<Outside<7>>().text == "text");
  CHECK(value.as<Opaque<Row>>().row().number == 7);
  CHECK(!value.is<Outside<8>>());
  CHECK(!value.is<int>());
  CHECK(!OneOf<OpenKinds>(1).is<Outside<7>>());
}
