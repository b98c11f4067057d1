// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/wording.h"

#include <format>

#include "core/base/limits.h"
#include "core/base/text/join.h"
#include "core/health/problems.h"
#include "core/model/alloc/stopping/stopped_groups.h"
#include "core/model/job/properties.h"

namespace core::ingress {
namespace {

struct ProblemTexts {
  std::string what, detail, remedy;
  bool critical = true;
};

// The commands for a job, or for a Compose project.
class Advice {
 public:
  explicit Advice(const TroubledRoute& about)
      : about_(about),
        is_project_(about.job && about.job->meta.contains(model::kProjectMeta)),
        job_(health::job_argument({about.key.ns, {about.key.job}})) {}

  std::string logs() const { return is_project_ ? compose("logs") + service() : "nomad job logs " + job_; }
  std::string start_job() const {
    return is_project_ ? "Run `nomad compose up` in the project's folder"
                       : "Start it: nomad job start " + job_;
  }
  std::string start_group() const {
    if (is_project_) return "Start it: " + compose("start") + service();
    return "Give it instances: nomad job scale " + job_ + " " + health::as_shell_word(about_.group) + " 1";
  }
  std::string stopped_group() const {
    return is_project_ ? "service " + about_.group + " is stopped"
                       : "group " + about_.group + " has a count of 0";
  }
  // Empty if there is none.
  std::string stopped_neighbour() const {
    const auto stopped = is_project_ ? model::stopped_groups(*about_.job) : std::vector<std::string>();
    return stopped.empty() ? "" : stopped.front();
  }
  std::string start_service(const std::string& name) const {
    return compose("start") + " " + health::as_shell_word(name);
  }
  std::string correct() const {
    return is_project_ ? "Correct the project and run `nomad compose up`"
                       : "Correct the job and run it again";
  }
  // Empty if the cluster no longer has that version.
  std::string revert(std::optional<std::uint64_t> good) const {
    if (!good || !about_.job || *good >= about_.job->version ||
        about_.job->version - *good >= limits::kJobVersionsKept)
      return {};
    return std::format("{}, or go back to version {}, which undoes no migration: nomad job revert {} {}",
                       correct(), *good, job_, *good);
  }

 private:
  std::string compose(const char* verb) const {
    return std::format("nomad compose {} {}-p {}", verb,
                       about_.key.ns == "default" ? "" : "-namespace " + about_.key.ns + " ",
                       health::as_shell_word(about_.key.job));
  }
  std::string service() const {
    return about_.group.empty() ? "" : " " + health::as_shell_word(about_.group);
  }

