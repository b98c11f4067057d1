// SPDX-License-Identifier: MPL-2.0
// Shared by the sources of net/tls only: OpenSSL's objects with owners, and its errors as text.
#pragma once

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <atomic>
#include <memory>
#include <string>

#include "net/tls/context.h"

namespace net::tls {

template <auto kFree>
struct FreeWith {
  template <class T>
  void operator()(T* object) const noexcept {
    kFree(object);
  }
};
using OwnedBio = std::unique_ptr<BIO, FreeWith<BIO_free_all>>;
using OwnedKey = std::unique_ptr<EVP_PKEY, FreeWith<EVP_PKEY_free>>;
using OwnedCertificate = std::unique_ptr<X509, FreeWith<X509_free>>;
using OwnedNames = std::unique_ptr<GENERAL_NAMES, FreeWith<GENERAL_NAMES_free>>;

class KeptSession;
class Tickets;

struct Context::Native {
  Native();
  ~Native();

  std::unique_ptr<SSL_CTX, FreeWith<SSL_CTX_free>> context;
  bool server = false;
  ClientOptions client;               // of a client
  std::unique_ptr<Tickets> tickets;   // of a server
  std::unique_ptr<KeptSession> kept;  // of a client that resumes
  mutable std::atomic<std::uint64_t> full_handshakes = 0, resumed_handshakes = 0;
};

// OpenSSL's newest error of this thread, and forgets all of them.
unsigned long take_error();
std::string error_text(unsigned long code);

// For PEM_read_*: no passphrase, instead of asking for one on the terminal.
int no_passphrase(char* buffer, int size, int writing, void* data);

// The names and addresses that a certificate is for.
struct Subjects {
  std::vector<std::string> names, addresses;
};
Subjects subjects_of(const X509& certificate);
// Its DNS names, then its common name if that is another. Empty for null.
std::vector<std::string> names_of(const X509* certificate);

}  // namespace net::tls
