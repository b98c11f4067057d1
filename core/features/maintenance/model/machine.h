// SPDX-License-Identifier: MPL-2.0
// A machine whose root has allowed maintenance: what it reports, and what it is told to do.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/base/time.h"
#include "core/model/view.h"

namespace core::maintenance {

// In the state directory of an agent. The permission is the file kAllowedFile; the agent keeps kAnnouncedFile
// while the servers know of that.
inline constexpr const char *kFolder = "maintenance", *kAllowedFile = "allowed",
                            *kAnnouncedFile = "announced";
// Of uploads and downloads.
inline constexpr std::size_t kPieceBytes = 1 << 20;

struct ProgramFile {
  std::string name = {};    // only for display
  std::string digest = {};  // SHA-256 in hex
  std::uint64_t bytes = 0;
  std::string architecture = {};  // as Debian names it
  bool package = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ProgramFile::name);
    visit("Digest", &ProgramFile::digest);
    visit("Bytes", &ProgramFile::bytes);
    visit("Architecture", &ProgramFile::architecture);
    visit("Package", &ProgramFile::package);
  }
};
bool is_program_digest(std::string_view text);

// How far the new program has come.
enum class Phase {
  none,
  prepared,  // it lies beside the installed program, and has passed its trial run
  on_trial,  // it runs as the agent. If that ends, the service manager starts the installed program again
  installed
};
constexpr std::array<std::string_view, 4> words(Phase) {
  return {"none", "prepared", "on_trial", "installed"};
}

struct MachineStatus {
  std::string name = {};
  NodeId node = {};  // either may be empty
  ServerId server = {};
  std::string release = {}, architecture = {};
  bool packaged = false;
  std::string obstacle = {};  // why it cannot be upgraded
  std::string boot = {};      // the kernel's id of this boot
  bool reboot_required = false;
  Phase phase = Phase::none;
  std::string procedure = {}, attempt = {};  // that have prepared the new program
  std::string next_release = {};
  bool has_previous = false;  // the program from before the procedure is kept
  std::string failed_order = {}, failure = {};
  bool awaits_packages = false;  // its reboot waits for a package manager
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &MachineStatus::name);
    visit("NodeID", &MachineStatus::node);
    visit("ServerID", &MachineStatus::server);
    visit("Release", &MachineStatus::release);
    visit("Architecture", &MachineStatus::architecture);
    visit("Packaged", &MachineStatus::packaged);
    visit("Obstacle", &MachineStatus::obstacle);
    visit("BootID", &MachineStatus::boot);
    visit("RebootRequired", &MachineStatus::reboot_required);
    visit("Phase", &MachineStatus::phase);
    visit("ProcedureID", &MachineStatus::procedure);
    visit("Attempt", &MachineStatus::attempt);
    visit("NextRelease", &MachineStatus::next_release);
    visit("HasPrevious", &MachineStatus::has_previous);
    visit("FailedOrder", &MachineStatus::failed_order);
    visit("Failure", &MachineStatus::failure);
    visit("AwaitsPackages", &MachineStatus::awaits_packages, kLevel7, kOmittedIfUnused);
  }
  std::string id() const { return machine_id(node, server); }
  std::string digest() const;
  // A client chooses the id of its node, and must not get the record of a server by that.
  static std::string machine_id(const NodeId& node, const ServerId& server) {
    return server.empty() ? "node/" + node.text : "server/" + server.text;
  }
};

struct Machine {
  static constexpr model::RecordPlace kPlace{.prefix = "maintenance/machine/"};
  MachineStatus status = {};
  Index booted = {};  // the state's index when it first reported this boot; 0 if that was its first report
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &Machine::status);
    visit("BootIndex", &Machine::booted);
  }
};
model::Record record_of(const Machine& machine);

enum class Verb {
  none,
  prepare,  // fetch the file, and run its program once
  start,    // run the new program as the agent, on trial
  install,  // the trial is passed
  retreat,  // end the trial
  undo,     // return to the program from before the procedure
  finish,   // install the package, and delete what an undo would need
  discard,  // only delete that, and the new program if it is not installed
  reboot
};
constexpr std::array<std::string_view, 9> words(Verb) {
  return {"none", "prepare", "start", "install", "retreat", "undo", "finish", "discard", "reboot"};
}

struct Order {
  Verb verb = Verb::none;
  std::string procedure = {}, attempt = {};
  ProgramFile file = {};
  FeatureLevel level = {};  // that the new program must have at least
  Duration timeout = {};    // of the trial
  std::string known = {};   // the digest of the status that the order is for; empty: the servers have none
  Duration ask_again = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Verb", &Order::verb);
    visit("ProcedureID", &Order::procedure);
    visit("Attempt", &Order::attempt);
    visit("File", &Order::file);
    visit("FeatureLevel", &Order::level);
    visit("Timeout", &Order::timeout);
    visit("Known", &Order::known);
    visit("AskAgain", &Order::ask_again);
  }
  // An order that has failed is not tried again under the same id.
  std::string id() const { return id_of(attempt, verb); }
  static std::string id_of(const std::string& attempt, Verb verb) {
    return attempt + "/" + std::string(to_word(verb));
  }
};

}  // namespace core::maintenance
