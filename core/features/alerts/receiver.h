// SPDX-License-Identifier: MPL-2.0
// Receivers that the cluster stores. The record has what lists and rules need. The addresses and logins are
// in an internal variable, which is encrypted with the root key and rotated like any other.
#pragma once

#include "core/features/alerts/alerts.h"
#include "core/features/alerts/model/event.h"

namespace core::health {

struct Receiver {
  static constexpr model::RecordPlace kPlace{.prefix = "receiver/"};
  std::string name = {};
  AlertFormat format = AlertFormat::json;
  std::string target = {};  // the webhook's host, or the recipients
  bool heartbeat = false;
  std::vector<std::string> namespaces = {};
  std::vector<AlertKind> kinds = {};
  Duration hold{};
  std::string pages = {};  // empty: the server's own address
  Timestamp stored = {};   // so that a new password alone changes the record
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Receiver::name);
    visit("Format", &Receiver::format);
    visit("Target", &Receiver::target);
    visit("Heartbeat", &Receiver::heartbeat);
    visit("Namespaces", &Receiver::namespaces);
    visit("Kinds", &Receiver::kinds);
    visit("Hold", &Receiver::hold);
    visit("Pages", &Receiver::pages);
    visit("Stored", &Receiver::stored);
  }
};

// The contents of a receiver's variable. Only the agent and the command see them in plain text.
struct Destination {
  std::string webhook = {}, authorization = {}, heartbeat = {};
  std::string smtp = {}, username = {}, password = {}, from = {};
  std::vector<std::string> to = {};
  std::string ca = {};       // PEM
  std::string ca_file = {};  // only of an `alert` block: a request must not name a server's files
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Webhook", &Destination::webhook);
    visit("Authorization", &Destination::authorization);
    visit("Heartbeat", &Destination::heartbeat);
    visit("SMTP", &Destination::smtp);
    visit("Username", &Destination::username);
    visit("Password", &Destination::password);
    visit("From", &Destination::from);
    visit("To", &Destination::to);
    visit("CA", &Destination::ca);
  }
};

// A receiver as an operator writes it, in an `alert` block or in the body of /v1/alerts/receiver/NAME.
struct ReceiverRequest : Destination {
  std::string format = {}, hold = {}, link = {};
  std::vector<std::string> namespaces = {}, kinds = {};
  bool replace = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    Destination::fields(visit);
    visit("Format", &ReceiverRequest::format);
    visit("Hold", &ReceiverRequest::hold);
    visit("Link", &ReceiverRequest::link);
    visit("Namespaces", &ReceiverRequest::namespaces);
    visit("Kinds", &ReceiverRequest::kinds);
    visit("Replace", &ReceiverRequest::replace);
  }
};

}  // namespace core::health
