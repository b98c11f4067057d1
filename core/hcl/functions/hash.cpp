// SPDX-License-Identifier: MPL-2.0
// Functions for digests, decryption and UUIDs.
#include <crypt.h>

#include "core/base/digests/digest.h"
#include "core/base/digests/old_digests.h"
#include "core/base/id.h"
#include "core/base/text/base64.h"
#include "core/base/text/utf8.h"
#include "core/hcl/functions/functions.h"

namespace core::hcl {
namespace {

std::string as_uuid(std::string_view bytes) {
  auto text = hex(bytes.substr(0, 16));
  for (const std::size_t at : {8, 13, 18, 23}) text.insert(at, "-");
  return text;
}

// RFC 4122, section 4.3: SHA-1 over the namespace's bytes and the name.
Result<Value> uuid_v5(Args args, const Outside&) {
  TRY(const auto space, text_at(args, 0));
  TRY(const auto name, text_at(args, 1));
  std::string wanted = space;
  static constexpr std::pair<std::string_view, std::string_view> kSpaces[] = {
      {"dns", "6ba7b810-9dad-11d1-80b4-00c04fd430c8"},
      {"url", "6ba7b811-9dad-11d1-80b4-00c04fd430c8"},
      {"oid", "6ba7b812-9dad-11d1-80b4-00c04fd430c8"},
      {"x500", "6ba7b814-9dad-11d1-80b4-00c04fd430c8"}};
  for (const auto& [word, id] : kSpaces)
    if (space == word) wanted = id;
  if (!is_uuid(wanted)) return bad_argument("the namespace must be dns, url, oid, x500 or a UUID");
  std::erase(wanted, '-');
  std::string raw;
  for (std::size_t i = 0; i < wanted.size(); i += 2) {
    const auto digit = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
    raw += static_cast<char>(digit(wanted[i]) * 16 + digit(wanted[i + 1]));
  }
  auto hash = sha1(raw + name);
  hash[6] = static_cast<char>((hash[6] & 0x0f) | 0x50);
  hash[8] = static_cast<char>((hash[8] & 0x3f) | 0x80);
  return Value(as_uuid(hash));
}

template <class Hash>
Result<Value> hexed(Args args, Hash hash) {
  TRY(const auto text, text_at(args, 0));
  return Value(hex(hash(text)));
}

Result<Value> bcrypt(Args args, const Outside& outside) {
  TRY(const auto text, text_at(args, 0));
  std::int64_t cost = 10;
  if (args.size() > 1) {
    TRY(cost, whole_at(args, 1));
  }
  // Each step doubles the work: 14 takes about a second.
  if (cost < 4 || cost > 14) return bad_argument("the cost must be between 4 and 14");
  if (outside.rng == nullptr) return bad_argument("random values are not available here");
  char salt[16], setting[CRYPT_GENSALT_OUTPUT_SIZE];
  for (auto& byte : salt) byte = static_cast<char>(outside.rng->next());
  crypt_data data = {};
  if (crypt_gensalt_rn("$2a$", static_cast<unsigned long>(cost), salt, sizeof salt, setting,
                       sizeof setting) == nullptr)
    return bad_argument("this machine's libcrypt does not support bcrypt");
  const char* const hash = crypt_r(text.c_str(), setting, &data);
  if (hash == nullptr || hash[0] == '*')
    return bad_argument("this machine's libcrypt does not support bcrypt");
  return Value(std::string(hash));
}

Result<Value> rsa_decrypted(Args args, const Outside& outside) {
  TRY(auto encoded, text_at(args, 0));
  TRY(const auto key, text_at(args, 1));
  if (outside.rsa_decrypt == nullptr)
    return bad_argument("the function is available only on the command line");
  std::erase_if(encoded, [](char c) { return c == '\n' || c == '\r'; });  // base64(1) wraps its lines
  const auto bytes = from_base64(encoded);
  if (!bytes) return bad_argument("argument 1 must be base64");
  TRY(auto text, outside.rsa_decrypt(*bytes, key));
  if (utf8::find_invalid(text) != std::string::npos) return bad_argument("the decrypted text is not UTF-8");
  return Value(std::move(text));
}

constexpr Function kHashFunctions[] = {
    {"bcrypt", 1, 2, bcrypt},
    {"md5", 1, 1, [](Args args, const Outside&) { return hexed(args, md5); }},
    {"rsadecrypt", 2, 2, rsa_decrypted},
    {"sha1", 1, 1, [](Args args, const Outside&) { return hexed(args, sha1); }},
    {"sha256", 1, 1, [](Args args, const Outside&) { return hexed(args, sha256); }},
    {"sha512", 1, 1, [](Args args, const Outside&) { return hexed(args, sha512); }},
    {"uuidv4", 0, 0,
     [](Args, const Outside& outside) -> Result<Value> {
       if (outside.rng == nullptr) return bad_argument("random values are not available here");
       return Value(make_uuid(*outside.rng));
     }},
    {"uuidv5", 2, 2, uuid_v5},
};

}  // namespace

std::span<const Function> hash_functions() { return kHashFunctions; }

}  // namespace core::hcl
