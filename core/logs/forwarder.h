// SPDX-License-Identifier: MPL-2.0
// Decides when a node reads the logs of its tasks and sends them to one receiver.
//
// The log files are the queue: the next batch is read when the last one is sent. So no task waits for the
// receiver, and output is dropped only if its file is deleted first. A batch whose sending fails is sent
// again, so lines may arrive twice.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace core::logs {

class Forwarder {
 public:
  struct Now {
    Instant at;
    WallTime wall;
  };

  struct Wake {};
  struct Connected {};
  struct Failed {  // connecting, sending, or an idle connection
    std::string why;
  };
  struct Read {
    std::vector<std::string> messages = {};
    std::uint64_t dropped_bytes = 0;  // deleted before they were read
    bool more = false;
  };
  struct Sent {
    std::size_t messages = 0;  // the first of those that were to be sent
  };
  using Input = std::variant<Wake, Connected, Failed, Read, Sent>;

  enum class Reading {
    none,
    batch,   // all earlier messages are sent
    losses,  // only count what was deleted
  };
  struct Output {
    bool disconnect = false;  // first; nothing more is heard of that connection
    bool connect = false;
    Reading read = Reading::none;
    std::vector<std::string> send = {};
    std::vector<std::string> warnings = {};
    bool recovered = false;
  };

  Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;

  // The receiver cannot be reached, or takes nothing.
  bool in_trouble() const { return in_trouble_; }

 private:
  struct Down {
    Instant retry_at;
  };
  struct Connecting {};
  // A server may take a connection only to close it, as one does with TLS 1.3 that refuses the client's
  // certificate. What is written meanwhile would be lost.
  struct Settling {
    Instant until;
  };
  struct Idle {};
  struct Sending {};

  void on(const Wake&, Instant, Output&) {}
  void on(const Connected&, Instant now, Output& out);
  void on(const Failed& failed, Instant now, Output& out);
  void on(const Read& read, Instant now, Output& out);
  void on(const Sent& sent, Instant now, Output& out);
  void report_trouble(const std::string& why, Output& out);
  void act(Instant now, Output& out);

  std::variant<Down, Connecting, Settling, Idle, Sending> link_;
  std::vector<std::string> unsent_;
  std::optional<Instant> read_at_ = Instant{};  // unset while a read is under way
  Instant progress_at_;  // the last time that the receiver took a message, or had none to take
  Duration retry_after_{};
  bool in_trouble_ = false;
  std::uint64_t unreported_bytes_ = 0;
  Instant report_at_;
};

}  // namespace core::logs
