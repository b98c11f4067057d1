// SPDX-License-Identifier: MPL-2.0
// /v1/job/:job/usage and /v1/usage: asks the nodes for their usage, some at a time, and merges the answers.
//
// The servers forget an allocation within hours, and its node remembers it for two weeks. So all nodes are
// asked about a job, unless the cluster is large.
#include <deque>
#include <map>
#include <tuple>

#include "agent/http/other_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "agent/http/usage/usage.h"
#include "core/base/text/url.h"

namespace agent::http {
namespace {

namespace usage = core::usage;

constexpr std::size_t kAskedAtOnce = 64, kUsageAnswerBytes = 16 * core::limits::kMiB;

struct UsageSource {
  std::string id, name, status;
  bool ran_job = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &UsageSource::id);
    visit("Name", &UsageSource::name);
    visit("Status", &UsageSource::status);
  }
};

core::Result<usage::Report> report_in(const core::Result<Response>& answer, const usage::Report& range) {
  if (!answer.ok()) return answer.error();
  if (answer->status != 200)
    return core::invalid("status " + std::to_string(answer->status) + ": " +
                         answer->body.text().substr(0, 200));
  auto report = usage::report_from_json(answer->body.text());
  if (!report.ok() || !usage::is_plausible(*report, range)) return core::invalid("its answer is malformed");
  return report;
}

class UsageRound {
 public:
  // `job`: empty for the whole cluster.
  UsageRound(const Call& call, const usage::Range& range, std::string job, bool all_nodes, bool only_routes)
      : call_(call),
        loop_(call.api().streams.loop),
        ns_(call.ns() == "*" && !job.empty() ? "default" : call.ns()),
        job_(std::move(job)),
        all_nodes_(all_nodes),
        only_routes_(only_routes),
        report_(usage::empty_report(range)),
        give_up_at_(loop_.now() + core::limits::kUsageRoundMax),
        client_(loop_) {}

  void begin() {
    if (job_.empty()) return list_nodes();
    query(cs::ListJobNodes{job_}, [this](const std::string* json) {
      job_known_ = json != nullptr;
      if (job_known_)
        job_nodes_ = core::from_json<decltype(job_nodes_)>(*json, {.bytes = json->size()}).value();
      list_nodes();
    });
  }

 private:
  void query(cs::QueryRequest request, std::function<void(const std::string*)> then) {
    call_.gateway().query({.request = std::move(request), .ns = ns_},
                          lifetime_.guard([this, then](const core::Result<cs::QueryAnswer>& answer) {
                            if (answer.ok()) return then(answer->json.get());
                            call_.fail(answer.error());
                            call_.api().streams.drop(this);
                          }));
  }

  void list_nodes() {
    query(cs::ListNodeUsage{}, [this](const std::string* json) {
      auto nodes = core::from_json<std::vector<UsageSource>>(*json, {.bytes = json->size()}).value();
      const bool all = job_.empty() || all_nodes_ || nodes.size() <= core::limits::kUsageNodesMax;
      for (auto& node : nodes) {
        node.ran_job = job_nodes_.contains(node.id);
        if (!node.ran_job && !all)
          ++report_.not_asked;
        else if (node.status == "down" || node.status == "disconnected")
          note_silent(node, "it is " + node.status);
        else if (node.ran_job)
          waiting_.push_front(std::move(node));
        else
          waiting_.push_back(std::move(node));
      }
      go_on();
    });
  }

  void go_on() {
    while (!waiting_.empty() && asking_ < kAskedAtOnce) {
      const auto node = std::move(waiting_.front());
      waiting_.pop_front();
      loop_.now() < give_up_at_ ? ask(node) : note_silent(node, "there was no time left to ask it");
    }
    if (asking_ == 0) finish();
  }

  std::string target_for(const UsageSource& node) const {
    return "/v1/client/usage?points=false&node_id=" + core::percent_encode(node.id) +
           "&namespace=" + core::percent_encode(ns_) + "&job=" + core::percent_encode(job_) +
           "&since=" + core::format_rfc3339(report_.from.at) +
           "&until=" + core::format_rfc3339(report_.to.at) + (only_routes_ ? "&only_routes=true" : "");
  }

