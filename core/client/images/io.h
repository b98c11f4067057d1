// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of ImageManager. Requests are calls (core/base/calls.h); each names its response.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/images/access.h"
#include "core/client/io.h"
#include "core/oci/collection.h"

namespace core::client::images {

// Stands for one user of an image, from Want or Hold until Release. The driver chooses it.
using Ticket = std::uint64_t;
using Listing = std::vector<oci::ListedImage>;

struct Image {
  std::string id, name;     // in the back end
  bool fetched = false;     // an engine has it because a task wanted it, so it may be removed again
  std::string record = {};  // what else the back end knows of it
  // For a user that set Wanted::confirms: why it is not certain that the image's digest is one that the
  // registry gives to that user. An engine has digests for images that were built on the node too.
  std::string doubt = {};
  bool by_login = false;  // in the response to a Fetch: the login was the task's or its namespace's
};

struct Wanted {
  enum class From {
    node,           // pulled only if the node lacks it
    registry,       // the node's copy is used only if no registry has the image
    registry_only,  // force_pull
    node_only,      // never pulled
    archive,
    pushed  // fetched from other nodes, if this one lacks it
  };
  std::string name;
  From from = From::node;
  std::string login = {};  // equal for tasks that log in alike
  Duration timeout{};      // of the pull; zero: none
  std::string shown = {};  // for the user; empty: `name`
  std::string ns = {};     // of the user
  // The names that the cluster's copies of the image get on this node begin so. Empty: none may be used.
  std::string copy_prefix = {};
  bool confirms = false;  // the registry is asked if Find answers with a doubt
};

// ---- requests. `ticket` names a waiting user, whose image and login are meant ----

struct Find {  // response: Image; Errc::not_found: the node lacks it
  Ticket ticket = 0;
};
struct Fetch {  // pulls or loads it; response: Image
  Ticket ticket = 0;
};
struct FetchCopy {  // loads the copy that the cluster keeps; response: Image; Errc::not_found: there is none
  Ticket ticket = 0;
};
struct Confirm {  // asks whether the registry has the image's digest; response: Unit
  Ticket ticket = 0;
  Image image;
};
struct Survey {};  // response: Stock
struct Remove {    // response: Removed
  Listing images;
  std::vector<Image> held;  // their layers stay, even if their names have moved on
  bool at_once = false;     // also removes recent partial downloads
};
using Request = std::variant<Find, Fetch, FetchCopy, Confirm, Survey, Remove>;

struct Stock {
  Listing images;  // of which the back end keeps records
  bool disk_short = false;
};
struct Removed {
  std::vector<std::string> ids;  // that an engine no longer has under any name
};
using Response = std::variant<Unit, Image, Stock, Removed>;

// ---- in ----

struct Want {  // answered once in Output::found
  Ticket ticket = 0;
  Wanted wanted;
};
struct Hold {  // for a container of an earlier agent
  Ticket ticket = 0;
  Image image;
};
struct Adopt {  // a container of the namespace has the image, perhaps from before there was an AccessList
  Image image;
  std::string ns;
};
struct Release {
  Ticket ticket = 0;
};
struct Progress {  // of a Fetch
  CallId call = 0;
  std::string text;
};
struct Prune {};  // removes all unused images; answered in Output::pruned
using Replied = Reply<Response>;
using Input = std::variant<Want, Hold, Adopt, Release, Progress, Prune, Replied, Woke>;

// ---- out ----

struct Output {
  Calls<Request> calls;
  std::vector<std::pair<Ticket, std::string>> remarks;  // for the task's events; before `found`
  // Errc::not_found, denied and invalid mean that another attempt does not help now.
  std::vector<std::pair<Ticket, Result<Image>>> found;
  std::optional<AccessList> access;     // has changed; to be stored before `found` is passed on
  std::vector<Image> used;              // a use of these has begun or ended
  std::vector<Result<Listing>> pruned;  // in the order of the inputs; Errc::busy during a pull
};

}  // namespace core::client::images
