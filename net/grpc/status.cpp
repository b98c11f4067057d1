// SPDX-License-Identifier: MPL-2.0
#include "net/grpc/status.h"

#include <iterator>
#include <string>

#include "core/base/text/utf8.h"
#include "net/http/target.h"

namespace net::grpc {
namespace {

using core::Errc;

struct Meaning {
  Errc code;
  const char* word;
};
// Indexed by gRPC status code.
constexpr Meaning kMeanings[] = {
    {Errc::corrupt, "ok"},
    {Errc::unavailable, "cancelled"},
    {Errc::rejected, "unknown"},
    {Errc::invalid, "invalid argument"},
    {Errc::timeout, "deadline exceeded"},
    {Errc::not_found, "not found"},
    {Errc::conflict, "already exists"},
    {Errc::denied, "permission denied"},
    {Errc::busy, "resource exhausted"},
    {Errc::rejected, "failed precondition"},
    {Errc::busy, "aborted"},
    {Errc::invalid, "out of range"},
    {Errc::unsupported, "unimplemented"},
    {Errc::io, "internal"},
    {Errc::unavailable, "unavailable"},
    {Errc::corrupt, "data loss"},
    {Errc::denied, "unauthenticated"},
};

}  // namespace

core::Status status_from(std::uint32_t code, std::string_view text) {
  if (code == 0) return core::ok_status();
  const bool known = code < std::size(kMeanings);
  const auto word = known ? kMeanings[code].word : "status " + std::to_string(code);
  return core::Error{
      known ? kMeanings[code].code : Errc::rejected,
      text.empty()
          ? word
          : word + ": " + core::utf8::repaired(http::percent_decode(text).value_or(std::string(text)))};
}

}  // namespace net::grpc