  void ask(const UsageSource& node) {
    ++asking_;
    find_agent(call_, cs::ObjectKind::node, node.id,
               lifetime_.guard([this, node](const core::Result<OtherAgent>& agent) {
                 if (!agent.ok()) return take(node, agent.error());
                 auto to_node = for_other_agent(call_, *agent, target_for(node));
                 for (const auto name : {"Connection", "Accept-Encoding"})
                   to_node.request.headers.remove(name);
                 to_node.request.timeout = core::limits::kUsageAnswerMax;
                 to_node.request.body_bytes_max = kUsageAnswerBytes;
                 client_.send(agent->address, std::move(to_node.request),
                              [this, node, proof = to_node.proof](const core::Result<Response>& answer) {
                                take(node, report_in(answer, report_));
                              });
               }));
  }

  // Goes on in the next turn of the loop, because find_agent() may answer at once.
  void take(const UsageSource& node, core::Result<usage::Report> answer) {
    answer.ok() ? merge(node, std::move(*answer)) : note_silent(node, answer.error().detail);
    loop_.defer(lifetime_.guard([this] {
      --asking_;
      go_on();
    }));
  }

  // A node speaks only for itself, and only of what was asked.
  void merge(const UsageSource& node, usage::Report answer) {
    for (auto& task : answer.tasks) {
      if ((ns_ != "*" && task.ns != ns_) || (!job_.empty() && task.job != job_)) continue;
      for (auto& instance : task.instances) instance.node = node.name;
      auto& same = tasks_[{task.ns, task.job, task.group, task.task}];
      usage::merge_task(same, std::move(task));
    }
    for (const auto& one : answer.routes)
      if ((ns_ == "*" || one.route.ns == ns_) && (job_.empty() || one.route.job == job_))
        merge_route(report_.routes, one);
    for (auto& machine : answer.nodes) {
      machine.id = node.id;
      machine.name = node.name;
      report_.nodes.push_back(std::move(machine));
    }
  }

  // Those who may read a job see the nodes of its allocations. An error may contain a node's address.
  void note_silent(const UsageSource& node, std::string reason) {
    if (node.ran_job || may(call_.asker(), Right::node_read, ""))
      report_.silent.push_back({node.id, node.name, std::move(reason)});
    else
      report_.silent.push_back({"", "", "the token may not read nodes"});
  }

  void finish() {
    for (auto& [name, same] : tasks_) report_.tasks.push_back(std::move(same.front()));
    keep_readable(report_, call_.asker());
    std::ranges::sort(report_.nodes, {}, &usage::NodeUsage::name);
    std::ranges::sort(report_.silent, {}, &usage::SilentNode::name);
    usage::finish_report(report_);
    if (!job_.empty() && !job_known_ && report_.tasks.empty())
      call_.fail(404, "job not found");
    else
      call_.ok(usage::report_to_json(report_));
    call_.api().streams.drop(this);
  }

  Call call_;
  net::uv::Loop& loop_;
  std::string ns_, job_;
  bool all_nodes_, only_routes_, job_known_ = false;
  std::map<std::string, std::string> job_nodes_;
  usage::Report report_;
  // Each has one task. Inserting thousands into the report's ordered list would hold up the loop for seconds.
  std::map<std::tuple<std::string, std::string, std::string, std::string>, std::vector<usage::TaskUsage>>
      tasks_;
  core::Instant give_up_at_;
  std::deque<UsageSource> waiting_;
  std::size_t asking_ = 0;
  net::http::Client client_;
  net::uv::Lifetime lifetime_;
};

core::Status begin_usage_round(const Call& call, std::string job) {
  TRY(const auto range, usage_range(call));
  TRY(const bool all_nodes, bool_parameter(call.request(), "all_nodes", false));
  TRY(const bool only_routes, bool_parameter(call.request(), "only_routes", false));
  if (call.api().streams.crowded())
    return core::Error{core::Errc::busy,
                       "this agent has reached its limit of open streaming connections; try again later"};
  const auto round = std::make_shared<UsageRound>(call, range, std::move(job), all_nodes, only_routes);
  call.api().streams.keep(round);
  round->begin();
  return core::ok_status();
}

}  // namespace

core::Status job_usage(const Call& call) { return begin_usage_round(call, call.id()); }

core::Status cluster_usage(const Call& call) { return begin_usage_round(call, ""); }

}  // namespace agent::http
