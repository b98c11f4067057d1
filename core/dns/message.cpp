// SPDX-License-Identifier: MPL-2.0
#include "core/dns/message.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <resolv.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/limits.h"

namespace core::dns {
namespace {

constexpr std::size_t kHeaderBytes = 12, kOptBytes = 11;
constexpr std::size_t kRoomMin = 512;
constexpr std::uint16_t kOptType = 41;
constexpr std::size_t kNameAt = 0xc000;  // with an offset: the name that stands there
constexpr std::uint16_t kReply = 0x8000, kAuthoritative = 0x0400, kTruncated = 0x0200,
                        kRecursionDesired = 0x0100;

const unsigned char* raw(const char* bytes) { return reinterpret_cast<const unsigned char*>(bytes); }

class MessageReader {
 public:
  explicit MessageReader(ByteView message) : message_(message) {}

  Result<std::uint16_t> u16() {
    if (message_.size() - at_ < 2) return cut();
    const auto* bytes = raw(message_.data() + at_);
    at_ += 2;
    return static_cast<std::uint16_t>(bytes[0] << 8 | bytes[1]);
  }
  Result<std::string> name() {
    std::array<char, NS_MAXDNAME> out{};
    const auto* begin = raw(message_.data());
    const int size = ::dn_expand(begin, begin + message_.size(), begin + at_, out.data(), out.size());
    if (size < 0) return Error{Errc::corrupt, "invalid DNS name at offset " + std::to_string(at_)};
    at_ += static_cast<std::size_t>(size);
    return std::string(out.data());
  }
  Status skip(std::size_t bytes) {
    if (message_.size() - at_ < bytes) return cut();
    at_ += bytes;
    return ok_status();
  }

 private:
  Error cut() const {
    return {Errc::corrupt, "the DNS message is truncated at offset " + std::to_string(at_)};
  }

  ByteView message_;
  std::size_t at_ = 0;
};

// Looks for the OPT record among `count` records.
Status read_extension(MessageReader& in, std::size_t count, Question& out) {
  for (; count > 0; --count) {
    TRY(in.name());
    TRY(const auto type, in.u16());
    TRY(const auto space, in.u16());
    TRY(const auto version, in.u16());  // in the lower byte
    TRY(in.skip(2));
    TRY(const auto size, in.u16());
    TRY(in.skip(size));
    if (type != kOptType) continue;
    out.extended = true;
    if ((version & 0xff) != 0) out.fault = Code::bad_version;
    out.room = std::clamp<std::size_t>(space, kRoomMin, limits::kDnsDatagramBytesMax);
  }
  return ok_status();
}

// Writes into a buffer of fixed size. Each function returns false if there is no room.
class MessageWriter {
 public:
  explicit MessageWriter(std::size_t room) : out_(room, '\0'), limit_(room) { names_[0] = begin(); }

  // Keeps the last `bytes` of the buffer free, until 0 are asked for.
  void reserve(std::size_t bytes) { limit_ = out_.size() - bytes; }
  bool u16(std::size_t value) {
    if (limit_ - at_ < 2) return false;
    out_[at_++] = static_cast<char>(value >> 8 & 0xff);
    out_[at_++] = static_cast<char>(value & 0xff);
    return true;
  }
  // REQUIRES: the header has been written, and nothing else. `text` outlives the writer.
  void asked_name(const std::string& text) {
    if (name(text) && !text.empty()) asked_ = &text;
  }
  // Names that were written before are referred to, which saves most of their bytes.
  bool name(const std::string& text) {
    if (asked_ != nullptr && text == *asked_) return u16(kNameAt | kHeaderBytes);  // dn_comp() is slow
    const int size = ::dn_comp(text.c_str(), begin() + at_, static_cast<int>(limit_ - at_), names_.data(),
                               names_.data() + names_.size());
    if (size > 0) at_ += static_cast<std::size_t>(size);
    return size > 0;
  }
  // RFC 2782 forbids compression in the target of an SRV record.
  bool whole_name(const std::string& text) {
    const int size = ::dn_comp(text.c_str(), begin() + at_, static_cast<int>(limit_ - at_), nullptr, nullptr);
    if (size > 0) at_ += static_cast<std::size_t>(size);
    return size > 0;
  }
  bool address(int family, const std::string& ip) {
    const std::size_t size = family == AF_INET ? 4 : 16;
    if (limit_ - at_ < size || ::inet_pton(family, ip.c_str(), out_.data() + at_) != 1) return false;
    at_ += size;
    return true;
  }
  bool record(const Record& record) {
    const auto begin = at_;
    const bool begun = name(record.name) && u16(static_cast<std::uint16_t>(record.type)) && u16(1) &&
                       u16(0) && u16(0);  // the time to live
    const auto size_at = at_;
    if (!begun || !u16(0) || !value(record)) {
      at_ = begin;
      return false;
    }
    const auto end = std::exchange(at_, size_at);
    u16(end - size_at - 2);
    at_ = end;
    return true;
  }
  // Writes records until one does not fit, and returns how many there are.
  std::size_t records(const std::vector<Record>& all) {
    return static_cast<std::size_t>(
        std::find_if_not(all.begin(), all.end(), [this](const Record& one) { return record(one); }) -
        all.begin());
  }
  // Replaces what was written at `offset`.
  void patch(std::size_t offset, std::size_t value) {
    const auto end = std::exchange(at_, offset);
    u16(value);
    at_ = end;
  }
  Bytes take() {
    out_.resize(at_);
    return std::move(out_);
  }