  const TroubledRoute& about_;
  bool is_project_;
  std::string job_;
};

// `detail` follows "most requests".
ProblemTexts symptom_texts(const RouteFault& fault) {
  const std::string look = "Look for the cause in its output: ";
  switch (fault.symptom) {
    case Symptom::errors:
      return {"requests fail",
              fault.unavailable
                  ? "get 502 or 503: the service refuses them, or the proxies cannot connect to it"
                  : "get a status of 5xx from the service",
              "`nomad ingress logs -errors` shows which. " + look};
    case Symptom::broken:
      return {"answers break off", "get an answer that ends before its Content-Length", look};
    case Symptom::looped:
      return {"redirects run in a loop", "are redirected in a loop",
              "Check the service's own URL, and that it trusts X-Forwarded-Proto. Behind a CDN, check the "
              "ingress's "
              "-trusted-proxies. " +
                  look};
    case Symptom::abandoned:
      return {"requests hang", "hang: visitors give up before the service answers",
              "Find what it waits for, such as a database or a lock: "};
    case Symptom::not_found:
      return {"pages are not found", "get 404 where there was a page before",
              "Check that the service has its files and data. " + look};
    case Symptom::refused:
      return {"requests are refused", "get a status of 4xx, such as 403, where there was a page before",
              look};
    case Symptom::blank:
      return {"pages are empty", "get an empty answer where there was a page before", look};
    case Symptom::redirected:
      return {"requests get only redirects",
              "get a redirect where there was a page before, and no page follows here",
              "Unless the site has moved, check where it redirects to. " + look};
    case Symptom::slow:
      return {"answers are slow", "take " + fault.times,
              "Find what it waits for, such as a database or the CPU: "};
  }
  UNREACHABLE();
}

ProblemTexts fault_texts(const TroubledRoute& about, const std::vector<RouteFault>& faults) {
  constexpr std::size_t kNamed = 3;
  const Advice advice(about);
  const auto& fault = faults.front();
  auto out = symptom_texts(fault);
  std::vector<std::string> paths;
  for (const auto& one : faults)
    if (one.symptom == fault.symptom && !one.path.empty() && paths.size() < kNamed) paths.push_back(one.path);
  out.detail = fault.path.empty() ? std::format("{} requests {}", fault.most ? "most" : "some", out.detail)
                                  : std::format("requests for {} {}", join(paths, ", "), out.detail);
  out.remedy += advice.logs();
  out.critical = fault.is_critical();
  if (about.route != nullptr && about.route->instances.contains(fault.instance)) {
    const auto& alloc = *about.route->instances.at(fault.instance);
    const auto id = alloc.id.text.substr(0, 8);
    out.what = "one instance fails";
    out.detail = "allocation " + id + " (" + alloc.name + ") on " + alloc.node_name +
                 " fails its requests, while others answer";
    out.remedy =
        "Read its output, and replace it: nomad alloc stop " + health::job_argument({about.key.ns, {id}});
  }
  if (fault.good_version && fault.version) {
    out.detail += std::format("; it began with version {}", *fault.version);
    if (const auto revert = advice.revert(fault.good_version); !revert.empty())
      out.remedy = "Its output is in `" + advice.logs() + "`. " + revert;
  }
  if (const auto stopped = advice.stopped_neighbour(); !stopped.empty()) {
    out.detail += "; service " + stopped + " is stopped";
    out.remedy =
        "If the site needs that service, start it: `" + advice.start_service(stopped) + "`. " + out.remedy;
  }
  return out;
}

ProblemTexts missing_texts(const TroubledRoute& about) {
  const Advice advice(about);
  const std::string start = "visitors still come, and get 404: ", what = "it has no route";
  const std::string intended = "If the site is meant to be gone, remove its DNS record. ";
  if (!about.job)
    return {what, start + "the job no longer exists", intended + "Otherwise deploy it again.", false};
  if (about.job->stop) return {what, start + "the job is stopped", intended + advice.start_job(), false};
  auto detail =
      std::format("{}version {} of the job has dropped this URL", start, about.memory->loss->version);
  if (auto urls = urls_of(*about.job); !urls.empty()) {
    const bool more = urls.size() > 3;
    if (more) urls.resize(3);
    detail += std::format("; the job has {}{}", join(urls, ", "), more ? " and others" : "");
  }
  const auto revert = advice.revert(about.memory->versions.current);
  return {what, std::move(detail),
          "If the site has moved, keep the old host with `redirect`, or remove its DNS record. " +
              (revert.empty() ? advice.correct() + "." : revert)};
}

ProblemTexts problem_texts(const TroubledRoute& about, const TrafficJudge::Verdict& verdict) {
  using enum health::CauseKind;
  const Advice advice(about);
  switch (verdict.cause) {
    case route_closed:
      return {"its route is closed",
              "visitors get 503: " + (about.route == nullptr || about.route->closed.empty()
                                          ? "Traefik rejects the router: " + verdict.rejection
                                          : about.route->closed),
              "Correct the router's tags or labels, or start the service that it needs."};
    case route_unserved:
      return {"nothing serves it",
              "group " + about.group + " has ended with exit code 0, and is not started again",
              "Keep its program in the foreground, or have it restarted, in Compose by `restart: always`: " +
                  advice.logs()};
    case route_stopped:
      return {"its service is stopped",
              std::format("visitors still come, and get {}: {}", about.route != nullptr ? 503 : 404,
                          advice.stopped_group()),
              advice.start_group()};
    case route_missing:
      return missing_texts(about);
    default:
      return fault_texts(about, verdict.faults);
  }
}

}  // namespace

std::string route_problem_id(const usage::RouteKey& route) {
  return health::route_problems_of({route.ns, {route.job}}) + route.url;
}

std::string revert_advice(const model::JobPtr& job, std::optional<std::uint64_t> good) {
  return job ? Advice({.key = {job->ns, job->id.text}, .job = job}).revert(good) : "";
}

health::Problem route_problem(const TroubledRoute& about, const TrafficJudge::Verdict& verdict) {
  const auto& key = about.key;
  auto texts = problem_texts(about, verdict);
  return {.id = route_problem_id(key),
          .kind = health::ObjectKind::route,
          .ns = key.ns,
          .name = key.job,
          .object_id = key.url,
          .severity = texts.critical ? health::Severity::critical : health::Severity::warning,
          .cause = verdict.cause,
          .summary = key.url + " of job " + key.job + (key.ns == "default" ? "" : " in " + key.ns) + ": " +
                     texts.what,
          .detail = std::move(texts.detail),
          .remedy = std::move(texts.remedy)};
}

}  // namespace core::ingress
