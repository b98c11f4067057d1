// SPDX-License-Identifier: MPL-2.0
// The status of the ingress for users: the response of /v1/ingress, and its problems.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/ingress/records.h"
#include "core/features/ingress/release/record.h"
#include "core/health/problem.h"

namespace core::ingress {

struct UrlReport {
  std::string url = {};
  std::string trouble = {};  // why it does not work yet; empty: it does
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("URL", &UrlReport::url);
    visit("Trouble", &UrlReport::trouble);
  }
};

struct JobReport {
  std::string ns = {}, job = {};
  std::vector<UrlReport> urls = {};
  std::vector<std::string> faults = {};
  // Only in the report on one job: the last check of each group, and the groups whose check is undecided.
  std::vector<Release> releases = {};
  std::vector<std::string> checking = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &JobReport::ns);
    visit("JobID", &JobReport::job);
    visit("URLs", &JobReport::urls);
    visit("Faults", &JobReport::faults);
    visit("Releases", &JobReport::releases, kLevel6, kOmittedIfUnused);
    visit("Checking", &JobReport::checking, kLevel6, kOmittedIfUnused);
  }
};

enum class CertificateState { waiting, ordering, valid, failed, expired, unused };
constexpr std::array<std::string_view, 6> words(CertificateState) {
  return {"waiting", "ordering", "valid", "failed", "expired", "unused"};
}

struct CertificateReport {
  std::string name = {};
  std::string ns = {};  // of the host; empty for an own or an unused certificate
  bool own = false;
  CertificateState state = CertificateState::waiting;
  std::optional<Issued> issued = {};
  Timestamp next_order = {};
  std::string failure = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &CertificateReport::name);
    visit("Namespace", &CertificateReport::ns);
    visit("Own", &CertificateReport::own);
    visit("State", &CertificateReport::state);
    visit("Issued", &CertificateReport::issued);
    visit("NextOrder", &CertificateReport::next_order);
    visit("Failure", &CertificateReport::failure);
  }
};

struct Report {
  bool enabled = false;
  std::optional<Settings> settings = {};
  std::uint64_t proxies_ready = 0, proxies_starting = 0;
  std::vector<JobReport> jobs = {};
  std::vector<CertificateReport> certificates = {};
  bool trying = false;        // a change of the settings is being tried on one node
  std::string reverted = {};  // why the last change of the settings was reverted
  bool measured = false;      // the proxies count and log their requests
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Report::enabled);
    visit("Settings", &Report::settings);
    visit("ProxiesReady", &Report::proxies_ready);
    visit("ProxiesStarting", &Report::proxies_starting);
    visit("Jobs", &Report::jobs);
    visit("Certificates", &Report::certificates);
    visit("Trying", &Report::trying);
    visit("Reverted", &Report::reverted);
    visit("Measured", &Report::measured);
  }
};

Report report_of(const model::StateView& view, WallTime now);
// Works also for a job that was just registered, and whose claim is not stored yet.
JobReport report_of(const model::StateView& view, const model::JobKey& job, WallTime now);

std::vector<health::Suspicion> problems_of(const model::StateView& view, WallTime now);

}  // namespace core::ingress
