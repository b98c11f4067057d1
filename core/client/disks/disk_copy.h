// SPDX-License-Identifier: MPL-2.0
// The step function for one attempt to copy an ephemeral disk from another node. AllocSetup repeats attempts.
//
//   Locate ──> Ask (again while the previous allocation still runs) ──> Fetch ──> end
//
// The other node's port is asked first, to spare the servers the data. At its address there may be nothing,
// or some other program.
#pragma once

#include <optional>
#include <variant>

#include "core/base/calls.h"
#include "core/client/io.h"

namespace core::client {

class DiskCopy {
 public:
  // Asks the servers which node has the data.
  struct Locate {};
  enum class Located {
    unknown,  // the server does not know the new allocation yet
    gone,     // no node that responds has it
    found,
  };
  // Asks that node whether it gives the data now.
  struct Ask {
    bool through_servers = false;
  };
  struct Asked {
    enum class Answer { ready, running, gone, refused } answer = Answer::ready;
    std::string text = {};  // of a refusal
  };
  // Copies the data, and makes it durable. Answered by Unit.
  struct Fetch {
    bool through_servers = false;
  };
  using Request = std::variant<Locate, Ask, Fetch>;
  using Replied = Reply<std::variant<Located, Asked, Unit>>;

  struct Begin {};
  using Input = std::variant<Begin, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    Calls<Request> calls;
    std::optional<Status> end;  // Errc::not_found only if the data or its node is gone
  };

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return ask_at_; }

 private:
  void on_located(Located located);
  void on_asked(const Result<Asked>& asked, Instant now);
  void ask();
  void ask_again(const Error& why, Instant now);
  void fail(const Error& why);

  Outbox<Request> outbox_;
  Request last_;
  std::optional<Status> end_;
  bool through_servers_ = false;
  Instant patience_ends_;
  std::optional<Instant> ask_at_;
};

}  // namespace core::client
