// SPDX-License-Identifier: MPL-2.0
// The node's end of imports and exports (messages.h). It believes nothing of the other end. Blocking; runs on
// the thread of the volumes. An error ends the attempt, and what an import has collected stays for the next.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/copy/tree_receiver.h"
#include "agent/client/copy/tree_sender.h"
#include "agent/features/volumes/client/transfer/messages.h"
#include "core/features/volumes/client/transfers.h"

namespace agent::client::transfer {

class NodeEnd {
 public:
  using Request = core::client::volumes::TransferRequest;

  // `volumes`: the directory of the node's volumes; empty if it has none.
  NodeEnd(std::shared_ptr<core::client::volumes::Disk> disk, std::string volumes);

  // `place`: of the offered volume.
  core::Result<core::Bytes> answer(const Request& request, const paths::Place& place, core::ByteView body,
                                   core::WallTime now);
  // Forgets the attempts that nobody continues, and after a longer time their data.
  void tidy(core::WallTime now);

 private:
  struct Attempt {
    std::string secret = {};
    core::WallTime used = {};
    core::Bytes pieces = {};
    std::optional<copy::TreeReceiver> receiver = {};
    std::deque<std::vector<copy::Range>> wanted = {};
    bool listed = false;  // the last batch was taken
    std::optional<copy::TreeSender> sender = {};
    std::string exported = {};  // the volume's ID and generation
  };
  core::Result<core::Bytes> carry_out(const Request& request, const paths::Place& place,
                                      const std::string& key, Message message, core::WallTime now);
  core::Status begin_import(Attempt& attempt, const Request& request, const std::string& key) const;
  core::Result<core::Bytes> finish_import(Attempt& attempt, const Request& request, const std::string& key,
                                          bool verifies, core::WallTime now) const;
  static core::Result<core::Bytes> receive(Attempt& attempt, const Message& message);
  static core::Result<core::Bytes> give(Attempt& attempt, const Request& request, const copy::Tree& tree,
                                        const Message& message);

  std::shared_ptr<core::client::volumes::Disk> disk_;
  std::string volumes_, imports_;
  std::map<std::string, Attempt> attempts_;  // the key of an import is the name of its directory
};

}  // namespace agent::client::transfer