 private:
  unsigned char* begin() { return reinterpret_cast<unsigned char*>(out_.data()); }
  bool value(const Record& record) {
    switch (record.type) {
      case Type::a:
        return address(AF_INET, record.value);
      case Type::aaaa:
        return address(AF_INET6, record.value);
      case Type::srv:  // priority, weight
        return u16(1) && u16(1) && u16(record.port) && whole_name(record.value);
      case Type::soa: {  // who to write to, serial, refresh, retry, expire, and how long "none" is true
        bool fits = name(record.value) && name("hostmaster." + record.name);
        for (const std::size_t half : {0, 1, 0, 3600, 0, 600, 1, 20864, 0, 0}) fits = fits && u16(half);
        return fits;
      }
      default:
        return name(record.value);
    }
  }

  Bytes out_;
  std::size_t limit_, at_ = 0;
  const std::string* asked_ = nullptr;
  std::array<unsigned char*, 64> names_{};  // where names stand that can be referred to
};

}  // namespace

Result<Question> read_question(ByteView message) {
  MessageReader in(message);
  Question out;
  TRY(out.id, in.u16());
  TRY(const auto flags, in.u16());
  if ((flags & kReply) != 0) return Error{Errc::corrupt, "the DNS message is a response, not a query"};
  out.recursion_desired = (flags & kRecursionDesired) != 0;
  std::array<std::uint16_t, 4> counts{};
  for (auto& count : counts) {
    TRY(count, in.u16());
  }
  const bool query = (flags >> 11 & 0xf) == 0;
  if (!query || counts[0] != 1) {
    out.fault = query ? Code::malformed : Code::not_implemented;
    return out;
  }
  TRY(out.name, in.name());
  TRY(const auto type, in.u16());
  out.type = static_cast<Type>(type);
  TRY(out.space, in.u16());
  TRY(read_extension(in, std::size_t{counts[1]} + counts[2] + counts[3], out));
  return out;
}

Bytes write_reply(const Question& question, const Reply& reply, std::size_t room) {
  MessageWriter out(std::max(room, kRoomMin));
  out.reserve(question.extended ? kOptBytes : 0);
  const auto code = static_cast<std::size_t>(reply.code);
  std::size_t flags = kReply | kAuthoritative | (code & 0xf);
  if (question.recursion_desired) flags |= kRecursionDesired;
  out.u16(question.id);
  for (std::size_t at = 2; at < kHeaderBytes; at += 2) out.u16(0);
  const bool asked = question.fault == Code::ok || question.fault == Code::bad_version;
  if (asked) {
    out.asked_name(question.name);
    out.u16(static_cast<std::uint16_t>(question.type));
    out.u16(question.space);
  }
  const auto answers = out.records(reply.answers);
  if (answers < reply.answers.size()) flags |= kTruncated;
  const auto authority = out.records(reply.authority);
  auto additional = out.records(reply.additional);
  if (question.extended) {
    out.reserve(0);
    out.name("");
    out.u16(kOptType);
    out.u16(limits::kDnsDatagramBytesMax);
    out.u16(code >> 4 << 8);  // and version 0
    out.u16(0);               // flags
    out.u16(0);               // no options
    ++additional;
  }
  out.patch(2, flags);
  out.patch(4, asked ? 1 : 0);
  out.patch(6, answers);
  out.patch(8, authority);
  out.patch(10, additional);
  return out.take();
}

}  // namespace core::dns
