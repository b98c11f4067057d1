// SPDX-License-Identifier: MPL-2.0
// What the servers ask of a proxy's node during an update, and what it reports. A report has neither a
// response body nor the path of a visitor's request.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::ingress {

// The argument of GetIngressPart for a node's orders. The node's id follows.
inline constexpr std::string_view kWatchesPart = "watches/";

// A GET request to one instance.
struct Probe {
  std::string address = {};  // "IP:PORT"
  bool tls = false;          // the instance speaks HTTPS
  // The visitor's view. `root` is the path of the route; empty for all paths.
  bool https = false;
  std::string host = {}, root = {}, path = {};
  // How the proxies change the path.
  std::string stripped = {}, added = {}, replaced = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Address", &Probe::address);
    visit("TLS", &Probe::tls);
    visit("HTTPS", &Probe::https);
    visit("Host", &Probe::host);
    visit("Root", &Probe::root);
    visit("Path", &Probe::path);
    visit("Stripped", &Probe::stripped);
    visit("Added", &Probe::added);
    visit("Replaced", &Probe::replaced);
  }
  // The same for the old and the new instance.
  std::string name() const { return host + path; }
};

enum class ProbeEnd { answered, unreachable, broke_off, timed_out, redirect_loop };
constexpr std::array<std::string_view, 5> words(ProbeEnd) {
  return {"answered", "unreachable", "broke_off", "timed_out", "redirect_loop"};
}

struct ProbeResult {
  std::string name = {};
  ProbeEnd end = ProbeEnd::answered;
  std::int64_t status = 0;  // after the redirects
  Duration took = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Request", &ProbeResult::name);
    visit("End", &ProbeResult::end);
    visit("Status", &ProbeResult::status);
    visit("Took", &ProbeResult::took);
  }
  friend bool operator==(const ProbeResult&, const ProbeResult&) = default;
};
using ProbeResults = std::vector<ProbeResult>;

// Visitors' requests that have ended.
struct RequestCounts {
  std::uint64_t requests = 0;
  std::uint64_t failed = 0;  // with 5xx, broken off, or abandoned by the visitor
  std::uint64_t not_found = 0, slow = 0;
  std::uint64_t shared = 0;  // not among `requests`: failures of paths that an old instance fails too
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Requests", &RequestCounts::requests);
    visit("Failed", &RequestCounts::failed);
    visit("NotFound", &RequestCounts::not_found);
    visit("Slow", &RequestCounts::slow);
    visit("Shared", &RequestCounts::shared);
  }
  friend bool operator==(const RequestCounts&, const RequestCounts&) = default;
  void add(const RequestCounts& more) {
    requests += more.requests;
    failed += more.failed;
    not_found += more.not_found;
    slow += more.slow;
    shared += more.shared;
  }
};

// One group in one version of its job.
struct ReleaseKey {
  model::JobKey job = {};
  std::string group = {};
  Index version = {};  // the job's modify index
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &ReleaseKey::job);
    visit("Group", &ReleaseKey::group);
    visit("JobModifyIndex", &ReleaseKey::version);
  }
  friend auto operator<=>(const ReleaseKey&, const ReleaseKey&) = default;
};

struct WatchedInstance {
  AllocId alloc = {};
  bool old = false;
  Timestamp created = {};  // before this, another instance may have had its addresses
  std::vector<std::string> addresses = {};
  std::vector<Probe> probes = {};  // to be sent again and again by this node
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &WatchedInstance::alloc);
    visit("Old", &WatchedInstance::old);
    visit("Created", &WatchedInstance::created);
    visit("Addresses", &WatchedInstance::addresses);
    visit("Probes", &WatchedInstance::probes);
  }
};

struct ReleaseWatch {
  ReleaseKey key = {};
  std::vector<WatchedInstance> instances = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Release", &ReleaseWatch::key);
    visit("Instances", &ReleaseWatch::instances);
  }
};

struct InstanceSample {
  AllocId alloc = {};
  RequestCounts counts = {};  // since the last report
  ProbeResults probes = {};   // of a round that has ended since then
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &InstanceSample::alloc);
    visit("Counts", &InstanceSample::counts);
    visit("Probes", &InstanceSample::probes);
  }
};

struct ReleaseSample {
  ReleaseKey key = {};
  RequestCounts before = {};  // of the old instances, in the minute before the update
  std::vector<InstanceSample> instances = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Release", &ReleaseSample::key);
    visit("Before", &ReleaseSample::before);
    visit("Instances", &ReleaseSample::instances);
  }
};

}  // namespace core::ingress
