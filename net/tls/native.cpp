// SPDX-License-Identifier: MPL-2.0
#include "net/tls/native.h"

#include <arpa/inet.h>
#include <openssl/err.h>

#include <algorithm>
#include <array>

namespace net::tls {

unsigned long take_error() {
  const auto code = ERR_peek_last_error();
  ERR_clear_error();
  return code;
}

std::string error_text(unsigned long code) {
  const char* reason = ERR_reason_error_string(code);
  return reason != nullptr ? reason : "error " + std::to_string(code);
}

int no_passphrase(char*, int, int, void*) { return -1; }

Subjects subjects_of(const X509& certificate) {
  Subjects out;
  const OwnedNames names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int type = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type);
    const auto* text = static_cast<const ASN1_STRING*>(value);
    if (type == GEN_DNS)
      out.names.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                             static_cast<std::size_t>(ASN1_STRING_length(text)));
    std::array<char, INET6_ADDRSTRLEN> shown{};
    if (type == GEN_IPADD && ::inet_ntop(ASN1_STRING_length(text) == 4 ? AF_INET : AF_INET6,
                                         ASN1_STRING_get0_data(text), shown.data(), shown.size()) != nullptr)
      out.addresses.emplace_back(shown.data());
  }
  return out;
}

std::vector<std::string> names_of(const X509* certificate) {
  if (certificate == nullptr) return {};
  auto names = subjects_of(*certificate).names;
  std::array<char, 256> text{};
  const int size =
      X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, text.data(), text.size());
  if (size <= 0) return names;
  const std::string common(text.data(), static_cast<std::size_t>(size));
  if (std::find(names.begin(), names.end(), common) == names.end()) names.push_back(common);
  return names;
}

}  // namespace net::tls
