// SPDX-License-Identifier: MPL-2.0
#include "net/http/zip.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>

#include "net/http/headers.h"

namespace net::http {
namespace {

constexpr int kWindowBits = 15, kWithGzipHeader = 16, kMemoryLevel = 8;

std::string_view without_spaces(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

// "q=0" and "q=0.000" refuse a coding.
bool refuses(std::string_view weight) {
  if (!weight.starts_with("q=") && !weight.starts_with("Q=")) return false;
  weight.remove_prefix(2);
  return !weight.empty() && weight.find_first_not_of("0.") == std::string_view::npos;
}

}  // namespace

struct Gzip::State : z_stream {};

Gzip::Gzip() : state_(std::make_unique<State>()) {
  if (deflateInit2(state_.get(), Z_BEST_SPEED, Z_DEFLATED, kWindowBits + kWithGzipHeader, kMemoryLevel,
                   Z_DEFAULT_STRATEGY) != Z_OK)
    state_.reset();
}

Gzip::~Gzip() {
  if (state_) deflateEnd(state_.get());
}

core::Result<core::Bytes> Gzip::add(core::ByteView plain, bool last) {
  constexpr std::size_t kPieceMax = std::numeric_limits<uInt>::max();
  if (!state_) return core::Error{core::Errc::io, "not enough memory for gzip compression"};
  auto& stream = *state_;
  core::Bytes out;
  for (int result = Z_OK; last ? result != Z_STREAM_END : !plain.empty();) {
    std::array<char, 16384> piece;
    const auto in = std::min(plain.size(), kPieceMax);
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(plain.data()));
    stream.avail_in = static_cast<uInt>(in);
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = piece.size();
    result = deflate(&stream, last && in == plain.size() ? Z_FINISH : Z_NO_FLUSH);
    if (result != Z_OK && result != Z_STREAM_END)
      return core::Error{core::Errc::io, "gzip compression failed"};
    plain.remove_prefix(in - stream.avail_in);
    out.append(piece.data(), piece.size() - stream.avail_out);
  }
  return out;
}

core::Result<core::Bytes> gzip(core::ByteView plain) { return Gzip().add(plain, true); }

struct Gunzip::State : z_stream {
  int result = Z_OK;
};

Gunzip::Gunzip() : state_(std::make_unique<State>()) {
  state_->result = inflateInit2(state_.get(), kWindowBits + kWithGzipHeader);
}

Gunzip::~Gunzip() { inflateEnd(state_.get()); }

core::Status Gunzip::add(core::ByteView compressed, const Sink& sink) {
  auto& stream = *state_;
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(compressed.data()));
  stream.avail_in = static_cast<uInt>(compressed.size());
  while (stream.result == Z_OK) {
    std::array<char, 16384> piece;
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = piece.size();
    const int result = inflate(&stream, Z_NO_FLUSH);
    if (result == Z_BUF_ERROR) return core::ok_status();  // it needs more input
    stream.result = result == Z_STREAM_END && stream.avail_in > 0 ? inflateReset(&stream) : result;
    TRY(sink({piece.data(), piece.size() - stream.avail_out}));
  }
  if (stream.result != Z_STREAM_END || stream.avail_in == 0) return finish();
  stream.result = inflateReset(&stream);  // another stream follows
  return add(compressed, sink);
}

core::Status Gunzip::finish() const {
  if (state_->result == Z_STREAM_END) return core::ok_status();
  return core::Error{core::Errc::corrupt, "damaged gzip data"};
}

core::Result<core::Bytes> gunzip(core::ByteView compressed) {
  core::Bytes out;
  Gunzip stream;
  TRY(stream.add(compressed, [&](core::ByteView piece) { return out.append(piece), core::ok_status(); }));
  TRY(stream.finish());
  return out;
}

bool accepts_gzip(std::string_view accept_encoding) {
  while (!accept_encoding.empty()) {
    const auto one = accept_encoding.substr(0, accept_encoding.find(','));
    accept_encoding.remove_prefix(std::min(one.size() + 1, accept_encoding.size()));
    const auto semicolon = std::min(one.find(';'), one.size());
    if (!same_name(without_spaces(one.substr(0, semicolon)), "gzip")) continue;
    return semicolon == one.size() || !refuses(without_spaces(one.substr(semicolon + 1)));
  }
  return false;
}

}  // namespace net::http
